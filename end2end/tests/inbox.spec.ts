// The inbox: filters, sorting, keyboard shortcuts and bulk decisions.
import type { Page } from "@playwright/test";
import { expect, test, type Invitee } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, field, main, openFilters, reject } from "../support/locators";
import type { Rest } from "../support/rest";
import { OWNER } from "../support/server";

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

/** Opens a deployment, a cluster command (critical risk) and a deployment to another environment. */
async function openMixedRequests(rest: Rest) {
  const { policy } = await createProtectedProject(rest);
  await rest.post("/policy-bindings", { policy, environment: "api/staging" });
  await rest.post("/clusters", { slug: "eu-1", name: "Frankfurt" });
  await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "Commands", scope: "cluster", actions: ["command.execute"] }, { cluster: "eu-1" });
  const [first] = await openDeployments(rest, 1, { target: { project: "api", environment: "staging" } });
  const command = await rest.post("/requests", { action: "command.execute", target: { cluster: "eu-1" }, reason: "Rotate certificates" });
  const [last] = await openDeployments(rest, 1, { reason: "The newest" });
  return { policy, numbers: [first!.number, command.number, last!.number] as [number, number, number] };
}

test("filters appear in the URL and as removable chips, and persist across tabs", async ({ rest, owner, join, visit, axe }) => {
  const { policy, numbers: [first, command, last] } = await openMixedRequests(rest);
  const bo = await join(BO);
  await visit(bo, "/approvals");
  await expect(rows(bo)).toHaveCount(3);
  await openFilters(bo);
  await combobox(bo, "Type").selectOption("release");
  await combobox(bo, "Project").selectOption("api");
  const members: { id: string; email: string }[] = (await rest.get("/members")).items;
  await combobox(bo, "Requester").selectOption(members.find((one) => one.email === OWNER.email)!.id);
  await expect(bo).toHaveURL(/type=release.*project=api.*requester=/);
  expect(await requestNumbers(bo)).toEqual([last, first]);
  await expect(chips(bo)).toHaveCount(3);
  await expect(chips(bo).first()).toContainText("Type: Release");
  await axe(bo);

  // Shared filters persist across tabs. Tab-specific filters don't.
  await tab(bo, /^Others/).click();
  await expect(bo).toHaveURL(/view=others.*type=release.*project=api/);
  await tab(bo, /My requests/).click();
  await expect(bo).toHaveURL(/view=mine.*type=release.*project=api/);
  expect(bo.url()).not.toContain("requester");
  await tab(bo, /Needs you/).click();
  await chips(bo).filter({ hasText: "Type: Release" }).click();
  await expect(chips(bo)).toHaveCount(1);
  expect(await requestNumbers(bo)).toEqual([last, first]);
  await main(bo).getByRole("link", { name: "Clear all" }).click();
  await expect(bo).toHaveURL(/\/approvals$/);

  // Filters typed directly into the URL.
  for (const [query, expected] of [
    ["type=cluster", [command]],
    ["cluster=eu-1", [command]],
    ["environment=production", [last]],
    [`policy=${policy}`, [last, first]],
    ["requester=me", []],
    ["stale=true", []],
    ["q=newest", [last]],
    [`q=%23${command}`, [command]],
    ["type=nonsense", [last, command, first]],
  ] as const) {
    await visit(bo, `/approvals?${query}`);
    expect(await requestNumbers(bo), query).toEqual([...expected]);
  }
  await visit(bo, "/approvals?requester=me");
  await expect(chips(bo)).toContainText("Requester: Me");
  await main(bo).getByRole("link", { name: "Search all pending" }).click();
  await expect(bo).toHaveURL("/approvals?view=pending&requester=me");
  // A value that isn't among the options survives a change to another filter.
  await visit(bo, "/approvals?environment=nowhere");
  await openFilters(bo);
  await combobox(bo, "Type").selectOption("release");
  await expect(bo).toHaveURL(/type=release&environment=nowhere$/);
});

test("the sort order can be changed and persists across pages", async ({ rest, owner, join, visit }) => {
  const { numbers: [first, command, last] } = await openMixedRequests(rest);
  const bo = await join(BO);
  await visit(bo, "/approvals");
  expect(await requestNumbers(bo)).toEqual([last, command, first]);
  await openFilters(bo);
  await combobox(bo, "Order").selectOption("oldest");
  await expect(bo).toHaveURL(/order=oldest/);
  expect(await requestNumbers(bo)).toEqual([first, command, last]);
  await visit(bo, "/approvals?order=risk");
  expect((await requestNumbers(bo))[0]).toBe(command);
  await openFilters(bo);
  await expect(combobox(bo, "Order")).toHaveValue("risk");

  await openDeployments(rest, 50);
  await visit(bo, "/approvals?view=pending&order=oldest&type=release");
  await expect(rows(bo)).toHaveCount(50);
  await main(bo).getByRole("link", { name: "Newer" }).click();
  await expect(bo).toHaveURL(/type=release.*order=oldest.*after=/);
  await expect(rows(bo)).toHaveCount(2);
  await main(bo).getByRole("link", { name: "Oldest" }).click();
  expect((await requestNumbers(bo))[0]).toBe(first);
});

test("matching requests are approved together, each with its own result", { tag: "@also-without-script" }, async ({ rest, owner, join, visit, axe, hydrated }) => {
  const { policy } = await createProtectedProject(rest);
  const [one, two, three] = await openRegionalDeployments(rest, policy, 3);
  const bo = await join(BO);
  const cy = await join({ name: "Cy" });
  await visit(bo, "/approvals");
  await rowCheckbox(bo, one.number).check();
  await rowCheckbox(bo, two.number).check();
  if (hydrated) {
    await expect(main(bo).getByRole("status").filter({ hasText: "2 selected" })).toHaveCount(1);
    await main(bo).getByRole("button", { name: "Select all 3 matching" }).click();
    await expect(main(bo).getByRole("button", { name: "Clear", exact: true })).toBeFocused();
  } else {
    await rowCheckbox(bo, three.number).check();
  }
  await axe(bo);
  await main(bo).getByRole("button", { name: "Review selected…" }).click();
  await expect(bo.getByRole("heading", { level: 1 })).toHaveText("Review together");
  for (const { number } of [one, two, three]) await expect(card(bo, "Review 3 requests")).toContainText(`#${number} Deploy`);
  await expect(card(bo, "What will change")).toContainText(PAYLOAD.text);
  await axe(bo);

  // Someone else decides one of them in the meantime.
  await cy.request.post(`/api/v1/requests/${two.id}/reviews`, { data: { verdict: "approve" } });
  await field(bo, "Comment").fill("Read all of it.");
  await main(bo).getByRole("button", { name: "Approve all 3" }).click();
  await expect(bo.getByRole("status").filter({ hasText: "You approved 2 requests. 1 refused" })).toBeVisible();
  const line = (number: number) => card(bo, "Results").getByRole("listitem").filter({ hasText: `#${number} ` });
  await expect(line(one.number)).toContainText("Approved");
  await expect(line(two.number)).toContainText("Refused");
  await expect(line(two.number)).toContainText("Cy gave the last approval that this request needed");
  await expect(line(three.number)).toContainText("Approved");
  // The comment for the refused review isn't lost.
  await expect(card(bo, "Your comment")).toContainText("Read all of it.");
  await axe(bo);
  const seen = await rest.get(`/requests/${three.id}`);
  expect([seen.state, seen.reviews.length, seen.reviews[0].comment]).toEqual(["approved", 1, "Read all of it."]);
  await visit(bo, "/approvals");
  await expect(main(bo)).toContainText("You're up to date");
});

test("matching requests are rejected together", async ({ rest, owner, join, visit }) => {
  const { policy } = await createProtectedProject(rest);
  const [one, two] = await openRegionalDeployments(rest, policy, 2);
  const bo = await join(BO);
  await visit(bo, `/approvals/bulk?request=${one.id}&request=${two.id}`);
  await reject(bo, "Another region first.");
  await expect(bo.getByRole("status").filter({ hasText: "You rejected 2 requests" })).toBeVisible();
  const seen = await rest.get(`/requests/${two.id}`);
  expect([seen.state, seen.reviews[0].comment]).toEqual(["rejected", "Another region first."]);
});

test("requests with different payloads can't be decided together, and the page says why", async ({ rest, owner, join, visit, axe }) => {
  await createProtectedProject(rest);
  const [one] = (await openDeployments(rest, 1)) as [any];
  const [other] = (await openDeployments(rest, 1, { payload: { ...PAYLOAD, text: "api 6.6.6" } })) as [any];
  const bo = await join(BO);
  await visit(bo, "/approvals");
  await main(bo).getByText("1 replaced request").click();
  await rowCheckbox(bo, one.number).check();
  await expect(rowCheckbox(bo, other.number)).toBeDisabled();
  await expect(row(bo, other.number)).toContainText("Different payload");
  await axe(bo);
  await main(bo).getByRole("button", { name: "Clear", exact: true }).click();
  await expect(rowCheckbox(bo, other.number)).toBeEnabled();
  await expect(rowCheckbox(bo, one.number)).toBeFocused();
  await expect(main(bo).getByRole("button", { name: "Review selected…" })).toBeHidden();
  await visit(bo, `/approvals/bulk?request=${one.id}&request=${other.id}`);
  await expect(main(bo)).toContainText("You can't review these together");
  await expect(main(bo)).toContainText(`#${other.number} has a different payload`);
  await expect(main(bo).getByRole("button")).toHaveCount(0);
  await axe(bo);
});

test("a bulk review omits requests that the user can't approve, and returns 404 for unknown ones", async ({ rest, owner, join, visit }) => {
  await createProtectedProject(rest);
  const bo = await join(BO);
  const own = await (await bo.request.post("/api/v1/requests", { data: deployRequest({ payload: PAYLOAD }) })).json();
  const [one] = (await openDeployments(rest, 1)) as [any];
  await visit(bo, `/approvals/bulk?request=${one.id}&request=${own.id}`);
  await expect(card(bo, "Left out")).toContainText(`#${own.number}`);
  await expect(card(bo, "Left out")).toContainText("can't approve your own request");
  await main(bo).getByRole("button", { name: "Approve", exact: true }).click();
  await expect(bo.getByRole("status").filter({ hasText: "You approved 1 request" })).toBeVisible();
  for (const path of [`request=${one.id}&request=0198f000-0000-7000-8000-000000000000`, "request=7"]) {
    expect((await bo.goto(`/approvals/bulk?${path}`))?.status()).toBe(404);
  }
  await visit(bo, "/approvals/bulk");
  await expect(main(bo)).toContainText("No requests selected");
});

test("the reason why the user can't approve expands on click, without hovering", async ({ rest, owner, join, visit }) => {
  await createProtectedProject(rest);
  await openDeployments(rest, 1);
  await visit(owner, "/approvals?view=pending");
  const why = rows(owner).first().locator("details");
  await expect(why.getByText("can't approve your own request")).toBeHidden();
  await why.locator("summary").click();
  await expect(why.getByText("can't approve your own request")).toBeVisible();
  // The inbox also counts the requests that wait for others.
  await visit(owner, "/approvals");
  await expect(main(owner)).toContainText("1 request is waiting for other people");
});

const focusedRowId = (page: Page) => page.evaluate(() => document.activeElement?.closest(".row")?.id);

test("keyboard shortcuts move, open, select and search, except while typing", async ({ rest, owner, join, visit, axe }) => {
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
  await expect(bo).toHaveURL(`/approvals/${three.id}`);
  await bo.goBack();
  await visit(bo, "/approvals");
  await bo.keyboard.press("j");
  await bo.keyboard.press("Enter");
  await expect(bo).toHaveURL(`/approvals/${three.id}`);
});

test("keyboard shortcuts can be turned off", { tag: "@also-without-script" }, async ({ rest, owner, visit, axe, hydrated }) => {
  await createProtectedProject(rest);
  await openDeployments(rest, 1);
  await visit(owner, "/account");
  const keys = card(owner, "Keyboard shortcuts");
  await keys.getByRole("button", { name: "Off" }).click();
  await expect(keys.getByRole("button", { name: "Off" })).toHaveAttribute("aria-pressed", "true");
  await axe(owner);
  await visit(owner, "/approvals?view=pending");
  await expect(main(owner).getByRole("button", { name: "Keyboard shortcuts" })).toHaveCount(0);
  if (hydrated) {
    await owner.keyboard.press("j");
    expect(await focusedRowId(owner)).toBeUndefined();
  }
  await visit(owner, "/account");
  await keys.getByRole("button", { name: "On" }).click();
  await expect(keys.getByRole("button", { name: "On" })).toHaveAttribute("aria-pressed", "true");
});

test("on a phone, the filters collapse and nothing overflows horizontally", { tag: "@also-without-script" }, async ({ rest, owner, join, visit, axe, hydrated }) => {
  await createProtectedProject(rest);
  const long = "a-very-long-name-".repeat(3) + "x";
  await rest.post("/projects", { slug: long, name: "Long" });
  const [one, two] = (await openDeployments(rest, 2, { payload: PAYLOAD, reason: `${"unbroken".repeat(40)} \u05d3\u05e0\u05d4` })) as [any, any];
  const bo = await join(BO);
  await bo.setViewportSize(PHONE);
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
  await main(bo).getByText("1 replaced request").click();
  await rowCheckbox(bo, one.number).check();
  await rowCheckbox(bo, two.number).check();
  expect(await horizontalOverflow(bo)).toBeLessThanOrEqual(0);
  await main(bo).getByRole("button", { name: "Review selected…" }).click();
  await expect(main(bo).getByRole("button", { name: "Approve all 2" })).toBeVisible();
  expect(await horizontalOverflow(bo)).toBeLessThanOrEqual(0);
});
