// The simulator's keyboard use.
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { main } from "../support/locators";

test("Enter submits the simulation instead of removing a review", async ({ owner, join, rest, visit }) => {
  const { production } = await createApiProject(rest);
  await join({ name: "Ana" });
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  await visit(owner, `/simulator?action=release.deploy&environment=${production}&by=ana@acme.example&verdict=approve`);
  await main(owner).getByLabel("Requester").fill("olivia@acme.example");
  await main(owner).getByLabel("Requester").press("Enter");
  await expect(owner).toHaveURL(/actor=olivia/);
  await expect(main(owner)).toContainText("Approved: its policy is satisfied.");
});
