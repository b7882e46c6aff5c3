// User input stays escaped on the pages where islands and scripts render it. server/tests/forms/escaping.rs checks the served HTML.
import { expect, test } from "../fixtures";
import { deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";

/** Builds text that tries to break out of its surrounding HTML. */
const htmlInjection = (label: string) => `${label} </title></textarea></option>"'><u data-sneaked>&amp;</u>`;

test("no name, reason, payload or comment becomes markup when a page hydrates", async ({ rest, owner, join, visit }) => {
  await rest.post("/projects", { slug: "api", name: htmlInjection("project") });
  await rest.post("/environments", { project: "api", name: "production" });
  await rest.post("/clusters", { slug: "eu-1", name: htmlInjection("cluster"), environment: "production" });
  const team = await rest.post("/teams", { name: htmlInjection("team"), members: [] });
  await rest.post("/org-roles", { name: htmlInjection("role"), permissions: ["requests.review"] });
  const action = { key: "dns.change", name: "</option><u data-sneaked>", verb: "</title><u data-sneaked>", description: htmlInjection("action") };
  await rest.post("/actions", action);
  await rest.post("/service-accounts", { name: htmlInjection("account"), scopes: ["requests.open"] });
  const policyInput = { ...ONE_APPROVAL, name: htmlInjection("policy"), description: htmlInjection("description") };
  const { policy } = await createBoundPolicy(rest, policyInput, { environment: "api/production" });
  const body = { reason: htmlInjection("reason"), payload: { mediaType: "text/plain", text: htmlInjection("payload"), before: htmlInjection("before") } };
  const request = await rest.post("/requests", deployRequest(body));
  await owner.request.post(`/api/v1/requests/${request.id}/comments`, { data: { comment: htmlInjection("comment") } });
  await rest.post(`/approval-policies/${policy}/versions`, { policy: { ...policyInput, description: htmlInjection("second") } });
  await join({ name: "Bo" });
  const member = (await rest.get("/members")).items.find((one: { name: string }) => one.name === "Bo");
  await rest.patch(`/members/${member.id}`, { name: htmlInjection("member") });

  const paths = [
    "/approvals?view=pending",
    `/approvals/${request.id}`,
    `/requests/new?from=${request.id}`,
    "/audit",
    `/approval-policies/${policy}/edit`,
    `/settings/teams/${team.id}`,
    "/settings/actions/dns.change",
  ];
  for (const path of paths) {
    await visit(owner, path);
    await expect(owner.locator("[data-sneaked]"), path).toHaveCount(0);
  }
});
