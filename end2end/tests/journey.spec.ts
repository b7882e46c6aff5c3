// The main workflow: create a policy, open a request, approve it, run it once and check the audit log.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createTeamsAndRole } from "../support/acme";
import { bindLater, actionsSelect, expandSections, teamCheckbox } from "../support/editor";
import { choices, expectNotice, field, main } from "../support/locators";
import { Rest } from "../support/rest";

test("an action is requested, approved by two people, run once and audited", { tag: "@also-without-script" }, async ({ server, rest, owner, join, visit, waitForHydration, hydrated, axe }) => {
  await createApiProject(rest);
  await createTeamsAndRole(rest);
  await rest.post("/org-roles", { name: "developer", permissions: ["requests.open", "requests.review", "tokens.manage"] });
  const rosa = await join({ name: "Rosa", teams: ["SRE", "platform"], orgRoles: ["developer", "tech-lead"] });
  const bo = await join({ name: "Bo", teams: ["platform"] });
  const ana = await join({ name: "Ana", teams: ["SRE"], orgRoles: ["tech-lead"] });

  await test.step("the owner creates the policy of the quorum example", async () => {
    await visit(owner, "/approval-policies/new");
    await field(owner, "Name").fill("Production Deploy Approval");
    await field(owner, "Description").fill("Two people from two teams look at what goes to production.");
    await bindLater(owner, /^Environment/);
    await actionsSelect(owner).selectOption("Deployments");
    await field(owner, "Approvals").fill("2");
    await expandSections(owner, "Different teams, roles and people");
    await field(owner, "Different teams").fill("2");
    await teamCheckbox(owner, /^SRE/).check();
    await choices(owner, "One person from each role").getByRole("checkbox", { name: /^tech-lead/ }).check();
    await owner.getByRole("button", { name: "Create policy" }).click();
    await expectNotice(owner, "Policy created.");
    await expect(owner.getByRole("heading", { name: "Production Deploy Approval", level: 1 })).toBeVisible();
  });

  await test.step("and binds it to production", async () => {
    await owner.getByRole("checkbox", { name: "api/production" }).check();
    await owner.getByRole("button", { name: "Bind" }).click();
    await expectNotice(owner, "Bound. The policy applies to new requests.");
    await expect(owner.getByRole("row", { name: /api \/ production.*Enforced/ })).toBeVisible();
    await axe(owner);
  });

  const token = await rosa.request.post("/api/v1/tokens", { data: { name: "pipeline", scopes: ["requests.open", "requests.read", "requests.claim"] } });
  const pipeline = new Rest(server.url, (await token.json()).secret);
  const payload = { mediaType: "application/yaml", text: "image: api:1.4.2", before: "image: api:1.4.1" };

  const request = await test.step("a token opens a request", async () => {
    const answer = await pipeline.call("POST", "/requests", deployRequest({ payload }));
    expect(answer.status).toBe(201);
    expect(answer.body).toMatchObject({
      action: "release.deploy",
      target: { project: "api", environment: "production" },
      requester: { name: "Rosa" },
      reason: "Fix checkout",
      gate: "pending",
      state: "pending",
      payload: { mediaType: "application/yaml", digest: expect.stringMatching(/^sha256:[0-9a-f]{64}$/) },
      policies: [{ name: "Production Deploy Approval", version: 1, satisfied: false, approvals: 0 }],
      canApprove: { eligible: false },
    });
    return answer.body;
  });
  const address = `/approvals/${request.id}`;

  await test.step("the requester sees why she can't approve", async () => {
    await visit(rosa, "/approvals?view=mine");
    await expect(rosa.getByRole("listitem").filter({ hasText: "api / production" })).toContainText("Your request");
    await visit(rosa, address);
    await expect(main(rosa)).toContainText("You can't approve your own request.");
    await expect(main(rosa)).toContainText("via the token pipeline");
    await expect(rosa.getByRole("button", { name: "Approve" })).toHaveCount(0);
  });

  const row = owner.getByRole("listitem").filter({ hasText: "Deploy api / production" });
  const inbox = () => visit(owner, "/approvals?view=pending");

  await test.step("the first approver sees what would change, and approves", async () => {
    await inbox();
    await expect(row).toContainText("0 of 2");
    await visit(bo, "/approvals");
    const waiting = bo.getByRole("listitem").filter({ hasText: "Deploy api / production" });
    await expect(waiting).toContainText("Fix checkout");
    await waiting.getByRole("link").click();
    await waitForHydration(bo);
    await expect(main(bo)).toContainText("Fix checkout");
    await expect(main(bo)).toContainText("image: api:1.4.1");
    await expect(main(bo)).toContainText("image: api:1.4.2");
    await axe(bo);
    await field(bo, "Comment").fill("Canary is clean.");
    await bo.getByRole("button", { name: /^Approve #/ }).click();
    await expectNotice(bo, `You approved #${request.number}. 1 more approval needed.`);
    await expect(main(bo)).toContainText("Canary is clean.");
  });

  await test.step("the inbox shows the progress", async () => {
    await inbox();
    await expect(row).toContainText("1 of 2");
    await expect(row).toContainText("Waiting for SRE, tech-lead");
  });

  await test.step("the second approver completes the quorum", async () => {
    await visit(ana, "/approvals");
    await expect(ana.getByRole("listitem").filter({ hasText: "Deploy api / production" })).toContainText("1 of 2");
    await visit(ana, address);
    await ana.getByRole("button", { name: /^Approve #/ }).click();
    await expectNotice(ana, `You approved #${request.number}. It was the last approval needed.`);
    await inbox();
    await expect(row).toHaveCount(0);
    await visit(owner, "/approvals?view=decided");
    await expect(row).toContainText("Approved");
  });

  await test.step("the claim needs the approved payload and succeeds only once", async () => {
    const claim = (digest: string) => pipeline.call("POST", `/requests/${request.id}/claim`, { payloadDigest: digest });
    const changed = await claim(`sha256:${"0".repeat(64)}`);
    expect(changed.status).toBe(422);
    expect(changed.body).toMatchObject({ detail: "policy violations", violations: [{ code: "payload-mismatch" }] });
    const claimed = await claim(request.payload.digest);
    expect(claimed.status).toBe(200);
    const again = await claim(request.payload.digest);
    expect(again.status).toBe(409);
    await visit(rosa, address);
    await expect(main(rosa)).toContainText("Rosa started this and hasn't reported a result yet · just now");
    const body = { claimId: claimed.body.claimId, status: "succeeded", detail: "Rolled out to 12 pods." };
    expect((await pipeline.call("POST", `/requests/${request.id}/result`, body)).status).toBe(200);
    await visit(rosa, address);
    await expect(main(rosa)).toContainText("Rosa ran this · just now");
    await expect(main(rosa)).toContainText("Rolled out to 12 pods.");
  });

  await test.step("the audit log lists each step in order", async () => {
    await visit(owner, "/audit");
    const expectInOrder = (entries: string[], steps: RegExp[]) => {
      const positions = steps.map((step) => entries.findIndex((text) => step.test(text)));
      expect(positions, entries.join("\n\n")).not.toContain(-1);
      // The newest event comes first.
      expect(positions).toEqual([...positions].sort((one, other) => other - one));
    };
    const rows = main(owner).getByRole("listitem");
    const summary = /Bo and Ana approved/;
    expectInOrder(await rows.allInnerTexts(), [/created the policy/, /bound Production Deploy Approval to .*production/, /created the API token/, summary]);
    const request = rows.filter({ hasText: summary });
    await request.getByText(summary).click();
    if (!hydrated) await request.getByRole("link", { name: "Show its 7 events" }).click();
    const events = hydrated ? request.getByRole("listitem") : owner.locator("li.event");
    await expect(events).toHaveCount(7);
    expectInOrder(await events.allInnerTexts(), [
      /Rosa \(token pipeline\) requested approval/,
      /Bo approved[^]*Canary is clean\./,
      /Ana approved/,
      /marked the request as approved: all requirements are met/,
      /couldn't run the request: the payload isn't the one that was approved/,
      /Rosa \(token pipeline\) started running the request/,
      /Rosa \(token pipeline\) reported success[^]*Rolled out to 12 pods\./,
    ]);
    await axe(owner);
  });
});
