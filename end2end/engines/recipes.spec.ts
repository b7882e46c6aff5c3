// The recipes, as the app prints them, on engines that imitate their hosts.
import { expect } from "@playwright/test";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { expectExit, waitForRequestPath, type RunningScript } from "../support/pipeline";
import { lintWorkflow, Repository } from "./repository";
import { test, type Site } from "./site";

const REGIONS = ["asia", "eu", "us"];

async function requestOf(job: RunningScript): Promise<string> {
  return (await waitForRequestPath(job)).split("/").pop()!;
}

async function approve(site: Site, job: RunningScript): Promise<RunningScript> {
  expect(await site.review("cy", await requestOf(job))).toBe(201);
  return job;
}

async function loseRunner(job: RunningScript): Promise<string> {
  const id = await requestOf(job);
  job.signal("SIGKILL");
  await job.ended;
  return id;
}

for (const host of ["github", "gitlab"] as const) {
  test.describe(host, () => {
    test("an approval deploys, a rejection stays final, and an old run rolls back", async ({ site }) => {
      const repository = new Repository(site, host, await site.recipe(host));
      const [first, second, third] = [repository.push("1.0"), repository.push("1.1"), repository.push("1.2")];
      await expectExit(await approve(site, await repository.start(first)), 0, host === "github" ? "**Approved by:** cy" : "cy approved");
      await expectExit(await approve(site, await repository.start(second)), 0, "1.0 → 1.1");
      const rejected = await repository.start(third);
      await site.review("cy", await requestOf(rejected), "reject");
      await expectExit(rejected, 1, "rejected");
      await expectExit(await repository.start(third), 1, "A re-run ends the same way");
      await expectExit(await approve(site, await repository.start(first)), 0, "1.1 → 1.0");
      expect(repository.deployed()).toEqual(["1.0", "1.1", "1.0"]);
      expect((await site.rest.get("/requests")).items[0]).toMatchObject({ reason: "Release 1.0", artifact: first.commit, requester: { name: "ana" } });
    });

    test("a release lists the commits since the last deployment", async ({ site }) => {
      const repository = new Repository(site, host, await site.recipe(host));
      await expectExit(await approve(site, await repository.start(repository.push("1.0"))), 0, "succeeded");
      const runs = [repository.push("1.1"), repository.push("1.2"), repository.push("1.3")].reverse();
      const job = await repository.start(runs[0]!);
      const { commits } = await site.rest.get(`/requests/${await requestOf(job)}`);
      expect(commits.items).toMatchObject(runs.map(({ commit }) => ({ id: commit, author: "Ana" })));
      await expectExit(await approve(site, job), 0, "Release 1.1 · Ana");
    });

    test("a re-run continues a waiting or approved request, and asks again after a failure", async ({ site }) => {
      const repository = new Repository(site, host, await site.recipe(host));
      const run = repository.push("1.0");
      const id = await loseRunner(await repository.start(run));
      expect(await loseRunner(await repository.start(run))).toBe(id);
      await site.review("cy", id);
      repository.setDeployStatus(3);
      await expectExit(await repository.start(run), 1, /cy approved[^]*ended with status 3/);
      await expectExit(await approve(site, await repository.start(run)), 1, "ended with status 3");

      repository.setDeployStatus(0);
      const colleagues = await repository.start(run, "bo");
      for (const person of ["ana", "bo"] as const) expect(await site.review(person, await requestOf(colleagues))).toBe(403);
      expect(repository.deployed()).toHaveLength(2);
      await expectExit(await approve(site, colleagues), 0, "succeeded");
      expect(repository.deployed()).toHaveLength(3);
    });

    test("a freeze fails the job, and a re-run deploys afterwards", async ({ site }) => {
      const repository = new Repository(site, host, await site.recipe(host));
      const production = (await site.rest.get("/environments")).items.find(({ name }: { name: string }) => name === "production");
      const [run, freeze] = [repository.push("1.0"), `/environments/${production.id}/freeze`];
      await site.rest.post(freeze, { reason: "Incident" });
      await expectExit(await repository.start(run), 1, "frozen");
      await site.rest.remove(freeze);
      const job = await repository.start(run);
      await requestOf(job);
      await site.rest.post(freeze, { reason: "Second incident" });
      await approve(site, job);
      await expect.poll(job.output).toContain("Second incident");
      expect(repository.deployed()).toEqual([]);
      await site.rest.remove(freeze);
      await expectExit(job, 0, "succeeded");
    });

    test("a matrix deploys every region", async ({ site }) => {
      const recipe = (await site.recipe(host))
        .replace("    env:\n", () => `    strategy: { fail-fast: false, matrix: { region: [${REGIONS}] } }\n    env:\n      REGION: \${{ matrix.region }}\n`)
        .replace("  stage: deploy\n", `  stage: deploy\n  parallel: { matrix: [{ REGION: [${REGIONS}] }] }\n`);
      const repository = new Repository(site, host, recipe);
      const run = repository.push("1.0");
      const names = host === "github" ? ["deploy"] : REGIONS.map((region) => `deploy: [${region}]`);
      const jobs = await Promise.all(names.map((name) => repository.start(run, "ana", name)));
      for (const [index, id] of (await site.pending(3)).entries()) {
        expect(await site.review("cy", id)).toBe(201);
        await expect.poll(() => repository.deployed()).toHaveLength(index + 1);
      }
      for (const job of jobs) await expectExit(job, 0, "succeeded");
      expect(repository.deployed().sort()).toEqual(REGIONS.map((region) => `1.0 ${region}`));
    });

    test("staging comes first although its command differs, and no secret variable is stored", async ({ site }) => {
      test.skip(host === "gitlab", "The recipe's job has one ID token, which works for one command.");
      const stagingFirst = { ...ONE_APPROVAL, name: "Staging first", requireSuccessIn: { environments: ["staging"] } };
      await createBoundPolicy(site.rest, stagingFirst, { environment: "api/production" });
      const recipe = (await site.recipe(host)).replace(/(exec )?(\.\/countersign run [^]*?deploy\.sh release\.yaml)/, (_, exec = "", run: string) => {
        const to = (environment: string) => `${run.replace("production", environment)} ${environment} "$DB_PASSWORD"`;
        return `export DB_PASSWORD=opal-7731; ${to("staging")} && ${exec}${to("production")}`;
      });
      const repository = new Repository(site, host, recipe);
      const job = await repository.start(repository.push("1.0"));
      const [id] = await site.pending();
      expect((await site.rest.get(`/requests/${id}/bound`)).command).toEqual(["./deploy.sh", "release.yaml", "production", "$DB_PASSWORD"]);
      expect(await site.review("cy", id!)).toBe(201);
      await expectExit(job, 0, "succeeded");
      expect(repository.deployed()).toEqual(["1.0", "1.0"]);

      const backup = join(site.folder, "backup.db");
      await site.server.run("backup", backup);
      expect(readFileSync(backup).includes("opal-7731")).toBe(false);
    });

    test("a failing later step fails the job", async ({ site }) => {
      const step = host === "github" ? "      - run: exit 1\n" : "    - exit 1\n";
      const repository = new Repository(site, host, (await site.recipe(host)) + step);
      await expectExit(await approve(site, await repository.start(repository.push("1.0"))), 1, "succeeded");
      expect(repository.deployed()).toEqual(["1.0"]);
    });
  });
}

test("actionlint and zizmor accept GitHub's recipe", async ({ site }) => {
  lintWorkflow(new Repository(site, "github", await site.recipe("github")).push("1.0"));
});
