// Jobs that get tokens from Countersign, and the cases that each system which trusts them must pass.
import { expect, request as api, test } from "@playwright/test";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { request } from "node:http";

import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "./acme";
import { startIssuer, type Issuer } from "./ci-issuer";
import { Member, clusterFile, serveTls, shell, succeeds } from "./cluster";
import { Rest } from "./rest";
import { BOOTSTRAPPED, OWNER, OWNER_TOKEN, startServer, type Server } from "./server";

const POLICY = { ...ONE_APPROVAL, actions: ["release.deploy", "promotion.execute", "rollback.execute"] };

/** A system that trusts Countersign, as a job sees it. */
export interface Verifier {
  /** The `--credential` flag. */
  flag: string;
  /** Returns a script that logs in with the flag's token, and writes something of this name. */
  write: (name: string) => string;
  exists: (name: string) => Promise<boolean>;
}

/** Countersign with an issuer behind TLS. Ana starts the jobs of acme/api, and Ben approves. */
export class IssuingSite {
  server!: Server;
  rest!: Rest;
  ana!: Member;
  ben!: Member;
  ci!: Issuer;
  production!: string;
  protection!: { policy: string; binding: string };
  readonly keys = clusterFile(`issuer-${randomUUID()}`);
  private account!: string;
  private proxy!: Awaited<ReturnType<typeof serveTls>>;

  static async start(): Promise<IssuingSite> {
    const site = new IssuingSite();
    await site.setUp();
    return site;
  }

  private async setUp() {
    this.proxy = await serveTls((incoming, outgoing) => {
      const forwarded = request(`${this.server.url}${incoming.url}`, (response) => response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)));
      forwarded.on("error", () => outgoing.writeHead(502).end()).end();
    });
    await succeeds(`openssl genpkey -algorithm RSA -out ${this.keys}.pem`);
    const issuer = { COUNTERSIGN_ISSUER_KEY_FILE: `${this.keys}.pem`, COUNTERSIGN_ISSUER_URL: this.proxy.url };
    this.server = await startServer({ args: ["serve"], env: { ...BOOTSTRAPPED.env, ...issuer, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8", RUST_LOG: "debug" } });
    const rest = (this.rest = new Rest(this.server.url, OWNER_TOKEN));
    this.production = (await createApiProject(rest)).production;
    const owner = await Member.logIn(rest.url, OWNER.email);
    for (const name of ["ana", "ben"] as const) this[name] = await owner.inviteOwner(name);
    await this.ana.send("PUT", "/code-host-names", { github: "ana" });
    this.protection = await createBoundPolicy(rest, POLICY, { environment: "api/production" });
    await rest.post("/policy-bindings", { policy: this.protection.policy, environment: "api/staging" });
    this.ci = await startIssuer();
    this.account = (await rest.post("/service-accounts", { name: "Deployments", scopes: ["requests.open", "requests.read", "requests.claim"] })).id;
    await rest.post(`/service-accounts/${this.account}/pipelines`, { host: "github", issuer: this.ci.url, repository: "acme/api", branch: "" });
  }

  /** Returns the texts that the page gives for a system, to paste for production. */
  async steps(system: string, path = `/settings/service-accounts/${this.account}/credentials`): Promise<string[]> {
    const owner = await api.newContext({ baseURL: this.rest.url });
    await expect(await owner.post("/api/v1/session", { data: OWNER })).toBeOK();
    const page = await (await owner.get(path)).text();
    const blocks = [...page.matchAll(/<pre[^]*?<\/pre>/g)].map(([html]) => html).filter((html) => html.includes(`aria-label="${system}, step`));
    return blocks.map((html) => html.replace(/<[^>]*>/g, "").replaceAll("&gt;", ">").replaceAll("&lt;", "<").replaceAll("&amp;", "&"));
  }

  idToken(run: number, sha: string): string {
    return this.ci.idToken({ aud: this.rest.url, repository: "acme/api", ref: "refs/heads/main", actor: "ana", run_id: run, sha });
  }

  async stop() {
    this.proxy.close();
    await this.server.stop();
    // The header of each of our tokens starts like this.
    expect(this.server.output()).not.toContain("eyJhbGciOiJSUzI1NiIs");
  }
}

let lastRun = 0;

/** One run of the pipeline, which tries to write its own name. */
class Job {
  private readonly run = ++lastRun;
  readonly name = `run-${this.run}-${randomUUID().slice(0, 8)}`;

  constructor(
    private readonly site: IssuingSite,
    private readonly verifier: Verifier,
    private readonly environment = "production",
  ) {}

  /** Runs the job's line once, without waiting for an approval. */
  attempt(sha = "abc123") {
    const target = `--action release.deploy --project api --environment ${this.environment}`;
    const line = `countersign run ${target} --idempotency-key ${this.name} --no-wait ${this.verifier.flag} -- bash -ec "$SCRIPT"`;
    return shell(line, { COUNTERSIGN_URL: this.site.rest.url, COUNTERSIGN_ID_TOKEN: this.site.idToken(this.run, sha), SCRIPT: this.verifier.write(this.name) });
  }

  /** Opens the request, and returns its path in the API. */
  async open(): Promise<string> {
    const { status, output } = await this.attempt();
    expect(status, output).toBe(20);
    return `/requests/${output.match(/\/approvals\/([0-9a-f-]{36})/)?.[1]}`;
  }

  async approvedBy(member: Member): Promise<this> {
    await member.post(`${await this.open()}/reviews`, { verdict: "approve" });
    return this;
  }

  async writes(review: string) {
    const { status, output } = await this.attempt();
    expect({ status, written: await this.verifier.exists(this.name) }, output).toEqual({ status: 0, written: true });
    expect(output).toContain(`subject ${review}:`);
  }

  async cannotWrite(says: string, sha?: string) {
    const { status, output } = await this.attempt(sha);
    expect({ failed: status !== 0, written: await this.verifier.exists(this.name) }, output).toEqual({ failed: true, written: false });
    expect(output).toContain(says);
  }
}

/** Checks who can write, and rotates the key. */
export async function checkVerifier(site: IssuingSite, verifier: Verifier) {
  const { ana, ben, rest, production, protection, keys } = site;
  const job = (environment?: string) => new Job(site, verifier, environment);
  const approvedJobWrites = async () => (await job().approvedBy(ben)).writes("approved");

  await test.step("an approved job writes", approvedJobWrites);
  await test.step("a job without the line can't, with no token or with that of its CI system", async () => {
    const variable = verifier.flag.match(/ (\w+)=/)?.[1] ?? "";
    for (const token of ["", site.idToken(0, "abc123")]) {
      const { status } = await shell(`printf %s "$TOKEN" > "$${variable}"\n${verifier.write("unasked")}`, { TOKEN: token, [variable]: `${keys}.token` });
      expect({ failed: status !== 0, written: await verifier.exists("unasked") }).toEqual({ failed: true, written: false });
    }
  });
  await test.step("an approved job for staging can't", async () => (await job("staging").approvedBy(ben)).cannotWrite("subject approved:"));
  await test.step("another commit's job can't use the approval", async () => {
    const approved = await job().approvedBy(ben);
    await approved.cannotWrite("only the run that opened this request", "def456");
    await approved.writes("approved");
  });
  await test.step("an approved job can't in a freeze", async () => {
    const approved = await job().approvedBy(ben);
    await rest.post(`/environments/${production}/freeze`, { reason: "Incident" });
    await approved.cannotWrite("frozen");
    await ben.send("DELETE", `/environments/${production}/freeze`, {});
    await approved.writes("approved");
  });
  await test.step("a job under break-glass writes", async () => {
    const urgent = job();
    const path = await urgent.open();
    const scope = { organization: true };
    await ben.post("/break-glass-sessions", { reason: "Checkout is down", actions: ["release.deploy"], scope, minutes: 30, understood: true });
    await ben.post(`${path}/bypass`, {});
    await urgent.writes("break_glass");
  });
  await test.step("no job fails while the key is rotated as the guide says", async () => {
    const guide = readFileSync(new URL("../../docs/guides/credentials.md", import.meta.url), "utf8");
    const commands = guide.match(/## Rotate the key[^]*?```text\n([^]*?)```/)?.[1] ?? "";
    const stages = commands.replaceAll(/\b(issuer|old|new)\.pem/g, (_, name) => `${keys}${name === "issuer" ? "" : name}.pem`).split("\n\n");
    expect(stages).toHaveLength(3);
    for (const stage of stages) {
      const waiting = await job().approvedBy(ben);
      await succeeds(stage);
      await site.server.killAndRestart();
      await waiting.writes("approved");
    }
    expect(new Set(site.server.output().match(/kid\W+[\w-]{43}/g)).size).toBe(2);
  });
  const approveChange = (change: { request: string }) => ben.post(`/requests/${change.request}/reviews`, { verdict: "approve" });
  await test.step("a self-approved job can't", async () => {
    await approveChange(await rest.post(`/approval-policies/${protection.policy}/versions`, { policy: { ...POLICY, requesterCanApprove: true } }));
    await (await job().approvedBy(ana)).cannotWrite("subject unreviewed:");
    await approvedJobWrites();
  });
  await test.step("a job in test mode can't", async () => {
    await approveChange(await rest.patch(`/policy-bindings/${protection.binding}`, { mode: "observe" }));
    await job().cannotWrite("subject unreviewed:");
  });
}
