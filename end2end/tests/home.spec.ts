// The home page: onboarding steps, and the requests that need the user's action.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, main } from "../support/locators";

test("the home page shows onboarding steps until the first approval, and lists requests that need action", { tag: "@also-without-script" }, async ({ rest, owner, join, visit, axe }) => {
  await visit(owner, "/");
  const steps = card(owner, "Set up your first approval policy");
  await expect(steps).toContainText("0 of 5 steps done");
  await expect(steps.getByRole("link", { name: "Add project" })).toBeVisible();
  await axe(owner);

  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const { id, number } = await rest.post("/requests", deployRequest());
  await visit(owner, "/");
  await expect(steps).toContainText("4 of 5 steps done");
  await expect(card(owner, "My requests")).toContainText(`#${number}`);

  await visit(bo, "/");
  await expect(main(bo).getByText("steps done")).toHaveCount(0);
  const needed = card(bo, "Needs you");
  await expect(needed).toContainText(`#${number}`);
  await axe(bo);
  await needed.getByRole("listitem").getByRole("link").first().click();
  await expect(bo).toHaveURL(`/approvals/${id}`);

  const approval = await bo.request.post(`/api/v1/requests/${id}/reviews`, { data: { verdict: "approve" } });
  expect(approval.ok(), await approval.text()).toBe(true);
  await visit(bo, "/");
  await expect(needed).toContainText("Nothing needs your approval");
  await visit(owner, "/");
  await expect(steps).toHaveCount(0);
  await expect(card(owner, "My requests").getByRole("listitem")).toContainText("Approved");
});

test("the home page shows recent statistics to members who can see insights", { tag: "@also-without-script" }, async ({ rest, owner, join, visit, axe }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const { id, number } = await rest.post("/requests", deployRequest());
  expect((await bo.request.post(`/api/v1/requests/${id}/reviews`, { data: { verdict: "approve" } })).status()).toBe(201);

  const figures = card(owner, "Last 7 days");
  const decided = figures.getByRole("link", { name: /^Requests decided\s*1\s*Up 1/ });
  // A background worker updates the statistics, so retry until they include the decision.
  await expect(async () => {
    await visit(owner, "/");
    await expect(decided).toBeVisible({ timeout: 500 });
  }).toPass({ timeout: 30_000 });
  await expect(figures.getByRole("link", { name: /^Oldest pending request/ })).toContainText("0 pending now");
  await axe(owner);
  await decided.click();
  await expect(main(owner).getByRole("link", { name: new RegExp(`^#${number} `) })).toBeVisible();
  await visit(owner, "/");
  await figures.getByRole("link", { name: "View insights" }).click();
  await expect(owner).toHaveURL("/insights?period=week");

  await visit(bo, "/");
  await expect(card(bo, "Needs you")).toBeVisible();
  await expect(card(bo, "Last 7 days")).toHaveCount(0);
});
