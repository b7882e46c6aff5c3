// Webhooks: made, tested, rotated and retried on their pages.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { ONE_APPROVAL } from "../support/acme";
import { ask, choices, expectError, expectNotice, field, main } from "../support/parts";
import { Receiver, verified } from "../support/receiver";
import { FOUNDED } from "../support/server";

test.use({ start: { ...FOUNDED, env: { ...FOUNDED.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } } });

/** The secret that the page shows, which a reload does not show again. */
async function shownOnce(page: Page): Promise<string> {
  const secret = (await main(page).locator("code.secret").textContent()) ?? "";
  expect(secret).toMatch(/^whsec_/);
  await page.goto(page.url());
  await expect(main(page)).not.toContainText(secret);
  return secret;
}

test("a webhook is made, tested, rotated, disabled by its receiver, enabled and deleted", async ({ owner, visit, axe }) => {
  const receiver = await new Receiver().open();
  /** The page tells by itself what came of it. */
  const tells = (text: string) => expect(main(owner)).toContainText(text, { timeout: 20_000 });

  await visit(owner, "/settings/webhooks");
  await expect(main(owner)).toContainText("No webhooks yet");
  await axe(owner);
  await owner.getByRole("link", { name: "New webhook" }).click();
  await owner.getByRole("link", { name: "Use example: Decisions" }).click();
  const events = choices(owner, "Events");
  await expect(events.getByRole("checkbox", { checked: true })).toHaveCount(4);
  await events.getByText("Choose events for teams").click();
  await events.getByRole("checkbox", { name: "Team created" }).check();
  await field(owner, "URL").fill("https://[::1]/latest");
  await owner.getByRole("button", { name: "Create webhook" }).click();

  await expect(owner.getByRole("alert")).toContainText("Fix 2 fields to continue");
  await expectError(field(owner, "Name"), /required/i);
  await expectError(field(owner, "URL"), /can't be called: it is a loopback address/);
  await expect(field(owner, "URL")).toHaveValue("https://[::1]/latest");
  await expect(events.getByRole("checkbox", { checked: true })).toHaveCount(5);
  await axe(owner);

  await field(owner, "Name").fill("Pipeline");
  await field(owner, "URL").fill(receiver.url);
  await owner.getByRole("button", { name: "Create webhook" }).click();
  await expectNotice(owner, "The webhook Pipeline was created.");
  await axe(owner);
  const first = await shownOnce(owner);
  const webhook = new URL(owner.url()).pathname;

  await owner.getByRole("button", { name: "Send a test" }).click();
  await expectNotice(owner, "Sending a test.");
  const probe = await receiver.wait(1);
  expect(verified(first, probe)).toMatchObject({ specversion: "1.0", type: "dev.countersign.webhook.test", id: probe.id });
  await tells("The receiver answered 200.");
  await expect(main(owner)).toContainText("thank you");
  await expect(main(owner)).toContainText('"type": "dev.countersign.webhook.test"');
  await axe(owner);

  // The same again, and not another one.
  await owner.getByRole("button", { name: "Send again" }).click();
  await expectNotice(owner, "Sending it again.");
  expect((await receiver.wait(2)).id).toBe(probe.id);

  // For a while both secrets verify.
  await visit(owner, webhook);
  const rotate = await ask(owner, owner.getByRole("button", { name: "Rotate secret…" }), "Rotate the secret of Pipeline?");
  await rotate.getByRole("combobox", { name: "The current secret stays valid for" }).selectOption("1 hour");
  await axe(owner);
  await rotate.getByRole("button", { name: "Rotate secret" }).click();
  await expectNotice(owner, "The secret was rotated.");
  const second = await shownOnce(owner);
  expect(second).not.toBe(first);
  await expect(main(owner)).toContainText("signed with the new and the previous secret");
  await owner.getByRole("button", { name: "Send a test" }).click();
  const both = await receiver.wait(3);
  expect(verified(first, both)).toEqual(verified(second, both));
  expect(both.id).not.toBe(probe.id);

  // A receiver that wants no more is believed, until somebody enables it again.
  receiver.answer = () => ({ status: 410 });
  await visit(owner, webhook);
  await owner.getByRole("button", { name: "Send a test" }).click();
  const given = await receiver.wait(4);
  await tells("Failed");
  await visit(owner, webhook);
  await expect(main(owner)).toContainText("Countersign disabled this webhook");
  await expect(owner.getByRole("button", { name: "Send a test" })).toHaveCount(0);
  await axe(owner);
  receiver.answer = () => ({ status: 204 });
  await owner.getByRole("checkbox", { name: /^Enabled/ }).check();
  await owner.getByRole("button", { name: "Save webhook" }).click();
  await expectNotice(owner, "The webhook Pipeline was saved.");
  await owner.getByRole("link", { name: "Failed 1" }).click();
  await expect(owner).toHaveURL(/state=dead/);
  await expect(main(owner).getByRole("table").getByRole("link", { name: "Test" })).toHaveCount(1);
  await owner.getByRole("button", { name: "Retry all" }).click();
  await expectNotice(owner, "Resending 1 delivery.");
  expect((await receiver.wait(5)).id).toBe(given.id);
  await visit(owner, "/settings/webhooks");
  await expect(main(owner)).toContainText("Delivered");
  await axe(owner);

  await owner.getByRole("link", { name: "Pipeline" }).click();
  const dialog = await ask(owner, owner.getByRole("button", { name: "Delete webhook…" }), "Delete the webhook Pipeline?");
  await dialog.getByRole("button", { name: "Delete webhook" }).click();
  await expect(main(owner)).toContainText("No webhooks yet");
  await receiver.close();
});

test("pages sort webhooks and policies without regard to capitals and accents", async ({ rest, owner, visit }) => {
  const sorted = ["alerts", "Équipe", "Zoo"];
  const receiver = await new Receiver().open();
  for (const name of sorted) {
    await rest.post("/webhooks", { name, url: receiver.url, events: ["team.*"] });
    await rest.post("/approval-policies", { ...ONE_APPROVAL, name });
  }
  for (const path of ["/settings/webhooks", "/approval-policies"]) {
    await visit(owner, path);
    // The list comes last. Findings above it name policies, too.
    const names = await main(owner).getByRole("link", { name: /^(alerts|Équipe|Zoo)$/ }).allTextContents();
    expect(names.slice(-3).map((name) => name.trim())).toEqual(sorted);
  }
  await receiver.close();
});
