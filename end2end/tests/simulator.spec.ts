// The simulator and policy replay.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, createTeamsAndRole, ONE_APPROVAL } from "../support/acme";
import { card, expectError, main } from "../support/locators";

test("a simulation explains every policy, and its URL can be shared", async ({ owner, newPage, join, rest, visit, axe }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  const ana = await join({ name: "Ana", teams: ["SRE"] });
  await createBoundPolicy(rest, { ...ONE_APPROVAL, quorum: { minApprovals: 1, requiredTeamIds: ["SRE"] } }, { environment: "api/production" });
  await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "Staging gate" }, { environment: "api/staging" });

  await visit(owner, "/approval-policies");
  await main(owner).getByRole("link", { name: "Simulate" }).click();
  await expect(owner.getByRole("heading", { name: "Simulator" })).toBeVisible();
  await axe(owner);
  await owner.getByLabel("Action").selectOption({ value: "release.deploy" });
  await owner.getByLabel("Environment").selectOption({ label: "api / production" });
  await main(owner).getByRole("button", { name: "Simulate" }).click();

  await expect(main(owner)).toContainText("Approval required by One approval.");
  await expect(main(owner)).toContainText("Can be completed by: Ana");
  await expect(card(owner, "Policies that apply")).toContainText("Bound to environment api / production.");
  await expect(card(owner, "Policies that don't apply")).toContainText("Doesn't apply to this target.");
  await axe(owner);

  // Add a review, then open the URL as someone else.
  await owner.getByLabel("Reviewer 1").fill("ana@acme.example");
  await main(owner).getByRole("button", { name: "Simulate" }).click();
  await expect(main(owner)).toContainText("Approved: its policy is satisfied.");
  // Enter submits the simulation instead of removing a review.
  await main(owner).getByLabel("Requester").fill("olivia@acme.example");
  await main(owner).getByLabel("Requester").press("Enter");
  await expect(owner).toHaveURL(/actor=olivia/);
  await expect(main(owner)).toContainText("Approved: its policy is satisfied.");
  const address = new URL(owner.url());
  await visit(ana, address.pathname + address.search);
  await expect(main(ana)).toContainText("api / production");
  await main(owner).getByRole("button", { name: "Remove review 1" }).click();
  await expect(main(owner)).toContainText("Approval required by One approval.");

  // The simulation opened no request.
  const requests = await rest.get("/requests?type=release");
  expect(requests.items).toEqual([]);
  const stranger = await newPage();
  await stranger.goto(address.pathname + address.search);
  await expect(stranger).toHaveURL(/\/login/);
});

test("the simulator shows errors beside its fields", async ({ owner, rest, visit }) => {
  await createApiProject(rest);
  await visit(owner, "/simulator?action=release.deploy&actor=nobody&by=nobody&verdict=approve");
  await expectError(main(owner).getByLabel("Requester"), /Member “nobody” not found/);
  await expectError(owner.getByLabel("Reviewer 1"), /Member “nobody” not found/);
});

test("a replay links to the requests that would have needed approval", async ({ owner, rest, visit, axe }) => {
  await createApiProject(rest);
  const before = await rest.post("/requests", deployRequest());
  const { policy } = await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });

  await visit(owner, `/approval-policies/${policy}`);
  await main(owner).getByRole("link", { name: "Replay" }).click();
  await expect(main(owner)).toContainText("Newly need approval");
  await expect(main(owner)).toContainText("At api / production, approval would have been required for 1 of the");
  await expect(main(owner).getByRole("link", { name: `#${before.number}` })).toHaveAttribute("href", `/approvals/${before.id}`);
  await axe(owner);
  await owner.getByLabel("Time").selectOption({ value: "7" });
  await main(owner).getByRole("button", { name: "Replay" }).click();
  await expect(owner).toHaveURL(/days=7/);
  await expect(main(owner)).toContainText("from the last 7 days");
});

test("the editor replays a draft against past requests", { tag: "@also-without-script" }, async ({ owner, rest, visit, hydrated }) => {
  await createApiProject(rest);
  await rest.post("/requests", deployRequest());
  const { policy } = await createBoundPolicy(rest, { ...ONE_APPROVAL, actions: ["rollback.execute"] }, { environment: "api/production" });
  await visit(owner, `/approval-policies/${policy}/edit`);
  await owner.getByLabel("Release Deploy").check();
  await main(owner)
    .getByRole("button", { name: hydrated ? "Replay" : "Preview" })
    .click();
  await expect(card(owner, "The last 30 days")).toContainText("Newly need approval: 1");
  if (!hydrated) return;
  const outdated = owner.getByText("This result is for an earlier draft.");
  await expect(outdated).toBeHidden();
  await owner.getByLabel("Release Deploy").uncheck();
  await expect(outdated).toBeVisible();
});
