// The audit timeline in the browser: new events, older events and keys.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, deployRequest, ONE_APPROVAL } from "../support/acme";
import { main } from "../support/locators";
import type { Rest } from "../support/rest";

const PAGE_SIZE = 50;

async function createEvents(rest: Rest, prefix: string, count: number) {
  for (let index = 0; index < count; index++) await rest.post("/teams", { name: `${prefix} ${index}`, members: [] });
}

/** Returns the numbers of the page's events, also of those in rows that were never opened. */
const sequences = (page: Page) =>
  page
    .locator("li[id^=event-], a[data-events]")
    .evaluateAll((all) => all.flatMap((one) => (one.dataset.events ?? one.id.replace("event-", "")).split(" ").map(Number)));

/** Starts a break-glass session, and returns its id. */
async function startSession(page: Page): Promise<string> {
  const data = { reason: "Outage", actions: ["release.deploy"], scope: { organization: true }, minutes: 30, understood: true };
  const response = await page.request.post("/api/v1/break-glass-sessions", { data });
  expect(response.status(), await response.text()).toBe(201);
  return (await response.json()).session.id;
}

async function endSession(page: Page, id: string) {
  const response = await page.request.post(`/api/v1/break-glass-sessions/${id}/revocation`, { data: {} });
  expect(response.ok(), await response.text()).toBe(true);
}

test("new events arrive in place, and keep the focus, open details and selected text", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  await visit(owner, "/audit");
  const first = owner.locator("#event-1");
  await first.locator("summary").click();
  await first.locator(".event-sentence").selectText();
  const selected = await owner.evaluate(() => String(getSelection()));
  await first.locator("summary").focus();

  await createEvents(rest, "Team", 1);
  await expect(owner.locator("li.event").first()).toContainText("Team 0");
  await expect(main(owner).getByRole("status").filter({ hasText: "1 new event" })).toBeVisible();
  await startSession(owner);
  await expect(owner.locator("#audit-events .hazard-story")).toContainText("active since");
  await createEvents(rest, "Later", 2);
  await expect(owner.locator("li.event").first()).toContainText("Later 1");
  // A new use takes its band to the top.
  await owner.request.post("/api/v1/requests", { data: deployRequest() });
  await expect(owner.locator("#audit-events .day-events > :first-child .hazard-story")).toContainText("used 1 time");
  await expect(owner.locator(".hazard .event-between")).toHaveText(["2 other events in between"]);

  await expect(first.locator("summary")).toBeFocused();
  await expect(first.locator("details")).toHaveAttribute("open");
  expect(await owner.evaluate(() => String(getSelection()))).toBe(selected);
  // Otherwise the sticky bars can happen to cover half of a control.
  await owner.evaluate(() => scrollTo(0, 0));
  await axe(owner);
  const live = await sequences(owner);
  await visit(owner, "/audit");
  expect(live).toEqual(await sequences(owner));
});

test("a change that needs no approval stays one row while it runs", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  await visit(owner, "/audit");
  const request = await rest.post("/requests", deployRequest());
  const rows = owner.locator("li[id^=change-]");
  await expect(rows).toHaveText([/· Approved.*No approval needed/]);
  await createEvents(rest, "Team", 1);
  await rest.post(`/requests/${request.id}/claim`, { payloadDigest: request.payload.digest });
  await expect(rows).toHaveText([/· Running.*No approval needed/]);
  await expect(rows.getByRole("listitem")).toHaveCount(0);
  await rows.locator("summary").first().click();
  await expect(rows.getByRole("listitem")).toHaveCount(3);
  await axe(owner);

  await startSession(owner);
  await expect(owner.locator("#audit-events .hazard-story")).toContainText("active since");
  // The request for the session is one more row, inside the session. Its start stays in view.
  await expect(rows).toHaveCount(2);
  await expect(owner.locator(".hazard li[id^=change-]")).toHaveCount(1);
});

test("a filtered list takes only matching events, also when it was empty", async ({ rest, owner, visit, waitForHydration }) => {
  await visit(owner, "/audit");
  await owner.getByLabel("Person, target, version or reason").fill("wanted");
  await expect(owner).toHaveURL(/q=wanted/);
  await waitForHydration(owner);
  await createEvents(rest, "Other", 1);
  await createEvents(rest, "Wanted", 1);
  await expect(owner.locator("li.event")).toHaveText([/Wanted 0/]);
  await expect(owner.getByLabel("Person, target, version or reason")).toBeFocused();
});

test("older events load on scrolling, each once", async ({ rest, owner, visit }) => {
  await createEvents(rest, "Team", 2 * PAGE_SIZE + 10);
  await visit(owner, "/audit");
  await expect(owner.locator("li.event")).toHaveCount(PAGE_SIZE);
  await expect(async () => {
    await owner.locator("li.event").last().scrollIntoViewIfNeeded();
    await expect(owner.locator("#event-1")).toBeAttached({ timeout: 1000 });
  }).toPass();
  const all = await sequences(owner);
  expect(all).toEqual(all.map((_, index) => all.length - index));
  await expect(owner.getByRole("link", { name: "Older" })).toBeHidden();
  await expect(owner).toHaveURL("/audit");
});

test("a page that fails to load says so, and Older tries again", async ({ rest, owner, visit }) => {
  await createEvents(rest, "Team", PAGE_SIZE);
  await visit(owner, "/audit");
  await owner.route("**/audit?after=*", (route) => route.abort(), { times: 1 });
  await owner.locator("li.event").last().scrollIntoViewIfNeeded();
  await expect(main(owner)).toContainText("Couldn't load older events.");
  await owner.getByRole("link", { name: "Older" }).click();
  await expect(owner.locator("#event-1")).toBeAttached();
});

test("j and k jump between break-glass sessions, also to those that aren't loaded", async ({ rest, owner, visit }) => {
  await rest.callOk("PUT", "/break-glass-limits", { ...(await rest.get("/break-glass-limits")), pauseMinutes: 0 });
  const older = await startSession(owner);
  await endSession(owner, older);
  await createEvents(rest, "Team", 2 * PAGE_SIZE);
  const newer = await startSession(owner);
  await visit(owner, "/audit");
  const banner = (id: string) => owner.locator(`#audit-events .hazard-says a[href$="${id}"]`).first();

  await owner.keyboard.press("j");
  await expect(banner(newer)).toBeFocused();
  await owner.keyboard.press("j");
  await expect(banner(older)).toBeFocused();
  await expect(banner(older)).toBeInViewport();
  await owner.keyboard.press("j");
  await expect(main(owner)).toContainText("No older break-glass session.");
  await owner.keyboard.press("k");
  await expect(banner(newer)).toBeFocused();
});
