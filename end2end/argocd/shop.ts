// An Application with its Git repository, behind a gate that is set up as the manual says.
import { expect } from "@playwright/test";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { RECIPE_PATHS, Repository, type Run } from "../engines/repository";
import type { Host, Site } from "../engines/site";
import { createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { CLUSTER_ACTIONS, clusterFile, succeeds } from "../support/cluster";
import { OWNER_TOKEN } from "../support/server";
import { ARGOCD_SERVER, type ArgoCd } from "./argocd";

export function deployment(version: string, metadata: object = {}): string {
  const labels = { app: "checkout" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "app", image: `shop:${version}` }] } };
  return JSON.stringify({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "checkout", ...metadata }, spec: { selector: { matchLabels: labels }, template } });
}

export function hookJob(name: string, version: string): string {
  const metadata = { name, annotations: { "argocd.argoproj.io/hook": "PreSync" } };
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "app", image: `shop:${version}` }] } };
  return JSON.stringify({ apiVersion: "batch/v1", kind: "Job", metadata, spec: { template } });
}

export function volumeClaim(metadata: object = {}): string {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return JSON.stringify({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data", ...metadata }, spec });
}

/** It has values that Kubernetes fills in, drops or spells in another way. */
export function statefulSet(metadata: object): string {
  const labels = { app: "queue" };
  const env = [{ name: "POD", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } }, { name: "EXTRA", value: "" }];
  const container = { name: "queue", image: "queue:3", env, ports: [{ containerPort: 80 }], resources: { limits: { cpu: 0.5, memory: "1024Mi" } } };
  const template = { metadata: { labels }, spec: { containers: [container], hostNetwork: false, affinity: null, tolerations: [], nodeSelector: {} } };
  const volumeClaimTemplates = [{ metadata: { name: "spool" }, spec: JSON.parse(volumeClaim()).spec }];
  const spec = { serviceName: "queue", selector: { matchLabels: labels }, template, volumeClaimTemplates };
  return JSON.stringify({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "queue", ...metadata }, spec });
}

export function networkPolicy(metadata: object): string {
  const spec = { podSelector: {}, ingress: [{ ports: [{ port: 80 }] }] };
  return JSON.stringify({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name: "closed", ...metadata }, spec });
}

export function secret(password: string): string {
  return JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name: "db" }, stringData: { password } });
}

interface SetUpOptions {
  environment?: string;
  /** Gives the Application a second source, which stays at the first commit. */
  pinnedFolder?: string;
  /** A second Application in the same namespace. */
  otherApplication?: { name: string; folder: string };
  /** No pods run, so a job waits for health only if it gets a time for that. */
  waitHealthy?: string;
  editRecipe?: (recipe: string) => string;
}

export class Shop {
  private readonly folder: string;
  private repository!: Repository;
  private runs = 0;
  /** The jobs' variables. */
  readonly variables: Record<string, string> = { ARGOCD_SERVER };

  /** `name` is that of the Application and of its namespace. */
  constructor(
    private readonly site: Site,
    private readonly argocd: ArgoCd,
    readonly name: string,
  ) {
    this.folder = mkdtempSync(join(site.folder, "gitops-"));
  }

  /** Commits and syncs these files before the gate enforces. */
  async setUp(host: Host, files: Record<string, string>, options: SetUpOptions = {}): Promise<Run> {
    const { environment = "production", pinnedFolder, otherApplication, waitHealthy, editRecipe } = options;
    const printed = await this.site.recipe(host, { kind: "argocd" });
    const filledIn = printed
      .replace('APP: "api"', `APP: ${this.name}`)
      .replace("--environment production", `--environment ${environment}`)
      .replace("--wait-healthy 10m", waitHealthy ? `--wait-healthy ${waitHealthy}` : "");
    const recipe = editRecipe?.(filledIn) ?? filledIn;
    appendFileSync(this.site.authority, readFileSync(clusterFile("ca.crt")));
    this.variables.ARGOCD_AUTH_TOKEN = this.argocd.tokens.ci;
    this.repository = new Repository(this.site, host, recipe, this.variables);
    this.git("init", "-qb", "main");
    const first = this.commit("Open the shop", { ...files, [RECIPE_PATHS[host]]: recipe });
    const source = `--repo file://${this.folder} --revision main`;
    const destination = `--dest-server https://kubernetes.default.svc --dest-namespace ${this.name}`;
    await succeeds(`kubectl create namespace ${this.name}`);
    await this.passes(`argocd app create ${this.name} ${source} --path api ${destination}`);
    if (otherApplication) await this.passes(`argocd app create ${otherApplication.name} ${source} --path ${otherApplication.folder} ${destination}`);
    if (pinnedFolder) {
      const repoURL = `file://${this.folder}`;
      const sources = [{ repoURL, path: pinnedFolder, targetRevision: first.commit }, { repoURL, path: "api", targetRevision: "main" }];
      await succeeds(`kubectl patch application ${this.name} --namespace argocd --type merge --patch '${JSON.stringify({ spec: { source: null, sources } })}'`);
    }
    await this.passes(`argocd app sync ${this.name}`);
    await this.connectGate(environment);
    return first;
  }

  /** A file without a text is deleted. */
  commit(message: string, files: Record<string, string | null>): Run {
    for (const [path, text] of Object.entries(files)) {
      const file = join(this.folder, path);
      mkdirSync(dirname(file), { recursive: true });
      if (text === null) rmSync(file);
      else writeFileSync(file, text);
    }
    this.git("add", ".");
    this.git("-c", "user.name=Ana", "-c", "user.email=ana@acme.example", "commit", "-qm", message);
    const folder = mkdtempSync(join(this.site.folder, "run-"));
    this.git("clone", "-q", ".", folder);
    this.git("-C", folder, "remote", "set-url", "origin", "https://code.example/acme/api.git");
    return { id: ++this.runs, commit: this.git("rev-parse", "HEAD"), folder, attempts: 0 };
  }

  /** Commits to another folder, and lets Argo CD compare that commit. */
  async commitElsewhere(): Promise<void> {
    this.commit("Change another service", { "web/web.json": deployment(`${this.runs}`) });
    await this.passes(`argocd app get ${this.name} --refresh`);
  }

  start(run: Run) {
    return this.repository.start(run, "ana", "sync");
  }

  /** Runs a script that must succeed, as Ana in Argo CD. */
  async passes(script: string): Promise<string> {
    const { status, output } = await this.argocd.run("ana", script);
    expect(status, `${script}\n${output}`).toBe(0);
    return output;
  }

  /** Runs a script that the gate must deny with a link, and returns that request. */
  async requested(script: string): Promise<any> {
    const { output } = await this.argocd.run("ana", script);
    const id = output.match(/\/approvals\/([0-9a-f-]{36})/)?.[1];
    expect(id, output).toBeDefined();
    await expect.poll(async () => (await this.site.rest.call("GET", `/requests/${id}`)).status).toBe(200);
    return this.site.rest.get(`/requests/${id}`);
  }

  /** No pods run, so this reports the success of the Job's pod. */
  async completeJob(name: string): Promise<void> {
    const pods = `pods --selector job-name=${name}`;
    await expect.poll(() => this.read(pods, ".items[*].metadata.name")).not.toBe("");
    const pod = await this.read(pods, ".items[0].metadata.name");
    await succeeds(`kubectl patch pod ${pod} --namespace ${this.name} --subresource status --type merge --patch '{"status":{"phase":"Succeeded"}}'`);
  }

  read(object: string, path: string): Promise<string> {
    return succeeds(`kubectl get ${object} --namespace ${this.name} --ignore-not-found --output 'jsonpath={${path}}'`);
  }

  image() {
    return this.read("deployment/checkout", ".spec.template.spec.containers[0].image");
  }

  private async connectGate(environment: string) {
    const { rest, url, authority } = this.site;
    await rest.post("/clusters", { slug: "eu-1", name: "Europe" });
    const policy = { ...ONE_APPROVAL, name: "Cluster", actions: [...CLUSTER_ACTIONS, "release.deploy"], conditions: { unknownTrigger: "allow" } };
    await createBoundPolicy(rest, policy, { environment: "api/production" });
    await rest.post("/service-accounts", { name: "Argo CD", scopes: ["requests.open"] });
    const users = { ci: "Deployments", ana: "ana@acme.example", "system:serviceaccount:argocd:*": "Argo CD" };
    const namespaces = { [this.name]: `api/${environment}`, production: "api/production", staging: "api/staging" };
    await rest.patch("/clusters/eu-1/gate", { namespaces, users, trustedUsers: ["admin"], syncAccounts: ["Deployments"] });
    const connect = `countersign cluster connect eu-1 --enforce --gate-url ${url} --ca-file ${authority} | kubectl apply -f -`;
    await succeeds(connect, { COUNTERSIGN_URL: rest.url, COUNTERSIGN_TOKEN: OWNER_TOKEN });
    await expect(async () => {
      await succeeds("kubectl create configmap probe --dry-run=server --context ana");
      expect(await rest.get("/clusters/eu-1/gate")).toMatchObject({ lastSeenAt: expect.any(String), outdated: false });
    }).toPass({ intervals: [100], timeout: 30_000 });
  }

  private git(...args: string[]): string {
    return execFileSync("git", args, { cwd: this.folder }).toString().trim();
  }
}
