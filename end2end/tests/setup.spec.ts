// First-time setup, invitations and login.
import { expect, signIn, test } from "../fixtures";
import { expectError, expectNotice, field, main } from "../support/locators";
import { EMPTY, OWNER } from "../support/server";

test.describe("the first start", () => {
  test.use({ serverOptions: EMPTY, timezoneId: "Europe/Berlin" });

  test("the printed setup link creates the organization and its owner, and works only once", async ({ server, page, visit, axe }) => {
    await visit(page, "/");
    await expect(main(page)).toContainText("Countersign isn't set up yet");
    await axe(page);

    const link = server.output().match(/http:\S+\/setup\/\S+/)?.[0] ?? "";
    const path = new URL(link).pathname;
    await visit(page, path);
    await axe(page);
    await expect(page.getByRole("combobox", { name: "Time zone" })).toHaveValue("Europe/Berlin");
    await field(page, "Organization").fill("Acme");
    await page.getByRole("combobox", { name: "Time zone" }).fill("Mars/Olympus");
    await field(page, "Your name").fill("Olivia Hart");
    await field(page, "Email address").fill(OWNER.email);
    await page.getByLabel("Password").fill("short");
    await page.getByRole("button", { name: "Create organization" }).click();

    await expectError(page.getByRole("combobox", { name: "Time zone" }), /time zone/i);
    await expectError(page.getByLabel("Password"), /8 characters/);
    await expect(field(page, "Your name")).toHaveValue("Olivia Hart");
    await expect(page.getByLabel("Password")).toHaveValue("");
    await axe(page);

    await page.getByRole("combobox", { name: "Time zone" }).fill("Europe/Istanbul");
    await page.getByLabel("Password").fill(OWNER.password);
    await page.getByRole("button", { name: "Create organization" }).click();
    await expectNotice(page, "Countersign is set up. You're the owner of this organization.");
    await expect(page).toHaveURL("/");
    await expect(page.getByRole("banner")).toContainText("Acme");

    const used = await page.goto(path);
    expect(used?.status()).toBe(404);
    await expect(page.getByRole("heading", { level: 1 })).toHaveText("This link doesn't work");
    await axe(page);
  });
});

const WRONG_CREDENTIALS_MESSAGE = "The email address or the password is wrong.";

test("logging in redirects to the requested page, and logging out ends the session", { tag: "@also-without-script" }, async ({ page, visit, axe }) => {
  await page.goto("/audit");
  await expect(page).toHaveURL("/login?next=%2Faudit");
  await axe(page);
  await field(page, "Email address").fill(OWNER.email);
  await page.getByLabel("Password").fill("not-the-password");
  await page.getByRole("button", { name: "Log in" }).click();
  await expect(page.getByRole("alert")).toContainText(WRONG_CREDENTIALS_MESSAGE);
  await expect(field(page, "Email address")).toHaveValue(OWNER.email);
  await expect(page.getByLabel("Password")).toHaveValue("");

  // The response doesn't reveal whether an account exists.
  await field(page, "Email address").fill("nobody@acme.example");
  await page.getByLabel("Password").fill("not-the-password");
  await page.getByRole("button", { name: "Log in" }).click();
  await expect(field(page, "Email address")).toHaveValue("nobody@acme.example");
  await expect(page.getByRole("alert")).toContainText(WRONG_CREDENTIALS_MESSAGE);

  await field(page, "Email address").fill(OWNER.email);
  await page.getByLabel("Password").fill(OWNER.password);
  await page.getByRole("button", { name: "Log in" }).click();
  await expect(page.getByRole("heading", { name: "Audit", level: 1 })).toBeVisible();

  await page.getByRole("button", { name: /Account of/ }).click();
  await page.getByRole("button", { name: "Log out" }).click();
  await expect(page).toHaveURL("/login");
  await page.goto("/approvals");
  await expect(page).toHaveURL(/\/login/);
  await visit(page, "/login");
});

test("an invitation lets someone join, and works only once", async ({ owner, newPage, visit, axe }) => {
  await visit(owner, "/settings/invitations");
  await field(owner, "Email address").fill("bo@acme.example");
  await owner.getByRole("group", { name: "Org roles" }).getByRole("checkbox", { name: /^member/ }).check();
  await owner.getByRole("button", { name: "Invite" }).click();
  await expectNotice(owner, "bo@acme.example invited.");
  const path = new URL((await owner.getByText(/\/invitations\/\S+/).first().innerText()).trim()).pathname;
  await axe(owner);

  const bo = await newPage();
  await visit(bo, path);
  await expect(bo.getByRole("heading", { level: 1 })).toHaveText("Join Acme");
  await axe(bo);
  await field(bo, "Your name").fill("Bo");
  await bo.getByLabel("Password").fill("short");
  await bo.getByRole("button", { name: "Join" }).click();
  await expectError(bo.getByLabel("Password"), /8 characters/);
  await expect(field(bo, "Your name")).toHaveValue("Bo");
  await bo.getByLabel("Password").fill(OWNER.password);
  await bo.getByRole("button", { name: "Join" }).click();
  await expectNotice(bo, "Welcome.");

  expect((await bo.goto(path))?.status()).toBe(404);
  // The link isn't shown again.
  await visit(owner, "/settings/invitations");
  await expect(owner.getByText(path)).toHaveCount(0);
});

test("changing the password ends every other session", async ({ owner, newPage, visit }) => {
  const elsewhere = await newPage();
  await signIn(elsewhere, OWNER);
  await visit(elsewhere, "/approvals");
  await visit(owner, "/account");
  await owner.getByLabel("Current password").fill("wrong");
  await owner.getByLabel("New password").fill("another-long-password");
  await owner.getByRole("button", { name: "Change password" }).click();
  await expect(owner.getByLabel("Current password")).toHaveAttribute("aria-invalid", "true");
  await owner.getByLabel("Current password").fill(OWNER.password);
  await owner.getByLabel("New password").fill("another-long-password");
  await owner.getByRole("button", { name: "Change password" }).click();
  await expectNotice(owner, "Password changed.");
  await elsewhere.goto("/approvals");
  await expect(elsewhere).toHaveURL(/\/login/);
});

test("logging out all others ends every other session", async ({ owner, newPage, visit }) => {
  const elsewhere = await newPage();
  await signIn(elsewhere, OWNER);
  await visit(owner, "/account");
  await owner.getByRole("button", { name: "Log out all others" }).click();
  await expectNotice(owner, "You're logged out everywhere else.");
  await elsewhere.goto("/approvals");
  await expect(elsewhere).toHaveURL(/\/login/);
  await visit(owner, "/approvals");
});

test("too many wrong passwords block login, even with the right password", async ({ page, visit }) => {
  const wrong = { email: OWNER.email, password: "not-the-password" };
  await expect.poll(async () => (await page.request.post("/api/v1/session", { data: wrong })).status(), { intervals: [0] }).toBe(429);
  await visit(page, "/login");
  await field(page, "Email address").fill(OWNER.email);
  await page.getByLabel("Password").fill(OWNER.password);
  await page.getByRole("button", { name: "Log in" }).click();
  await expect(page.getByRole("alert")).toContainText(/too many/i);
  await expect(page).toHaveURL("/login");
});
