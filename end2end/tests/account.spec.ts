// Emails about accounts, which have their own worker in the server's process.
import { expect } from "../fixtures";
import { findLinkPath, waitForMail, test } from "../support/mailbox";
import { OWNER } from "../support/server";

test("the server sends a password reset email with a working link", async ({ request, mailbox }) => {
  await request.post("/forms/accounts/request-password-reset", { form: { email: OWNER.email }, headers: { accept: "text/html" } });
  const mail = await waitForMail(mailbox, OWNER.email, "Reset your Countersign password");
  const response = await request.get(findLinkPath(mail, "/login/reset-password/"));
  expect(await response.text()).toContain("Choose a new password");
});
