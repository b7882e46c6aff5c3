// A mock of a code host with one run. Its REST API re-runs a job by starting the recipe on act or gitlab-ci-local.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { RunningScript } from "../support/pipeline";
import { descriptionOf } from "./descriptions";
import { Repository, type HostedJob, type Run } from "./repository";
import type { Host, Site } from "./site";

const TOKEN = "the-token-of-a-machine";
const ROBOT = { id: 99, name: "robot" };
export const ANA = { id: 1, name: "ana" };

type Status = "running" | "failed" | "succeeded" | "cancelled";
type Answer = [status: number, body: unknown];

export interface Job extends HostedJob {
  status: Status;
  script?: Promise<RunningScript>;
}

/** Changes how the host treats a re-run that it has received. It must call `start` for the job to run. */
export type PostHandler = (start: () => void, response: ServerResponse) => Promise<void>;

export class CodeHost {
  readonly jobs: Job[] = [];
  /** The calls and answers that the host's OpenAPI description doesn't allow. */
  readonly faults: string[] = [];
  reads = 0;
  posts = 0;
  isTokenExpired = false;
  nextPost?: PostHandler;
  /** Starts when the job `deploy` has succeeded, as the same account. */
  followingJob?: string;
  repository!: Repository;
  private run!: Run;

  constructor(
    private readonly site: Site,
    readonly host: Host,
  ) {
    site.issuer.serveApi((request, response) => void this.serve(request, response));
  }

  /** Saves the token, and pushes the app's recipe. The mock keeps no artifacts, so each job renders the release itself. */
  async push(edit: (recipe: string) => string = (recipe) => recipe) {
    const recipe = (await this.site.recipe(this.host, { hostToken: TOKEN }))
      .replace("--timeout 5m", "--timeout 2s")
      .replace(/ {2}# Renders the release[^]*?\n\n/, "")
      .replace("    needs: build\n", "")
      .replace(/uses: actions\/download-artifact.*\n.*/, "run: ./render.sh > release.yaml")
      .replace("    - chmod +x countersign\n", "$&    - ./render.sh > release.yaml\n");
    this.repository = new Repository(this.site, this.host, edit(recipe));
    this.run = this.repository.push("1.0");
  }

  start(key = "deploy", region?: string, starter = ANA, attempt = 1): Job {
    const job: Job = { id: 100 + this.jobs.length, key, region, attempt, starter, status: "running" };
    this.jobs.push(job);
    job.script = this.repository.startJob(this.run, job);
    void job.script.then(async (script) => {
      const { status } = await script.ended;
      if (status === 0 && key === "deploy" && this.followingJob) this.start(this.followingJob, undefined, starter, attempt);
      if (job.status === "running") job.status = status === 0 ? "succeeded" : "failed";
    });
    return job;
  }

  /** GitHub also lists the run's other jobs in the new attempt, with new IDs. */
  rerun(job: Job, starter = ROBOT): Job {
    const others = this.host === "github" ? this.jobs.filter((other) => other.attempt === this.attempt() && other !== job) : [];
    const attempt = this.attempt() + 1;
    for (const other of others) this.jobs.push({ ...other, id: 100 + this.jobs.length, attempt });
    return this.start(job.key, job.region, starter, attempt);
  }

  private attempt(): number {
    return Math.max(...this.jobs.map((job) => job.attempt));
  }

  private isBusy(): boolean {
    return this.jobs.some((job) => job.status === "running");
  }

  private async serve(request: IncomingMessage, response: ServerResponse) {
    const url = new URL(request.url!, this.site.issuer.url);
    const isAuthorized = request.headers.authorization === `Bearer ${TOKEN}` && !this.isTokenExpired;
    let answer: Answer = [401, { message: this.host === "github" ? "Bad credentials" : "401 Unauthorized" }];
    if (isAuthorized && request.method === "GET") answer = this.host === "github" ? this.readAtGitHub(url) : this.readAtGitLab(url);
    if (isAuthorized && request.method === "POST") answer = await this.post(url, response);
    const [status, body] = answer;
    const path = url.pathname.replace("/api/v3", "");
    // GitLab's description lacks `/user`.
    if (path !== "/api/v4/user") this.faults.push(...descriptionOf(this.host).check(request.method!, url, path, status, body));
    response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
  }

  private async post(url: URL, response: ServerResponse): Promise<Answer> {
    this.posts += 1;
    const job = this.jobs.find(({ id }) => url.pathname.includes(`/jobs/${id}/`))!;
    if (this.host === "github" && this.isBusy()) return [403, { message: "The workflow run containing this job is already running" }];
    if (this.jobs.some((other) => nameOf(other) === nameOf(job) && other.id > job.id)) return [403, { message: "Job is not retryable" }];
    const handler = this.nextPost ?? (async (start) => start());
    this.nextPost = undefined;
    await handler(() => this.rerun(job), response);
    return [201, this.host === "github" ? {} : toGitLabJob(this.jobs.at(-1)!)];
  }

  private readAtGitHub({ pathname }: URL): Answer {
    const example = (name: string) => descriptionOf("github").example(name);
    if (pathname === "/api/v3/user") return [200, { ...example("private-user"), id: ROBOT.id, login: ROBOT.name }];
    if (pathname.endsWith("/jobs")) {
      const conclusions = { running: null, failed: "failure", succeeded: "success", cancelled: "cancelled" };
      const jobs = this.jobs.map((job) => ({
        ...example("job"),
        id: job.id,
        name: nameOf(job),
        run_attempt: job.attempt,
        created_at: new Date().toISOString(),
        conclusion: conclusions[job.status],
        check_run_url: `${this.site.issuer.url}/api/v3/repos/acme/api/check-runs/${job.id}`,
      }));
      return [200, { total_count: jobs.length, jobs }];
    }
    this.reads += 1;
    return [200, { ...example("workflow-run"), status: this.isBusy() ? "in_progress" : "completed", run_attempt: this.attempt() }];
  }

  private readAtGitLab({ pathname }: URL): Answer {
    if (pathname === "/api/v4/user") return [200, { id: ROBOT.id, username: ROBOT.name, email: "robot@acme.example" }];
    this.reads += 1;
    return [200, this.jobs.map(toGitLabJob).reverse()];
  }
}

const nameOf = ({ key, region }: Job) => (region ? `${key} (${region})` : key);

function toGitLabJob(job: Job): object {
  const statuses = { running: "running", failed: "failed", succeeded: "success", cancelled: "canceled" };
  return { id: job.id, name: nameOf(job), status: statuses[job.status] };
}
