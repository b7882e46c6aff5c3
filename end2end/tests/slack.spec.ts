// The Slack app against a mock of Slack. `service/tests/outgoing/slack` tests who gets which message, and who can decide.
import { mkdirSync } from "node:fs";
import type { APIRequestContext, Page } from "@playwright/test";
import { SocketModeClient } from "@slack/socket-mode";
import { expect, test as base } from "../fixtures";
import { ONE_APPROVAL, createApiProject, createBoundPolicy, deployRequest } from "../support/acme";
import { createPostgresDatabase, lockDatabase } from "../support/database";
import { card, expectError, expectNotice, field, main, openDialog } from "../support/locators";
import type { Rest } from "../support/rest";
import { BOOTSTRAPPED, startServer } from "../support/server";
import { APP_TOKEN, BOT_TOKEN, MockSlack, OTHER_APP_TOKEN, SIGNING_SECRET, buttons, type SlackMessage } from "../support/slack/mock";
import { createCertificate, startTunnelProxy } from "../support/slack/network";
import { validate } from "../support/slack/validate";

type Database = "SQLite" | "PostgreSQL";

const test = base.extend<{ database: Database; slack: MockSlack }>({
  database: ["SQLite", { option: true }],
  slack: async ({}, use) => {
    const slack = await MockSlack.start();
    await use(slack);
    slack.stop();
    expect(validate(slack)).toBe("");
  },
  serverOptions: async ({ slack, database }, use) => {
    const env: Record<string, string> = { ...BOOTSTRAPPED.env, COUNTERSIGN_SLACK_API_URL: `${slack.url}/api`, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" };
    if (database === "PostgreSQL") env.DATABASE_URL = createPostgresDatabase();
    await use({ ...BOOTSTRAPPED, env });
  },
});

/** Covers the 20 seconds in which a dead process's lease ends, or the 30 in which a socket is silent. */
const RECOVERY = { timeout: 60_000 };

async function enterTokens(owner: Page, botToken: string, label: string, secret: string) {
  await owner.getByLabel("Bot token").fill(botToken);
  await owner.getByLabel(label).fill(secret);
  await owner.getByRole("button", { name: "Connect Slack", exact: true }).click();
}

/** Posts a form without loading a page, and expects the redirect that follows a success. REST has no operations for Slack. */
async function postForm(member: APIRequestContext, endpoint: string, form: Record<string, string>, next: string) {
  const response = await member.post(`/forms/slack/${endpoint}`, { form, headers: { accept: "text/html" }, maxRedirects: 0 });
  expect(response.headers().location, endpoint).toContain(next);
}

async function connectBySocket(owner: Page, slack: MockSlack) {
  await postForm(owner.request, "connect", { transport: "socket", botSecret: BOT_TOKEN, appSecret: APP_TOKEN }, "/settings/slack");
  await expect.poll(() => slack.sockets.size).toBe(1);
}

async function waitForMessage(slack: MockSlack, name: string, part: string): Promise<SlackMessage> {
  await expect.poll(() => slack.find(name, part), `a message to ${name} with "${part}"`).toBeDefined();
  return slack.find(name, part) as SlackMessage;
}

async function link(page: Page, slack: MockSlack, name: string) {
  const earlier = slack.find(name, "Link your Slack account");
  await postForm(page.request, "send-link", { address: `${name}@slack.example` }, "/account#slack");
  await expect.poll(() => slack.find(name, "Link your Slack account")).not.toBe(earlier);
  const url = slack.find(name, "Link your Slack account")?.text.match(/<(.+)\|/)?.[1] ?? "";
  // The link works once the server has stored Slack's answer.
  await expect.poll(async () => (await page.request.get(url)).status()).toBe(200);
  await postForm(page.request, "confirm-link", { secret: url.split("/").pop() ?? "" }, "/account#slack");
}

/** Binding the policy is request #1. */
async function protectProduction(rest: Rest) {
  const { production } = await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, allowChatApproval: true }, { environment: production });
}

/** Opens a request, and returns Ana's message about it. */
async function ask(rest: Rest, slack: MockSlack) {
  // Slack can't approve a payload that someone has rejected.
  const payload = { mediaType: "application/sql", text: `DROP TABLE orders; -- ${crypto.randomUUID()}` };
  const { id, number } = await rest.post("/requests", deployRequest({ reason: "Fix checkout <!channel>", payload }));
  const state = async () => (await rest.get(`/requests/${id}`)).state;
  return { id, number, state, message: await waitForMessage(slack, "Ana", `#${number} needs your approval`) };
}

async function manifestOnPage(owner: Page): Promise<unknown> {
  const href = await owner.getByRole("link", { name: "Create app in Slack" }).getAttribute("href");
  return JSON.parse(new URL(href ?? "").searchParams.get("manifest_json") ?? "");
}

base("Slack's own client accepts the mock, and the validators refuse what is wrong", async () => {
  const slack = await MockSlack.start();
  const client = new SocketModeClient({ appToken: APP_TOKEN, clientOptions: { slackApiUrl: `${slack.url}/api/` } });
  client.on("interactive", ({ ack, body }) => ack({ received: body.type }));
  await client.start();
  expect(await slack.send({ type: "block_actions" })).toEqual({ received: "block_actions" });
  slack.refreshSockets();
  await expect.poll(() => slack.calls.length).toBe(2);
  await expect.poll(() => slack.send({ type: "view_submission" }).catch(String)).toEqual({ received: "view_submission" });
  await client.disconnect();
  slack.stop();

  expect(validate({ blocks: [{ type: "unknown" }] })).not.toBe("");
  expect(validate({ blocks: [{ type: "header", text: { type: "plain_text", text: "x".repeat(151) } }] })).not.toBe("");
  expect(validate({ manifests: [{ display_information: {} }] })).not.toBe("");
});

test("an admin connects Slack, links their account, sends a test and disconnects", async ({ owner, slack, visit, axe }) => {
  await visit(owner, "/settings/slack?transport=http");
  const forHttp = await manifestOnPage(owner);
  await owner.getByRole("link", { name: "Socket Mode" }).click();
  // Slack accepts only HTTPS, as the page warns.
  expect(validate({ manifests: [await manifestOnPage(owner), JSON.parse(JSON.stringify(forHttp).replace("http:", "https:"))] })).toBe("");
  await axe(owner);
  await enterTokens(owner, "xoxb-wrong", "App-level token", APP_TOKEN);
  await expectError(owner.getByLabel("Bot token"), /refused by Slack with invalid_auth/);
  await enterTokens(owner, BOT_TOKEN, "App-level token", OTHER_APP_TOKEN);
  await expectError(owner.getByLabel("App-level token"), /another app/);
  await enterTokens(owner, BOT_TOKEN, "App-level token", APP_TOKEN);
  await expectNotice(owner, "Slack is connected.");
  await expect(card(owner, "Members")).toContainText("Their address isn't verified");

  await owner.goto("/account");
  await field(owner, "Email or member ID in Slack").fill("UGUEST");
  await owner.getByRole("button", { name: "Send link" }).click();
  await expect.poll(() => owner.reload().then(() => card(owner, "Slack").innerText())).toContain("Guests and people from other workspaces");
  await axe(owner);
  await link(owner, slack, "Olivia");

  await visit(owner, "/settings/slack");
  await owner.getByRole("button", { name: "Send test" }).click();
  await expect.poll(() => slack.sockets.size).toBe(1);
  await slack.send(slack.click(await waitForMessage(slack, "Olivia", "can send you messages"), "test"));
  await expect.poll(() => slack.noticesTo("Olivia").join()).toContain("Your click reached Countersign.");
  await visit(owner, "/settings/slack");
  await expect(card(owner, "Connection")).toContainText(/Acme Workspace.*Connected.*1 socket/s);
  await expect(card(owner, "Members")).toContainText("Decides as Olivia");
  expect(await owner.content()).not.toMatch(/mock-bot|mock-app/);
  await axe(owner);

  const dialog = await openDialog(owner, owner.getByRole("button", { name: "Disconnect Slack…" }), "Disconnect Slack?");
  await dialog.getByRole("button", { name: "Disconnect Slack" }).click();
  await expect.poll(() => slack.sockets.size).toBe(0);
});

for (const database of ["SQLite", "PostgreSQL"] satisfies Database[]) {
  test.describe(`on ${database}`, { tag: database === "PostgreSQL" ? ["@postgres"] : [] }, () => {
    test.use({ database });

    test("people decide in Slack, whatever happens to the connection", async ({ owner, join, rest, server, slack }) => {
      await protectProduction(rest);
      await connectBySocket(owner, slack);
      const [ana, bo] = [await join({ name: "Ana" }), await join({ name: "Bo" })];
      await Promise.all([link(ana, slack, "Ana"), link(bo, slack, "Bo")]);

      await test.step("two people approve at once, and one click is delivered again", async () => {
        const { id, message, state } = await ask(rest, slack);
        expect(JSON.stringify(message)).toContain("[destroy] DROP TABLE orders");
        expect(JSON.stringify(message)).not.toContain("<!channel>");
        const copies = [message, await waitForMessage(slack, "Bo", "#2 needs your approval")];
        const clicks = copies.map((copy) => slack.click(copy, "approve"));
        await Promise.all([...clicks, ...clicks].map((click) => slack.send(click)));
        await expect.poll(() => copies.flatMap(buttons)).toEqual([]);
        expect([await state(), (await rest.get(`/requests/${id}`)).reviews.length]).toEqual(["approved", 1]);
        const outcomes = () => slack.notices.map((notice) => notice.text.split(".")[0]).sort();
        await expect.poll(outcomes).toEqual(["You approved #2", "Your review wasn't needed"]);
        await owner.goto(`/approvals/${id}`);
        await expect(main(owner)).toContainText("in Slack");
      });

      await test.step("after a dropped socket, a rejection asks for its reason", async () => {
        slack.dropSockets();
        const { id, message, state } = await ask(rest, slack);
        await expect.poll(() => slack.sockets.size).toBe(1);
        await slack.send(slack.click(message, "reject"));
        await expect.poll(() => slack.views.length).toBe(1);
        // On a busy machine, the refusal can miss the modal.
        const refusal = JSON.stringify(await slack.send(slack.submit("Ana", "x".repeat(10_001))));
        await expect.poll(() => refusal ?? slack.noticesTo("Ana").at(-1)).toContain("The reason");
        expect(await slack.send(slack.submit("Ana", "Not today"))).toBeUndefined();
        await expect.poll(state).toBe("rejected");
        expect((await rest.get(`/requests/${id}`)).reviews).toMatchObject([{ comment: "Not today", via: "slack" }]);
      });

      await test.step("while the database is slow, clicks are acknowledged and the modal opens", async () => {
        const { number, message, state } = await ask(rest, slack);
        const unlock = await lockDatabase(server.databaseUrl);
        try {
          await slack.send(slack.click(message, "reject"));
          await expect.poll(() => slack.views.length).toBe(2);
          const clickedAt = Date.now();
          await slack.send(slack.click(message, "approve"));
          expect(Date.now() - clickedAt, "the acknowledgement waits for the decision as long as it can").toBeGreaterThan(1000);
          expect(slack.noticesTo("Ana").join()).not.toContain(`#${number}`);
        } finally {
          unlock();
        }
        await expect.poll(() => slack.noticesTo("Ana").at(-1)).toContain(`You approved #${number}.`);
        expect(await state()).toBe("approved");
      });

      await test.step("a button from before a restart works", async () => {
        const { message, state } = await ask(rest, slack);
        await waitForMessage(slack, "Bo", "#5 needs your approval");
        await server.killAndRestart();
        await expect.poll(() => slack.sockets.size, RECOVERY).toBe(1);
        await slack.send(slack.click(message, "approve"));
        await expect.poll(state).toBe("approved");
      });

      await test.step("by HTTP, only a fresh and correct signature counts", async () => {
        await owner.goto("/settings/slack?transport=http");
        await enterTokens(owner, BOT_TOKEN, "Signing secret", SIGNING_SECRET);
        const url = await card(owner, "Connection").getByText("/api/slack/").innerText();
        await expect.poll(() => slack.sockets.size).toBe(0);
        await link(ana, slack, "Ana");
        const { message, state } = await ask(rest, slack);
        const click = slack.click(message, "approve");
        expect([await slack.post(url, click, { secret: "f".repeat(32) }), await slack.post(url, click, { ageSeconds: 360 })]).toEqual([401, 401]);
        expect(await state()).toBe("pending");
        expect(await slack.post(url, click)).toBe(200);
        await expect.poll(state).toBe("approved");
      });
    });
  });
}

test.describe("with two processes", { tag: "@postgres" }, () => {
  test.use({ database: "PostgreSQL" });

  test("one holds the socket, and replaces it if Slack asks or falls silent", async ({ owner, server, serverOptions, slack }) => {
    await connectBySocket(owner, slack);
    const second = await startServer(serverOptions);
    try {
      slack.refreshSockets();
      await expect.poll(() => slack.socketCounts, "the next socket opens first").toEqual([1, 2, 1]);
      slack.silenceSockets();
      await expect.poll(() => slack.socketCounts.slice(3), RECOVERY).toHaveLength(2);
      expect(slack.sockets.size).toBe(1);
      await server.stop();
      await expect.poll(() => slack.socketCounts.slice(5)).toEqual([0, 1]);
    } finally {
      await second.stop();
    }
  });
});

test("messages obey Retry-After, outlast an outage, and fall back to one line", async ({ owner, join, rest, server, slack }) => {
  await protectProduction(rest);
  await connectBySocket(owner, slack);
  await link(await join({ name: "Ana" }), slack, "Ana");
  slack.faults.set("chat.postMessage", { status: 429, error: "ratelimited", retryAfter: 5 });
  const { id, message } = await ask(rest, slack);
  const [refused = 0, accepted = 0] = slack.calls.filter((call) => call.method === "chat.postMessage").map((call) => call.at).slice(-2);
  expect(accepted - refused).toBeGreaterThanOrEqual(5000);

  slack.faults.set("chat.update", { status: 200, error: "msg_too_long" });
  await rest.post(`/requests/${id}/cancellation`, {});
  await expect.poll(() => message.blocks).toEqual([]);
  expect(message.text).toContain(`#2 was cancelled`);

  slack.faults.set("chat.postMessage", { status: 503, error: "service_unavailable" });
  const next = await ask(rest, slack);

  slack.faults.set("chat.postEphemeral", { status: 429, error: "ratelimited", retryAfter: 1 });
  await slack.send(slack.click(next.message, "approve"));
  await expect.poll(() => slack.noticesTo("Ana").join()).toContain("You approved #3.");

  slack.refreshSockets("too_many_websockets");
  await expect.poll(() => server.output()).toContain("too_many_websockets");
});

test("calls and the socket go through the proxy, with TLS", async ({ owner, server }, { outputDir }) => {
  mkdirSync(outputDir, { recursive: true });
  const certificate = `${outputDir}/slack.pem`;
  const slack = await MockSlack.start(createCertificate(certificate));
  const proxy = await startTunnelProxy(Number(new URL(slack.url).port));
  try {
    await server.killAndRestart({ COUNTERSIGN_SLACK_API_URL: `${slack.url}/api`, COUNTERSIGN_WEBHOOK_PROXY: proxy.url, SSL_CERT_FILE: certificate });
    await connectBySocket(owner, slack);
    expect(await slack.send({ type: "block_actions" })).toBeUndefined();
    proxy.stop();
    await expect.poll(() => slack.sockets.size).toBe(0);
    await expect.poll(() => owner.goto("/settings/slack").then(() => card(owner, "Connection").innerText())).toMatch(/Disconnected.*proxy/s);
  } finally {
    proxy.stop();
    slack.stop();
  }
});
