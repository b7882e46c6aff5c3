// Live updates: pages show other people's actions without a reload.
import { expect, signIn, test, type Invitee } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, createTeamsAndRole } from "../support/acme";
import { blockLiveUpdates } from "../support/live";
import { card, field, main, openDialog } from "../support/locators";
import { OWNER } from "../support/server";
import type { Page } from "@playwright/test";

const TWO_APPROVALS = {
  name: "Two approvals",
  description: "",
  scope: "environment",
  actions: ["release.deploy"],
  quorum: { minApprovals: 2, minDistinctTeams: 2 },
};

const ANA: Invitee = { name: "Ana", teams: ["SRE"] };
const BO: Invitee = { name: "Bo", teams: ["platform"] };

/** Waits until the page is connected to the event stream. */
const waitForLiveConnection = (page: Page) => expect(page.locator('#live[data-state="following"]')).toBeAttached();

/** Sets a marker that a reload would erase. */
async function markDocument(page: Page) {
  await page.evaluate(() => ((window as any).planted = true));
}

const expectNoReload = (page: Page) => expect(page.evaluate(() => (window as any).planted)).resolves.toBe(true);

test("the requester and two approvers see each other's actions without reloading", async ({ owner, join, rest, visit }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await createBoundPolicy(rest, TWO_APPROVALS, { environment: "api/production" });
  const [ana, bo] = [await join(ANA), await join(BO)];
  const { id, number } = await rest.post("/requests", deployRequest({ payload: { mediaType: "application/yaml", text: "image: api:1.4.2", before: "image: api:1.4.1" } }));
  for (const page of [owner, ana, bo]) {
    await visit(page, `/approvals/${id}`);
    await waitForLiveConnection(page);
    await markDocument(page);
  }
  await expect(ana).toHaveTitle(/^\(1\) /);

  // Ana approves while Bo is typing. His text stays, and everyone sees the approval.
  await field(bo, "Comment").fill("Looks right to me");
  await card(ana, "Your review").getByRole("button", { name: /^Approve #/ }).click();
  const confirmation = ana.getByRole("status").filter({ hasText: `You approved #${number}.` });
  await expect(confirmation).toBeVisible();
  await expect(confirmation).toContainText(`You approved #${number}. 1 more approval needed.`);
  await waitForLiveConnection(ana);
  for (const page of [owner, bo]) {
    await expect(page.getByRole("status").filter({ hasText: "Ana approved · just now" })).toBeVisible();
    await expect(card(page, "Activity")).toContainText("Ana approved");
    await expect(main(page).getByText("1 of 2 approvals", { exact: true })).toBeVisible();
    await expectNoReload(page);
  }
  await expect(field(bo, "Comment")).toHaveValue("Looks right to me");

  await card(bo, "Your review").getByRole("button", { name: /^Approve #/ }).click();
  for (const page of [owner, ana]) await expect(main(page).getByText("Approved", { exact: true }).first()).toBeVisible();
  await expectNoReload(owner);
  await expect(ana).not.toHaveTitle(/^\(/);
  await expect(card(ana, "Activity")).toContainText("Bo approved");

  // Ana's confirmation drops the outdated "1 more approval needed", and stays until she dismisses it.
  await expect(confirmation).toHaveText(`You approved #${number}.`);
  await ana.getByRole("button", { name: "Dismiss" }).click();
  await expect(confirmation).toHaveCount(0);
});

test("a page catches up on missed events after reconnecting", async ({ owner, join, rest, visit, context }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await createBoundPolicy(rest, TWO_APPROVALS, { environment: "api/production" });
  const ana = await join(ANA);
  const { id } = await rest.post("/requests", deployRequest());
  await visit(owner, `/approvals/${id}`);
  await visit(ana, `/approvals/${id}`);
  await waitForLiveConnection(owner);
  await markDocument(owner);
  await context.setOffline(true);
  // Chromium's offline mode leaves open streams connected, so fire `pagehide` to disconnect.
  await owner.evaluate(() => window.dispatchEvent(new Event("pagehide")));
  await card(ana, "Your review").getByRole("button", { name: /^Approve #/ }).click();
  await expect(ana.getByText(/You approved #\d+\. 1 more approval needed/)).toBeVisible();
  await expect(card(owner, "Activity")).not.toContainText("Ana approved");
  await context.setOffline(false);
  await owner.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await expect(card(owner, "Activity")).toContainText("Ana approved");
  await expectNoReload(owner);
});

test("a live update preserves focus and typed text", async ({ owner, rest, visit }) => {
  await createApiProject(rest);
  const opened = await owner.request.post("/api/v1/requests", { data: deployRequest() });
  const { id } = await opened.json();
  await visit(owner, `/approvals/${id}`);
  await owner.getByRole("button", { name: "Start deployment" }).click();
  await field(owner, "What happened").fill("A pod doesn't start.");
  const failed = owner.getByRole("button", { name: "Failed" });
  await failed.focus();
  await waitForLiveConnection(owner);
  expect((await owner.request.post(`/api/v1/requests/${id}/comments`, { data: { comment: "How does it go?" } })).ok()).toBe(true);
  await expect(owner.locator("#timeline")).toContainText("How does it go?");
  await expect(failed).toBeFocused();
  await expect(field(owner, "What happened")).toHaveValue("A pod doesn't start.");
});

test("a live update preserves text that came back with a validation error", async ({ owner, rest, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, TWO_APPROVALS, { environment: "api/production" });
  const { id } = await rest.post("/requests", deployRequest());
  await visit(owner, `/approvals/${id}`);
  await owner.getByRole("button", { name: "More actions" }).click();
  const dialog = await openDialog(owner, owner.getByRole("button", { name: "Cancel request…" }), /^Cancel request #/);
  const long = "Not needed. ".repeat(2000);
  await field(dialog, "Why").fill(long);
  await dialog.getByRole("button", { name: /^Cancel request #/ }).click();
  await expect(owner.locator("#cancel-comment")).toHaveValue(long);
  await waitForLiveConnection(owner);
  expect((await owner.request.post(`/api/v1/requests/${id}/comments`, { data: { comment: "Still needed?" } })).ok()).toBe(true);
  await expect(owner.locator("#timeline")).toContainText("Still needed?");
  await expect(owner.locator("#cancel-comment")).toHaveValue(long);
});

test("eight tabs get live updates, despite the browser's limit of six connections", async ({ owner, rest, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, TWO_APPROVALS, { environment: "api/production" });
  const { id } = await rest.post("/requests", deployRequest());
  const tabs = [owner];
  while (tabs.length < 8) tabs.push(await owner.context().newPage());
  for (const tab of tabs) {
    await visit(tab, `/approvals/${id}`);
    await waitForLiveConnection(tab);
  }
  await rest.post(`/requests/${id}/cancellation`, { comment: "Not needed any more" });
  for (const tab of tabs) await expect(main(tab).getByText("Cancelled", { exact: true }).first()).toBeVisible();
});

test("a page stops updating when someone else signs in to the same browser", async ({ owner, join, rest, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, { ...TWO_APPROVALS, quorum: { minApprovals: 1 } }, { environment: "api/production" });
  const ana = await join({ name: "Ana" });
  await visit(owner, "/approvals");
  await waitForLiveConnection(owner);
  await signIn(owner, { email: "ana@acme.example", password: OWNER.password });
  await rest.post("/requests", deployRequest());
  await visit(ana, "/approvals");
  await expect(ana).toHaveTitle(/^\(1\) /);
  await expect(owner.locator('#live[data-state="stopped"]')).toBeAttached();
  await expect(owner).not.toHaveTitle(/^\(/);
});

test("a break-glass session appears on every open page, and disappears when someone else ends it", async ({ owner, join, rest, visit }) => {
  await createApiProject(rest);
  await rest.post("/org-roles", { name: "watch", permissions: ["break_glass.revoke"] });
  const bo = await join({ name: "Bo", orgRoles: ["watch"] });
  for (const page of [owner, bo]) {
    await visit(page, "/settings/teams");
    await waitForLiveConnection(page);
    await markDocument(page);
  }
  const sessionInput = { reason: "Checkout is down", actions: ["release.deploy"], scope: { organization: true }, minutes: 30, understood: true };
  expect((await owner.request.post("/api/v1/break-glass-sessions", { data: sessionInput })).status()).toBe(201);
  const bar = owner.getByRole("region", { name: "Your break-glass session" });
  await expect(bar.getByRole("timer")).toHaveText(/^29:5\d$/);
  const line = bo.getByRole("region", { name: "Active break-glass sessions" });
  // Shortly before midnight, the end has a date.
  await expect(line).toContainText(/^Break-glass is active: .+ until (\d+ [A-Z][a-z]{2}, )?\d\d:\d\d/);
  await line.getByRole("link").click();
  await bo.getByRole("button", { name: "End this session…" }).click();
  await bo.getByRole("button", { name: /^End the session of/ }).click();
  await expect(bar).toHaveCount(0);
  await expect(line).toHaveCount(0);
  await expectNoReload(owner);
});

test("an error page updates its notification count without reloading", async ({ join, rest }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await createBoundPolicy(rest, { ...TWO_APPROVALS, name: "One approval", quorum: { minApprovals: 1 } }, { environment: "api/production" });
  const ana = await join(ANA);
  expect((await ana.goto("/audit"))?.status()).toBe(403);
  await waitForLiveConnection(ana);
  await markDocument(ana);
  await rest.post("/requests", deployRequest());
  await expect(ana.getByRole("button", { name: "Notifications, 1 unread" })).toBeVisible();
  await expectNoReload(ana);
});

test("a page falls back to polling if the event stream is blocked", async ({ owner, join, rest, visit, context }) => {
  test.slow();
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await createBoundPolicy(rest, TWO_APPROVALS, { environment: "api/production" });
  const ana = await join(ANA);
  const { id } = await rest.post("/requests", deployRequest());
  // Simulate a proxy that blocks event streams.
  await blockLiveUpdates(context, (route) => (route.request().headers().accept?.includes("text/event-stream") ? route.abort() : route.fallback()));
  await visit(owner, `/approvals/${id}`);
  await expect(owner.locator('#live[data-state="polling"]')).toBeAttached({ timeout: 30_000 });
  expect((await ana.request.post(`/api/v1/requests/${id}/reviews`, { data: { verdict: "approve" } })).status()).toBe(201);
  await expect(card(owner, "Activity")).toContainText("Ana approved", { timeout: 30_000 });
});

/** Returns what a page says, without the times that pass between two loads. */
const textOf = async (page: Page) => (await main(page).innerText()).replace(/just now|\d+ \w+ ago|in \d+ \w+/g, "");

test("open pages say what a fresh load says, through the whole life of a request", async ({ join, rest, visit }) => {
  test.slow();
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await createBoundPolicy(rest, TWO_APPROVALS, { environment: "api/production" });
  const [ana, bo] = [await join(ANA), await join(BO)];
  const open = (version: string) => rest.post("/requests", deployRequest({ payload: { mediaType: "application/yaml", text: `image: api:${version}` } }));
  const approve = (page: Page, id: string) => page.request.post(`/api/v1/requests/${id}/reviews`, { data: { verdict: "approve" }, failOnStatusCode: true });
  const pages: Page[] = [];
  const keepOpen = async (path: string) => {
    const page = await ana.context().newPage();
    await visit(page, path);
    await waitForLiveConnection(page);
    await markDocument(page);
    pages.push(page);
    return page;
  };
  const expectFresh = (step: string, shown = pages) =>
    test.step(step, async () => {
      for (const page of shown) {
        await expect(async () => {
          await ana.goto(page.url());
          expect(await textOf(page)).toBe(await textOf(ana));
        }, page.url()).toPass({ timeout: 10_000 });
      }
    });

  for (const path of ["/", "/approvals", "/approvals?view=decided", "/notifications"]) await keepOpen(path);
  const first = await open("1.0");
  const request = await keepOpen(`/approvals/${first.id}`);
  await expectFresh("opened");
  await approve(bo, first.id);
  await expectFresh("approved by one");

  await request.locator("#request-head [popovertarget]").first().click();
  await approve(ana, first.id);
  await expectFresh("approved, while a menu is open", pages.slice(0, -1));
  await expect(request.locator(":popover-open")).toBeVisible();
  await request.keyboard.press("Escape");
  await expectFresh("approved");

  const second = await open("1.1");
  await expectFresh("a newer one is opened");
  for (const page of [ana, bo]) await approve(page, second.id);
  await expectFresh("the newer one is approved");
  await expect(request.locator("#checks")).toContainText(`A newer request, #${second.number}, is also waiting.`);
  const { claimId } = await rest.post(`/requests/${second.id}/claim`, { payloadDigest: second.payload.digest });
  await expectFresh("the newer one runs");
  await rest.post(`/requests/${second.id}/result`, { claimId, status: "succeeded" });
  await expectFresh("the newer one succeeded");
  await expect(pages[2]!.locator(`#request-${first.id}`)).toContainText(`Superseded by #${second.number}`);
  await rest.post(`/requests/${first.id}/cancellation`, { comment: "Outdated" });
  await expectFresh("cancelled");
  for (const page of pages) await expectNoReload(page);
});

test("if someone else decides first, the review's text stays as a comment", async ({ join, rest, visit }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await createBoundPolicy(rest, { ...TWO_APPROVALS, quorum: { minApprovals: 1 } }, { environment: "api/production" });
  const [ana, bo] = [await join(ANA), await join(BO)];
  const { id } = await rest.post("/requests", deployRequest());
  await visit(ana, `/approvals/${id}`);
  await waitForLiveConnection(ana);
  await field(ana, "Comment").fill("Ship it");
  await bo.request.post(`/api/v1/requests/${id}/reviews`, { data: { verdict: "reject" } });
  await expect(field(ana, "Add a comment")).toHaveValue("Ship it");
});

test("an open release and the board follow when an earlier release succeeds", async ({ join, rest, visit }) => {
  await createApiProject(rest);
  const open = (version: string) => rest.post("/requests", deployRequest({ payload: { mediaType: "application/yaml", text: `image: api:${version}` } }));
  const earlier = await open("1.0");
  const next = await open("1.1");
  const ana = await join({ name: "Ana" });
  await visit(ana, `/approvals/${next.id}`);
  await waitForLiveConnection(ana);
  const board = await ana.context().newPage();
  await visit(board, "/environments");
  await waitForLiveConnection(board);
  await expect(board.locator(".board-version")).toHaveCount(0);
  const { claimId } = await rest.post(`/requests/${earlier.id}/claim`, { payloadDigest: earlier.payload.digest });
  await rest.post(`/requests/${earlier.id}/result`, { claimId, status: "succeeded" });
  await expect(ana.locator("#summary")).toContainText("1.0 → 1.1. No other setting changed.");
  await expect(board.locator(".board-version")).toHaveText("1.0");
});
