// Approving for someone who is away.
import { expect, test, type Invitee } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, expectError, expectNotice, main, expandCard } from "../support/locators";
import type { Rest } from "../support/rest";

const ANA: Invitee = { name: "Ana" };
const BO: Invitee = { name: "Bo" };

/** The day in the organization's time zone, which is UTC. */
const today = () => new Date().toISOString().slice(0, 10);

/** Opens a request that one of these users, or their delegate, must approve. */
async function openRequest(rest: Rest, users: string[]): Promise<{ id: string; number: number }> {
  await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, approvers: { users }, allowDelegates: true }, { environment: "api/production" });
  return rest.post("/requests", deployRequest());
}

test("a delegate approves for an absent member, and the request shows for whom", { tag: "@also-without-script" }, async ({ rest, owner, join, visit, axe }) => {
  const [ana, bo] = [await join(ANA), await join(BO)];
  const request = await openRequest(rest, ["ana@acme.example"]);

  await visit(ana, "/account");
  const delegation = card(ana, "Delegation");
  const delegate = delegation.getByRole("combobox", { name: "Delegate" });
  await expect(delegation).toContainText("These policies accept delegates: One approval.");
  await delegation.getByRole("button", { name: "Add delegation" }).click();
  await expectError(delegate, /choose someone/i);
  await delegate.selectOption({ label: "Bo" });
  await delegation.getByLabel(/^First day/).fill(today());
  await delegation.getByLabel(/^Last day/).fill(today());
  await delegation.getByRole("button", { name: "Add delegation" }).click();
  await expectNotice(ana, "Bo can approve for you");
  await expect(delegation).toContainText("Bo approves for you");
  await axe(ana);

  await visit(bo, "/approvals");
  await expect(main(bo).getByRole("listitem").filter({ hasText: `#${request.number}` })).toContainText("For Ana");
  await visit(bo, `/approvals/${request.id}`);
  await expect(main(bo)).toContainText("You decide for Ana, who is away.");
  await expandCard(bo, "Policies");
  await expect(card(bo, "Policies")).toContainText("Bo can approve for Ana.");
  await axe(bo);
  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, `You approved #${request.number} for Ana.`);

  await visit(owner, `/approvals/${request.id}`);
  await expect(main(owner)).toContainText("approved for Ana");

  await visit(bo, "/account");
  await card(bo, "Delegation").getByRole("button", { name: "End delegation: You approve for Ana" }).click();
  await expectNotice(bo, "The delegation has ended.");
  await expect(card(bo, "Delegation")).not.toContainText("You approve for Ana");
});

test("a delegate who is also an approver chooses whom to decide for", { tag: "@also-without-script" }, async ({ rest, join, visit }) => {
  const [ana, bo] = [await join(ANA), await join(BO)];
  const request = await openRequest(rest, ["ana@acme.example", "bo@acme.example"]);
  const made = await ana.request.post("/api/v1/delegations", { data: { delegate: "Bo", firstDay: today(), lastDay: today() } });
  expect(made.status(), await made.text()).toBe(201);

  await visit(bo, `/approvals/${request.id}`);
  const name = bo.getByRole("combobox", { name: "Decide for" });
  await expect(name.locator("option:checked")).toHaveText("For myself");
  await name.selectOption({ label: "For Ana" });
  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, `You approved #${request.number} for Ana.`);
});
