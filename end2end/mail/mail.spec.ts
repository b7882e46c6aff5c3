// Emails through real mail servers.
import { expect, request, test as base, type APIRequestContext } from "@playwright/test";
import { writeFileSync } from "node:fs";
import { Rest } from "../support/rest";
import { BOOTSTRAPPED, OWNER, OWNER_TOKEN, startServer, type Server } from "../support/server";
import { createFolder, freePort, PACKAGES, startDaemon, type Daemon } from "./daemon";
import { startExim } from "./exim";
import { LOGIN, Postfix } from "./postfix";

const MINUTE = 60_000;

const test = base.extend<{ postfix: Postfix; site: Site }>({
  postfix: async ({}, use) => {
    const postfix = await Postfix.create();
    await use(postfix);
    await postfix.close();
  },
  site: async ({}, use) => {
    const server = await startServer(BOOTSTRAPPED);
    await use(new Site(server, await freePort()));
    await server.stop();
  },
});

class Site {
  private session?: APIRequestContext;

  constructor(
    private readonly server: Server,
    readonly metricsPort: number,
  ) {}

  useMailServer(url: string, env = {}): Promise<void> {
    const metrics = `127.0.0.1:${this.metricsPort}`;
    return this.server.killAndRestart({ COUNTERSIGN_SMTP_URL: url, COUNTERSIGN_MAIL_FROM: "countersign@example.com", COUNTERSIGN_METRICS_LISTEN: metrics, ...env });
  }

  usePostfix({ port, authority }: Postfix, login = `${LOGIN}@`): Promise<void> {
    return this.useMailServer(`smtp://${login}127.0.0.1:${port}?tls=required`, { SSL_CERT_FILE: authority });
  }

  /** Adds an admin, who then gets an alert about the owner's break-glass session. Call it before there is a mail server. */
  async addAdmin(email: string): Promise<void> {
    const invited = await new Rest(this.server.url, OWNER_TOKEN).post("/invitations", { email, orgRoles: ["admin"] });
    const browser = await request.newContext({ baseURL: this.server.url });
    await expect(await browser.post(`/api/v1/invitations/${invited.url.split("/").pop()}/acceptance`, { data: { name: "Bo", password: OWNER.password } })).toBeOK();
  }

  async startBreakGlass(): Promise<void> {
    const session = { reason: "Checkout is down", actions: ["release.deploy"], scope: { organization: true }, minutes: 60, understood: true };
    await expect(await (await this.logIn()).post("/api/v1/break-glass-sessions", { data: session })).toBeOK();
  }

  /** Waits for the owner's email and the admin's. If a restart cut one off, it would stay leased for ten minutes. */
  async expectBothToFail(error: string): Promise<void> {
    const session = await this.logIn();
    const countFailures = async () => (await (await session.get("/settings/email")).text()).split(error).length - 1;
    await expect.poll(countFailures, { message: `emails that failed with ${error}` }).toBe(2);
  }

  /** Returns the seconds for which the oldest unsent email has waited. The alert rule reads this. */
  async unsentSeconds(): Promise<number> {
    const metrics = await (await fetch(`http://127.0.0.1:${this.metricsPort}/metrics`)).text();
    return Math.max(...Array.from(metrics.matchAll(/^countersign_outbox_unsent_message_age_seconds.* (\d+)$/gm), (match) => Number(match[1])));
  }

  /** Logs in only once, because logins are rate limited. */
  private async logIn(): Promise<APIRequestContext> {
    if (this.session) return this.session;
    this.session = await request.newContext({ baseURL: this.server.url });
    await expect(await this.session.post("/api/v1/session", { data: OWNER })).toBeOK();
    return this.session;
  }
}

async function startPrometheus(port: number, metricsPort: number): Promise<Daemon> {
  const folder = createFolder();
  const settings = {
    global: { scrape_interval: "1s", evaluation_interval: "1s" },
    rule_files: [new URL("../../docs/prometheus/alerts.yaml", import.meta.url).pathname],
    scrape_configs: [{ job_name: "countersign", static_configs: [{ targets: [`127.0.0.1:${metricsPort}`] }] }],
  };
  writeFileSync(`${folder}/prometheus.yml`, JSON.stringify(settings));
  const args = [`--config.file=${folder}/prometheus.yml`, `--storage.tsdb.path=${folder}/data`, `--web.listen-address=127.0.0.1:${port}`];
  return startDaemon(port, `${PACKAGES}/usr/bin/prometheus`, args);
}

test("Exim refuses the server: an alert waits, Prometheus reports that, and it arrives once Exim accepts", async ({ site }) => {
  test.setTimeout(45 * MINUTE);
  const [port, prometheusPort] = [await freePort(), await freePort()];
  const refusing = await startExim(port, "other.example");
  await site.addAdmin("bo@acme.example");
  await site.useMailServer(`smtp://127.0.0.1:${port}`);
  const prometheus = await startPrometheus(prometheusPort, site.metricsPort);
  await site.startBreakGlass();
  await site.expectBothToFail("550: relay not permitted");

  const firing = async () => (await fetch(`http://127.0.0.1:${prometheusPort}/api/v1/query?query=ALERTS{alertstate="firing"}`)).text();
  await expect.poll(firing, { timeout: 17 * MINUTE }).toContain("CountersignMessagesUndelivered");
  expect(refusing.mail()).toBe("");

  await refusing.stop();
  const accepting = await startExim(port, "acme.example");
  // By now, the pause before each email's next attempt is up to 20 minutes.
  await expect.poll(accepting.mail, { timeout: 20 * MINUTE }).toContain("Checkout is down");
  await expect.poll(firing, { timeout: 20 * MINUTE }).not.toContain("CountersignMessagesUndelivered");
  await Promise.all([accepting.stop(), prometheus.stop()]);
});

test("Postfix takes an email after a login over STARTTLS", async ({ site, postfix }) => {
  await site.addAdmin("bo@acme.example");
  await site.usePostfix(postfix);
  await site.startBreakGlass();
  await expect.poll(() => postfix.mail()).toContain("Checkout is down");
  expect(postfix.mail(), "a login and TLS").toContain("with ESMTPSA");
});

test("Postfix doesn't know a mailbox, and the email is given up", async ({ site, postfix }) => {
  await site.addAdmin("nobody@acme.example");
  await site.usePostfix(postfix);
  await site.startBreakGlass();
  await site.expectBothToFail("550: 5.1.1");
  await expect.poll(() => site.unsentSeconds()).toBe(0);
});

test("Postfix refuses a client without a login, and the email waits for one", async ({ site, postfix }) => {
  await site.addAdmin("bo@acme.example");
  await site.usePostfix(postfix, "");
  await site.startBreakGlass();
  await site.expectBothToFail("554: 5.7.1");
  await expect.poll(() => site.unsentSeconds()).toBeGreaterThan(0);

  await site.usePostfix(postfix);
  await expect.poll(() => postfix.mail()).toContain("Checkout is down");
});

test("Postfix restarts, and the email arrives at the next attempt", async ({ site, postfix }) => {
  await site.addAdmin("bo@acme.example");
  await site.usePostfix(postfix);
  await postfix.stop();
  await site.startBreakGlass();
  await site.expectBothToFail("Connection refused");

  await postfix.start();
  await expect.poll(() => postfix.mail()).toContain("Checkout is down");
});
