// Deciding one request after another.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { approveAndConfirm, card, expectNotice, field, main, reject } from "../support/locators";
import type { Rest } from "../support/rest";

const PHONE = { width: 390, height: 844 };
const WIDE = { width: 1440, height: 900 };
const CHANGE = { mediaType: "application/yaml", text: "replicas: 6\nimage: api:1.5.1\n", before: "replicas: 4\nimage: api:1.5.0\n" };

/** Opens one request per reason as the owner, each for its own environment. */
async function openRequests(rest: Rest, ...reasons: string[]): Promise<{ id: string; number: number }[]> {
  await createApiProject(rest);
  const { policy } = await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const requests = [];
  for (const [index, reason] of reasons.entries()) {
    await rest.post("/environments", { project: "api", name: `region-${index}` });
    await rest.post("/policy-bindings", { policy, environment: `api/region-${index}` });
    requests.push(await rest.post("/requests", deployRequest({ target: { project: "api", environment: `region-${index}` }, reason, payload: CHANGE })));
  }
  return requests;
}

test("each decision opens the next request, until none is left", { tag: "@also-without-script" }, async ({ rest, join, visit, axe }) => {
  const [one, two, three] = (await openRequests(rest, "The first", "The second", "The third")) as [any, any, any];
  const bo = await join({ name: "Bo" });
  await bo.setViewportSize(WIDE);
  await visit(bo, "/approvals");
  await main(bo).getByRole("link", { name: "The third" }).click();
  const beside = bo.getByRole("navigation", { name: "Requests" });
  await expect(beside.getByRole("listitem")).toHaveCount(3);
  await expect(beside.getByRole("link", { name: "The third" })).toHaveAttribute("aria-current", "page");
  await axe(bo);

  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expect(bo).toHaveURL(`/approvals/${two.id}`);
  const confirmation = bo.getByRole("status").filter({ hasText: `You approved #${three.number}.` });
  await expect(confirmation).toBeFocused();
  await expect(confirmation.getByRole("link", { name: "View it" })).toHaveAttribute("href", `/approvals/${three.id}`);
  await reject(bo, "Not this one.");
  await expect(bo).toHaveURL(`/approvals/${one.id}`);
  await approveAndConfirm(bo);
  await expectNotice(bo, `You approved #${one.number}.`);
  await expect(bo).toHaveURL(`/approvals/${one.id}`);
  await expect(beside).toHaveCount(0);
  expect((await rest.get(`/requests/${two.id}`)).state).toBe("rejected");
});

test("the list beside a request keeps its filters", async ({ rest, join, visit }) => {
  await openRequests(rest, "Fix checkout", "More room", "Fix search");
  const bo = await join({ name: "Bo" });
  await bo.setViewportSize(WIDE);
  await visit(bo, "/approvals?q=fix");
  await main(bo).getByRole("link", { name: "Fix search" }).click();
  const beside = bo.getByRole("navigation", { name: "Requests" });
  await expect(beside.getByRole("listitem")).toHaveCount(2);
  await card(bo, "What will change").getByRole("link", { name: "Side by side" }).click();
  await expect(beside.getByRole("listitem")).toHaveCount(2);
  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expect(bo).toHaveURL(/\?q=fix$/);
  await expect(main(bo)).toContainText("Fix checkout");
});

test("a long sidebar list scrolls to the current request", { tag: "@also-without-script" }, async ({ rest, join, visit, hydrated }) => {
  const [oldest] = (await openRequests(rest, ...Array.from({ length: 20 }, (_, at) => `Region ${at}`))) as [any];
  const bo = await join({ name: "Bo" });
  await bo.setViewportSize(WIDE);
  await visit(bo, `/approvals/${oldest.id}`);
  const beside = bo.getByRole("navigation", { name: "Requests" });
  const line = beside.getByRole("link", { name: "Region 0", exact: true });
  await expect(line).toHaveAttribute("aria-current", "page");
  const box = await line.boundingBox();
  expect(box!.y + box!.height).toBeLessThan(WIDE.height);
  // Without JavaScript the list can't scroll, so it starts shortly before the current request.
  if (!hydrated) await expect(beside.getByRole("listitem")).toHaveCount(3);
});

test("on a phone the change and the decision are on the first screen", async ({ rest, join, visit, axe }) => {
  const [one] = (await openRequests(rest, "Retry failed webhooks", "Another")) as [any];
  const bo = await join({ name: "Bo" });
  await bo.setViewportSize(PHONE);
  await visit(bo, "/approvals");
  await main(bo).getByRole("link", { name: "Retry failed webhooks" }).click();
  await expect(bo.getByRole("navigation", { name: "Requests" })).toBeHidden();
  await expect(main(bo).getByText("replicas: 6")).toBeInViewport();
  await expect(bo.getByRole("button", { name: /^Approve #/ })).toBeInViewport();
  await axe(bo);
  await bo.locator("label.decision-open").click();
  await expect(field(bo, "Comment")).toBeFocused();
  await expect(field(bo, "Comment")).toBeInViewport();
  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, `You approved #${one.number}.`);
});

test("a request opened in the browser can be run in the browser", { tag: "@also-without-script" }, async ({ rest, owner, join, visit, axe }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const rosa = await join({ name: "Rosa" });
  await visit(rosa, "/requests/new");
  await rosa.getByRole("combobox", { name: "Action" }).selectOption("release.deploy");
  await rosa.getByRole("combobox", { name: "Environment" }).selectOption({ label: "api / production" });
  await field(rosa, "Reason").fill("Fix checkout");
  await rosa.getByRole("button", { name: "Open request" }).click();
  const address = new URL(rosa.url()).pathname;
  const approved = await bo.request.post(`/api/v1/requests/${address.split("/").pop()}/reviews`, { data: { verdict: "approve" } });
  expect(approved.status()).toBe(201);

  await visit(bo, address);
  await expect(main(bo)).toContainText("Rosa runs this.");
  await expect(bo.getByRole("button", { name: "Start deployment" })).toHaveCount(0);
  await visit(rosa, address);
  await axe(rosa);
  await rosa.getByRole("button", { name: "Start deployment" }).click();
  await expectNotice(rosa, "has started. Report here how it went.");
  await axe(rosa);
  await field(rosa, "What happened").fill("12 pods are new.");
  await rosa.getByRole("button", { name: "Succeeded" }).click();
  await expectNotice(rosa, /^You reported that #\d+ succeeded/);
  await expect(main(rosa)).toContainText("12 pods are new.");
  await visit(owner, address);
  await expect(main(owner)).toContainText("Succeeded");
});
