// The policy editor's islands and scripts: its live preview, its pickers and its errors.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, createTeamsAndRole, ONE_APPROVAL } from "../support/acme";
import { bindLater, actionsSelect, environmentsSelect, expandSections, placeSelect, REQUIRED_TEAMS, scopeRadio, teamCheckbox } from "../support/editor";
import { card, choices, expectError, expectNotice, field, main } from "../support/locators";

const aside = (page: Page) => page.getByRole("complementary", { name: "Preview" });
const picker = (page: Page, legend: string) => choices(page, legend).getByRole("combobox");
/** The visible summary. A hidden island also contains one. */
const summary = (page: Page) => aside(page).locator(".preview-summary").filter({ visible: true });
const previewButton = (page: Page) => page.getByRole("button", { name: "Preview" });
/** The preview island, once it renders in the browser and the server no longer does. */
const activeIsland = (page: Page) => page.locator("[data-drawn]");

const WASM_URL = "**/*.wasm";
const EDITOR_WASM_URL = /draft_preview.*\.wasm$/;
const PREVIEW_URL = "**/forms/policies/draw";
const OUTDATED_MESSAGE = "This preview shows your last valid changes.";
const NOT_UPDATED_MESSAGE = "This preview is out of date. Press Preview to update it.";

/** Holds requests back until the returned function is called. */
async function holdRequests(page: Page, url: string, options?: { times: number }) {
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(url, (route) => released.then(() => route.continue()), options);
  return release;
}

/** Types a number of approvals and delays the preview request. The returned function releases it and waits for the response. */
async function typeWithDelayedResponse(page: Page, approvals: string) {
  const release = await holdRequests(page, PREVIEW_URL, { times: 1 });
  const [request] = await Promise.all([page.waitForRequest(PREVIEW_URL), field(page, "Approvals").fill(approvals)]);
  return async () => {
    release();
    await (await request.response())?.finished();
    // After another round trip, the page has processed the response.
    await page.evaluate(() => fetch("/healthz").then((answer) => answer.text()));
  };
}

test("the preview updates as the form changes", async ({ rest, owner, join, visit, axe }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await join({ name: "Ana", teams: ["SRE"] });
  await join({ name: "Bo", teams: ["platform"] });

  await visit(owner, "/approval-policies/new");
  await expect(activeIsland(owner)).toBeAttached();
  await expect(aside(owner)).not.toContainText("Needed to save");
  await field(owner, "Description").fill("At night.");
  await expect(aside(owner).getByRole("link", { name: "Name" })).toHaveAttribute("href", "#name");
  const posts: string[] = [];
  owner.on("request", (request) => posts.push(new URL(request.url()).pathname));

  await field(owner, "Name").fill("Production nights");
  await bindLater(owner, /^Environment/);
  await actionsSelect(owner).selectOption("chosen");
  await choices(owner, "Chosen actions").getByRole("checkbox", { name: /^Release Deploy/ }).check();
  await field(owner, "Approvals").fill("2");
  await expandSections(owner, "Days and hours");
  await teamCheckbox(owner, /^SRE/).check();
  await expect(picker(owner, "Chosen environments")).toBeHidden();
  await environmentsSelect(owner).selectOption("chosen");
  await picker(owner, "Chosen environments").fill("staging");
  await expect(aside(owner)).toContainText("In production, staging");
  await picker(owner, "Chosen environments").press("Enter");
  await environmentsSelect(owner).selectOption({ label: "production" });
  for (const day of ["Sat", "Sun"]) await choices(owner, "Weekdays").getByRole("checkbox", { name: day }).check({ force: true });
  await field(owner, "From hour").fill("18");
  await field(owner, "To hour").fill("9");
  await owner.getByRole("combobox", { name: "Time zone" }).fill("America/New_York");
  await choices(owner, "Day and hours").getByRole("radio", { name: /^Both/ }).check();

  await expect(summary(owner).locator("dd")).toHaveText([
    "Deploy",
    "In production, on Saturday, Sunday from 18:00 to 09:00 (America/New_York)",
    "Nothing yet",
    "2 approvals, including 1 from SRE",
    "Everyone who can review requests",
    "Can't approve their own request",
  ]);
  await expect(aside(owner)).toContainText("In America/New_York.");
  await expect(aside(owner)).toContainText("Saturday, Sunday");
  await expect(aside(owner)).toContainText("00:00 to 09:00 and 18:00 to 24:00");
  await expect(aside(owner)).toContainText("would also apply there if either days or hours were enough");
  await expect(aside(owner)).toContainText("3 people can approve, 1 of them in SRE.");
  await expect(aside(owner)).toContainText("Some requests can't be approved");
  await expect(aside(owner)).toContainText("Requests from Ana can't be approved");
  await expect(aside(owner)).toContainText("Ana, Bo, olivia");
  await expect(aside(owner)).not.toContainText("Needed to save");
  await axe(owner);

  await choices(owner, "Day and hours").getByRole("radio", { name: /^Automatic/ }).check();
  await teamCheckbox(owner, /^platform/).check();
  await field(owner, "Approvals").fill("9");
  await expect(aside(owner)).toContainText("on Saturday, Sunday, or from 18:00 to 09:00 (America/New_York)");
  await expect(aside(owner)).toContainText("Monday to Friday");
  await expect(aside(owner)).toContainText("Not enough people can approve this");
  await expect(aside(owner)).toContainText("needs 9 approvers, but only 3 can approve");
  await axe(owner);
  // The island renders the preview. Only the comparison with other policies comes from the server.
  const formPosts = posts.filter((path) => path.startsWith("/forms/") && path !== "/forms/policies/compare");
  expect(formPosts).toEqual([]);

  await field(owner, "To hour").fill("");
  await expect(aside(owner)).toContainText("Needed to save");
  await expect(aside(owner)).toContainText("To hour: Is required with “From hour”.");
  // The last valid preview stays.
  await expect(aside(owner)).toContainText("In America/New_York.");

  await field(owner, "To hour").fill("9");
  expect((await rest.get("/approval-policies")).items, "a preview saves nothing").toEqual([]);
  await owner.getByRole("button", { name: "Create policy" }).click();
  await expectNotice(owner, "Policy created.");
});

test("nothing that is typed or clicked before the wasm arrives is lost", async ({ rest, owner, waitForHydration }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  const release = await holdRequests(owner, WASM_URL);
  const sre = teamCheckbox(owner, /^SRE/);

  await owner.goto("/approval-policies/new", { waitUntil: "domcontentloaded" });
  await field(owner, "Name").fill("Early");
  await bindLater(owner, /^Environment/);
  await field(owner, "Approvals").fill("3");
  await environmentsSelect(owner).selectOption("chosen");
  await sre.check();
  await picker(owner, "Chosen environments").fill("production");
  await field(owner, "Description").pressSequentially("Half a sen");
  await expect(owner.locator("[data-hydrated]")).toHaveCount(0);

  release();
  await waitForHydration(owner);
  await expect(activeIsland(owner)).toBeVisible();
  await expect(aside(owner)).toContainText(/production.*3 approvals, including 1 from SRE/);
  await owner.keyboard.type("tence");
  await expect(field(owner, "Description")).toHaveValue("Half a sentence");
  await expect(field(owner, "Name")).toHaveValue("Early");
  await expect(sre).toBeChecked();
  await expect(picker(owner, "Chosen environments")).toHaveValue("production");
});

test("the server renders the preview until the island takes over", async ({ owner, axe }) => {
  await owner.clock.install();
  const releaseWasm = await holdRequests(owner, WASM_URL);
  const releaseScript = await holdRequests(owner, "**/server-preview.js*");
  const approvals = field(owner, "Approvals");
  await owner.goto("/approval-policies/new", { waitUntil: "commit" });
  await approvals.fill("2");
  releaseScript();
  await expect(summary(owner)).toContainText("2 approvals");
  await expect(approvals).toBeFocused();
  await axe(owner);

  // Only one request is in flight at a time. Input in the meantime goes into the next one.
  const finishSlowResponse = await typeWithDelayedResponse(owner, "3");
  const previewRequests: string[] = [];
  owner.on("request", (request) => request.url().endsWith("/draw") && previewRequests.push(request.url()));
  for (const number of ["7", "4"]) {
    await approvals.fill(number);
    await owner.clock.fastForward(1000);
  }
  await owner.evaluate(() => fetch("/healthz").then((answer) => answer.text()));
  expect(previewRequests).toHaveLength(0);
  await finishSlowResponse();
  await expect(summary(owner)).toContainText("4 approvals");
  expect(previewRequests).toHaveLength(1);

  // The wasm arrives in the middle of a request.
  const finishLateResponse = await typeWithDelayedResponse(owner, "5");
  releaseWasm();
  await expect(activeIsland(owner)).toBeVisible();
  await expect(summary(owner)).toContainText("5 approvals");
  await expect(approvals).toBeFocused();
  await expect(previewButton(owner)).toBeHidden();

  const posts: string[] = [];
  owner.on("request", (request) => posts.push(new URL(request.url()).pathname));
  await approvals.fill("6");
  await expect(summary(owner)).toContainText("6 approvals");
  await owner.clock.fastForward(1000);
  await finishLateResponse();
  await expect(aside(owner).locator(".preview-summary")).toHaveText([/6 approvals/]);
  expect(posts).not.toContain("/forms/policies/draw");
});

test("a half-typed form keeps its last preview, also when the wasm arrives", async ({ owner, waitForHydration }) => {
  const release = await holdRequests(owner, WASM_URL);
  const outdated = aside(owner).getByText(OUTDATED_MESSAGE).filter({ visible: true });
  await owner.goto("/approval-policies/new", { waitUntil: "domcontentloaded" });
  await field(owner, "Approvals").fill("2");
  await expect(summary(owner)).toContainText("2 approvals");
  await expandSections(owner, "Days and hours");
  await field(owner, "From hour").fill("9");
  await expect(outdated).toBeVisible();
  await expect(aside(owner).getByRole("link", { name: "To hour" })).toBeVisible();
  await expect(summary(owner)).toContainText("2 approvals");

  release();
  await waitForHydration(owner);
  await expect(owner.locator("leptos-island").getByText(OUTDATED_MESSAGE)).toBeAttached();
  await expect(summary(owner)).toContainText("2 approvals");

  await field(owner, "To hour").fill("17");
  await expect(activeIsland(owner)).toBeVisible();
  await expect(summary(owner)).toContainText(/09:00 to 17:00.*2 approvals/);
  await expect(outdated).toBeHidden();
});

test("a failed preview update shows a notice until a response arrives or the island takes over", async ({ owner, axe }) => {
  const release = await holdRequests(owner, WASM_URL);
  const notice = aside(owner).getByText(NOT_UPDATED_MESSAGE);
  const fail = async (approvals: string) => {
    await owner.route(PREVIEW_URL, (route) => route.abort(), { times: 1 });
    await Promise.all([owner.waitForEvent("requestfailed", (request) => request.url().endsWith("/draw")), field(owner, "Approvals").fill(approvals)]);
    await expect(notice).toBeVisible();
  };
  await owner.goto("/approval-policies/new", { waitUntil: "domcontentloaded" });
  await fail("2");
  await fail("3");
  await axe(owner);
  await expect(notice).toHaveCount(1);

  await field(owner, "Approvals").fill("4");
  await expect(summary(owner)).toContainText("4 approvals");
  await expect(notice).toHaveCount(0);

  await fail("5");
  release();
  await expect(activeIsland(owner)).toBeVisible();
  await expect(summary(owner)).toContainText("5 approvals");
  await expect(notice).toHaveCount(0);
});

test("without the wasm the preview still updates, and its button works when requests fail", async ({ rest, owner }) => {
  await createApiProject(rest);
  const { policy } = await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  await owner.route(WASM_URL, (route) => route.abort());
  await owner.goto(`/approval-policies/${policy}/edit`);
  // The focus comes first, because the change starts a timer that replaces the button.
  await previewButton(owner).focus();
  await field(owner, "Approvals").evaluate((input: HTMLInputElement) => {
    input.value = "2";
    input.dispatchEvent(new Event("input", { bubbles: true }));
  });
  await expect(summary(owner)).toContainText("2 approvals");
  await expect(previewButton(owner)).toBeFocused();

  await owner.route(PREVIEW_URL, (route) => route.abort());
  await Promise.all([owner.waitForEvent("requestfailed", (request) => request.url().endsWith("/draw")), field(owner, "Approvals").fill("3")]);
  await expect(summary(owner)).toContainText("2 approvals");
  await previewButton(owner).click();
  await expect(aside(owner)).toContainText("Nothing is saved yet.");
  await expect(summary(owner)).toContainText("3 approvals");

  await owner.unroute(PREVIEW_URL);
  await owner.context().clearCookies();
  const [refused] = await Promise.all([owner.waitForResponse(PREVIEW_URL), field(owner, "Approvals").fill("4")]);
  expect(refused.status()).toBe(401);
  await expect(aside(owner).getByText(NOT_UPDATED_MESSAGE)).toBeVisible();
  await expect(summary(owner)).toContainText("3 approvals");
  await previewButton(owner).click();
  await expect(owner).toHaveURL(/\/login/);
});

test("the policy list prefetches the editor unless it's read-only or saving data, and a failed download breaks nothing", async ({ owner, join, visit }) => {
  /** Whether the list loads the editor's wasm. */
  const prefetches = async (page: Page) => {
    const paths: string[] = [];
    page.on("request", (request) => paths.push(new URL(request.url()).pathname));
    await visit(page, "/approval-policies");
    // Playwright reports requests in order, so once it reports the health check, it has reported every prefetch.
    await Promise.all([page.waitForRequest("**/healthz"), page.evaluate(() => void fetch("/healthz"))]);
    return paths.some((path) => EDITOR_WASM_URL.test(path));
  };
  await owner.route(EDITOR_WASM_URL, (route) => route.fulfill({ status: 503 }));
  for (const path of ["/approval-policies", "/approval-policies/new"]) {
    await Promise.all([owner.waitForEvent("console", (message) => message.text().includes("WebAssembly")), owner.goto(path)]);
  }
  await field(owner, "Approvals").fill("3");
  await expect(summary(owner)).toContainText("3 approvals");
  await owner.unroute(EDITOR_WASM_URL);

  expect(await prefetches(await join({ name: "Ana" }))).toBe(false);
  expect(await prefetches(owner)).toBe(true);
  await owner.addInitScript(() => Object.defineProperty(navigator, "connection", { value: { saveData: true } }));
  expect(await prefetches(owner)).toBe(false);
});

/** Enough teams for the editor to show a search field. */
const TEAMS = ["SRE", "platform", "payments", "mobile", "data", "web", "search", "identity", "billing", "growth", "support", "infra", "tools"];

test("a long list of teams is picked by searching", async ({ rest, owner, visit, axe }) => {
  for (let number = 1; number <= 32; number++) await rest.post("/teams", { name: `crew-${number}`, members: [] });
  for (const name of TEAMS) await rest.post("/teams", { name, members: [] });
  const legend = REQUIRED_TEAMS;
  const chosen = choices(owner, legend).getByRole("checkbox");

  await visit(owner, "/approval-policies/new");
  await field(owner, "Name").fill("Payments");
  await bindLater(owner, /^Project/);
  // The styles show the pickers for approvers only after "Only these".
  await choices(owner, "Who can approve").getByRole("radio", { name: /^Only these/ }).check();
  await expect(picker(owner, "Approving teams")).toBeVisible();
  await choices(owner, "Who can approve").getByRole("radio").first().check();

  // The picker announces all matches, not only those that it shows.
  await picker(owner, legend).pressSequentially("crew");
  await expect(choices(owner, legend).getByRole("option")).toHaveCount(30);
  await expect(choices(owner, legend).getByText("32 found")).toBeAttached();
  await picker(owner, legend).clear();

  await picker(owner, legend).pressSequentially("s");
  await expect(choices(owner, legend).getByRole("option")).toHaveText(["search", "SRE", "support", "payments", "tools"]);
  await picker(owner, legend).press("ArrowDown");
  await expect(choices(owner, legend).getByRole("option", { name: "SRE" })).toHaveAttribute("aria-selected", "true");
  await axe(owner);
  await picker(owner, legend).press("Enter");
  await picker(owner, legend).pressSequentially("pay");
  await choices(owner, legend).getByRole("option", { name: "payments" }).click();
  await expect(chosen).toHaveCount(2);
  await expect(aside(owner)).toContainText("Approval from SRE and payments");
  await picker(owner, legend).press("Backspace");
  await expect(chosen).toHaveCount(1);
  await expect(summary(owner).getByText("1 approval from SRE", { exact: true })).toBeVisible();
  await picker(owner, legend).fill("nobody");
  await expect(choices(owner, legend).getByText("No teams found")).toBeAttached();
  await picker(owner, legend).fill("payments, nobody");

  await owner.getByRole("button", { name: "Create policy" }).click();
  await expectError(picker(owner, legend), /Team “nobody” not found/i);
  await expect(picker(owner, legend)).toHaveValue("payments, nobody");
  await expect(chosen).toHaveCount(1);
  await axe(owner);

  await picker(owner, legend).fill("payments");
  await owner.getByRole("button", { name: "Create policy" }).click();
  await expectNotice(owner, "Policy created.");
  await expect(card(owner, "Summary")).toContainText("Approval from SRE and payments");
});

test("picked teams are restored on back navigation and cleared on reload", async ({ rest, owner, visit, waitForHydration }) => {
  for (const name of TEAMS) await rest.post("/teams", { name, members: [] });
  const legend = REQUIRED_TEAMS;
  const chosen = choices(owner, legend).getByRole("checkbox", { checked: true });
  await visit(owner, "/approval-policies/new");
  for (const name of ["SRE", "payments"]) {
    await picker(owner, legend).pressSequentially(name);
    await picker(owner, legend).press("Enter");
  }
  await picker(owner, legend).press("Backspace");
  await expect(chosen).toHaveCount(1);

  await visit(owner, "/docs/policies");
  await owner.goBack();
  await waitForHydration(owner);
  await expect(chosen).toHaveCount(1);
  await expect(choices(owner, legend)).toContainText("SRE");

  for (const again of [() => owner.reload(), () => visit(owner, "/docs/policies").then(() => owner.goBack())]) {
    await again();
    await waitForHydration(owner);
    await expect(chosen).toHaveCount(0);
  }
});

test("the editor warns if a draft is weaker, and replays it against past requests", async ({ rest, owner, visit }) => {
  await createApiProject(rest);
  await rest.post("/requests", deployRequest());
  const rollbacks = { ...ONE_APPROVAL, actions: ["rollback.execute"], quorum: { minApprovals: 2 } };
  const { policy } = await createBoundPolicy(rest, rollbacks, { environment: "api/production" });
  await visit(owner, `/approval-policies/${policy}/edit`);
  await field(owner, "Approvals").fill("1");
  await expect(aside(owner)).toContainText("This version is weaker");

  await owner.getByLabel("Release Deploy").check();
  await aside(owner).getByRole("button", { name: "Replay" }).click();
  await expect(card(owner, "The last 30 days")).toContainText("Newly need approval: 1");
  const outdated = owner.getByText("This result is for an earlier draft.");
  await expect(outdated).toBeHidden();
  await owner.getByLabel("Release Deploy").uncheck();
  await expect(outdated).toBeVisible();
});

test("a field shows its error on blur and clears it once fixed", async ({ rest, owner, visit, axe }) => {
  await createTeamsAndRole(rest);
  await visit(owner, "/approval-policies/new");
  const [remind, escalate] = [field(owner, "Remind after … hours"), field(owner, "Escalate after … hours")];
  const alert = owner.getByRole("alert");
  await field(owner, "Name").fill("Told");
  await bindLater(owner, /^Environment/);
  await expandSections(owner, "Self-approval, delegates and reminders");
  await remind.fill("e5-");
  await escalate.fill("24");
  await field(owner, "Description").fill("Who is told.");
  await expectError(remind, /Must be a whole number of hours from 1 to 168\./);
  // An invalid number isn't compared with the escalation time.
  await expect(aside(owner)).not.toContainText("Must be later than the reminder");
  await axe(owner);

  await remind.fill("4");
  await owner.getByRole("button", { name: "Create policy" }).click();
  await expect(remind).not.toHaveAccessibleDescription(/Must be/);
  await expect(alert.getByRole("listitem")).toHaveText(["Escalate to team: Is required with “Escalate after … hours”."]);
  const team = owner.getByRole("combobox", { name: "Escalate to team" });
  await expectError(team, /Is required with “Escalate after … hours”\./);

  await escalate.fill("");
  await expect(team).not.toHaveAccessibleDescription(/Is required/);
  await expect(alert).toBeHidden();
  await axe(owner);

  await escalate.fill("24");
  await team.selectOption("SRE");
  await expect(aside(owner)).toContainText("After 4 hours approvers are reminded, after 24 hours SRE is notified");
});

test("editing a refused policy keeps a lockout warning, but clears the error for a missing reason", async ({ rest, owner, visit, waitForHydration }) => {
  await visit(owner, "/approval-policies/new?preset=off-hours-change-gate");
  await actionsSelect(owner).selectOption({ label: "Every action, including break-glass and policy changes" });
  await owner.getByRole("button", { name: "Create policy" }).click();
  await expect(field(owner, "Type “I understand” to do it anyway")).toBeVisible();
  await waitForHydration(owner);
  await field(owner, "Description").fill("Covers everything.");
  await expect(owner.locator("[data-drawn]")).toBeAttached();
  await expect(main(owner).getByText("This could lock you out")).toBeVisible();

  await createApiProject(rest);
  const guard = { ...ONE_APPROVAL, name: "Guard", actions: ["environment.policy_update"], conditions: { requireReason: true } };
  const { policy } = await createBoundPolicy(rest, guard, { environment: "api/production" });
  const reason = field(owner, "Reason for this change");
  await visit(owner, `/approval-policies/${policy}/edit`);
  await field(owner, "Description").fill("Why.");
  await owner.getByRole("button", { name: "Save new version" }).click();
  await expectError(reason, /Guard requires a reason\./);
  await waitForHydration(owner);
  await expect(owner.getByRole("alert")).toContainText("Fix 1 field to continue");
  await reason.fill("To be understood");
  await expect(owner.getByRole("alert")).toBeHidden();
  await expect(reason).not.toHaveAccessibleDescription(/requires a reason/);
});

test("the scope decides what you can bind to, by keyboard, and the editor fits a phone", async ({ rest, owner, visit }) => {
  const long = "payments-and-invoicing-platform-for-europe-and-the-middle-east";
  await rest.post("/projects", { slug: long, name: "Payments" });
  for (let number = 0; number < 14; number++) await rest.post("/teams", { name: `${number} ${long}` });
  await owner.setViewportSize({ width: 390, height: 800 });

  await visit(owner, "/approval-policies/new?preset=production-release-approval");
  await expect(placeSelect(owner)).toBeHidden();
  await scopeRadio(owner, /^Organization/).focus();
  await owner.keyboard.press("ArrowRight");
  await owner.keyboard.press("ArrowRight");
  await expect(owner.getByText("No clusters yet.")).toBeVisible();
  await expect(environmentsSelect(owner)).toHaveValue("all");
  await owner.keyboard.press("ArrowLeft");
  await expect(environmentsSelect(owner)).toHaveValue("named:production");
  await placeSelect(owner).press("ArrowDown");
  await expect(summary(owner)).toContainText(long);

  await actionsSelect(owner).selectOption("except:");
  await expandSections(owner, "Self-approval, delegates and reminders", "Different teams, roles and people");
  await choices(owner, "Who can approve").getByRole("radio", { name: /^Only these/ }).check();
  await picker(owner, "Approving teams").fill("1 pay");
  await picker(owner, "Approving teams").press("Enter");
  const overflowing = await owner.locator("form#policy .card :is(select, input, label, summary)").evaluateAll((controls) => {
    const sticksOut = (control: Element) => control.getBoundingClientRect().right > control.closest(".card")!.getBoundingClientRect().right;
    return controls.filter(sticksOut).map((control) => control.outerHTML.slice(0, 80));
  });
  expect(overflowing).toEqual([]);
  expect(await owner.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(390);
});
