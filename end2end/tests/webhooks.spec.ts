// Webhook deliveries: live updates of their page, and their signatures in the Standard Webhooks library.
import { expect, test } from "../fixtures";
import { main } from "../support/locators";
import { Receiver, verifyWebhook } from "../support/receiver";
import { BOOTSTRAPPED } from "../support/server";

test.use({ serverOptions: { ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } } });

test("a test delivery verifies with each valid secret, and its result appears without a reload", async ({ rest, owner, visit }) => {
  const receiver = await new Receiver().open();
  const { webhook, secret } = await rest.post("/webhooks", { name: "Pipeline", url: receiver.url, events: ["team.*"] });
  const sendTest = async (result: string) => {
    await visit(owner, `/settings/webhooks/${webhook.id}`);
    await owner.getByRole("button", { name: "Send a test" }).click();
    await expect(main(owner)).toContainText(result, { timeout: 20_000 });
  };

  await sendTest("The receiver answered 200.");
  const probe = await receiver.waitForWebhook(1);
  expect(verifyWebhook(secret, probe)).toMatchObject({ specversion: "1.0", type: "dev.countersign.webhook.test", id: probe.id });
  await expect(main(owner)).toContainText("thank you");

  const rotated = await rest.post(`/webhooks/${webhook.id}/secret`, { keepPreviousHours: 1 });
  receiver.respond = () => ({ status: 410 });
  await sendTest("Failed");
  const signedWithBoth = await receiver.waitForWebhook(2);
  expect(verifyWebhook(secret, signedWithBoth)).toEqual(verifyWebhook(rotated.secret, signedWithBoth));
  await receiver.close();
});
