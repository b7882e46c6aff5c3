// Releases and syncs with a running Argo CD. No pods run.
import { expect } from "@playwright/test";
import { createServer } from "node:http";
import { lintWorkflow, type Run } from "../engines/repository";
import { listen } from "../support/ci-issuer";
import { succeeds } from "../support/cluster";
import { expectExit } from "../support/pipeline";
import { open, release, test } from "./fixtures";
import { deployment, hookJob, volumeClaim } from "./shop";

const HOOK = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "migrate", annotations: { "argocd.argoproj.io/hook": "PreSync" } } });
/** A repository for GitOps often has folders that are named like the programs which the job downloads. */
const OTHER_FOLDERS = { "argocd/values.yaml": "", "countersign/values.yaml": "" };
const FILES = { ...OTHER_FOLDERS, "api/checkout.json": deployment("1.0.0"), "api/data.json": volumeClaim(), "api/migrate.json": HOOK };

for (const host of ["github", "gitlab"] as const) {
  test(`at ${host}, a new image, a pruned claim, a rejection and a rollback each take one decision`, async ({ site, shop }) => {
    const first = await shop.setUp(host, FILES);
    await release(site, shop, first);

    const update = await open(site, shop, shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0") }));
    expect(update.request.reason).toContain("Faster checkout");
    expect(update.request.comparison.summary.headline).toContain("1.0.0 → 1.1.0");
    expect(await site.review("ana", update.id), "the starter's own approval").toBe(403);
    await shop.commitElsewhere();
    const approvedAt = Date.now();
    await site.review("cy", update.id);
    await expect.poll(() => shop.image(), { intervals: [100] }).toBe("shop:1.1.0");
    console.log(`From the approval to the new image in the cluster: ${(Date.now() - approvedAt) / 1000} s`);
    await expectExit(update.job, 0, "Succeeded");

    const withoutClaim = shop.commit("Drop the volume", { "api/data.json": null });
    const pruning = await release(site, shop, withoutClaim);
    expect(pruning.comparison.summary.lines).toMatchObject([{ dangers: ["destroy"], text: expect.stringContaining("PersistentVolumeClaim data") }]);
    await expect.poll(() => shop.read("pvc/data", ".metadata.name")).toBe("");

    const bad = await open(site, shop, shop.commit("Untested", { "api/checkout.json": deployment("6.6.6") }));
    await site.review("cy", bad.id, "reject");
    await expectExit(bad.job, 1, "rejected");
    expect(await shop.image()).toBe("shop:1.1.0");

    await release(site, shop, shop.commit("New cart", { "api/checkout.json": deployment("1.2.0") }));
    const rollback = await release(site, shop, withoutClaim);
    expect(rollback.comparison.summary.headline).toContain("1.2.0 → 1.1.0");
    expect(await shop.image()).toBe("shop:1.1.0");

    const { items } = await site.rest.get("/requests");
    const releases = items.filter(({ action }: { action: string }) => action !== "environment.policy_update");
    expect(releases.map(({ state }: { state: string }) => state).reverse()).toEqual(["succeeded", "succeeded", "succeeded", "rejected", "succeeded", "succeeded"]);
  });

  test(`at ${host}, a Deployment that never becomes ready fails its request`, async ({ site, shop }) => {
    const withoutPods = (version: string) => ({ "api/checkout.json": deployment(version).replace('"spec":{', '"spec":{"replicas":0,') });
    await shop.setUp(host, withoutPods("1.0.0"), { waitHealthy: "15s" });
    await release(site, shop, shop.commit("Faster checkout", withoutPods("1.1.0")));

    const { job, id } = await open(site, shop, shop.commit("Open the checkout", { "api/checkout.json": deployment("1.2.0") }));
    await site.review("cy", id);
    await expectExit(job, 1, `didn't report ${shop.name} as healthy`);
    expect((await site.rest.get(`/requests/${id}`)).state).toBe("failed");
    expect(await shop.image()).toBe("shop:1.2.0");
  });
}

test("a matrix compares and syncs each Application by itself", async ({ site, shop }) => {
  const worker = `${shop.name}-worker`;
  const files = (api: string, own: string) => ({ "api/checkout.json": deployment(api), "worker/worker.json": deployment(own, { name: "worker" }) });
  const strategy = `    strategy: { fail-fast: false, matrix: { app: [${shop.name}, ${worker}] } }\n`;
  const editRecipe = (recipe: string) => recipe.replace("    env:\n", `${strategy}$&`).replace(/APP: .*/, "APP: ${{ matrix.app }}");
  const first = await shop.setUp("github", files("1.0.0", "7.0.0"), { editRecipe, otherApplication: { name: worker, folder: "worker" } });
  const releaseBoth = async (run: Run) => {
    const job = await shop.start(run);
    const headlines: string[] = [];
    for (const id of await site.pending(2)) {
      headlines.push((await site.rest.get(`/requests/${id}`)).comparison?.summary.headline);
      await site.review("cy", id);
    }
    await expectExit(job, 0, "Succeeded");
    return headlines.sort();
  };
  await releaseBoth(first);
  expect(await releaseBoth(shop.commit("Faster checkout", files("1.1.0", "7.1.0")))).toEqual(["1.0.0 → 1.1.0. No other setting changed.", "7.0.0 → 7.1.0. No other setting changed."]);
  expect(await shop.read("deployments", "..image")).toBe("shop:1.1.0 shop:7.1.0");
});

test("a hook that is a Secret passes with each approved sync", async ({ site, shop }) => {
  await shop.setUp("github", { ...FILES, "api/password.json": HOOK.replace("ConfigMap", "Secret") });
  for (const version of ["1.1.0", "1.2.0"]) {
    await release(site, shop, shop.commit("New cart", { "api/checkout.json": deployment(version) }));
    expect(await shop.read("secret/migrate", ".metadata.name")).toBe("migrate");
  }
});

test("a migration that is named after its version destroys nothing", async ({ site, shop }) => {
  await shop.setUp("github", FILES);
  const releaseWithMigration = async (version: string) => {
    const name = `migrate-${version}`;
    const run = shop.commit("New cart", { "api/checkout.json": deployment(version), "api/job.json": hookJob(name, version) });
    const { job, id, request } = await open(site, shop, run);
    await site.review("cy", id);
    await shop.completeJob(name);
    await expectExit(job, 0, "Succeeded");
    return request.comparison?.summary;
  };
  await releaseWithMigration("1.1.0");
  expect(await releaseWithMigration("1.2.0")).toMatchObject({ headline: "1.1.0 → 1.2.0, and 1 other change", dangers: [] });
  expect(await releaseWithMigration("1.3.0")).toMatchObject({ headline: "1.2.0 → 1.3.0, and 1 other change", dangers: [] });
  expect(await shop.read("jobs", ".items[*].metadata.name")).toBe("migrate-1.1.0 migrate-1.2.0 migrate-1.3.0");
});

test("actionlint and zizmor accept GitHub's recipe", async ({ shop }) => {
  lintWorkflow(await shop.setUp("github", FILES));
});

test("an Application that is edited after the rendering isn't synced", async ({ site, shop }) => {
  await shop.setUp("github", FILES);
  const { job, id } = await open(site, shop, shop.commit("Two folders", { "api/checkout.json": deployment("1.1.0"), "other/checkout.json": deployment("6.6.6") }));
  // An ApplicationSet can make this edit without an approval.
  const edit = `--type merge --patch '{"spec":{"source":{"path":"other"}}}'`;
  await succeeds(`kubectl patch application ${shop.name} --namespace argocd ${edit}`);
  await site.review("cy", id);
  await expectExit(job, 1, "differ from those in the request");
  expect(await shop.image()).toBe("shop:1.0.0");
});

test("a first release that prunes needs LIVE, which shows no other object as destroyed", async ({ site, shop }) => {
  await shop.setUp("gitlab", { ...FILES, "api/logs.json": volumeClaim({ name: "logs", namespace: shop.name }) });
  const run = shop.commit("Drop the volume", { "api/data.json": null });
  const { job, id } = await open(site, shop, run);
  await site.review("cy", id);
  await expectExit(job, 1, `prunes PersistentVolumeClaim ${shop.name}/data`);

  shop.variables.LIVE = "true";
  const { lines } = (await release(site, shop, run)).payload.summary;
  const destroying = lines.filter(({ dangers }: { dangers?: string[] }) => dangers?.includes("destroy"));
  expect(destroying).toMatchObject([{ text: expect.stringContaining("PersistentVolumeClaim data") }]);
  await expect.poll(() => shop.read("pvc/data", ".metadata.name")).toBe("");
});

test("a job waits for the sync that a cancelled one has left running", async ({ shop }) => {
  await shop.setUp("github", { "api/checkout.json": deployment("1.0.0") }, { environment: "staging" });
  // No pods run, so the Deployment never gets ready for this hook.
  shop.commit("Check afterwards", { "api/check.json": HOOK.replace("PreSync", "PostSync") });
  await shop.passes(`argocd app get ${shop.name} --refresh; argocd app sync ${shop.name} --async`);
  const job = await shop.start(shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0"), "api/check.json": null }));
  await expect.poll(job.output).toContain(`argocd app terminate-op ${shop.name}`);
  await shop.passes(`argocd app terminate-op ${shop.name}`);
  await expectExit(job, 0, "Succeeded");
  expect(await shop.image()).toBe("shop:1.1.0");
});

test("an object that a finalizer keeps holds up no later release", async ({ site, shop }) => {
  const files = { "api/checkout.json": deployment("1.0.0"), "api/data.json": volumeClaim({ finalizers: ["acme.example/backup"] }) };
  await release(site, shop, await shop.setUp("github", files));
  await release(site, shop, shop.commit("Drop the volume", { "api/data.json": null }));
  for (const version of ["1.1.0", "1.2.0"]) {
    await release(site, shop, shop.commit("New cart", { "api/checkout.json": deployment(version) }));
    expect(await shop.image()).toBe(`shop:${version}`);
  }
  expect(await shop.read("pvc/data", ".metadata.deletionTimestamp")).not.toBe("");
});

for (const host of ["github", "gitlab"] as const) {
  test(`${host}: beside production, staging syncs a newer commit only if it renders the same`, async ({ site, shop }) => {
    await shop.setUp(host, FILES, { environment: "staging" });
    const update = shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0") });
    await shop.commitElsewhere();
    await expectExit(await shop.start(update), 0, "Succeeded");
    // Staging first needs the job's own commit.
    expect((await site.rest.get("/requests")).items[0]).toMatchObject({ state: "succeeded", artifact: update.commit });

    const overtaken = shop.commit("Smaller checkout", { "api/checkout.json": deployment("1.2.0") });
    const newest = shop.commit("Safer checkout", { "api/checkout.json": deployment("1.3.0") });
    await expectExit(await shop.start(overtaken), 1, "for the newest commit");
    expect(await shop.image()).toBe("shop:1.1.0");
    await expectExit(await shop.start(newest), 0, "Succeeded");
    expect(await shop.image()).toBe("shop:1.3.0");
  });

  test(`${host}: staging deploys although commits arrive just before its sync`, async ({ site, shop }) => {
    let tries = 0;
    const colleague = createServer(async (_, response) => {
      if (++tries < 3) await shop.commitElsewhere();
      response.end();
    }).unref();
    const port = await listen(colleague);
    const files = { "api/checkout.json": deployment("1.0.0"), "late.sh": `[ "$2" != sync ] || curl -s 127.0.0.1:${port}; exec .bin/argocd "$@"` };
    await shop.setUp(host, files, { environment: "staging", editRecipe: (recipe) => recipe.replace(".bin/argocd app sync", "sh late.sh app sync") });
    await expectExit(await shop.start(shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0") })), 0, "Succeeded");
    expect(await shop.image()).toBe("shop:1.1.0");
    expect(tries).toBe(3);

    const invalid = deployment("1.2.0").replace('"name":"app"', '"name":"No Name"');
    await expectExit(await shop.start(shop.commit("Rename the container", { "api/checkout.json": invalid })), 1, "phase: Failed");
    expect(tries, "a sync that failed isn't repeated").toBe(4);
  });
}

test.describe("with two sources", () => {
  const files = { ...FILES, "base/logs.json": volumeClaim({ name: "logs" }) };
  const editRecipe = (recipe: string) => recipe.replace("--revision ", "--source-positions 2 --revisions ");

  test("the recipe as written names the flags, and asks no one", async ({ site, shop }) => {
    const first = await shop.setUp("github", files, { pinnedFolder: "base" });
    await expectExit(await shop.start(first), 1, "changes: --revisions COMMIT --source-positions 2");
    expect((await site.rest.get("/requests")).items).not.toContainEqual(expect.objectContaining({ action: "release.deploy" }));
  });

  test("an approval outlasts a commit to another folder", async ({ site, shop }) => {
    await shop.setUp("github", files, { pinnedFolder: "base", editRecipe });
    const update = shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0") });
    await shop.commitElsewhere();
    await release(site, shop, update);
    expect(await shop.image()).toBe("shop:1.1.0");
  });

  test("staging syncs a newer commit only if it renders the same", async ({ shop }) => {
    await shop.setUp("github", files, { environment: "staging", pinnedFolder: "base", editRecipe });
    const overtaken = shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0") });
    const update = shop.commit("Safer checkout", { "api/checkout.json": deployment("1.2.0") });
    await shop.commitElsewhere();
    await expectExit(await shop.start(overtaken), 1, "differ at a newer commit");
    expect(await shop.image()).toBe("shop:1.0.0");
    await expectExit(await shop.start(update), 0, "Succeeded");
    expect(await shop.image()).toBe("shop:1.2.0");
  });
});

test("by hand, a rollback names its Application, and a confirmed deletion finishes", async ({ site, shop }) => {
  const approveAndRepeat = async (script: string) => {
    const request = await shop.requested(script);
    await site.review("cy", request.id);
    await shop.passes(script);
    return request;
  };
  await shop.setUp("github", { ...FILES, "api/data.json": volumeClaim({ annotations: { "argocd.argoproj.io/sync-options": "Prune=confirm" } }) });
  const sync = `argocd app get ${shop.name} --refresh; argocd app sync ${shop.name} --prune`;
  shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0") });
  await approveAndRepeat(sync);
  expect(await approveAndRepeat(`argocd app rollback ${shop.name} 0`)).toMatchObject({ action: "cluster.rollback", verb: `Roll back ${shop.name} on` });
  const again = await approveAndRepeat(sync);
  expect(again.action).toBe("cluster.sync");
  expect(again.payload.summary.notes[0]).toContain("This commit was rolled back.");

  shop.commit("Drop the volume", { "api/data.json": null });
  expect((await approveAndRepeat(`${sync} --async`)).payload.dangers).toEqual(["destroy"]);
  await approveAndRepeat(`argocd app confirm-deletion ${shop.name}`);
  await expect.poll(() => shop.read("pvc/data", ".metadata.name")).toBe("");
});

test("an automatic sync marks its prune, and stays rejected", async ({ site, shop }) => {
  await shop.setUp("github", FILES);
  const turnOn = `argocd app set ${shop.name} --sync-policy automated --auto-prune`;
  await site.review("cy", (await shop.requested(turnOn)).id);
  await shop.passes(turnOn);
  shop.commit("Drop the volume", { "api/data.json": null });
  const refresh = async () => {
    await shop.passes(`argocd app get ${shop.name} --refresh`);
    return succeeds(`kubectl get application ${shop.name} --namespace argocd --output 'jsonpath={.status.conditions}'`);
  };
  await expect.poll(refresh).toContain("/approvals/");
  const [id] = await site.pending();
  const request = await site.rest.get(`/requests/${id}`);
  expect(request.payload.summary.lines[0]).toMatchObject({ dangers: ["destroy"], text: `Remove PersistentVolumeClaim ${shop.name}/data` });
  await site.review("cy", id!, "reject");
  await expect.poll(refresh).toContain("push another commit");
  expect(await shop.read("pvc/data", ".metadata.name")).toBe("data");
});
