// The first job of a new owner: production needs two people, one of them from SRE.
import type { Locator, Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { bindingSelect } from "../support/editor";
import { card, expectNotice, field, main } from "../support/locators";

/** Counts clicks. Filling in a field counts as one. */
function clickCounter() {
  let clicks = 0;
  return {
    click: (target: Locator) => (clicks++, target.click()),
    fill: (target: Locator, text: string) => (clicks++, target.fill(text)),
    count: () => clicks,
  };
}

const policiesLink = (page: Page) => page.getByRole("navigation").getByRole("link", { name: "Policies", exact: true }).first();

test("an example protects production before there is a team or an environment", { tag: "@also-without-script" }, async ({ rest, owner, visit, axe }) => {
  const counter = clickCounter();
  await visit(owner, "/approvals");
  await counter.click(policiesLink(owner));
  await counter.click(owner.getByRole("link", { name: /^Use example.*Production Deploy Gate$/ }));
  await expect(bindingSelect(owner)).toHaveValue("named:production");
  await expect(main(owner)).toContainText("Covers every environment named production, in all projects. New ones are included.");
  await expect(field(owner, "New team")).toHaveValue("SRE");
  await axe(owner);
  await counter.click(owner.getByRole("button", { name: "Create policy" }));
  await expectNotice(owner, "Policy created. It applies to new requests from now on.");
  await expect(main(owner)).not.toContainText("Never active");
  await axe(owner);
  expect(counter.count()).toBeLessThanOrEqual(6);

  await createApiProject(rest);
  expect((await rest.post("/requests", deployRequest())).state).toBe("pending");
  const staging = deployRequest({ target: { project: "api", environment: "staging" } });
  expect((await rest.post("/requests", staging)).state).toBe("approved");
});

test("a policy from scratch takes six clicks, with a new team", { tag: "@also-without-script" }, async ({ rest, owner, visit, waitForHydration }) => {
  const counter = clickCounter();
  await visit(owner, "/approvals");
  await counter.click(policiesLink(owner));
  await counter.click(owner.getByRole("link", { name: "Create policy" }));
  await waitForHydration(owner);
  // Without any teams, the form offers only a new team.
  await expect(owner.getByRole("combobox", { name: "Required team" })).toHaveCount(0);
  await counter.fill(field(owner, "Approvals"), "2");
  await counter.fill(field(owner, "New team"), "SRE");
  await counter.fill(field(owner, "Name"), "Production");
  await counter.click(owner.getByRole("button", { name: "Create policy" }));
  await expectNotice(owner, "Policy created.");
  expect(counter.count()).toBeLessThanOrEqual(6);
  await expect(card(owner, "Summary")).toContainText("2 approvals, including 1 from SRE");
  expect((await rest.get("/teams")).items).toHaveLength(1);
});

test("everyone sees a pending binding in the policy list until it's decided", async ({ rest, owner, join, visit, axe }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "Guard", actions: ["environment.policy_update"] }, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const policy = await rest.post("/approval-policies", { ...ONE_APPROVAL, name: "Deploys" });
  await rest.post("/policy-bindings", { policy: policy.id, environment: "api/production" });

  for (const page of [owner, bo]) {
    await visit(page, "/approval-policies");
    await expect(page.getByRole("row", { name: /Deploys/ }).getByRole("link", { name: /^Waiting for approval · #\d+$/ })).toBeVisible();
  }
  await axe(bo);
  await visit(bo, `/approval-policies/${policy.id}`);
  await expect(main(bo)).toContainText("Bind to api / production");
  const href = await main(bo).getByRole("link", { name: /^#\d+$/ }).getAttribute("href");
  const answer = await bo.request.post(`/api/v1/requests/${href?.split("/").pop()}/reviews`, { data: { verdict: "approve" } });
  expect(answer.ok(), await answer.text()).toBe(true);

  await visit(bo, "/approval-policies");
  await expect(main(bo)).not.toContainText("Waiting for approval");
  await expect(bo.getByRole("row", { name: /Deploys/ })).toContainText("api / production");
});
