// Webhooks are delivered, whatever the receivers and the server do. No test waits longer than this one, so the name of the file lets it
// begin first.
import { expect, test } from "../fixtures";
import { main } from "../support/parts";
import { type Arrival, Receiver, verified } from "../support/receiver";
import { FOUNDED } from "../support/server";

test.use({ start: { ...FOUNDED, env: { ...FOUNDED.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } } });

test("every event arrives or is given up, whatever receivers do and when the server is killed", async ({ rest, server, owner, visit }) => {
  const names = ["well", "slow", "down", "failing", "gone", "moved", "silent"] as const;
  const receivers = new Map<string, Receiver>();
  const hooks = new Map<string, { id: string; secret: string }>();
  for (const name of names) {
    const receiver = await new Receiver().open();
    receivers.set(name, receiver);
    const { webhook, secret } = await rest.post("/webhooks", { name, url: receiver.url, events: ["team.*"] });
    hooks.set(name, { id: webhook.id, secret });
  }
  const at = (name: string) => receivers.get(name)!;
  const deliveries = async (name: string): Promise<any[]> => (await rest.get(`/webhooks/${hooks.get(name)!.id}/deliveries`)).items;
  const elsewhere = await new Receiver().open();

  at("slow").answer = () => new Promise((resolve) => setTimeout(() => resolve({ status: 200 }), 3_000));
  at("failing").answer = (number) => ({ status: number <= 3 ? 500 : 200 });
  at("gone").answer = () => ({ status: 410 });
  at("moved").answer = () => ({ status: 307, headers: { location: elsewhere.url } });
  // No answer at all to what was begun before the server was killed.
  at("silent").answer = () => undefined;
  await at("down").close();

  for (const name of ["SRE", "platform"]) await rest.post("/teams", { name, members: [] });
  await at("silent").wait(2);
  await at("slow").wait(1);
  await expect.poll(async () => (await deliveries("down")).every(({ last }) => /the connection failed/.test(last?.error))).toBe(true);
  await server.crash();
  await at("down").open();
  at("silent").answer = () => ({ status: 200 });
  await rest.post("/teams", { name: "data", members: [] });

  // What the killed process was sending is given back after a minute.
  const settled = ["well", "slow", "down", "failing", "silent"];
  const open = async () => {
    const states = await Promise.all(settled.map(deliveries));
    return states.flat().filter(({ state }) => state !== "delivered").length;
  };
  await expect.poll(open, { timeout: 110_000, intervals: [1_000] }).toBe(0);
  const events = (await rest.get("/audit-events?kind=team.created")).items.map(({ id }: { id: string }) => id);
  expect(events).toHaveLength(3);
  for (const name of settled) {
    const heard = new Set(at(name).arrived.map(({ event }: Arrival) => event.id));
    expect([...heard].sort(), name).toEqual([...events].sort());
  }
  // Nothing was lost by the kill, and what was begun before it was made again under its old id.
  const silent = at("silent").arrived.map(({ id }) => id);
  expect(new Set(silent).size).toBe(3);
  expect(silent.length).toBe(5);
  for (const [name, { secret }] of hooks) for (const arrival of at(name).arrived) expect(verified(secret, arrival), name).toEqual(arrival.event);

  // A redirect is a failure, and leads nowhere.
  expect(at("moved").arrived.length).toBeGreaterThan(0);
  expect(elsewhere.arrived).toEqual([]);
  for (const { state, last } of await deliveries("moved")) {
    expect(state).toBe("waiting");
    expect(last.error).toContain("307, a redirect, which Countersign doesn't follow");
  }

  // Who wants no more gets no more, and what it did not take stands among what can be sent again.
  const gone = await deliveries("gone");
  expect(gone.filter(({ state }) => state === "dead").length).toBeGreaterThan(0);
  expect(gone.filter(({ state }) => !["dead", "cancelled"].includes(state))).toEqual([]);
  await visit(owner, `/settings/webhooks/${hooks.get("gone")!.id}`);
  await expect(main(owner)).toContainText("Countersign disabled this webhook");
  await expect(main(owner)).toContainText("The receiver answered 410: it wants no more events.");
  for (const receiver of [...receivers.values(), elsewhere]) await receiver.close();
});
