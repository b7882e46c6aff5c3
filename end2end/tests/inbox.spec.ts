// The inbox: filters that apply at once, selecting rows, keyboard shortcuts and the layout on a phone.
import type { Page } from "@playwright/test";
import { expect, test, type Invitee } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, expectNotice, field, main, openFilters } from "../support/locators";
import type { Rest } from "../support/rest";

const BO: Invitee = { name: "Bo" };
const PHONE = { width: 390, height: 844 };
const PAYLOAD = { mediaType: "text/plain", text: "api 1.4.2" };

const rows = (page: Page) => main(page).locator("#inbox-list .row");
const row = (page: Page, number: number) => rows(page).filter({ has: page.getByText(`#${number}`, { exact: true }) });
const chips = (page: Page) => main(page).getByRole("list", { name: "Active filters" }).getByRole("link");
const combobox = (page: Page, name: string) => main(page).getByRole("combobox", { name, exact: true });
const rowCheckbox = (page: Page, number: number) => main(page).getByRole("checkbox", { name: `Select #${number}` });
const tab = (page: Page, name: string | RegExp) => main(page).getByRole("navigation", { name: "Approvals" }).getByRole("link", { name });
const horizontalOverflow = (page: Page) => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);

/** Returns the request numbers in the order of the rows. */
async function requestNumbers(page: Page): Promise<number[]> {
  // The URL changes before the page has its rows.
  await page.waitForLoadState("domcontentloaded");
  const texts = await rows(page).locator(".row-meta > span").filter({ hasText: /^#\d+$/ }).allTextContents();
  return texts.map((text) => Number(text.trim().slice(1)));
}

/** Opens `count` identical production deployments as the owner. Returns them oldest first. */
async function openDeployments(rest: Rest, count: number, overrides: object = { payload: PAYLOAD }): Promise<{ id: string; number: number }[]> {
  const opened = [];
  for (let index = 0; index < count; index++) opened.push(await rest.post("/requests", deployRequest({ reason: `Deployment ${index + 1}`, ...overrides })));
  return opened;
}

/** Opens `count` identical deployments as the owner, each to its own environment with the same policy. */
async function openRegionalDeployments(rest: Rest, policy: string, count: number): Promise<any[]> {
  const opened = [];
  for (let index = 1; index <= count; index++) {
    const environment = `region-${index}`;
    await rest.post("/environments", { project: "api", name: environment });
    await rest.post("/policy-bindings", { policy, environment: `api/${environment}` });
    opened.push(await rest.post("/requests", deployRequest({ target: { project: "api", environment }, payload: PAYLOAD })));
  }
  return opened;
}

async function createProtectedProject(rest: Rest, policy: object = ONE_APPROVAL) {
  const resources = await createApiProject(rest);
  const { policy: id } = await createBoundPolicy(rest, policy, { environment: "api/production" });
  return { ...resources, policy: id };
}

/** Opens a deployment, a cluster command (critical risk) and a deployment to another environment. Returns their numbers. */
async function openMixedRequests(rest: Rest): Promise<number[]> {
  const { policy } = await createProtectedProject(rest);
  await rest.post("/policy-bindings", { policy, environment: "api/staging" });
  await rest.post("/clusters", { slug: "eu-1", name: "Frankfurt" });
  await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "Commands", scope: "cluster", actions: ["command.execute"] }, { cluster: "eu-1" });
  const [first] = await openDeployments(rest, 1, { target: { project: "api", environment: "staging" } });
  const command = await rest.post("/requests", { action: "command.execute", target: { cluster: "eu-1" }, reason: "Rotate certificates" });
  const [last] = await openDeployments(rest, 1, { reason: "The newest" });
  return [first!.number, command.number, last!.number];
}

test("filters, the order and the search apply as they change, and update the URL, the chips and the tabs", async ({ rest, join, visit }) => {
  const [first, command, last] = await openMixedRequests(rest);
  const bo = await join(BO);
  await visit(bo, "/approvals");
  await openFilters(bo);
  await combobox(bo, "Type").selectOption("release");
  await combobox(bo, "Project").selectOption("api");
  await expect(bo).toHaveURL("/approvals?type=release&project=api");
  expect(await requestNumbers(bo)).toEqual([last, first]);
  await expect(combobox(bo, "Type")).toHaveValue("release");
  await expect(chips(bo)).toHaveCount(2);
  await expect(tab(bo, /^All pending/)).toHaveAttribute("href", /view=pending.*type=release.*project=api/);

  await chips(bo).filter({ hasText: "Type: Release" }).click();
  await expect(chips(bo)).toHaveCount(1);
  expect(await requestNumbers(bo)).toEqual([last, first]);
  await main(bo).getByRole("link", { name: "Clear all" }).click();
  await expect(bo).toHaveURL("/approvals");
  await expect(rows(bo)).toHaveCount(3);

  await combobox(bo, "Order").selectOption("oldest");
  await expect(bo).toHaveURL(/order=oldest/);
  expect(await requestNumbers(bo)).toEqual([first, command, last]);
  await main(bo).getByRole("searchbox").fill("certificates");
  await expect(rows(bo)).toHaveCount(1);
  await main(bo).getByRole("searchbox").fill("nothing like it");
  await expect(main(bo)).toContainText("No requests match these filters");
});

test("the selection bar counts and selects all matching requests, which are approved together", async ({ rest, join, visit, waitForHydration, axe }) => {
  const { policy } = await createProtectedProject(rest);
  const [one, two] = await openRegionalDeployments(rest, policy, 3);
  const bo = await join(BO);
  await visit(bo, "/approvals");
  await rowCheckbox(bo, one.number).check();
  await rowCheckbox(bo, two.number).check();
  await expect(main(bo).getByRole("status").filter({ hasText: "2 selected" })).toHaveCount(1);
  await main(bo).getByRole("button", { name: "Select all 3 matching" }).click();
  await expect(main(bo).getByRole("button", { name: "Clear", exact: true })).toBeFocused();
  await axe(bo);
  await main(bo).getByRole("button", { name: "Review selected…" }).click();
  await field(bo, "Comment").fill("Read all of it.");
  await waitForHydration(bo);
  await main(bo).getByRole("button", { name: "Approve all 3" }).click();
  await expectNotice(bo, "You approved 3 requests");
});

test("requests with different payloads can't be selected together, and the row says why", async ({ rest, join, visit, axe }) => {
  await createProtectedProject(rest);
  const [one] = (await openDeployments(rest, 1)) as [any];
  const [other] = (await openDeployments(rest, 1, { payload: { ...PAYLOAD, text: "api 6.6.6" } })) as [any];
  const bo = await join(BO);
  await visit(bo, "/approvals");
  await main(bo).getByText("1 superseded request").click();
  await rowCheckbox(bo, one.number).check();
  await expect(rowCheckbox(bo, other.number)).toBeDisabled();
  await expect(row(bo, other.number)).toContainText("Different payload");
  await axe(bo);
  await main(bo).getByRole("button", { name: "Clear", exact: true }).click();
  await expect(rowCheckbox(bo, other.number)).toBeEnabled();
  await expect(rowCheckbox(bo, one.number)).toBeFocused();
  await expect(main(bo).getByRole("button", { name: "Review selected…" })).toBeHidden();
});

test("the reason why the user can't approve expands on click, without hovering", async ({ rest, owner, visit }) => {
  await createProtectedProject(rest);
  await openDeployments(rest, 1);
  await visit(owner, "/approvals?view=pending");
  const why = rows(owner).first().locator("details");
  await expect(why.getByText("can't approve your own request")).toBeHidden();
  await why.locator("summary").click();
  await expect(why.getByText("can't approve your own request")).toBeVisible();
});

const focusedRowId = (page: Page) => page.evaluate(() => document.activeElement?.closest(".row")?.id);

test("keyboard shortcuts move, open, select and search, except while typing or when turned off", async ({ rest, join, visit, axe }) => {
  const { policy } = await createProtectedProject(rest);
  // The keys skip the first of these, which is replaced and so folded away.
  const [, one] = await openDeployments(rest, 2);
  const [two, three] = await openRegionalDeployments(rest, policy, 2);
  const bo = await join(BO);
  await visit(bo, "/approvals");
  for (const [key, where] of [["j", three], ["j", two], ["j", one], ["j", one], ["k", two]] as const) {
    await bo.keyboard.press(key);
    expect(await focusedRowId(bo)).toBe(`request-${where?.id}`);
  }
  await bo.keyboard.press("x");
  await expect(rowCheckbox(bo, two.number)).toBeChecked();
  await expect(main(bo).getByRole("button", { name: "Select all 3 matching" })).toBeVisible();
  expect(await focusedRowId(bo)).toBe(`request-${two.id}`);
  await bo.keyboard.press("x");
  await expect(rowCheckbox(bo, two.number)).not.toBeChecked();
  // No shortcut approves or rejects.
  for (const key of ["a", "r", "Control+j", "Alt+j"]) await bo.keyboard.press(key);
  expect(await focusedRowId(bo)).toBe(`request-${two.id}`);
  await bo.keyboard.press("/");
  await expect(main(bo).getByRole("searchbox")).toBeFocused();
  await bo.keyboard.type("jkox?/");
  await expect(main(bo).getByRole("searchbox")).toHaveValue("jkox?/");

  await visit(bo, "/approvals");
  await bo.keyboard.press("?");
  const help = bo.getByRole("dialog", { name: "Keyboard shortcuts" });
  await expect(help).toBeVisible();
  await axe(bo);
  await bo.keyboard.press("j");
  expect(await focusedRowId(bo)).toBeUndefined();
  await bo.keyboard.press("Escape");
  await expect(help).toBeHidden();
  await main(bo).getByRole("button", { name: "Keyboard shortcuts" }).click();
  await expect(help).toBeVisible();
  await help.getByRole("button", { name: "Close" }).click();
  await bo.keyboard.press("j");
  await bo.keyboard.press("o");
  await expect(bo).toHaveURL(`/approvals/${three.id}?view=waiting`);
  await bo.goBack();
  await visit(bo, "/approvals");
  await bo.keyboard.press("j");
  await bo.keyboard.press("Enter");
  await expect(bo).toHaveURL(`/approvals/${three.id}?view=waiting`);

  await visit(bo, "/account");
  const off = card(bo, "Keyboard shortcuts").getByRole("button", { name: "Off" });
  await off.click();
  await expect(off).toHaveAttribute("aria-pressed", "true");
  await visit(bo, "/approvals");
  await bo.keyboard.press("j");
  expect(await focusedRowId(bo)).toBeUndefined();
});

test("on a phone, the filters collapse and nothing overflows horizontally", { tag: "@also-without-script" }, async ({ rest, join, visit, axe, hydrated }) => {
  await createProtectedProject(rest);
  const long = "a-very-long-name-".repeat(3) + "x";
  await rest.post("/projects", { slug: long, name: "Long" });
  const [one, two] = (await openDeployments(rest, 2, { payload: PAYLOAD, reason: `${"unbroken".repeat(40)} \u05d3\u05e0\u05d4` })) as [any, any];
  const bo = await join(BO);
  await bo.setViewportSize({ width: 1280, height: 800 });
  await visit(bo, "/approvals");
  const lines = await row(bo, two.number).locator(".row-main").evaluate((cell) => cell.clientHeight / parseFloat(getComputedStyle(cell).lineHeight));
  expect(Math.round(lines)).toBeLessThanOrEqual(3);
  await bo.setViewportSize(PHONE);
  for (const part of [".row-number", ".row-asked"]) await expect(row(bo, two.number).locator(part)).toBeVisible();
  await visit(bo, "/approvals?project=api&type=release");
  const fold = main(bo).locator("summary").filter({ hasText: "Filter" });
  await expect(fold).toContainText("2");
  await expect(combobox(bo, "Type")).toBeHidden();
  expect(await horizontalOverflow(bo)).toBeLessThanOrEqual(0);
  await axe(bo);
  await fold.click();
  await expect(combobox(bo, "Type")).toBeVisible();
  await combobox(bo, "Type").selectOption("");
  if (!hydrated) await main(bo).getByRole("button", { name: "Apply" }).click();
  await expect(fold).toContainText("1");
  await main(bo).getByText("1 superseded request").click();
  await rowCheckbox(bo, one.number).check();
  await rowCheckbox(bo, two.number).check();
  expect(await horizontalOverflow(bo)).toBeLessThanOrEqual(0);
  await main(bo).getByRole("button", { name: "Review selected…" }).click();
  await expect(main(bo).getByRole("heading", { name: "Review 1 request" }), "the superseded one only gets a link").toBeVisible();
  expect(await horizontalOverflow(bo)).toBeLessThanOrEqual(0);
});
