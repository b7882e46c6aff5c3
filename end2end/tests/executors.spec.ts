// Executors: a single handoff, and live progress on the request page.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { main } from "../support/locators";
import { Receiver, verifyWebhook } from "../support/receiver";
import { BOOTSTRAPPED } from "../support/server";

test.use({ serverOptions: { ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } } });

test("an approved request is sent to the executor once, which reports the result", async ({ rest, join, visit, axe }) => {
  const { project, production } = await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: production });
  const receiver = await new Receiver().open();
  receiver.respond = () => ({ status: 202 });
  const { secret } = await rest.post("/executors", { project, url: receiver.url });

  const request = await rest.post("/requests", deployRequest());
  const ana = await join({ name: "Ana" });
  await visit(ana, `/approvals/${request.id}`);
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  const execution = verifyWebhook(secret, await receiver.waitForWebhook(1));
  expect(execution).toMatchObject({ type: "dev.countersign.execution.requested", data: { action: "release.deploy", request: { number: request.number } } });
  /** Waits for a live update to show the text. */
  const expectLiveText = (text: string) => expect(main(ana)).toContainText(text, { timeout: 20_000 });
  await expectLiveText("The executor of");
  const claim = await rest.call("POST", `/requests/${request.id}/claim`, { payloadDigest: execution.data.payloadDigest });
  expect(claim.status).toBe(409);

  const report = (body: object) =>
    fetch(execution.data.callback.url, { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) });
  expect((await report({ status: "running", detail: "Pods 1 of 3" })).status).toBe(200);
  await expectLiveText("Pods 1 of 3");
  await expectLiveText("is running this");
  expect((await report({ status: "succeeded", detail: "**All** pods are new" })).status).toBe(200);
  await expectLiveText("**All** pods are new");
  await expectLiveText("ran this");
  await expectLiveText("reported success");
  await expect(main(ana)).not.toContainText("Countersign reported");
  await visit(ana, `/approvals/${request.id}`);
  // On a phone too, the outcome appears right after the title.
  await ana.setViewportSize({ width: 390, height: 844 });
  const topOf = async (id: string) => (await ana.locator(id).boundingBox())!.y;
  expect(await topOf("#request-head")).toBeLessThan(await topOf("#outcome"));
  expect(await topOf("#outcome")).toBeLessThan(await topOf("#checks"));
  await axe(ana);
  expect(receiver.received).toHaveLength(1);
  await receiver.close();
});
