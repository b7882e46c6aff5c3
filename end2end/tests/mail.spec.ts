// A server that sends email.
import { expect } from "../fixtures";
import { card, choices } from "../support/locators";
import { waitForMail, test } from "../support/mailbox";

test("a server with email sends it, and offers it only for notifications that are on", async ({ rest, owner, visit, mailbox }) => {
  await rest.post("/invitations", { email: "bo@acme.example", teams: [], orgRoles: ["member"] });
  await waitForMail(mailbox, "bo@", "Acme");

  await visit(owner, "/account");
  const kinds = choices(card(owner, "Notifications"), "Notify me when");
  const notification = kinds.getByRole("checkbox", { name: /^Someone comments/ });
  const email = kinds.getByRole("checkbox", { name: "Also by email (Someone comments)" });
  await notification.uncheck();
  await expect(email).toBeHidden();
  await notification.check();
  await expect(email).toBeVisible();
});
