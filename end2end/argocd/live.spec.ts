// What a policy for dangers sees when a job compares its commit with the live objects.
import { expect } from "@playwright/test";
import type { Site } from "../engines/site";
import { createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { defineKind, succeeds } from "../support/cluster";
import { expectExit } from "../support/pipeline";
import { open, release, test } from "./fixtures";
import { deployment, networkPolicy, secret, statefulSet, volumeClaim, type Shop } from "./shop";

const DANGERS = expect.objectContaining({ name: "Dangers" });
const FAILURE_HOOK = JSON.stringify({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "alert", annotations: { "argocd.argoproj.io/hook": "SyncFail" } },
  spec: { containers: [{ name: "alert", image: "alert:1" }] },
});

const GATEWAY_API = "gateway.networking.k8s.io";
const schemaOf = (properties: object) => ({ type: "object", properties });
const PARENT = schemaOf({ name: { type: "string" }, sectionName: { type: "string" }, kind: { type: "string", default: "Gateway" } });
const ROUTE = schemaOf({ spec: schemaOf({ parentRefs: { type: "array", items: PARENT } }) });
/** A stand-in with one default. */
const ROUTE_DEFINITION = JSON.stringify({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `httproutes.${GATEWAY_API}`, annotations: { "api-approved.kubernetes.io": "unapproved" } },
  spec: {
    group: GATEWAY_API,
    scope: "Namespaced",
    names: { kind: "HTTPRoute", plural: "httproutes" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: ROUTE } }],
  },
});

async function judgeLiveChanges(site: Site, shop: Shop) {
  const conditions = { changes: ["destroy", "exposure", "privilege", "secret"] };
  await createBoundPolicy(site.rest, { ...ONE_APPROVAL, name: "Dangers", actions: ["release.deploy", "cluster.sync"], conditions }, { environment: "api/production" });
  shop.variables.LIVE = "true";
}

async function restrictByHand(shop: Shop) {
  const restriction = [{ op: "add", path: "/spec/ingress/0/from", value: [{ ipBlock: { cidr: "10.0.0.0/8" } }] }];
  await succeeds(`kubectl patch networkpolicy closed --namespace ${shop.name} --type json --patch '${JSON.stringify(restriction)}'`);
}

function releaseVersion(site: Site, shop: Shop, version: string) {
  return release(site, shop, shop.commit("Faster checkout", { "api/checkout.json": deployment(version) }));
}

for (const isOnServer of [false, true]) {
  test(`with LIVE and ServerSideApply=${isOnServer}, a policy for dangers applies only to a dangerous change`, async ({ site, shop }) => {
    const annotations = { "argocd.argoproj.io/sync-options": `ServerSideApply=${isOnServer}` };
    const checkout = (version: string) => ({ "api/checkout.json": deployment(version, { annotations }) });
    const unchanged = { "api/queue.json": statefulSet({ annotations }), "api/closed.json": networkPolicy({ annotations }), "api/alert.json": FAILURE_HOOK };
    await shop.setUp("gitlab", { ...checkout("1.0.0"), "api/data.json": volumeClaim({ annotations }), ...unchanged });
    await judgeLiveChanges(site, shop);

    const harmless = await release(site, shop, shop.commit("Faster checkout", checkout("1.1.0")));
    expect(harmless.payload.summary.headline, JSON.stringify(harmless.payload.summary)).toBe("1.0.0 → 1.1.0. No other setting changed.");
    expect(harmless.policies).not.toContainEqual(DANGERS);

    await restrictByHand(shop);
    const reopening = await release(site, shop, shop.commit("Safer checkout", checkout("1.2.0")));
    expect(reopening.payload.dangers).toEqual(["exposure"]);
    expect(await shop.read("networkpolicy/closed", ".spec.ingress[0].from")).toBe("");

    for (const files of [{ "api/data.json": null }, { "api/db.json": secret("first") }, { "api/db.json": secret("second") }] as Record<string, string | null>[]) {
      expect((await release(site, shop, shop.commit("Move the data", files))).policies).toContainEqual(DANGERS);
    }
  });

  test(`with LIVE and ServerSideApply=${isOnServer}, a custom resource shows a lost field, but no known default`, async ({ site, shop }) => {
    await succeeds(`echo '${ROUTE_DEFINITION}' | kubectl apply -f -; timeout 30 sh -c 'until kubectl get httproutes; do sleep 0.2; done'`);
    const metadata = { name: "web", annotations: { "argocd.argoproj.io/sync-options": `ServerSideApply=${isOnServer}` } };
    const route = { apiVersion: `${GATEWAY_API}/v1`, kind: "HTTPRoute", metadata, spec: { parentRefs: [{ name: "edge" }] } };
    await shop.setUp("gitlab", { "api/checkout.json": deployment("1.0.0"), "api/route.json": JSON.stringify(route) });
    await judgeLiveChanges(site, shop);
    expect(await shop.read("httproute/web", ".spec.parentRefs[0].kind")).toBe("Gateway");
    expect((await releaseVersion(site, shop, "1.1.0")).payload.summary.headline).toBe("1.0.0 → 1.1.0. No other setting changed.");

    // As after a webhook, the field is neither in the commit nor another manager's.
    const restriction = JSON.stringify([{ op: "add", path: "/spec/parentRefs/0/sectionName", value: "internal" }]);
    await succeeds(`kubectl patch httproute web --namespace ${shop.name} --field-manager argocd-controller --type json --patch '${restriction}'`);
    expect((await releaseVersion(site, shop, "1.2.0")).policies).toContainEqual(DANGERS);
    expect(await shop.read("httproute/web", ".spec.parentRefs[0].sectionName")).toBe("");
  });
}

test("with LIVE, a hook's binding is a danger only if the sync changes or restores it", async ({ site, shop }) => {
  const binding = (name: string, deletePolicy: string, role = "view") => {
    const metadata = { name, annotations: { "helm.sh/hook": "pre-install,pre-upgrade", "helm.sh/hook-delete-policy": deletePolicy } };
    const grant = { roleRef: { kind: "ClusterRole", name: role }, subjects: [{ kind: "ServiceAccount", name: "migrate" }] };
    return { [`api/${name}.json`]: JSON.stringify({ apiVersion: "rbac.authorization.k8s.io/v1", kind: "RoleBinding", metadata, ...grant }) };
  };
  await shop.setUp("gitlab", { "api/checkout.json": deployment("1.0.0"), ...binding("kept", "before-hook-creation"), ...binding("deleted", "hook-succeeded") });
  await judgeLiveChanges(site, shop);
  const harmless = await releaseVersion(site, shop, "1.1.0");
  expect(harmless.payload.summary.headline, JSON.stringify(harmless.payload.summary)).toBe("1.0.0 → 1.1.0. No other setting changed.");
  expect(harmless.policies).not.toContainEqual(DANGERS);

  for (const [index, revoke] of [`patch --patch '{"subjects":null}'`, "delete"].entries()) {
    await succeeds(`kubectl ${revoke} rolebinding kept --namespace ${shop.name}`);
    expect((await releaseVersion(site, shop, `2.${index}.0`)).payload.dangers, revoke).toEqual(["privilege"]);
    expect(await shop.read("rolebinding/kept", ".subjects[0].name")).toBe("migrate");
  }
  const widening = await release(site, shop, shop.commit("Migrate as admin", binding("deleted", "hook-succeeded", "admin")));
  expect(widening.payload.dangers).toEqual(["privilege"]);
});

test("with LIVE, a new hook that deletes someone else's claim is a danger", async ({ site, shop }) => {
  await shop.setUp("gitlab", { "api/checkout.json": deployment("1.0.0") });
  await judgeLiveChanges(site, shop);
  await succeeds(`echo '${volumeClaim()}' | kubectl create --namespace ${shop.name} -f -`);
  const annotations = { "argocd.argoproj.io/hook": "PreSync", "argocd.argoproj.io/hook-delete-policy": "HookSucceeded" };
  // Argo CD waits for a hook's claim to be bound.
  const spec = { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, hostPath: { path: "/data" }, claimRef: { namespace: shop.name, name: "data" } };
  await succeeds(`echo '${JSON.stringify({ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: shop.name }, spec })}' | kubectl create -f -`);
  const request = await release(site, shop, shop.commit("Add scratch space", { "api/data.json": volumeClaim({ annotations }) }));
  expect(request.payload.dangers).toEqual(["destroy"]);
  expect(request.policies).toContainEqual(DANGERS);
  await expect.poll(() => shop.read("pvc/data", ".metadata.name")).toBe("");
});

test("with LIVE, an unchanged Helm hook without a tracking ID is a danger", async ({ site, shop }) => {
  const trackBy = (method: string) => succeeds(`kubectl patch configmap argocd-cm --namespace argocd --patch '{"data":{"application.resourceTrackingMethod":"${method}"}}'`);
  const metadata = { name: `${shop.name}-jobs`, annotations: { "helm.sh/hook": "pre-install" } };
  const readUid = () => shop.read(`namespace/${metadata.name}`, ".metadata.uid");
  await trackBy("label");
  try {
    await shop.setUp("gitlab", { "api/checkout.json": deployment("1.0.0"), "api/jobs.json": JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata }) });
    await judgeLiveChanges(site, shop);
    expect(await shop.passes(`argocd app manifests ${shop.name}`)).not.toContain("tracking-id");
    const uid = await readUid();
    const request = await releaseVersion(site, shop, "1.1.0");
    expect(request.payload.dangers).toEqual(["destroy"]);
    expect(request.policies).toContainEqual(DANGERS);
    expect(await readUid()).not.toBe(uid);
  } finally {
    await trackBy("annotation");
  }
});

test("with LIVE, an unchanged custom resource that a sync recreates is a danger", async ({ site, shop }) => {
  const database = (name: string, annotations: object) => ({ [`api/${name}.json`]: JSON.stringify({ apiVersion: "example.com/v1", kind: "Database", metadata: { name, annotations } }) });
  const readUids = () => Promise.all(["forced", "hook", "plain"].map((name) => shop.read(`database/${name}`, ".metadata.uid")));
  await defineKind("Database");
  await shop.setUp("gitlab", {
    "api/checkout.json": deployment("1.0.0"),
    ...database("forced", { "argocd.argoproj.io/sync-options": "Force=true,Replace=true" }),
    ...database("hook", { "argocd.argoproj.io/hook": "PreSync" }),
    ...database("plain", {}),
  });
  await judgeLiveChanges(site, shop);
  const before = await readUids();
  const request = await releaseVersion(site, shop, "1.1.0");
  expect(JSON.stringify(request.payload.summary).match(/Replace Database \w+/g)).toEqual(["Replace Database forced", "Replace Database hook"]);
  expect(request.policies).toContainEqual(DANGERS);
  expect((await readUids()).map((uid) => before.includes(uid))).toEqual([false, false, true]);
});

test("with LIVE, sync options decide what counts as a change", async ({ site, shop }) => {
  const claim = (name: string, options: string) => ({ [`api/${name}.json`]: volumeClaim({ name, annotations: { "argocd.argoproj.io/sync-options": options } }) });
  await shop.setUp("gitlab", { "api/checkout.json": deployment("1.0.0"), ...claim("kept", "Prune=false"), ...claim("data", "") });
  await judgeLiveChanges(site, shop);
  const ignoreDifferences = [{ group: "apps", kind: "Deployment", jsonPointers: ["/spec/replicas"] }];
  const spec = { ignoreDifferences, syncPolicy: { syncOptions: ["RespectIgnoreDifferences=true"] } };
  await succeeds(`kubectl patch application ${shop.name} --namespace argocd --type merge --patch '${JSON.stringify({ spec })}'`);
  await succeeds(`kubectl scale deployment checkout --namespace ${shop.name} --replicas 9`);
  await release(site, shop, shop.commit("Hand over the volume", { "api/kept.json": null }));
  expect((await releaseVersion(site, shop, "1.1.0")).payload.summary.headline).toBe("1.0.0 → 1.1.0. No other setting changed.");
  expect(await shop.read("deployment/checkout", ".spec.replicas")).toBe("9");
  expect(await shop.read("pvc/kept", ".metadata.name")).toBe("kept");

  const uid = await shop.read("pvc/data", ".metadata.uid");
  const forcing = await release(site, shop, shop.commit("Force the sync", claim("data", "Force=true,Replace=true")));
  expect(forcing.payload.dangers).toEqual(["destroy"]);
  expect(await shop.read("pvc/data", ".metadata.uid")).not.toBe(uid);
});

test("with LIVE, only a new danger during the wait stops the sync", async ({ site, shop }) => {
  await shop.setUp("gitlab", { "api/checkout.json": deployment("1.0.0"), "api/closed.json": networkPolicy({}) });
  await judgeLiveChanges(site, shop);
  const harmless = await open(site, shop, shop.commit("Faster checkout", { "api/checkout.json": deployment("1.1.0") }));
  await succeeds(`kubectl set image deployment/checkout app=shop:1.0.1 --namespace ${shop.name}`);
  const approvedAt = Date.now();
  await site.review("cy", harmless.id);
  await expect.poll(() => shop.image(), { intervals: [100] }).toBe("shop:1.1.0");
  console.log(`From the approval to the new image in the cluster: ${(Date.now() - approvedAt) / 1000} s`);
  await expectExit(harmless.job, 0, "Succeeded");

  const run = shop.commit("Safer checkout", { "api/checkout.json": deployment("1.2.0") });
  const { job, id } = await open(site, shop, run);
  await restrictByHand(shop);
  await site.review("cy", id);
  await expectExit(job, 1, "new dangers: exposure");
  expect(await shop.image()).toBe("shop:1.1.0");
  expect((await release(site, shop, run)).policies).toContainEqual(DANGERS);
});
