// Accounts in a real browser and process: emails, which have their own worker, and the browser's history.
import { expect } from "../fixtures";
import { findLinkPath, waitForMail, test } from "../support/mailbox";
import { field } from "../support/locators";
import { OWNER } from "../support/server";

test("the server sends a password reset email with a working link", async ({ request, mailbox }) => {
  await request.post("/forms/accounts/request-password-reset", { form: { email: OWNER.email }, headers: { accept: "text/html" } });
  const mail = await waitForMail(mailbox, OWNER.email, "Reset your Countersign password");
  const response = await request.get(findLinkPath(mail, "/login/reset-password/"));
  expect(await response.text()).toContain("Choose a new password");
});

test("Back shows no secret again, and no page after a logout @also-without-script", async ({ owner, visit }) => {
  await visit(owner, "/settings/tokens/new");
  await field(owner, "Name").fill("pipeline");
  await owner.getByRole("button", { name: "Create token" }).click();
  const secret = await owner.locator(".secret").innerText();
  await visit(owner, "/approvals");
  await owner.goBack();
  await expect(owner.getByRole("heading", { level: 1 })).toHaveText("API tokens");
  expect(await owner.content()).not.toContain(secret);

  await owner.getByRole("button", { name: /olivia/i }).first().click();
  await owner.getByRole("button", { name: "Log out", exact: true }).click();
  await expect(owner).toHaveURL(/login/);
  await owner.goBack();
  await expect(owner).toHaveURL("/login?next=%2Fsettings%2Ftokens");
});
