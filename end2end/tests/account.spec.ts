// Password resets, email address changes and login sessions.
import { expect, signIn, test as testWithoutMail } from "../fixtures";
import { findLinkPath, waitForMail, readMails, test } from "../support/mailbox";
import { card, expectError, expectNotice, field, main } from "../support/locators";
import { OWNER } from "../support/server";

const NEW_PASSWORD = "another-long-password";

test("a user resets a forgotten password by email", { tag: "@also-without-script" }, async ({ owner, newPage, visit, axe, mailbox }) => {
  const page = await newPage();
  await visit(page, "/login");
  await page.getByRole("link", { name: "Forgot your password?" }).click();
  await expect(page.getByRole("heading", { level: 1 })).toHaveText("Reset your password");
  await axe(page);
  await field(page, "Email address").fill("nobody");
  await page.getByRole("button", { name: "Send link" }).click();
  await expectError(field(page, "Email address"), /isn't an email address/i);
  // The response doesn't reveal whether an account exists.
  for (const email of ["nobody@acme.example", OWNER.email]) {
    await visit(page, "/login/forgot-password");
    await field(page, "Email address").fill(email);
    await page.getByRole("button", { name: "Send link" }).click();
    await expectNotice(page, `If ${email} has an account, we've sent it a link.`);
  }

  const path = findLinkPath(await waitForMail(mailbox, OWNER.email, "Reset your Countersign password"), "/login/reset-password/");
  expect(await readMails(mailbox)).toHaveLength(1);
  await visit(page, path);
  await axe(page);
  await page.getByLabel("New password").fill("short");
  await page.getByRole("button", { name: "Change password" }).click();
  await expectError(page.getByLabel("New password"), /8 characters/);
  await page.getByLabel("New password").fill(NEW_PASSWORD);
  await page.getByRole("button", { name: "Change password" }).click();
  await expectNotice(page, "Password changed. Log in with your new password.");
  expect((await page.goto(path))?.status()).toBe(404);
  await axe(page);

  await owner.goto("/approvals");
  await expect(owner, "every session has ended").toHaveURL(/\/login/);
  await field(owner, "Email address").fill(OWNER.email);
  await owner.getByLabel("Password").fill(NEW_PASSWORD);
  await owner.getByRole("button", { name: "Log in" }).click();
  await expect(owner).toHaveURL("/approvals");
});

testWithoutMail("without email, an admin creates a password reset link for a member", async ({ owner, join, newPage, visit, axe }) => {
  const bo = await join({ name: "Bo" });
  await visit(bo, "/login/forgot-password");
  await expect(main(bo)).toContainText("Ask an admin of your organization");
  await axe(bo);

  await visit(owner, "/settings/members");
  await main(owner).getByRole("link", { name: "Bo", exact: true }).click();
  await owner.getByRole("button", { name: "Create link" }).click();
  await expectNotice(owner, "Link created.");
  await axe(owner);
  const path = new URL((await owner.getByText(/\/login\/reset-password\/\S+/).first().innerText()).trim()).pathname;
  await visit(bo, "/notifications/alerts");
  await expect(main(bo)).toContainText("created a link with which Bo can choose a new password");

  const elsewhere = await newPage();
  await visit(elsewhere, path);
  await elsewhere.getByLabel("New password").fill(NEW_PASSWORD);
  await elsewhere.getByRole("button", { name: "Change password" }).click();
  await expectNotice(elsewhere, "Password changed.");
  await bo.goto("/approvals");
  await expect(bo).toHaveURL(/\/login/);
  await signIn(bo, { email: "bo@acme.example", password: NEW_PASSWORD });
  await visit(bo, "/approvals");
});

test("an email address changes after its verification link is opened", async ({ owner, visit, axe, mailbox }) => {
  await visit(owner, "/account");
  await expect(card(owner, "Profile")).toContainText("Not verified");
  await axe(owner);
  const change = card(owner, "Email address");
  await field(change, "New email address").fill("olivia@new.example");
  await change.getByLabel("Current password").fill("wrong");
  await change.getByRole("button", { name: "Change email address" }).click();
  await expectError(change.getByLabel("Current password"), /isn't your current password/i);
  await expect(field(change, "New email address")).toHaveValue("olivia@new.example");
  await change.getByLabel("Current password").fill(OWNER.password);
  await change.getByRole("button", { name: "Change email address" }).click();
  await expectNotice(owner, "We've sent a link to olivia@new.example.");
  await expect(card(owner, "Profile")).toContainText(OWNER.email);

  await visit(owner, findLinkPath(await waitForMail(mailbox, "olivia@new.example", "Verify your email address"), "/account/email/"));
  await axe(owner);
  await owner.getByRole("button", { name: "Verify email address" }).click();
  await expectNotice(owner, "olivia@new.example is your verified email address.");
  await expect(card(owner, "Profile")).toContainText(/olivia@new\.example\s*Verified/);
  expect(await waitForMail(mailbox, OWNER.email, "Your Countersign email address was changed")).toContain("olivia@new.example");
});

test("a login from a new browser sends an email, and another browser can end the session", async ({ owner, newPage, visit, axe, mailbox }) => {
  const elsewhere = await newPage();
  await signIn(elsewhere, OWNER);
  expect(findLinkPath(await waitForMail(mailbox, OWNER.email, "New login to Countersign"), "/account#sessions")).toBe("/account#sessions");
  await visit(owner, "/account");
  const sessions = card(owner, "Where you're logged in");
  const others = sessions.getByRole("row").filter({ has: owner.getByRole("button") }).filter({ hasNotText: "This browser" });
  await expect(others).toHaveCount(1);
  await expect(others).toContainText(/Chrome on .*127\.0\.0\.1/s);
  await axe(owner);
  await others.getByRole("button", { name: /^Log out/ }).click();
  await expectNotice(owner, "That browser is logged out.");
  await expect(others).toHaveCount(0);
  await elsewhere.goto("/approvals");
  await expect(elsewhere).toHaveURL(/\/login/);

  await card(owner, "New logins").getByRole("button", { name: "Don't email me" }).click();
  await expectNotice(owner, "You won't get emails about new logins.");
  await expect(card(owner, "New logins").getByRole("button", { name: "Don't email me" })).toHaveAttribute("aria-pressed", "true");
});
