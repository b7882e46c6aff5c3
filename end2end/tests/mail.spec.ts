// What is told by email and in a channel: chosen in the account, sent by the server, looked after in the settings.
import { expect } from "../fixtures";
import { api, deploy, gate, ONE_APPROVAL } from "../support/acme";
import { mail, mails, test } from "../support/mailbox";
import { card, choices, expectError, expectNotice, field, main } from "../support/parts";
import { Receiver } from "../support/receiver";

test("one chooses what is mailed and when, and is mailed what waits", async ({ rest, owner, join, visit, axe, mailbox }) => {
  const { production } = await api(rest);
  await gate(rest, ONE_APPROVAL, { environment: production });
  const bo = await join({ name: "Bo" });
  const cy = await join({ name: "Cy" });
  await visit(cy, "/account");
  const told = card(cy, "Notifications");
  const mailed = (what: string) => told.getByRole("checkbox", { name: `Also by email (${what})` });
  await mailed("A request needs my approval").uncheck();
  await choices(told, "Notify me when").getByRole("checkbox", { name: /^Someone comments/ }).uncheck();
  await expect(mailed("Someone comments"), "nothing is mailed that is not told").toBeHidden();
  const zone = told.getByRole("combobox", { name: "Time zone" });
  await zone.fill("Berlin");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectError(zone, /Time zone “Berlin” not found\. Did you mean Europe\/Berlin\?/);
  await expect(zone, "told also where no hours are set").toHaveValue("Berlin");
  await zone.fill("Europe/Berlin");
  await told.getByRole("combobox", { name: "No email from" }).selectOption("22:00");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectError(told.getByRole("combobox", { name: "Until" }), /Required when “No email from” is set\./);
  await axe(cy);
  await told.getByRole("combobox", { name: "Until" }).selectOption("22:00");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectError(told.getByRole("combobox", { name: "Until" }), /Must differ from “No email from”\./);
  await told.getByRole("combobox", { name: "Until" }).selectOption("07:00");
  await cy.getByRole("button", { name: "Save notifications" }).click();
  await expectNotice(cy, "Notification settings saved.");
  await expect(mailed("A request needs my approval")).not.toBeChecked();
  await choices(told, "Notify me when").getByRole("checkbox", { name: /^Someone comments/ }).check();
  await expect(mailed("Someone comments"), "off with what it belongs to").not.toBeChecked();

  const request = await rest.post("/requests", deploy());
  await visit(owner, "/settings/email");
  await expect(main(owner)).toContainText("gate@acme.example");
  await owner.getByRole("button", { name: "Send me a test" }).click();
  await axe(owner);
  await visit(owner, "/settings/invitations");
  await expect(main(owner)).toContainText("They get a link by email.");
  const toBo = await mail(mailbox, "bo@", "Deploy ");
  expect(toBo).toMatch(new RegExp(`^Subject: .*\\(#${request.number}\\)`, "m"));
  expect(toBo).toContain(`#${request.number} needs your approval`);
  expect(toBo).toContain(`/approvals/${request.id}`);
  expect((await mails(mailbox)).some((text) => /^To: .*cy@/m.test(text) && /^Subject: .*Deploy /m.test(text))).toBe(false);
  await bo.close();
});

test("a channel of Slack is told what waits and what came of it, and its address is not shown again", async ({ rest, owner, join, visit, axe }) => {
  const { production } = await api(rest);
  await gate(rest, ONE_APPROVAL, { environment: production });
  const receiver = await new Receiver().open();
  receiver.answer = () => ({ status: 200, body: "ok" });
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

  const request = await rest.post("/requests", deploy());
  const asked = await receiver.wait(1);
  expect(asked.headers["webhook-signature"]).toBeUndefined();
  expect(asked.event.text).toContain(`#${request.number} needs approval`);
  await visit(ana, `/approvals/${request.id}`);
  await ana.getByRole("button", { name: "Approve", exact: true }).click();
  expect((await receiver.wait(2)).event.text).toContain(`#${request.number} is approved`);
  await receiver.close();
});
