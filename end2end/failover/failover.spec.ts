// Two server processes under load, while PostgreSQL and the way to it fail. Run it with script/try-failover.
import { expect, test } from "@playwright/test";
import { execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createApiProject, deployRequest } from "../support/acme";
import { createPostgresDatabase } from "../support/database";
import { Receiver } from "../support/receiver";
import { Rest } from "../support/rest";
import { BOOTSTRAPPED, OWNER_TOKEN, startServer, type Server } from "../support/server";
import { Relay } from "./relay";

function setting(name: string): string {
  const value = process.env[name];
  if (!value) throw new Error(`${name} is not set; run the trials through script/try-failover`);
  return value;
}

const port = (name: string) => Number(setting(`${name}_PORT`));
const atPort = (url: string, port: number) => url.replace(/:\d+\//, `:${port}/`);
const readiness = async (server: Server) => (await fetch(`${server.url}/readyz`)).text();

/** Runs pg_ctl as the owner of the folder that this setting names, because it refuses to run as root. */
function pgCtl(folder: string, ...args: string[]) {
  const { uid, gid } = statSync(setting(folder));
  execFileSync(setting("PG_CTL"), ["-D", setting(folder), "-w", ...args], { cwd: "/", ...(process.getuid?.() === 0 && { uid, gid }) });
}

const SETTINGS = { COUNTERSIGN_TOKEN_REQUESTS_PER_MINUTE: "0", COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" };
const serve = (url: string) => startServer({ ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, ...SETTINGS, DATABASE_URL: url } });

/** Two processes, each behind its own relay, with four clients each. A client opens a request, and claims it at both. */
class Installation {
  readonly servers: Server[] = [];
  readonly relays: Relay[] = [];
  readonly executor = new Receiver();
  /** The number of acknowledged claims of each acknowledged request. */
  private readonly claims = new Map<string, number>();
  /** For each process, when it was last asked for a write that worked. */
  private readonly lastWrites = [0, 0];
  private clients: Promise<void>[] = [];
  private isLoaded = true;

  async start(): Promise<this> {
    const url = createPostgresDatabase();
    for (const _ of [0, 1]) {
      this.relays.push(await new Relay(port("PRIMARY")).listen());
      this.servers.push(await serve(atPort(url, this.relays.at(-1)!.port)));
    }
    await createApiProject(this.rest(0));
    await this.rest(0).post("/projects", { slug: "web", name: "Web" });
    await this.rest(0).post("/executors", { project: "web", url: (await this.executor.open()).url });
    this.clients = [0, 1, 0, 1, 0, 1, 0, 1].map((at) => this.runClient(at));
    await sleep(3000);
    return this;
  }

  rest = (at: number) => new Rest(this.servers[at]!.url, OWNER_TOKEN);

  private async runClient(at: number) {
    const post = (at: number, path: string, body: unknown) => this.rest(at).call("POST", path, body).catch(() => undefined);
    while (this.isLoaded) {
      const [asked, project] = [Date.now(), Math.random() < 0.1 ? "web" : "api"];
      // An executor gets one request at a time for an environment, and this one reports no result.
      const environment = project === "web" ? `preview-${randomUUID().slice(0, 8)}` : "production";
      if (project === "web") await post(at, "/environments", { project, name: environment });
      const opened = await post(at, "/requests", deployRequest({ target: { project, environment } }));
      if (opened?.status !== 201) {
        await sleep(200);
        continue;
      }
      this.lastWrites[at] = Math.max(this.lastWrites[at]!, asked);
      const claims = await Promise.all([0, 1].map((at) => post(at, `/requests/${opened.body.id}/claim`, { payloadDigest: opened.body.payload.digest })));
      this.claims.set(opened.body.id, claims.filter((claim) => claim?.status === 200).length);
    }
  }

  /** Prints the time from now until these processes write again, and an executor gets a new request. */
  async expectRecovery(what: string, processes = [0, 1]) {
    const [since, options] = [Date.now(), { timeout: 60_000, intervals: [100] }];
    const seconds = () => ((Date.now() - since) / 1000).toFixed(1);
    await expect.poll(() => processes.every((at) => this.lastWrites[at]! > since), options).toBe(true);
    const [writes, received] = [seconds(), this.executor.received.length];
    await expect.poll(() => this.executor.received.length, options).toBeGreaterThan(received);
    console.log(`${what}: writes work after ${writes} s, and executors get requests after ${seconds()} s`);
    expect(Date.now() - since).toBeLessThan(60_000);
  }

  async expectNothingLostOrRunTwice() {
    this.isLoaded = false;
    await Promise.all(this.clients);
    for (const [id, claims] of this.claims) {
      expect(claims, id).toBeLessThanOrEqual(1);
      const stored = await this.rest(1).get(`/requests/${id}`);
      if (claims) expect(stored.state, id).toBe("executing");
    }
    // A message is repeated with the same ID until its acknowledgement is stored.
    const requests = new Map(this.executor.received.map(({ id, event }) => [id, event.subject]));
    expect(new Set(requests.values()).size).toBe(requests.size);
    expect((await this.rest(1).post("/audit-events/verification", undefined)).status).not.toBe("broken");
    console.log(`${this.claims.size} acknowledged requests, ${requests.size} sent to the executor, ${this.servers[1]!.output().split("\n").length} lines of log`);
  }

  async stop() {
    this.isLoaded = false;
    for (const relay of this.relays) relay.close();
    await Promise.all([...this.servers.map((server) => server.stop()), this.executor.close()]);
  }
}

const trial = test.extend<{ site: Installation }>({
  site: async ({}, use) => {
    const site = await new Installation().start();
    await use(site);
    await site.expectNothingLostOrRunTwice().finally(() => site.stop());
  },
});

test("PgBouncer works in session mode, and the start names transaction mode", async () => {
  const url = createPostgresDatabase();
  const server = await serve(atPort(url, port("SESSION_POOLER")));
  await createApiProject(new Rest(server.url, OWNER_TOKEN));
  expect(await readiness(server)).toBe("ready\n");
  await server.stop();
  await expect(serve(atPort(url, port("TRANSACTION_POOLER")))).rejects.toThrow("pool_mode = session");
});

test("sslrootcert refuses another authority's certificate, as psql does", async () => {
  const url = (mode: string, authority: string) => `${createPostgresDatabase()}?sslmode=${mode}&sslrootcert=${setting("CERTIFICATES")}/${authority}.pem`;
  for (const mode of ["require", "verify-full"]) {
    await (await serve(url(mode, "ours"))).stop();
    await expect(serve(url(mode, "other"))).rejects.toThrow("certificate");
  }
  const withSystem = (authority: string) =>
    startServer({ args: ["serve"], env: { DATABASE_URL: `${createPostgresDatabase()}?sslrootcert=system`, SSL_CERT_FILE: `${setting("CERTIFICATES")}/${authority}.pem` } });
  await (await withSystem("ours")).stop();
  await expect(withSystem("other")).rejects.toThrow("certificate");
  // This refusal shows that the public authorities were read, and that they don't include ours.
  await expect(serve(`${createPostgresDatabase()}?sslmode=verify-full`)).rejects.toThrow("UnknownIssuer");
});

test("a kill in the middle of replacing the key loses no secret", async ({}, testInfo) => {
  const [oldKey, newKey, url] = ["1".repeat(64), "2".repeat(64), createPostgresDatabase()];
  const keys = (...lines: string[]) => {
    const file = join(testInfo.outputDir, lines.map((line) => line[0]).join(""));
    mkdirSync(testInfo.outputDir, { recursive: true });
    writeFileSync(file, lines.join("\n"), { mode: 0o600 });
    return { ...BOOTSTRAPPED.env, ...SETTINGS, DATABASE_URL: url, COUNTERSIGN_SECRETS_KEY_FILE: file };
  };
  const start = (...lines: string[]) => startServer({ args: ["serve"], env: keys(...lines) });
  const query = (sql: string) => execFileSync(setting("PSQL"), ["-At", url, "-c", sql], { encoding: "utf8" }).trim();
  const first = await start(oldKey);
  for (const name of ["one", "two"]) await new Rest(first.url, OWNER_TOKEN).post("/webhooks", { name, url: "http://127.0.0.1:9/", events: ["team.*"] });
  await first.stop();

  const holder = spawn(setting("PSQL"), ["--quiet", url]);
  holder.stdin.write("BEGIN; SELECT name FROM webhooks WHERE name = 'two' FOR UPDATE;\n");
  await once(holder.stdout, "data");
  const replacing = spawn(setting("COUNTERSIGN_SERVER"), ["serve", "--listen", "127.0.0.1:0"], { env: keys(newKey, oldKey) });
  await expect.poll(() => query("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE 'UPDATE \"webhooks\"%'"), { timeout: 30_000 }).toBe("1");
  replacing.kill("SIGKILL");
  holder.stdin.end();

  await expect(start(newKey)).rejects.toThrow("key");
  for (const lines of [[oldKey], [newKey, oldKey], [newKey]]) await (await start(...lines)).stop();
});

trial("a machine is lost in the middle of its writes", async ({ site }) => {
  site.relays[0]!.fallSilent();
  await site.servers[0]!.kill();
  await site.expectRecovery("A lost machine", [1]);
});

trial("all connections fall silent", async ({ site }) => {
  for (const relay of site.relays) relay.fallSilent();
  await site.expectRecovery("Silent connections");
});

trial("the address leads to the standby, and then to the primary again", async ({ site }) => {
  for (const relay of site.relays) relay.leadTo(port("STANDBY"));
  for (const relay of site.relays) relay.endConnections();
  await sleep(5000);
  expect(await readiness(site.servers[0]!)).toBe("the database is read-only\n");
  await site.rest(0).get("/requests");
  for (const relay of site.relays) relay.leadTo(port("PRIMARY"));
  await site.expectRecovery("Back from the standby");
});

trial("the primary crashes, and its standby is promoted", async ({ site }) => {
  pgCtl("PRIMARY_DATA", "stop", "--mode", "immediate");
  await sleep(5000);
  expect(await readiness(site.servers[0]!)).toBe("the database does not answer\n");
  for (const relay of site.relays) relay.leadTo(port("STANDBY"));
  pgCtl("STANDBY_DATA", "promote");
  await site.expectRecovery("A promoted standby");
  expect(await readiness(site.servers[0]!)).toBe("ready\n");
});
