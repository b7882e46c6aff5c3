// The recipes for Terraform, as the app prints them, with OpenTofu behind a wrapper like that of the usual setup actions.
import { expect } from "@playwright/test";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { expectExit, Pipeline, waitForRequestPath, type RunningScript } from "../support/pipeline";
import { lintWorkflow, PATH, Repository, type Run } from "./repository";
import { test, type Host, type Site } from "./site";

const requestOf = async (job: RunningScript) => (await waitForRequestPath(job)).split("/").pop()!;

async function freezePath(site: Site): Promise<string> {
  const production = (await site.rest.get("/environments")).items.find(({ name }: { name: string }) => name === "production");
  return `/environments/${production.id}/freeze`;
}

/** The wrapper turns status 2 into 0, and notes the folder of each plan. */
async function prepare(site: Site, host: Host, bots?: string[]): Promise<string> {
  mkdirSync(join(site.folder, "bin"));
  const wrapper = `#!/bin/sh
[ "$1" != plan ] || pwd > ${site.folder}/planned-in
${process.env.OPENTOFU}/bin/tofu "$@"
status=$?
[ $status = 2 ] || exit $status
`;
  writeFileSync(join(site.folder, "bin/terraform"), wrapper, { mode: 0o755 });
  await site.rest.post("/actions", { key: "terraform.apply" });
  await createBoundPolicy(site.rest, { ...ONE_APPROVAL, name: "Plans", actions: ["terraform.apply"] }, { environment: "api/production" });
  return site.recipe(host, { kind: "terraform", bots });
}

class Stack {
  private readonly repository: Repository;
  private readonly state: string;

  constructor(site: Site, host: Host, recipe: string, name: string) {
    this.repository = new Repository(site, host, recipe.replace("STACK: main", `STACK: ${name}`));
    this.state = join(site.folder, `${name}.tfstate`);
  }

  configuration(size: string): string {
    return `terraform {\n  backend "local" {\n    path = "${this.state}"\n  }\n}\nresource "terraform_data" "disk" {\n  input = "${size}"\n}\n`;
  }

  push(size: string): Run {
    return this.repository.push(size, { "main.tf": this.configuration(size) });
  }

  pushRemoval(): Run {
    return this.repository.push("without the disk", { "main.tf": this.configuration("").replace(/resource[^]*/, "") });
  }

  /** Each name is a resource. */
  pushResources(...names: string[]): Run {
    const resources = names.map((name) => `resource "terraform_data" "${name}" {}\n`).join("");
    return this.repository.push(names.join(" and "), { "main.tf": this.configuration("").replace(/resource[^]*/, resources) });
  }

  appliedResources(): string[] {
    return JSON.parse(readFileSync(this.state, "utf8")).resources.map(({ name }: { name: string }) => name);
  }

  start(run: Run): Promise<RunningScript> {
    return this.repository.start(run, "ana", "apply");
  }

  appliedSize(): string | undefined {
    const text = existsSync(this.state) ? readFileSync(this.state, "utf8") : "";
    return text ? JSON.parse(text).resources[0]?.instances[0].attributes.input.value : undefined;
  }
}

for (const host of ["github", "gitlab"] as const) {
  test.describe(`Terraform at ${host}`, () => {
    test("an approval applies, also in a re-run, and an empty plan asks no one", async ({ site }) => {
      const stack = new Stack(site, host, await prepare(site, host), "app");
      const first = await stack.start(stack.push("10"));
      await site.review("cy", await requestOf(first));
      await expectExit(first, 0, "Apply complete");
      expect(stack.appliedSize()).toBe("10");

      const run = stack.push("20");
      const lost = await stack.start(run);
      const id = await requestOf(lost);
      lost.signal("SIGKILL");
      await lost.ended;
      await site.review("cy", id);
      await expectExit(await stack.start(run), 0, "Apply complete");
      expect(stack.appliedSize()).toBe("20");

      await expectExit(await stack.start(run), 0, "No changes");
      const plans = (await site.rest.get("/requests")).items.filter(({ action }: { action: string }) => action === "terraform.apply");
      expect(plans.map(({ state }: { state: string }) => state)).toEqual(["cancelled", "succeeded", "succeeded"]);
    });

    test("a revert cancels the approved plan that would destroy, and supersedes a slower run", async ({ site }) => {
      const stack = new Stack(site, host, await prepare(site, host), "app");
      const first = await stack.start(stack.push("10"));
      await site.review("cy", await requestOf(first));
      await expectExit(first, 0, "Apply complete");

      const removal = stack.pushRemoval();
      const slow = stack.pushRemoval();
      const waiting = await stack.start(removal);
      const id = await requestOf(waiting);
      const freeze = await freezePath(site);
      await site.rest.post(freeze, { reason: "Incident" });
      expect(await site.review("cy", id)).toBe(201);

      await expectExit(await stack.start(stack.push("10")), 0, "which this plan supersedes");
      await site.rest.remove(freeze);
      await expectExit(waiting, 1, "Superseded by #");
      await expectExit(await stack.start(removal), 1, "cancelled");
      await expectExit(await stack.start(slow), 1, "is superseded by #");
      expect(stack.appliedSize()).toBe("10");
    });

    for (const isRefused of [false, true]) {
      test(`a revert with other changes holds the plan that would destroy, if it's ${isRefused ? "refused" : "pending"}`, async ({ site }) => {
        const stack = new Stack(site, host, await prepare(site, host), "app");
        const first = await stack.start(stack.pushResources("db"));
        await site.review("cy", await requestOf(first));
        await expectExit(first, 0, "Apply complete");

        const removal = stack.pushResources("cache");
        const timedOut = await stack.start(removal);
        const id = await requestOf(timedOut);
        timedOut.signal("SIGKILL");
        await timedOut.ended;
        expect(await site.review("cy", id)).toBe(201);

        const revert = stack.pushResources("cache", "db");
        if (isRefused) {
          const freeze = await freezePath(site);
          await site.rest.post(freeze, { reason: "Incident" });
          await expectExit(await stack.start(revert), 1, "frozen");
          await site.rest.remove(freeze);
          await expectExit(await stack.start(removal), 1, "a newer plan for this stack");
        }
        const reverting = await stack.start(revert);
        const revertId = await requestOf(reverting);
        await expectExit(await stack.start(removal), 1, "a newer plan for this stack");
        expect(stack.appliedResources()).toEqual(["db"]);

        expect(await site.review("cy", revertId)).toBe(201);
        await expectExit(reverting, 0, "Apply complete");
        expect(stack.appliedResources()).toEqual(["cache", "db"]);
      });
    }

    test("a plan that is swapped while it waits isn't applied, with or without its text", async ({ site }) => {
      const stack = new Stack(site, host, await prepare(site, host), "app");
      for (const swap of ["terraform plan -out plan", "terraform plan -out plan && terraform show -no-color plan > plan.txt"]) {
        const job = await stack.start(stack.push("10"));
        const id = await requestOf(job);
        const cwd = readFileSync(join(site.folder, "planned-in"), "utf8").trim();
        writeFileSync(join(cwd, "main.tf"), stack.configuration("9000"));
        execFileSync("sh", ["-c", swap], { cwd, env: { PATH: `${PATH}:${site.folder}/bin`, HOME: cwd } });
        await site.review("cy", id);
        await expectExit(job, 1, /differ|payload-mismatch/);
        expect(stack.appliedSize()).toBeUndefined();
      }
    });

    test("two stacks in two runs are both applied", async ({ site }) => {
      const recipe = await prepare(site, host);
      const network = new Stack(site, host, recipe, "network");
      const app = new Stack(site, host, recipe, "app");
      const older = await network.start(network.push("1"));
      const olderId = await requestOf(older);
      const newer = await app.start({ ...app.push("2"), id: 2 });
      expect(await site.review("cy", await requestOf(newer))).toBe(201);
      await expectExit(newer, 0, "Apply complete");
      expect(await site.review("cy", olderId)).toBe(201);
      await expectExit(older, 0, "Apply complete");
      expect([network.appliedSize(), app.appliedSize()]).toEqual(["1", "2"]);
    });

    test("a listed bot's push is requested by the commit's author, and another bot is refused", async ({ site }) => {
      const [listed, other] = host === "github" ? ["renovate[bot]", "dependabot[bot]"] : ["project_7_bot_1f", "project_7_bot_2e"];
      const stack = new Stack(site, host, await prepare(site, host, [listed]), "app");
      await expectExit(await stack.start({ ...stack.push("1"), bot: other }), 1, "#pipeline-bots");
      const job = await stack.start({ ...stack.push("2"), bot: listed });
      const id = await requestOf(job);
      expect(await site.review("ana", id)).toBe(403);
      expect(await site.review("cy", id)).toBe(201);
      await expectExit(job, 0, "Apply complete");
    });
  });
}

test("two Jenkins jobs share one API token, and a reverted second attempt holds the first", async ({ site }) => {
  await prepare(site, "github");
  const account = await site.rest.post("/service-accounts", { name: "Jenkins", scopes: ["requests.open", "requests.read", "requests.claim"] });
  const pipeline = await Pipeline.create(site.server, (await site.rest.post(`/service-accounts/${account.id}/tokens`, { name: "ci" })).secret);
  const script = `set -e; PATH="${site.folder}/bin:$PATH"; mkdir -p "$JOB_NAME"; cd "$JOB_NAME"
    printf 'resource "terraform_data" "%s" {}\\n' $RESOURCES > main.tf
    terraform plan -input=false -out plan
    terraform show -no-color plan > plan.txt
    exec countersign run --ci="$ATTEMPT" --action terraform.apply --project api --environment production \\
      --triggered-by ana@acme.example --no-wait --payload plan.txt --skip-empty-plan -- terraform apply plan`;
  const build = (JOB_NAME: string, GIT_COMMIT: string, RESOURCES: string, ATTEMPT = "") =>
    pipeline.start(script, { JENKINS_URL: "https://ci.example", JOB_NAME, GIT_COMMIT, RESOURCES, ATTEMPT });
  const approve = async (job: RunningScript) => {
    await expectExit(job, 20, "");
    expect(await site.review("cy", await requestOf(job))).toBe(201);
  };

  await approve(build("app", "a1", "db"));
  await approve(build("network", "a1", "subnet"));
  await expectExit(build("network", "a1", "subnet"), 0, "Apply complete");
  await expectExit(build("app", "a1", "db"), 0, "Apply complete");

  await approve(build("app", "a2", "cache"));
  await expectExit(build("app", "a3", "cache db", "2"), 20, "");
  await expectExit(build("app", "a2", "cache"), 13, "a newer plan for this stack");
  await expectExit(build("app", "a4", "db"), 0, "which this plan supersedes");
  expect(readFileSync(join(pipeline.folder, "app/terraform.tfstate"), "utf8")).toContain('"db"');
  await pipeline.close();
});

test("actionlint and zizmor accept GitHub's recipe for Terraform", async ({ site }) => {
  lintWorkflow(new Stack(site, "github", await prepare(site, "github"), "app").push("1"));
});
