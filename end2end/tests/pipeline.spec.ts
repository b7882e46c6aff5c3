// The `countersign` CLI waits in a pipeline while approvers decide.
import type { APIRequestContext } from "@playwright/test";
import { readFile } from "node:fs/promises";
import { parseAllDocuments } from "yaml";
import { expect, test as base } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { field, main } from "../support/locators";
import { expectExit, waitForRequestPath, Pipeline } from "../support/pipeline";
import { OWNER, OWNER_TOKEN } from "../support/server";

const test = base.extend<{ pipeline: Pipeline; ana: APIRequestContext; production: string }>({
  production: [
    async ({ rest }, use) => {
      const { production } = await createApiProject(rest);
      await createBoundPolicy(rest, ONE_APPROVAL, { environment: production });
      await use(production);
    },
    { auto: true },
  ],
  // An approver's login session, without a browser.
  ana: async ({ rest, request }, use) => {
    const invited = await rest.post("/invitations", { email: "ana@acme.example", teams: [], orgRoles: ["member"] });
    const secret = invited.url.split("/").pop();
    await expect(await request.post(`/api/v1/invitations/${secret}/acceptance`, { data: { name: "Ana", password: OWNER.password } })).toBeOK();
    await use(request);
  },
  pipeline: async ({ server }, use) => {
    const { secret } = await createToken(server.url);
    const pipeline = await Pipeline.create(server, secret);
    await use(pipeline);
    await pipeline.close();
  },
});

/** Creates a token with the default pipeline scopes of Settings → API tokens. */
async function createToken(url: string): Promise<{ secret: string }> {
  const scopes = ["requests.open", "requests.read", "requests.claim"];
  const headers = { authorization: `Bearer ${OWNER_TOKEN}`, "content-type": "application/json" };
  const answer = await fetch(`${url}/api/v1/tokens`, { method: "POST", headers, body: JSON.stringify({ name: "ci", scopes }) });
  expect(answer.status).toBe(201);
  return answer.json();
}

async function decide(approver: APIRequestContext, path: string, verdict: "approve" | "reject", comment: string) {
  const response = await approver.post(`/api/v1/requests/${path.split("/").pop()}/reviews`, { data: { verdict, comment } });
  expect(response.status(), await response.text()).toBe(201);
}

test("an approved command runs once, and its success or failure is reported", async ({ pipeline, join, rest }) => {
  const ana = await join({ name: "Ana" });
  const running = pipeline.run("--idempotency-key deploy-1");
  const address = await waitForRequestPath(running);
  expect(await pipeline.readRunLog()).toBe("");
  await ana.goto(address);
  await field(ana, "Comment").fill("Canary is clean.");
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  // Check the timeline, because the notice about the decision disappears as soon as the pipeline continues.
  await expect(main(ana)).toContainText("Ana approved");
  await expectExit(running, 0, /Ana approved[^]*succeeded/);
  expect(await pipeline.readRunLog()).toBe("ran 2\n");
  await ana.goto(address);
  await expect(ana.getByRole("main")).toContainText("Succeeded");
  // Retrying the same pipeline run doesn't deploy again.
  await expectExit(pipeline.run("--idempotency-key deploy-1"), 13, "each request runs only once");
  expect(await pipeline.readRunLog()).toBe("ran 2\n");
  expect((await rest.get("/requests?number=2")).items[0].state).toBe("succeeded");

  const failing = pipeline.run("", "sh -c 'exit 7'");
  const failingPath = await waitForRequestPath(failing);
  await decide(ana.request, failingPath, "approve", "Go.");
  await expectExit(failing, 7, /failed: sh ended with status 7/);
  await ana.goto(failingPath);
  await expect(ana.getByRole("main")).toContainText("Failed");
});

test("rejected, cancelled, changed and blocked requests don't run", async ({ pipeline, production, ana, rest }) => {
  const rejected = pipeline.run();
  await decide(ana, await waitForRequestPath(rejected), "reject", "Not on a Friday.");
  await expectExit(rejected, 10, /rejected[^]*Not on a Friday\./);

  const cancelled = pipeline.run();
  const id = (await waitForRequestPath(cancelled)).split("/").pop();
  expect((await rest.call("POST", `/requests/${id}/cancellation`, {})).status).toBe(200);
  await expectExit(cancelled, 12, "cancelled");

  // Stopping the pipeline cancels its request.
  const stopped = pipeline.run();
  const stoppedId = (await waitForRequestPath(stopped)).split("/").pop();
  stopped.signal("SIGTERM");
  await expectExit(stopped, 12, "cancelled");
  expect((await rest.get(`/requests/${stoppedId}`)).state).toBe("cancelled");

  // The payload changes after the request was opened.
  const changed = pipeline.run();
  const changedPath = await waitForRequestPath(changed);
  await expectExit(pipeline.start("echo 'image: api:6.6.6' > release.yaml"), 0, "");
  await decide(ana, changedPath, "approve", "As shown.");
  await expectExit(changed, 13, "payload-mismatch");

  const frozen = await rest.call("POST", `/environments/${production}/freeze`, { reason: "Year's end" });
  expect(frozen.status).toBe(200);
  await expectExit(pipeline.run(), 13, "production is frozen: Year's end");
  expect(await pipeline.readRunLog()).toBe("");
});

test("a waiting pipeline outlasts a server restart and a freeze, and then runs by itself", async ({ pipeline, ana, server, rest, production }) => {
  const running = pipeline.run();
  const address = await waitForRequestPath(running);
  await server.killAndRestart();
  await rest.post(`/environments/${production}/freeze`, { reason: "Incident" });
  await decide(ana, address, "approve", "Still fine.");
  // The CLI backs off while the server is down.
  await expect.poll(running.output, { timeout: 60_000 }).toContain("Incident");
  expect(await pipeline.readRunLog()).toBe("");
  await rest.remove(`/environments/${production}/freeze`);
  await expectExit(running, 0, "succeeded");
  expect(await pipeline.readRunLog()).toBe("ran 2\n");
});

/** Reads a file from docs/integrations. */
const readIntegration = (file: string) => readFile(new URL(`../../docs/integrations/${file}`, import.meta.url), "utf8");

const readYamlDocuments = async (file: string) => parseAllDocuments(await readIntegration(file)).map((document) => document.toJS());

/** Runs scripts in sequence, stopping at the first failure. */
const chainJobs = (...scripts: string[]) => scripts.map((script) => `(${script}\n)`).join(" && ");

/** script/try-pipelines tests the download, which needs HTTPS. */
const withoutDownload = (script: string) => script.replace(/curl .*/, 'ln -sf "$COUNTERSIGN_COMMAND" countersign');

/** Returns each recipe's name, its shell script, and the variables that its CI system would set. */
async function loadRecipes(): Promise<[string, string, Record<string, string>][]> {
  const [github] = await readYamlDocuments("github-actions.yml");
  const [gitlab] = await readYamlDocuments("gitlab-ci.yml");
  const [oldGithub] = await readYamlDocuments("../../end2end/support/recipes-0.4.0/github-actions.yml");
  const [oldGitlab] = await readYamlDocuments("../../end2end/support/recipes-0.4.0/gitlab-ci.yml");
  const [tekton] = await readYamlDocuments("tekton.yaml");
  const [argocd] = await readYamlDocuments("../../end2end/support/recipes-0.5.0/argocd-presync.yaml");
  const jenkins = (await readIntegration("Jenkinsfile")).split("'''");
  const shell = new URL("../../docs/integrations/deploy-gate.sh", import.meta.url).pathname;
  return [
    ["any shell", `bash ${shell} api production 'Fix checkout' release.yaml -- ./deploy.sh`, {}],
    ["GitHub Actions", withoutDownload(github.jobs.deploy.steps[2].run), { GITHUB_ACTIONS: "true", GITHUB_REPOSITORY: "acme/api", GITHUB_RUN_ID: "1", GITHUB_SHA: "abc123" }],
    ["GitLab CI", withoutDownload(gitlab.deploy.script.join("\n")), { GITLAB_CI: "true", CI_PROJECT_ID: "1", CI_PIPELINE_ID: "1", CI_COMMIT_SHA: "abc123" }],
    ["GitHub Actions, 0.4.0", chainJobs(oldGithub.jobs.approval.steps[1].run, oldGithub.jobs.deploy.steps[1].run), { REASON: "Fix checkout", KEY: "github-1-1" }],
    ["GitLab CI, 0.4.0", chainJobs(oldGitlab.approval.script.join("\n"), oldGitlab.deploy.script.join("\n")), { CI_PIPELINE_URL: "https://ci.example/1", KEY: "gitlab-1" }],
    ["Tekton", tekton.spec.steps[0].script, { PROJECT: "api", ENVIRONMENT: "production", REASON: "Fix checkout", STARTED_BY: "", KEY: "tekton-1" }],
    ["Jenkins", withoutDownload(jenkins[1]!), { JENKINS_URL: "https://ci.example", JOB_NAME: "api", GIT_COMMIT: "abc123" }],
    ["Argo CD, 0.5.0", argocd.spec.template.spec.containers[0].args[0], { JOB: "5f0c9a1e" }],
  ];
}

test("every CI recipe deploys an approved request once", async ({ pipeline, ana, rest }) => {
  for (const [number, [name, script, env]] of (await loadRecipes()).entries()) {
    await test.step(name, async () => {
      const running = pipeline.start(script, env);
      await decide(ana, await waitForRequestPath(running), "approve", `For ${name}.`);
      await expectExit(running, 0, "");
      expect((await rest.get(`/requests?number=${number + 2}`)).items[0].state, name).toMatch(/^(succeeded|executing)$/);
    });
  }
  // Binding the policy was request 1. The Argo CD recipe only waits for approval, so it doesn't run deploy.sh.
  expect(await pipeline.readRunLog()).toBe([2, 3, 4, 5, 6, 7, 8].map((number) => `ran ${number}\n`).join(""));
});

test("every CI recipe keeps its request when its job is killed and retried, and doesn't deploy it once it's rejected", async ({ pipeline, ana, rest }) => {
  for (const [name, script, env] of await loadRecipes()) {
    const paths: string[] = [];
    for (const _attempt of [1, 2]) {
      // Like a runner at its time limit, `timeout` passes the signal on to every process of the job.
      const running = pipeline.start('exec timeout 600 bash -c "$SCRIPT"', { ...env, SCRIPT: script });
      paths.push(await waitForRequestPath(running));
      running.signal("SIGTERM");
      await running.ended;
    }
    expect(paths[1], name).toBe(paths[0]);
    expect((await rest.get(`/requests/${paths[0]!.split("/").pop()}`)).state, name).toBe("pending");

    const running = pipeline.start(script, env);
    await decide(ana, await waitForRequestPath(running), "reject", "No.");
    await expectExit(running, 10, "");
  }
  expect(await pipeline.readRunLog()).toBe("");
});

test("--ci waits while another run deploys to the environment", async ({ pipeline, ana }) => {
  const deploy = async (commit: string, command: string) => {
    const flags = "--ci --action release.deploy --project api --environment production";
    const running = pipeline.start(`exec countersign run ${flags} -- ${command}`, { JENKINS_URL: "https://ci.example", JOB_NAME: "api", GIT_COMMIT: commit });
    await decide(ana, await waitForRequestPath(running), "approve", "Go.");
    return running;
  };
  const older = await deploy("abc1", "sleep 600");
  await expect.poll(older.output).toContain("claimed");
  const newer = await deploy("abc2", "./deploy.sh");
  await expect.poll(newer.output).toContain("#2 is still running here");
  expect(await pipeline.readRunLog()).toBe("");
  older.signal("SIGTERM");
  await expectExit(newer, 0, "succeeded");
});

test("--ask-again opens one new request after one that ran, and none after one that was stopped", async ({ pipeline, ana, rest }) => {
  const run = () => pipeline.run("--no-wait --ask-again --idempotency-key release-1");
  const first = await waitForRequestPath(run());
  await decide(ana, first, "approve", "Go ahead.");
  await expectExit(run(), 0, "succeeded");
  const second = await waitForRequestPath(run());
  expect([second === first, await waitForRequestPath(run())]).toEqual([false, second]);

  await rest.post(`/requests/${second.split("/").pop()}/cancellation`, {});
  await expectExit(run(), 12, "use a new --idempotency-key");
});

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true });

  test("a responder lets a service account's run through a freeze in five taps @also-without-script", async ({ pipeline, owner, join, rest, production, axe }) => {
    const ana = await join({ name: "Ana" });
    const account = await rest.post("/service-accounts", { name: "Deployments", scopes: ["requests.open", "requests.read", "requests.claim"] });
    const { secret } = await rest.post(`/service-accounts/${account.id}/tokens`, { name: "runner" });
    const day = (offset: number) => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 16);
    const windows = [{ kind: "deny", start: day(-1), end: day(2) }];
    await rest.post("/schedules", { schedule: { name: "Weekend freeze", timezone: "UTC", windows }, bindings: [{ environment: production }] });
    const flags = "--action release.deploy --project api --environment production --reason Hotfix --payload release.yaml";
    const running = pipeline.start(`exec countersign run ${flags} --triggered-by ana@acme.example --not-before next-window -- ./deploy.sh`, { COUNTERSIGN_TOKEN: secret });
    const path = await waitForRequestPath(running);
    await ana.goto(path);
    await expect(main(ana)).not.toContainText("Use break-glass…");

    await owner.goto(path);
    await owner.getByRole("button", { name: "More actions" }).tap();
    await owner.getByRole("link", { name: "Use break-glass…" }).tap();
    await expect(main(owner)).toContainText(/api \/ production.*Hotfix.*Ana.*Weekend freeze.*planned start/s);
    await axe(owner);
    await field(owner, "Reason").tap();
    await owner.keyboard.type("Checkout is down");
    await owner.getByLabel("I understand").tap();
    expect(await pipeline.readRunLog()).toBe("");
    await owner.getByRole("button", { name: /^Let #\d+ through/ }).tap();
    await expect(owner.getByText(/You let #\d+ through/)).toBeVisible();
    await expectExit(running, 0, /break-glass[^]*succeeded/);
    expect(await pipeline.readRunLog()).toMatch(/^ran \d+\n$/);

    await owner.goto("/audit?prominent=true");
    await expect(main(owner)).toContainText(/let Ana's request through, and skipped .*the schedule Weekend freeze/);
  });
});
