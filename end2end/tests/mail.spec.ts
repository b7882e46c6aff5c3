// A server that sends email.
import { expect } from "../fixtures";
import { card, choices } from "../support/locators";
import { findLinkPath, waitForMail, test } from "../support/mailbox";
import { OWNER } from "../support/server";

test("a server with email sends it, and offers it only for notifications that are on", async ({ rest, request, owner, visit, mailbox }) => {
  await rest.post("/invitations", { email: "bo@acme.example", teams: [], orgRoles: ["member"] });
  await waitForMail(mailbox, "bo@", "Acme");

  // Emails about accounts have their own worker.
  await request.post("/forms/accounts/request-password-reset", { form: { email: OWNER.email }, headers: { accept: "text/html" } });
  const mail = await waitForMail(mailbox, OWNER.email, "Reset your Countersign password");
  const response = await request.get(findLinkPath(mail, "/login/reset-password/"));
  expect(await response.text()).toContain("Choose a new password");

  await visit(owner, "/account");
  const kinds = choices(card(owner, "Notifications"), "Notify me when");
  const notification = kinds.getByRole("checkbox", { name: /^Someone comments/ });
  const email = kinds.getByRole("checkbox", { name: "Also by email (Someone comments)" });
  await notification.uncheck();
  await expect(email).toBeHidden();
  await notification.check();
  await expect(email).toBeVisible();
});
