// The temporary Kubernetes of `script/test cluster`, and an organization whose gate it asks. No pods run.
import { expect } from "@playwright/test";
import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { request, type RequestListener } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { delimiter, dirname, join } from "node:path";

import { createApiProject, createBoundPolicy } from "./acme";
import { Rest } from "./rest";
import { BOOTSTRAPPED, OWNER, OWNER_TOKEN, type Server, startServer } from "./server";

function setting(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set; run this through script/test cluster`);
  return value;
}

export interface ShellResult {
  status: number | null;
  /** Stdout and stderr, interleaved. */
  output: string;
}

/**
 * Runs a Bash script in the cluster's folder, with kubectl, helm and countersign. The user's own variables could name another
 * cluster, so the script gets none of them. kubectl's contexts are admin (the default), ana and ben.
 */
export function shell(script: string, env: Record<string, string> = {}): Promise<ShellResult> {
  const folder = setting("CLUSTER_DIR");
  const PATH = [setting("CLUSTER_PROGRAMS"), dirname(setting("COUNTERSIGN_COMMAND")), process.env.PATH].join(delimiter);
  const options = { cwd: folder, env: { PATH, HOME: folder, KUBECONFIG: join(folder, "kubeconfig"), ...env } };
  const child = spawn("bash", ["-eo", "pipefail", "-c", script], { ...options, stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
  return new Promise((resolve) => child.once("close", (status) => resolve({ status, output })));
}

/** Runs a script that must succeed, and returns its output. */
export async function succeeds(script: string, env: Record<string, string> = {}): Promise<string> {
  const { status, output } = await shell(script, env);
  expect(status, `${script}\n${output}`).toBe(0);
  return output;
}

export const clusterFile = (name: string) => join(setting("CLUSTER_DIR"), name);

/** Serves HTTPS on 127.0.0.1, with a certificate of the cluster's authority. */
export async function serveTls(listener: RequestListener) {
  const server = createServer({ key: readFileSync(clusterFile("webhook.key")), cert: readFileSync(clusterFile("webhook.crt")) }, listener);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const close = () => server.close().closeAllConnections();
  return { port, url: `https://127.0.0.1:${port}`, close };
}

export const CLUSTER_ACTIONS = ["cluster.sync", "cluster.rollback", "cluster.restart", "cluster.scale", "manifest.apply", "command.execute", "resource.delete", "token.issue"];

/** A member who is logged in. */
export class Member {
  private constructor(
    private readonly url: string,
    private readonly cookie: string,
  ) {}

  static async logIn(url: string, email: string): Promise<Member> {
    const body = JSON.stringify({ email, password: OWNER.password });
    const response = await fetch(`${url}/api/v1/session`, { method: "POST", headers: { "content-type": "application/json" }, body });
    expect(response.status).toBe(201);
    return new Member(url, response.headers.getSetCookie().map((cookie) => cookie.split(";")[0]).join("; "));
  }

  /** Adds NAME@example.com as an owner, and logs them in. */
  async inviteOwner(name: string): Promise<Member> {
    const { url } = await this.post("/invitations", { email: `${name}@example.com`, orgRoles: ["owner"] });
    const body = JSON.stringify({ name, password: OWNER.password });
    await fetch(`${this.url}/api/v1/invitations/${url.split("/").pop()}/acceptance`, { method: "POST", headers: { "content-type": "application/json" }, body });
    return Member.logIn(this.url, `${name}@example.com`);
  }

  post = (path: string, body: object) => this.send("POST", path, body);

  async send(method: string, path: string, body: object): Promise<any> {
    const headers = { cookie: this.cookie, "content-type": "application/json" };
    const response = await fetch(`${this.url}/api/v1${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    expect(response.status, `${path}: ${text}`).toBeLessThan(300);
    return JSON.parse(text);
  }
}

/**
 * Countersign behind a TLS proxy, with the cluster eu-1 connected. Ana and Ben are owners. Every cluster action in the namespace of
 * the test needs one approval. The Kubernetes user admin is trusted, so tests can prepare with it.
 */
export class Gate {
  /** The servers that the proxy sends reviews to, in turn. */
  servers: Server[] = [];
  /** Answers reviews in place of the servers. */
  standIn?: RequestListener;
  rest!: Rest;
  ana!: Member;
  ben!: Member;
  cluster!: string;
  production!: string;
  private proxy?: Awaited<ReturnType<typeof serveTls>>;

  private constructor(readonly namespace: string) {}

  static async start(namespace: string, env: Record<string, string> = {}): Promise<Gate> {
    const gate = new Gate(namespace);
    try {
      await gate.setUp(env);
    } catch (error) {
      await gate.stop();
      throw error;
    }
    return gate;
  }

  private async setUp(env: Record<string, string>) {
    await succeeds(`kubectl create namespace ${this.namespace}`);
    const server = await startServer({ args: ["serve"], env: { ...BOOTSTRAPPED.env, ...env } });
    this.servers.push(server);
    let turn = 0;
    this.proxy = await serveTls((incoming, outgoing) => {
      if (this.standIn) return this.standIn(incoming, outgoing);
      const target = this.servers[turn++ % this.servers.length]?.url;
      const forwarded = request(`${target}${incoming.url}`, { method: incoming.method, headers: incoming.headers }, (response) =>
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
      );
      incoming.pipe(forwarded.on("error", () => outgoing.writeHead(502).end()));
    });

    const rest = (this.rest = new Rest(server.url, OWNER_TOKEN));
    this.cluster = (await rest.post("/clusters", { slug: "eu-1", name: "Europe" })).id;
    this.production = (await createApiProject(rest)).production;
    const owner = await Member.logIn(server.url, OWNER.email);
    for (const name of ["ana", "ben"] as const) this[name] = await owner.inviteOwner(name);
    const policy = { name: "Production", scope: "environment", actions: [...CLUSTER_ACTIONS, "release.deploy"], quorum: { minApprovals: 1 } };
    await createBoundPolicy(rest, policy, { environment: "api/production" });
    await rest.patch(`/clusters/${this.cluster}/gate`, { namespaces: { [this.namespace]: "api/production" }, trustedUsers: ["admin"] });
  }

  /** Connects the cluster as the manual says, and waits until the API server uses the new configuration. */
  async connect(flags = "--enforce") {
    const env = { COUNTERSIGN_URL: this.rest.url, COUNTERSIGN_TOKEN: OWNER_TOKEN };
    await succeeds(`countersign cluster connect eu-1 ${flags} --gate-url ${this.proxy?.url} --ca-file ca.crt | kubectl apply -f -`, env);
    await expect(async () => {
      await this.asAna("kubectl create configmap probe --dry-run=server");
      expect(await this.rest.get(`/clusters/${this.cluster}/gate`)).toMatchObject({ lastSeenAt: expect.any(String), outdated: false });
    }).toPass({ intervals: [100], timeout: 30_000 });
  }

  /** Returns a script in which kubectl and helm use this context and the test's namespace. */
  as(context: string, script: string): string {
    const flags = `--namespace ${this.namespace}`;
    return `kubectl() { command kubectl --context ${context} ${flags} "$@"; }\nhelm() { command helm --kube-context ${context} ${flags} "$@"; }\n${script}`;
  }

  asAna = (script: string) => shell(this.as("ana", script));
  asAdmin = (script: string) => succeeds(this.as("admin", script));
  passes = (script: string) => succeeds(this.as("ana", script));

  /** Runs a script as Ana, expects a denial with one link, and returns the id in it. */
  async denied(script: string): Promise<string> {
    const { status, output } = await this.asAna(script);
    const ids = new Set([...output.matchAll(/\bhttp:\S+\/approvals\/([0-9a-f-]{36})/g)].map((link) => link[1] ?? ""));
    expect({ failed: status !== 0, links: ids.size }, `${script}\n${output}`).toEqual({ failed: true, links: 1 });
    return [...ids].join();
  }

  /** Waits until a draft is a request, and returns it. */
  async request(id: string): Promise<any> {
    await expect.poll(async () => (await this.rest.call("GET", `/requests/${id}`)).status, { intervals: [200], timeout: 30_000 }).toBe(200);
    return this.rest.get(`/requests/${id}`);
  }

  /** Lets Ben approve a request, and returns it. */
  async approve(id: string): Promise<any> {
    await this.request(id);
    await this.ben.post(`/requests/${id}/reviews`, { verdict: "approve" });
    return this.request(id);
  }

  /** Runs a script through `countersign run` with Ana's token, lets Ben approve, and returns the output. */
  async runApproved(request: string, script: string): Promise<string> {
    const token = (await this.ana.post("/tokens", { name: `ci-${Date.now()}`, scopes: ["requests.open", "requests.read", "requests.claim"] })).secret;
    writeFileSync(clusterFile("deploy.sh"), this.as("ana", script));
    const flags = request.includes("--environment") ? request : `${request} --environment api/production`;
    const running = shell(`countersign run ${flags} -- bash deploy.sh`, { COUNTERSIGN_URL: this.rest.url, COUNTERSIGN_TOKEN: token });
    const pending = async () => (await this.rest.get("/requests?status=pending")).items.filter((item: any) => item.viaToken);
    await expect.poll(pending).toHaveLength(1);
    await this.approve((await pending())[0].id);
    const { status, output } = await running;
    expect(status, output).toBe(0);
    return output;
  }

  async stop() {
    await succeeds("kubectl delete validatingwebhookconfiguration countersign --ignore-not-found");
    this.proxy?.close();
    for (const server of this.servers) await server.stop();
  }
}

/** Creates the CRD of a kind in example.com/v1, and waits until the API server serves it. */
export async function defineKind(kind: string) {
  const plural = `${kind.toLowerCase()}s`;
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group: "example.com", scope: "Namespaced", names: { kind, plural }, versions };
  const definition = { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: `${plural}.example.com` }, spec };
  await succeeds(`echo '${JSON.stringify(definition)}' | kubectl apply -f -; timeout 30 sh -c 'until kubectl get ${plural}; do sleep 0.2; done'`);
}
