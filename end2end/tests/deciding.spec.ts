// The layout of a request's page: the list beside it, and the first screen of a phone.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { expectNotice, field, main } from "../support/locators";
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
  await expect(main(bo).getByRole("heading", { name: "replicas 4 → 6" })).toBeInViewport();
  await expect(bo.getByRole("button", { name: /^Approve #/ })).toBeInViewport();
  await axe(bo);
  await bo.locator("label.decision-open").click();
  await expect(field(bo, "Comment")).toBeFocused();
  await expect(field(bo, "Comment")).toBeInViewport();
  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, `You approved #${one.number}.`);
});
