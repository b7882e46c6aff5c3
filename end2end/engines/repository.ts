// A Git repository with a recipe, whose runs start on act or gitlab-ci-local.
import { expect, test } from "@playwright/test";
import { execFileSync, spawn } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { dirname, join } from "node:path";
import type { RunningScript, ScriptResult } from "../support/pipeline";
import { listen } from "../support/ci-issuer";
import type { Host, Person, Site } from "./site";

const ENGINES = process.env.ENGINES!;
/** It has no `countersign`. */
export const PATH = `${ENGINES}/bin:${ENGINES}/node_modules/.bin:/usr/bin:/bin`;
export const RECIPE_PATHS = { github: ".github/workflows/deploy.yml", gitlab: ".gitlab-ci.yml" };

/** The trials reach no other host, so each action comes from a folder. */
function folderOfAction(action: string): string {
  if (action.startsWith("hashicorp/")) return new URL("setup-terraform", import.meta.url).pathname;
  return `${process.env.ACTIONS}/${action.startsWith("actions/upload-artifact") ? process.env.UPLOAD_FOR_ACT : action}`;
}

/** One commit, which Ana pushed. */
export interface Run {
  id: number;
  commit: string;
  folder: string;
  attempts: number;
  /** The account that pushed in her place. */
  bot?: string;
}

/** Starts a run for a pull or merge request instead of a push. */
export interface PullRequest {
  secrets: Record<string, string>;
}

/** One job that a code host starts by itself. */
export interface HostedJob {
  id: number;
  /** Its key in the recipe. */
  key: string;
  region?: string;
  attempt: number;
  starter: { id: number; name: string };
}

export class Repository {
  private runs = 0;
  /** The folder of the newest run, whose history the next one continues. */
  private newest?: string;

  constructor(
    private readonly site: Site,
    private readonly host: Host,
    private readonly recipe: string,
    /** The repository's variables, which are also its secrets. */
    private readonly variables: Record<string, string> = {},
  ) {
    writeFileSync(join(site.folder, "deployed"), "");
    this.setDeployStatus(0);
  }

  setDeployStatus(status: number) {
    writeFileSync(join(this.site.folder, "status"), String(status));
  }

  /** Returns a line for each time that deploy.sh ran. */
  deployed(): string[] {
    return readFileSync(join(this.site.folder, "deployed"), "utf8").split("\n").filter(Boolean);
  }

  push(version: string, otherFiles: Record<string, string> = {}): Run {
    const folder = mkdtempSync(join(this.site.folder, "run-"));
    if (this.newest) cpSync(join(this.newest, ".git"), join(folder, ".git"), { recursive: true });
    this.newest = folder;
    const files = {
      ...otherFiles,
      [RECIPE_PATHS[this.host]]: this.recipe,
      "render.sh": `#!/bin/sh\necho "image: api:${version}"\n`,
      "deploy.sh": `#!/bin/sh\necho $(cut -d: -f3 "$1") $REGION >> ${this.site.folder}/deployed\nexit $(cat ${this.site.folder}/status)\n`,
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text, { mode: 0o755 });
    }
    const script = `git init -qb main 2>/dev/null && git config remote.origin.url https://code.example/acme/api.git && git add . &&
      git -c user.name=Ana -c user.email=ana@acme.example commit --allow-empty -qm "Release ${version}" && git rev-parse HEAD`;
    return { id: ++this.runs, commit: execFileSync("sh", ["-c", script], { cwd: folder }).toString().trim(), folder, attempts: 0 };
  }

  /** Starts the run's next attempt. At GitLab, `job` chooses one of a matrix, because each needs its own ID token. */
  start(run: Run, person: Person = "ana", job = "deploy", pullRequest?: PullRequest): Promise<RunningScript> {
    run.attempts += 1;
    const command = (home: string) => (this.host === "github" ? this.actCommand(run, person, home, pullRequest) : this.gitlabCommand(run, person, job, pullRequest));
    return this.launch(run, `attempt-${run.attempts}`, command);
  }

  /** Starts one job, whose ID token has its ID. */
  startJob(run: Run, { id, key, region, attempt, starter }: HostedJob): Promise<RunningScript> {
    return this.launch(run, `job-${id}`, async (home) => {
      if (this.host === "gitlab") {
        const claims = { job_id: String(id), user_id: String(starter.id), user_login: starter.name };
        return this.gitlabCommand(run, starter.name, region ? `${key}: [${region}]` : key, undefined, claims);
      }
      const command = await this.actCommand({ ...run, attempts: attempt }, starter.name, home, undefined, { check_run_id: String(id) });
      return [...command, "--job", key, ...(region ? ["--matrix", `region:${region}`] : [])];
    });
  }

  private async launch(run: Run, name: string, command: (home: string) => string[] | Promise<string[]>): Promise<RunningScript> {
    const home = mkdtempSync(join(this.site.folder, "attempt-"));
    const cwd = join(home, "api");
    cpSync(run.folder, cwd, { recursive: true });
    const [program, ...args] = await command(home);
    const env = { PATH: `${PATH}:${this.site.folder}/bin`, HOME: home, ACT_DISABLE_VERSION_CHECK: "1", CURL_CA_BUNDLE: this.site.authority, SSL_CERT_FILE: this.site.authority, COUNTERSIGN_CA_FILE: this.site.authority };
    // In a namespace of its own, the engine takes its jobs with it when it's killed, as a lost runner does.
    const child = spawn("unshare", ["--pid", "--kill-child", program!, ...args], { cwd, env, stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    const log = test.info().outputPath(`run-${run.id}-${name}.log`);
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => writeFileSync(log, (output += text)));
    const ended = new Promise<ScriptResult>((resolve) => child.once("close", (status) => resolve({ status, output })));
    return { output: () => output, signal: (signal) => child.kill(signal), ended };
  }

  private async actCommand(run: Run, person: string, home: string, pullRequest?: PullRequest, jobClaims = {}): Promise<string[]> {
    const claims = { repository: "acme/api", ref: "refs/heads/main", sha: run.commit, actor: run.bot ?? "ana", run_id: run.id, run_attempt: String(run.attempts) };
    const variables = {
      GITHUB_RUN_ID: run.id,
      GITHUB_RUN_ATTEMPT: run.attempts,
      GITHUB_TRIGGERING_ACTOR: run.bot ?? person,
      GITHUB_REPOSITORY: "acme/api",
      ACTIONS_ID_TOKEN_REQUEST_URL: this.site.issuer.tokenUrl({ ...claims, ...jobClaims }),
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: "x",
    };
    const probe = createServer();
    const port = await listen(probe);
    probe.close();
    const actions = this.recipe.match(/(actions\/\w+-artifact|hashicorp\/setup-terraform)@\w+/g) ?? [];
    return [
      "act",
      pullRequest ? "pull_request" : "push",
      ..."--actor ana -P ubuntu-latest=-self-hosted --no-cache-server --action-offline-mode --container-daemon-socket -".split(" "),
      ...["--artifact-server-path", home, "--artifact-server-addr", "127.0.0.1", "--artifact-server-port", String(port)],
      ...actions.flatMap((action) => ["--local-repository", `${action}=${folderOfAction(action)}`]),
      ...Object.entries(variables).flatMap(([name, value]) => ["--env", `${name}=${value}`]),
      ...Object.entries(this.variables).flatMap(([name, value]) => ["--var", `${name}=${value}`, "--secret", `${name}=${value}`]),
      ...Object.entries(pullRequest?.secrets ?? {}).flatMap(([name, value]) => ["--secret", `${name}=${value}`]),
    ];
  }

  private gitlabCommand(run: Run, person: string, job: string, pullRequest?: PullRequest, jobClaims = {}): string[] {
    const claims = { aud: this.site.url, project_path: "acme/api", ref: "main", sha: run.commit, pipeline_id: run.id, user_email: `${run.bot ?? person}@acme.example`, user_login: run.bot };
    const variables = { GITLAB_CI: true, CI_PIPELINE_ID: run.id, COUNTERSIGN_ID_TOKEN: this.site.issuer.idToken({ ...claims, ...jobClaims }) };
    const ofMergeRequest = pullRequest && { CI_PIPELINE_SOURCE: "merge_request_event", ...pullRequest.secrets };
    const options = Object.entries({ ...variables, ...this.variables, ...ofMergeRequest }).flatMap(([name, value]) => ["--variable", `${name}=${value}`]);
    return ["gitlab-ci-local", job, "--needs", "--shell-isolation", "--force-shell-executor", "--evaluate-rule-changes=false", ...options];
  }
}

/** Fails unless actionlint and zizmor accept the run's workflow. */
export function lintWorkflow({ folder }: Run) {
  const lint = (program: string, ...args: string[]) => execFileSync(program, args, { cwd: folder, env: { PATH, HOME: folder }, stdio: "inherit" });
  expect(() => lint("actionlint")).not.toThrow();
  expect(() => lint("zizmor", "--offline", "--min-severity", "medium", ".")).not.toThrow();
}
