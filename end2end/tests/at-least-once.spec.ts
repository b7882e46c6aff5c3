// At-least-once webhook delivery, despite failing receivers and a server crash. This is the slowest test, so the file is named to
// sort early and start first.
import { expect, test } from "../fixtures";
import { type ReceivedWebhook, Receiver, verifyWebhook } from "../support/receiver";
import { BOOTSTRAPPED } from "../support/server";

test.use({ serverOptions: { ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } } });

test("every event is delivered or marked as failed, despite failing receivers and a server crash", async ({ rest, server }) => {
  const names = ["well", "slow", "down", "failing", "gone", "moved", "silent"] as const;
  const receivers = new Map<string, Receiver>();
  const hooks = new Map<string, { id: string; secret: string }>();
  for (const name of names) {
    const receiver = await new Receiver().open();
    receivers.set(name, receiver);
    const { webhook, secret } = await rest.post("/webhooks", { name, url: receiver.url, events: ["team.*"] });
    hooks.set(name, { id: webhook.id, secret });
  }
  const receiverFor = (name: string) => receivers.get(name)!;
  const deliveries = async (name: string): Promise<any[]> => (await rest.get(`/webhooks/${hooks.get(name)!.id}/deliveries`)).items;
  const redirectTarget = await new Receiver().open();

  receiverFor("slow").respond = () => new Promise((resolve) => setTimeout(() => resolve({ status: 200 }), 3_000));
  receiverFor("failing").respond = (number) => ({ status: number <= 3 ? 500 : 200 });
  receiverFor("gone").respond = () => ({ status: 410 });
  receiverFor("moved").respond = () => ({ status: 307, headers: { location: redirectTarget.url } });
  // This receiver doesn't respond, so that its deliveries are still in flight when the server crashes.
  receiverFor("silent").respond = () => undefined;
  await receiverFor("down").close();

  for (const name of ["SRE", "platform"]) await rest.post("/teams", { name, members: [] });
  await receiverFor("silent").waitForWebhook(2);
  await receiverFor("slow").waitForWebhook(1);
  await expect.poll(async () => (await deliveries("down")).every(({ last }) => /the connection failed/.test(last?.error))).toBe(true);
  await server.killAndRestart();
  await receiverFor("down").open();
  receiverFor("silent").respond = () => ({ status: 200 });
  await rest.post("/teams", { name: "data", members: [] });

  // The killed process's leases expire after a minute.
  const settled = ["well", "slow", "down", "failing", "silent"];
  const countUndelivered = async () => {
    const states = await Promise.all(settled.map(deliveries));
    return states.flat().filter(({ state }) => state !== "delivered").length;
  };
  await expect.poll(countUndelivered, { timeout: 110_000, intervals: [1_000] }).toBe(0);
  const events = (await rest.get("/audit-events?kind=team.created")).items.map(({ id }: { id: string }) => id);
  expect(events).toHaveLength(3);
  for (const name of settled) {
    const receivedIds = new Set(receiverFor(name).received.map(({ event }: ReceivedWebhook) => event.id));
    expect([...receivedIds].sort(), name).toEqual([...events].sort());
  }
  // The crash lost nothing, and interrupted deliveries were retried with the same id.
  const silent = receiverFor("silent").received.map(({ id }) => id);
  expect(new Set(silent).size).toBe(3);
  expect(silent.length).toBe(5);
  for (const [name, { secret }] of hooks) for (const arrival of receiverFor(name).received) expect(verifyWebhook(secret, arrival), name).toEqual(arrival.event);

  // A redirect counts as a failure and isn't followed.
  expect(receiverFor("moved").received.length).toBeGreaterThan(0);
  expect(redirectTarget.received).toEqual([]);
  for (const { state, last } of await deliveries("moved")) {
    expect(state).toBe("waiting");
    expect(last.error).toContain("307, a redirect, which Countersign doesn't follow");
  }

  // A 410 disables the webhook. Its failed deliveries can be resent.
  const gone = await deliveries("gone");
  expect(gone.filter(({ state }) => state === "dead").length).toBeGreaterThan(0);
  expect(gone.filter(({ state }) => !["dead", "cancelled"].includes(state))).toEqual([]);
  expect((await rest.get(`/webhooks/${hooks.get("gone")!.id}`)).enabled).toBe(false);
  for (const receiver of [...receivers.values(), redirectTarget]) await receiver.close();
});
