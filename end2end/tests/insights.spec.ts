// The insights page.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { main } from "../support/locators";

test("a decision is counted within seconds, and each statistic links to its requests", async ({ rest, owner, join, visit, axe }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const { id, number } = await rest.post("/requests", deployRequest());
  const bo = await join({ name: "Bo" });
  expect((await bo.request.post(`/api/v1/requests/${id}/reviews`, { data: { verdict: "approve" } })).status()).toBe(201);

  const decided = main(owner).getByRole("link", { name: /^Decided\s*1/ });
  await expect(async () => {
    await visit(owner, "/insights");
    await expect(decided).toBeVisible({ timeout: 500 });
  }).toPass({ timeout: 30_000 });
  await main(owner).getByText("Show as table").click();
  await expect(main(owner).getByRole("table", { name: "How long requests waited", exact: true })).toBeVisible();
  await expect(main(owner).getByRole("link", { name: "One approval" })).toBeVisible();
  await axe(owner);

  const waiting = owner.waitForEvent("download");
  await main(owner).getByRole("link", { name: "Export CSV" }).click();
  expect((await waiting).suggestedFilename()).toMatch(/^countersign-insights-.+\.csv$/);

  await decided.click();
  await expect(owner.getByRole("heading", { level: 1 })).toHaveText("Decided requests");
  for (const name of ["Time to first review", "Time to decision"]) {
    await expect(main(owner).getByRole("columnheader", { name })).toBeVisible();
  }
  await main(owner).getByRole("link", { name: new RegExp(`^#${number} `) }).click();
  await expect(owner).toHaveURL(new RegExp(`/approvals/${id}$`));
  expect((await bo.goto("/insights"))?.status(), "Bo can't read the audit log").toBe(403);
});
