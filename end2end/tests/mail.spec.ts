// Email and Slack notifications: preferences, delivery and settings.
import { expect } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { waitForMail, readMails, test } from "../support/mailbox";
import { card, choices, expectError, expectNotice, field, main } from "../support/locators";
import { Receiver } from "../support/receiver";

test("email preferences are validated and saved, and control who gets an email about a pending request", async ({ rest, owner, join, visit, axe, mailbox }) => {
  const { production } = await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: production });
  const bo = await join({ name: "Bo" });
  const cy = await join({ name: "Cy" });
  await visit(cy, "/account");
  const preferences = card(cy, "Notifications");
  const emailCheckbox = (kind: string) => preferences.getByRole("checkbox", { name: `Also by email (${kind})` });
  await emailCheckbox("A request needs my approval").uncheck();
  await choices(preferences, "Notify me when").getByRole("checkbox", { name: /^Someone comments/ }).uncheck();
  await expect(emailCheckbox("Someone comments"), "a disabled notification has no email option").toBeHidden();
  const zone = preferences.getByRole("combobox", { name: "Time zone" });
  await zone.fill("Berlin");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectError(zone, /Time zone “Berlin” not found\. Did you mean Europe\/Berlin\?/);
  await expect(zone, "the zone is validated even without quiet hours").toHaveValue("Berlin");
  await zone.fill("Europe/Berlin");
  await preferences.getByRole("combobox", { name: "Quiet from" }).selectOption("22:00");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectError(preferences.getByRole("combobox", { name: "Until" }), /Required when “Quiet from” is set\./);
  await axe(cy);
  await preferences.getByRole("combobox", { name: "Until" }).selectOption("22:00");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectError(preferences.getByRole("combobox", { name: "Until" }), /Must differ from “Quiet from”\./);
  await preferences.getByRole("combobox", { name: "Until" }).selectOption("07:00");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectNotice(cy, "Notification settings saved.");
  await expect(emailCheckbox("A request needs my approval")).not.toBeChecked();
  await choices(preferences, "Notify me when").getByRole("checkbox", { name: /^Someone comments/ }).check();
  await expect(emailCheckbox("Someone comments"), "disabling a notification also disables its email").not.toBeChecked();

  const request = await rest.post("/requests", deployRequest());
  await visit(owner, "/settings/email");
  await expect(main(owner)).toContainText("gate@acme.example");
  await owner.getByRole("button", { name: "Send me a test" }).click();
  await axe(owner);
  await visit(owner, "/settings/invitations");
  await expect(main(owner)).toContainText("They get a link by email.");
  const toBo = await waitForMail(mailbox, "bo@", "Deploy ");
  expect(toBo).toMatch(new RegExp(`^Subject: .*\\(#${request.number}\\)`, "m"));
  expect(toBo).toContain(`#${request.number} needs your approval`);
  expect(toBo).toContain(`/approvals/${request.id}`);
  expect((await readMails(mailbox)).some((text) => /^To: .*cy@/m.test(text) && /^Subject: .*Deploy /m.test(text))).toBe(false);
  await bo.close();
});

test("a Slack channel is notified of a request and its approval, and its URL isn't shown again", async ({ rest, owner, join, visit, axe }) => {
  const { production } = await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: production });
  const receiver = await new Receiver().open();
  receiver.respond = () => ({ status: 200, body: "ok" });
  const ana = await join({ name: "Ana" });

  await visit(owner, "/settings/webhooks/new");
  await owner.getByRole("link", { name: "Use example: Slack channel" }).click();
  await field(owner, "Name").fill("#deployments");
  await field(owner, "URL").fill(receiver.url);
  await axe(owner);
  await owner.getByRole("button", { name: "Create webhook" }).click();
  await expectNotice(owner, "The webhook #deployments was created.");
  await expect(main(owner)).not.toContainText(receiver.url);
  await axe(owner);

  const request = await rest.post("/requests", deployRequest());
  const pendingMessage = await receiver.waitForWebhook(1);
  expect(pendingMessage.headers["webhook-signature"]).toBeUndefined();
  expect(pendingMessage.event.text).toContain(`#${request.number} needs approval`);
  await visit(ana, `/approvals/${request.id}`);
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  expect((await receiver.waitForWebhook(2)).event.text).toContain(`#${request.number} is approved`);
  await receiver.close();
});
