// The new request form during a break-glass session.
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { field } from "../support/locators";

test("during a session, the preview follows the typing of a required reason", async ({ rest, owner, visit }) => {
  const { production } = await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, conditions: { requireReason: true } }, { environment: production });
  await rest.post(`/environments/${production}/freeze`, { reason: "Black Friday" });
  const session = { reason: "Checkout is down", actions: ["release.deploy"], scope: { environments: ["api/production"] }, minutes: 30, understood: true };
  expect((await owner.request.post("/api/v1/break-glass-sessions", { data: session })).status()).toBe(201);

  await visit(owner, "/requests/new");
  const preview = owner.getByRole("complementary", { name: "Approvals required" });
  await expect(preview).toContainText("Your break-glass session skips");
  await field(owner, "Reason").fill("");
  await expect(preview).toContainText("Add a reason to continue.");
  await expect(preview).not.toContainText("blocked");
  await field(owner, "Reason").pressSequentially("Down");
  await expect(preview).not.toContainText("Add a reason");
});
