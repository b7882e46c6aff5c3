// Everyday Helm behind an enforcing gate, on a real API server.
import { test as base, expect } from "@playwright/test";
import { readFileSync, writeFileSync } from "node:fs";

import { Gate, clusterFile, defineKind, succeeds } from "../support/cluster";

const test = base.extend<{ gate: Gate }>({
  gate: async ({}, use, info) => {
    const gate = await Gate.start(`helm-${info.line}-${info.repeatEachIndex}`);
    await use(gate);
    await gate.stop();
  },
});

const CLAIM = "{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: '{{ .Release.Name }}' }, spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }";
const SETTINGS = "{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }";
const hookClaim = (name: string, annotations: string) => CLAIM.replace("'{{ .Release.Name }}'", `${name}, annotations: { ${annotations} }`);

/** The values of the stock chart's upgrades, each with a part of a line that approvers read. */
const UPGRADES = [
  ["replicaCount=3,image.tag=2", "image 1 → 2"],
  ["image.tag=2,autoscaling.enabled=true", "replicas 3 → 1"],
  ["image.tag=2,autoscaling.enabled=true,ingress.enabled=true", "Ingress"],
] as const;

async function writeChart(name: string, objects: string[]) {
  await succeeds(`mkdir -p ${name}/templates; printf 'apiVersion: v2\\nname: ${name}\\nversion: 1.0.0\\n' >${name}/Chart.yaml`);
  writeFileSync(clusterFile(`${name}/templates/all.yaml`), objects.join("\n---\n"));
}

async function installStockChart(gate: Gate) {
  await gate.connect("");
  await gate.passes("rm -rf stock; helm create stock; helm install api ./stock --set replicaCount=3,image.tag=1");
  await gate.connect();
}

async function passesOnceApproved(gate: Gate, script: string) {
  const request = await gate.approve(await gate.denied(script));
  await gate.passes(script);
  return request;
}

/** Returns each claim as `NAME=UID`. */
async function claims(gate: Gate): Promise<string[]> {
  const printed = await gate.asAdmin("kubectl get pvc --output 'jsonpath={range .items[*]}{.metadata.name}={.metadata.uid} {end}'");
  return printed.trim().split(" ");
}

const lines = (request: any): string => request.payload.summary.lines.map((line: { text: string }) => line.text).join("\n");
const requests = async (gate: Gate) => (await gate.rest.get("/requests")).items.filter((item: any) => item.action !== "environment.policy_update");

test("the first enforced upgrade deletes only what an approver saw", async ({ gate }) => {
  await writeChart("storage", [`{{ if .Values.claim }}\n${CLAIM}\n{{ end }}`, "{ apiVersion: v1, kind: ConfigMap, metadata: { name: '{{ .Release.Name }}' } }"]);
  const left = () => gate.asAdmin("kubectl get pvc --output 'jsonpath={range .items[*]}{.metadata.name}{.metadata.deletionGracePeriodSeconds} {end}'");
  await gate.asAdmin("helm install older ./storage --set claim=true");
  await gate.connect("");
  await gate.passes("helm install seen ./storage --set claim=true");
  await gate.connect();

  const upgrade = (name: string) => `helm upgrade ${name} ./storage --set claim=false`;
  expect(lines(await gate.approve(await gate.denied(upgrade("seen"))))).toContain("PersistentVolumeClaim seen");
  await gate.passes(upgrade("seen"));
  await expect.poll(left).toBe("older ");

  await gate.approve(await gate.denied(upgrade("older")));
  const { output } = await gate.asAna(upgrade("older"));
  expect(await left(), output).toBe("older ");
  const pending = async () => (await gate.rest.get("/requests?status=pending")).items;
  await expect.poll(pending, { timeout: 15_000 }).toHaveLength(1);
  expect(lines(await gate.approve((await pending())[0].id))).toContain(`PersistentVolumeClaim ${gate.namespace}/older`);
  await gate.passes("kubectl delete pvc older --wait=false");
});

test("the stock chart takes one approval for each upgrade by hand", async ({ gate }) => {
  await installStockChart(gate);
  const steps = UPGRADES.map(([values, line]) => [`helm upgrade api ./stock --set ${values}`, line]);
  for (const [script = "", line] of [...steps, ["helm rollback api 2", "Ingress"]]) {
    expect(lines(await gate.approve(await gate.denied(script)))).toContain(line);
    await gate.passes(script);
  }
  expect(await requests(gate)).toMatchObject(Array(4).fill({ state: "succeeded" }));
  expect(await gate.asAdmin("kubectl get deploy,hpa,ingress --output 'jsonpath={.items[*].kind} {.items[*].spec.replicas}'")).toBe("Deployment 3");
});

test("the stock chart takes one approval for each upgrade through countersign run", async ({ gate }) => {
  await installStockChart(gate);
  const steps = UPGRADES.map(([values]) => [`helm template api ./stock --skip-tests --set ${values}`, `helm upgrade api ./stock --set ${values}`]);
  for (const [render, deploy = ""] of [...steps, ["helm get manifest api --revision 2", "helm rollback api 2"]]) {
    await gate.passes(`helm get manifest api >current.yaml; ${render} >release.yaml`);
    await gate.runApproved("--action release.deploy --payload release.yaml --before current.yaml", deploy);
  }
  const all = await requests(gate);
  expect(all).toMatchObject(Array(4).fill({ action: "release.deploy", state: "succeeded" }));
  expect(lines(await gate.request(all[2].id))).toContain("replicas 3 → 1");
  expect(await gate.asAdmin("kubectl get deploy,hpa,ingress --output 'jsonpath={.items[*].kind} {.items[*].spec.replicas}'")).toBe("Deployment 3");
});

/** Returns the manual's lines that write current.yaml and release.yaml. */
function readRecipe() {
  const manual = readFileSync(new URL("../../docs/guides/helm.md", import.meta.url), "utf8").replaceAll(" --namespace shop", "");
  return manual.match(/(?<=^\$ )(echo |revision=|helm ).*/gm)?.join("\n");
}

test("the manual's recipe shows only what differs from the deployed release", async ({ gate }) => {
  const hook = "{ apiVersion: v1, kind: Secret, metadata: { name: migrate, annotations: { helm.sh/hook: 'pre-install,pre-upgrade' } }, stringData: { url: '{{ .Values.url }}' } }";
  await gate.connect("");
  await gate.passes("rm -rf chart; helm create chart; echo '{ url: a, image: { tag: 1.4.1 } }' >values.yaml");
  writeFileSync(clusterFile("chart/templates/hook.yaml"), hook);
  await gate.passes("helm install api chart -f values.yaml");
  expect((await gate.asAna("helm upgrade api chart --set url=a,image.tag=1.4.2,replicaCount=-1")).output).toContain("UPGRADE FAILED");
  await gate.connect();

  const recipe = readRecipe();
  const withValues = (values: string) => `echo '${values}' >values.yaml; ${recipe}`;
  const upgrade = "helm upgrade --install api chart -f values.yaml";
  const earlier = `${recipe}; (head -n 1 current.yaml; helm get manifest api --revision 1; helm get hooks api --revision 1) >release.yaml`;
  for (const [render, deploy, line] of [
    [withValues("{ url: a, image: { tag: 1.4.2 } }"), upgrade, "1.4.1 → 1.4.2. No other setting changed."],
    [earlier, "helm rollback api 1", "1.4.2 → 1.4.1. No other setting changed."],
    [withValues("{ url: b, image: { tag: 1.4.1 } }"), upgrade, "[secret] Secret migrate: stringData.url changed"],
  ] as const) {
    await gate.passes(render);
    expect(await gate.runApproved("--action release.deploy --payload release.yaml --before current.yaml", deploy)).toContain(line);
  }
});

test("a migration that is named after its version destroys nothing", async ({ gate }) => {
  const pod = "{ restartPolicy: Never, containers: [{ name: migrate, image: 'api:{{ .Values.tag }}' }] }";
  // This cluster runs no pods, so the Job needs none to complete.
  const job = `{ apiVersion: batch/v1, kind: Job, metadata: { name: 'migrate-{{ .Values.tag }}', annotations: { helm.sh/hook: pre-upgrade } }, spec: { completions: 0, template: { spec: ${pod} } } }`;
  await succeeds("rm -rf chart");
  await writeChart("chart", [job, SETTINGS]);
  await gate.connect("");
  await gate.passes("helm install api chart --set tag=1");
  await gate.connect();

  const upgrade = "helm upgrade api chart -f values.yaml";
  const byHand = () => passesOnceApproved(gate, upgrade);
  const inPipeline = () => gate.runApproved("--action release.deploy --payload release.yaml --before current.yaml", upgrade);
  for (const [tag, deploy] of [[2, byHand], [3, inPipeline]] as const) {
    await gate.passes(`echo 'tag: ${tag}' >values.yaml; ${readRecipe()}`);
    await deploy();
    const request = await gate.request((await requests(gate))[0].id);
    expect(request).toMatchObject({ state: "succeeded", payload: { dangers: [] } });
    expect(lines(request)).toContain(`image ${tag - 1} → ${tag}`);
  }
  expect(await gate.asAdmin("kubectl get jobs --output 'jsonpath={.items[*].metadata.name}'")).toBe("migrate-2 migrate-3");
});

test("approvers see each hook whose data an upgrade deletes, and no other", async ({ gate }) => {
  await writeChart("hooks", [
    hookClaim("always", "helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/resource-policy: keep"),
    hookClaim("kept", "helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/hook-delete-policy: hook-failed"),
    hookClaim("once", "helm.sh/hook: pre-install"),
    SETTINGS,
  ]);
  await gate.connect("");
  await gate.passes("helm install a ./hooks; helm get manifest a >current.yaml; helm template a ./hooks >release.yaml");
  await gate.connect();

  const upgrade = "helm upgrade a ./hooks";
  const inPipeline = () => gate.runApproved("--action release.deploy --payload release.yaml --before current.yaml", upgrade);
  for (const deploy of [() => passesOnceApproved(gate, upgrade), inPipeline]) {
    const before = await claims(gate);
    await deploy();
    const after = await claims(gate);
    expect(before.filter((claim) => !after.includes(claim))).toEqual([expect.stringMatching(/^always=/)]);
    const request = await gate.request((await requests(gate))[0].id);
    expect(request.payload.dangers).toEqual(["destroy"]);
    expect(lines(request).match(/Replace .*/g)).toEqual(["Replace PersistentVolumeClaim always, forced by helm.sh/hook"]);
  }
  expect(await requests(gate)).toMatchObject(Array(2).fill({ state: "succeeded" }));
});

test("a second install can't delete the claim that the first one left behind", async ({ gate }) => {
  const scratch = hookClaim("scratch", "helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-succeeded");
  await writeChart("leftover", [hookClaim("data", "helm.sh/hook: pre-install"), scratch, SETTINGS]);
  await gate.connect();
  const install = "helm install a ./leftover";
  expect((await passesOnceApproved(gate, install)).payload.dangers).toEqual([]);
  await gate.asAdmin("helm uninstall a; kubectl wait --for delete pvc/scratch");
  const left = await claims(gate);
  expect(left).toEqual([expect.stringMatching(/^data=/)]);

  await writeChart("leftover", [hookClaim("data", "helm.sh/hook: pre-install"), SETTINGS]);
  await gate.approve(await gate.denied(install));
  expect((await gate.asAna(`${install} --rollback-on-failure`)).output).toContain("PersistentVolumeClaim data exists already");
  await expect.poll(async () => (await gate.rest.get("/requests?status=pending")).items, { timeout: 15_000 }).toHaveLength(1);
  await passesOnceApproved(gate, "helm upgrade --install --no-hooks a ./leftover");
  expect(await claims(gate)).toEqual(left);
});

test("a custom resource that is a hook is deleted only if approvers saw it replaced", async ({ gate }) => {
  const database = (name: string, phases: string) => `{ apiVersion: example.com/v1, kind: Database, metadata: { name: ${name}, annotations: { helm.sh/hook: '${phases}' } } }`;
  const readUid = (name: string) => gate.asAdmin(`kubectl get database ${name} --output 'jsonpath={.metadata.uid}'`);
  await defineKind("Database");
  await writeChart("databases", [database("always", "pre-install,pre-upgrade"), database("once", "pre-install"), SETTINGS]);
  await gate.connect();
  const install = "helm install a ./databases";
  await passesOnceApproved(gate, install);
  const always = await readUid("always");
  const once = await readUid("once");

  const upgrade = await passesOnceApproved(gate, "helm upgrade a ./databases");
  expect(upgrade.payload.dangers).toEqual(["destroy"]);
  expect(lines(upgrade)).toBe("Replace Database always, forced by helm.sh/hook");
  expect(await readUid("always")).not.toBe(always);

  await gate.asAdmin("helm uninstall a");
  await gate.approve(await gate.denied(install));
  expect((await gate.asAna(install)).output).toContain("Database once exists already");
  expect(await readUid("once")).toBe(once);
});

test("a release finishes despite defaults, and the printed command deploys one that differs each time", async ({ gate }) => {
  const template = "template: { metadata: { labels: { app: a } }, spec: { containers: [{ name: a, image: a }] } }";
  await writeChart("defaults", [
    `{ apiVersion: apps/v1, kind: StatefulSet, metadata: { name: a }, spec: { selector: { matchLabels: { app: a } }, ${template} } }`,
    "{ apiVersion: v1, kind: Pod, metadata: { name: host }, spec: { hostNetwork: true, containers: [{ name: a, image: a, ports: [{ containerPort: 8080 }] }] } }",
    "{ apiVersion: v1, kind: ConfigMap, metadata: { name: a }, data: { id: '{{ if .Values.random }}{{ randAlpha 8 }}{{ end }}' } }",
  ]);
  await gate.asAdmin("kubectl wait --for create serviceaccount/default");
  await gate.connect();
  await gate.approve(await gate.denied("helm install a ./defaults"));
  await gate.passes("helm install a ./defaults");

  const upgrade = "helm upgrade a ./defaults --set random=true";
  await gate.approve(await gate.denied(upgrade));
  const { output } = await gate.asAna(upgrade);
  const flags = /^ +countersign run (.*) -- helm …$/m.exec(output)?.[1];
  expect(flags, output).toBeDefined();
  await gate.runApproved(flags ?? "", upgrade);
});

test("deleting a CRD needs the approval of the environment that has its resources", async ({ gate }) => {
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group: "example.com", scope: "Namespaced", names: { kind: "Queue", plural: "queues" }, versions };
  const definition = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: "queues.example.com" }, spec };
  await gate.connect();
  await gate.passes(`echo '${JSON.stringify(definition)}' | kubectl create -f -`);
  const remove = "kubectl delete crd queues.example.com";
  await gate.approve(await gate.denied(remove));
  gate.standIn = (_, response) => void response.writeHead(503).end();
  expect((await gate.asAna(remove)).output).toContain("failed calling webhook");
  gate.standIn = undefined;
  await gate.passes(remove);
});
