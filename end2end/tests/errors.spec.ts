// The exact messages of the four errors in docs/rules.md, section 13, in the UI and the REST API.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, createTeamsAndRole } from "../support/acme";
import { blockLiveUpdates } from "../support/live";
import { expectNotice, field, main, reject } from "../support/locators";

const BY_SRE = { name: "By SRE", scope: "environment", actions: ["release.deploy"], approvers: { teams: ["SRE"] }, quorum: { minApprovals: 2 }, conditions: { requireReason: true } };

/** Submits a review through the API, as the page's signed-in member. */
const review = (page: Page, id: string, verdict = "approve") => page.request.post(`/api/v1/requests/${id}/reviews`, { data: { verdict } });

test("422 policy violations", async ({ rest, owner, visit }) => {
  const { production } = await createApiProject(rest);
  await createTeamsAndRole(rest);
  await createBoundPolicy(rest, BY_SRE, { environment: "api/production" });
  await rest.post(`/environments/${production}/freeze`, { reason: "Quarter-end close" });

  const answer = await rest.call("POST", "/requests", deployRequest({ reason: " " }));
  expect(answer.status).toBe(422);
  expect(answer.body.detail).toBe("policy violations");
  expect(answer.body.violations.map((violation: { code: string }) => violation.code).sort()).toEqual(["environment-frozen", "reason-required"]);

  await visit(owner, "/requests/new");
  await owner.getByRole("combobox", { name: "Action" }).selectOption("release.deploy");
  await owner.getByRole("combobox", { name: "Environment" }).selectOption({ label: "api / production (frozen)" });
  await owner.getByRole("button", { name: "Open request" }).click();
  const alert = owner.getByRole("alert").filter({ hasText: "policy violations" });
  await expect(alert).toContainText("By SRE requires a reason");
  await expect(alert).toContainText("production is frozen: Quarter-end close");
  await expect(owner.getByRole("combobox", { name: "Action" })).toHaveValue("release.deploy");
});

test("403 you are not an eligible approver for this request", async ({ rest, join, visit }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  const ana = await join({ name: "Ana", teams: ["SRE"] });
  const bo = await join({ name: "Bo", teams: ["platform"] });
  await createBoundPolicy(rest, BY_SRE, { environment: "api/production" });
  const { id } = await rest.post("/requests", deployRequest());

  const answer = await review(bo, id);
  expect(answer.status()).toBe(403);
  expect((await answer.json()).detail).toBe("you are not an eligible approver for this request");
  await visit(bo, `/approvals/${id}`);
  await expect(main(bo)).toContainText("This policy requires other approvers.");
  await expect(bo.getByRole("button", { name: "Approve" })).toHaveCount(0);

  // Ana has the page open while she leaves the team.
  await visit(ana, `/approvals/${id}`);
  const members = (await rest.get("/members")).items;
  await rest.patch(`/members/${members.find((member: { name: string }) => member.name === "Ana").id}`, { teams: [] });
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  await expect(ana.getByRole("alert")).toContainText("you are not an eligible approver for this request");
});

test("409 already reviewed", async ({ rest, join, visit }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  const ana = await join({ name: "Ana", teams: ["SRE"] });
  await createBoundPolicy(rest, BY_SRE, { environment: "api/production" });
  const { id } = await rest.post("/requests", deployRequest());

  // Block live updates, so that the second tab stays stale.
  await blockLiveUpdates(ana.context());
  const second = await ana.context().newPage();
  await visit(ana, `/approvals/${id}`);
  await visit(second, `/approvals/${id}`);
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(ana, "1 more approval needed.");
  await reject(second, "Not today.");
  await expect(second.getByRole("alert")).toContainText("You already approved this request");

  const answer = await review(ana, id, "reject");
  expect(answer.status()).toBe(409);
  expect((await answer.json()).detail).toBe("already reviewed");
});

test("404 request not found", { tag: "@also-without-script" }, async ({ rest, owner, join, visit, axe }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  const ana = await join({ name: "Ana", teams: ["SRE"] });
  await createBoundPolicy(rest, BY_SRE, { environment: "api/production" });
  const { id } = await rest.post("/requests", deployRequest());

  await blockLiveUpdates(ana.context());
  await visit(ana, `/approvals/${id}`);
  await field(ana, "Comment").fill("Looks right.");
  await rest.post(`/requests/${id}/cancellation`, { comment: "Not needed any more" });
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  await expect(ana.getByRole("alert")).toContainText("cancelled this request just now. Your text is still here");

  const cancelled = await review(ana, id);
  expect(cancelled.status()).toBe(404);
  expect((await cancelled.json()).detail).toBe("request not found");
  for (const nowhere of ["019aa000-0000-7000-8000-000000000000", "nonsense"]) {
    expect((await rest.call("GET", `/requests/${nowhere}`)).status).toBe(404);
    expect((await owner.goto(`/approvals/${nowhere}`))?.status()).toBe(404);
    await expect(owner.getByRole("heading", { level: 1 })).toBeVisible();
    await axe(owner);
  }
});
