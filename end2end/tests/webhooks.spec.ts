// Creating, testing, rotating and retrying webhooks in the UI.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { ONE_APPROVAL } from "../support/acme";
import { openDialog, choices, expectError, expectNotice, field, main } from "../support/locators";
import { Receiver, verifyWebhook } from "../support/receiver";
import { BOOTSTRAPPED } from "../support/server";

test.use({ serverOptions: { ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } } });

/** Returns the displayed secret, and checks that a reload doesn't show it again. */
async function readOneTimeSecret(page: Page): Promise<string> {
  const secret = (await main(page).locator("code.secret").textContent()) ?? "";
  expect(secret).toMatch(/^whsec_/);
  await page.goto(page.url());
  await expect(main(page)).not.toContainText(secret);
  return secret;
}

test("a webhook is created, tested, rotated, disabled by its receiver, enabled and deleted", async ({ owner, visit, axe }) => {
  const receiver = await new Receiver().open();
  /** Waits for a live update to show the text. */
  const expectLiveText = (text: string) => expect(main(owner)).toContainText(text, { timeout: 20_000 });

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
  await expectError(field(owner, "Name"), /Enter a name/);
  await expectError(field(owner, "URL"), /can't be called: it is a loopback address/);
  await expect(field(owner, "URL")).toHaveValue("https://[::1]/latest");
  await expect(events.getByRole("checkbox", { checked: true })).toHaveCount(5);
  await axe(owner);

  await field(owner, "Name").fill("Pipeline");
  await field(owner, "URL").fill(receiver.url);
  await owner.getByRole("button", { name: "Create webhook" }).click();
  await expectNotice(owner, "The webhook Pipeline was created.");
  await axe(owner);
  const first = await readOneTimeSecret(owner);
  const webhook = new URL(owner.url()).pathname;

  await owner.getByRole("button", { name: "Send a test" }).click();
  await expectNotice(owner, "Sending a test.");
  const probe = await receiver.waitForWebhook(1);
  expect(verifyWebhook(first, probe)).toMatchObject({ specversion: "1.0", type: "dev.countersign.webhook.test", id: probe.id });
  await expectLiveText("The receiver answered 200.");
  await expect(main(owner)).toContainText("thank you");
  await expect(main(owner)).toContainText('"type": "dev.countersign.webhook.test"');
  await axe(owner);

  // Resending reuses the delivery's id.
  await owner.getByRole("button", { name: "Send again" }).click();
  await expectNotice(owner, "Sending it again.");
  expect((await receiver.waitForWebhook(2)).id).toBe(probe.id);

  // Both secrets verify during the grace period.
  await visit(owner, webhook);
  const rotate = await openDialog(owner, owner.getByRole("button", { name: "Rotate secret…" }), "Rotate the secret of Pipeline?");
  await rotate.getByRole("combobox", { name: "The current secret stays valid for" }).selectOption("1 hour");
  await axe(owner);
  await rotate.getByRole("button", { name: "Rotate secret" }).click();
  await expectNotice(owner, "The secret was rotated.");
  const second = await readOneTimeSecret(owner);
  expect(second).not.toBe(first);
  await expect(main(owner)).toContainText("signed with the new and the previous secret");
  await owner.getByRole("button", { name: "Send a test" }).click();
  const signedWithBoth = await receiver.waitForWebhook(3);
  expect(verifyWebhook(first, signedWithBoth)).toEqual(verifyWebhook(second, signedWithBoth));
  expect(signedWithBoth.id).not.toBe(probe.id);

  // A 410 response disables the webhook until someone enables it again.
  receiver.respond = () => ({ status: 410 });
  await visit(owner, webhook);
  await owner.getByRole("button", { name: "Send a test" }).click();
  const failedDelivery = await receiver.waitForWebhook(4);
  await expectLiveText("Failed");
  await visit(owner, webhook);
  await expect(main(owner)).toContainText("Countersign disabled this webhook");
  await expect(owner.getByRole("button", { name: "Send a test" })).toHaveCount(0);
  await axe(owner);
  receiver.respond = () => ({ status: 204 });
  await owner.getByRole("checkbox", { name: /^Enabled/ }).check();
  await owner.getByRole("button", { name: "Save webhook" }).click();
  await expectNotice(owner, "The webhook Pipeline was saved.");
  await owner.getByRole("link", { name: "Failed 1" }).click();
  await expect(owner).toHaveURL(/state=dead/);
  await expect(main(owner).getByRole("table").getByRole("link", { name: "Test" })).toHaveCount(1);
  await owner.getByRole("button", { name: "Retry all" }).click();
  await expectNotice(owner, "Resending 1 delivery.");
  expect((await receiver.waitForWebhook(5)).id).toBe(failedDelivery.id);
  await visit(owner, "/settings/webhooks");
  await expect(main(owner)).toContainText("Delivered");
  await axe(owner);

  await owner.getByRole("link", { name: "Pipeline" }).click();
  const dialog = await openDialog(owner, owner.getByRole("button", { name: "Delete webhook…" }), "Delete the webhook Pipeline?");
  await dialog.getByRole("button", { name: "Delete webhook" }).click();
  await expect(main(owner)).toContainText("No webhooks yet");
  await receiver.close();
});

test("webhooks and policies are sorted ignoring case and accents", async ({ rest, owner, visit }) => {
  const sorted = ["alerts", "Équipe", "Zoo"];
  const receiver = await new Receiver().open();
  for (const name of sorted) {
    await rest.post("/webhooks", { name, url: receiver.url, events: ["team.*"] });
    await rest.post("/approval-policies", { ...ONE_APPROVAL, name });
  }
  for (const path of ["/settings/webhooks", "/approval-policies"]) {
    await visit(owner, path);
    // Compare only the last three links, because the warnings above the list also link to policies.
    const names = await main(owner).getByRole("link", { name: /^(alerts|Équipe|Zoo)$/ }).allTextContents();
    expect(names.slice(-3).map((name) => name.trim())).toEqual(sorted);
  }
  await receiver.close();
});
