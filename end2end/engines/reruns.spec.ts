// A job times out, someone approves later, and Countersign re-runs it through a mock of its host's API.
import { expect as baseExpect } from "@playwright/test";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { expectExit, waitForRequestPath } from "../support/pipeline";
import { ANA, CodeHost, type Job } from "./code-host";
import { test as base, type Site } from "./site";

// The server waits 15 seconds for a claim, looks again every 30, and takes over a dead process's work after 60.
const expect = baseExpect.configure({ timeout: 180_000 });
const REGIONS = ["eu", "us"];

async function requestOf(job: Job): Promise<string> {
  return (await waitForRequestPath(await job.script!)).split("/").pop()!;
}

/** Returns the job's request once the job has given up. */
async function timedOut(job: Job): Promise<string> {
  const id = await requestOf(job);
  await expectExit(await job.script!, 1, "Countersign re-runs this job");
  return id;
}

async function expectDeployedOnce(site: Site, mock: CodeHost, id: string, posts: number) {
  await expect.poll(async () => (await site.rest.get(`/requests/${id}`)).state).toBe("succeeded");
  await expect.poll(() => mock.jobs.at(-1)!.status).toBe("succeeded");
  expect(mock.repository.deployed()).toEqual(["1.0"]);
  expect(mock.posts).toBe(posts);
}

async function expectFailure(site: Site, id: string, reason: string) {
  await expect.poll(async () => (await site.rest.get(`/requests/${id}`)).job.rerunFailure).toContain(reason);
}

for (const host of ["github", "gitlab"] as const) {
  const test = base.extend<{ mock: CodeHost }>({
    mock: async ({ site }, use) => {
      const mock = new CodeHost(site, host);
      await use(mock);
      expect(mock.faults).toEqual([]);
    },
  });

  test.describe(`re-runs at ${host}`, () => {
    test("an approval just as the job ends deploys once", async ({ site, mock }) => {
      // The job has stopped waiting, and is still cleaning up at the first look.
      const cleanUp = host === "github" ? "      - { if: always(), run: sleep 25 }\n" : "  after_script: [sleep 25]\n";
      await mock.push((recipe) => recipe + cleanUp);
      const job = mock.start();
      await expect.poll((await job.script!).output).toContain("Countersign re-runs this job");
      const id = await requestOf(job);
      await site.review("cy", id);
      await expectDeployedOnce(site, mock, id, 1);
      expect(mock.reads).toBeGreaterThan(2);
    });

    test("a freeze that outlasts the job and the server ends in one deployment", async ({ site, mock }) => {
      await mock.push();
      const minute = (offset: number) => new Date(Date.now() + offset * 60_000).toISOString().slice(0, 16);
      const windows = [{ kind: "deny", start: minute(-60), end: minute(2) }];
      await site.rest.post("/schedules", { schedule: { name: "Weekend", windows }, bindings: [{ environment: "api/production" }] });
      const id = await timedOut(mock.start());
      await site.review("cy", id);
      await site.server.killAndRestart();
      expect((await site.rest.get(`/requests/${id}`)).blockedBy).not.toEqual([]);
      await expectDeployedOnce(site, mock, id, 1);
    });

    if (host === "github") {
      test("a step for failures runs after a failed deployment, and not after a wait", async ({ site, mock }) => {
        const rollBack = "      - if: failure() && steps.deploy.outputs.outcome == 'failed'\n        run: ./deploy.sh release.yaml\n";
        await mock.push((recipe) => recipe.replace("- run: |", "- id: deploy\n        run: |") + rollBack);
        mock.repository.setDeployStatus(20);
        const id = await timedOut(mock.start());
        expect(mock.repository.deployed()).toEqual([]);
        await site.review("cy", id);
        await expect.poll(() => mock.repository.deployed()).toHaveLength(2);
      });
    }

    test("a lost 201 starts no second job", async ({ site, mock }) => {
      await mock.push();
      const id = await timedOut(mock.start());
      mock.nextPost = async (start, response) => {
        start();
        response.destroy();
      };
      await site.review("cy", id);
      await expectDeployedOnce(site, mock, id, 1);
    });

    for (const hasArrived of [false, true]) {
      test(`a server that is killed ${hasArrived ? "after" : "before"} the post deploys once`, async ({ site, mock }) => {
        await mock.push();
        const id = await timedOut(mock.start());
        const restarted = new Promise<void>((resolve) => {
          mock.nextPost = async (start) => {
            await site.server.killAndRestart();
            if (hasArrived) start();
            resolve();
          };
        });
        await site.review("cy", id);
        await restarted;
        await expectDeployedOnce(site, mock, id, hasArrived ? 1 : 2);
      });
    }

    for (const claims of [true, false]) {
      test(`a server that is killed while it follows a job ${claims ? "deploys" : "tells people"} once`, async ({ site, mock }) => {
        const marker = join(site.folder, "timed-out");
        const slowStart = `if test -e ${marker}; then sleep 40; ${claims ? "true" : "exit 1"}; fi && $&`;
        await mock.push((recipe) => recipe.replace("./render.sh > release.yaml", slowStart));
        const id = await timedOut(mock.start());
        writeFileSync(marker, "");
        await site.review("cy", id);
        await expect.poll(async () => (await site.rest.get(`/requests/${id}`)).job.rerunStarted).toBe(true);
        await site.server.killAndRestart();
        if (claims) await expectDeployedOnce(site, mock, id, 1);
        else await expectFailure(site, id, "Read its log");
        const { items } = await site.rest.get("/audit-events");
        expect(items.filter(({ kind }: { kind: string }) => kind === "request.claim_refused")).toHaveLength(claims ? 0 : 1);
        expect(mock.posts).toBe(1);
      });
    }

    test("an expired token is reported, and a person's re-run still deploys", async ({ site, mock }) => {
      await mock.push();
      const job = mock.start();
      const id = await timedOut(job);
      mock.isTokenExpired = true;
      await site.review("cy", id);
      await expectFailure(site, id, "401");
      expect((await site.rest.get("/code-host-tokens")).items[0].refusal).toContain("401");
      mock.rerun(job, ANA);
      await expectDeployedOnce(site, mock, id, 0);
    });

    test("a cancelled job is left alone", async ({ site, mock }) => {
      await mock.push((recipe) => recipe.replace("--timeout 2s", "--timeout 5m"));
      const job = mock.start();
      const id = await requestOf(job);
      job.status = "cancelled";
      const script = await job.script!;
      script.signal("SIGKILL");
      await script.ended;
      await site.review("cy", id);
      await expectFailure(site, id, "was cancelled");
      expect(mock.posts).toBe(0);
    });

    test("a person who re-runs first deploys, and Countersign posts nothing", async ({ site, mock }) => {
      // Their job is still starting at the first look.
      await mock.push((recipe) => recipe.replace("./render.sh > release.yaml", "sleep 20 && $&"));
      const job = mock.start();
      const id = await timedOut(job);
      await site.review("cy", id);
      mock.rerun(job, ANA);
      await expectDeployedOnce(site, mock, id, 0);
      expect(mock.reads).toBeGreaterThan(1);
    });

    test("each leg of a matrix deploys once", async ({ site, mock }) => {
      await mock.push((recipe) =>
        recipe
          .replace("    env:\n", () => `    strategy: { fail-fast: false, matrix: { region: [${REGIONS}] } }\n    env:\n      REGION: \${{ matrix.region }}\n`)
          .replace("  stage: deploy\n", `  stage: deploy\n  parallel: { matrix: [{ REGION: [${REGIONS}] }] }\n`),
      );
      const ids = await Promise.all(REGIONS.map((region) => timedOut(mock.start("deploy", region))));
      for (const id of ids) await site.review("cy", id);
      await expect.poll(() => mock.repository.deployed().sort()).toEqual(REGIONS.map((region) => `1.0 ${region}`));
      expect(mock.posts).toBe(2);
    });

    test("two environments in a row keep their starter", async ({ site, mock }) => {
      await createBoundPolicy(site.rest, { ...ONE_APPROVAL, name: "Staging" }, { environment: "api/staging" });
      await mock.push((recipe) => {
        const job = recipe.slice(recipe.search(/^ *deploy:$/m));
        return recipe.replace("--environment production", "--environment staging") + job.replace("deploy:", "promote:");
      });
      mock.followingJob = "promote";
      await site.review("cy", await timedOut(mock.start()));
      await expect.poll(() => mock.jobs.at(-1)!.key).toBe("promote");
      const id = await timedOut(mock.jobs.at(-1)!);
      expect(await site.review("ana", id)).toBe(403);
      expect(await site.review("cy", id)).toBe(201);
      await expect.poll(() => mock.repository.deployed()).toEqual(["1.0", "1.0"]);
      expect(mock.posts).toBe(2);
    });
  });
}
