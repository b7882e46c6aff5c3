// User input is escaped on every page that shows it.
import { expect, test } from "../fixtures";
import { deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";

/** Builds text that tries to break out of its surrounding HTML. */
const htmlInjection = (label: string) => `${label} </title></textarea></option>"'><u data-sneaked>&amp;</u>`;

test("no name, reason, payload or comment becomes markup", async ({ rest, owner, join, visit }) => {
  const project = await rest.post("/projects", { slug: "api", name: htmlInjection("project") });
  const environment = await rest.post("/environments", { project: "api", name: "production" });
  const cluster = await rest.post("/clusters", { slug: "eu-1", name: htmlInjection("cluster"), environment: "production" });
  const team = await rest.post("/teams", { name: htmlInjection("team"), members: [] });
  const role = await rest.post("/org-roles", { name: htmlInjection("role"), permissions: ["requests.review"] });
  await rest.post("/tokens", { name: htmlInjection("token"), scopes: ["requests.read"] });
  const action = { key: "dns.change", name: "</option><u data-sneaked>", verb: "</title><u data-sneaked>", description: htmlInjection("action") };
  await rest.post("/actions", action);
  const account = await rest.post("/service-accounts", { name: htmlInjection("account"), scopes: ["requests.open"] });
  const policyInput = { ...ONE_APPROVAL, name: htmlInjection("policy"), description: htmlInjection("description") };
  const { policy } = await createBoundPolicy(rest, policyInput, { environment: "api/production" });
  const body = { reason: htmlInjection("reason"), payload: { mediaType: "text/plain", text: htmlInjection("payload"), before: htmlInjection("before") } };
  const request = await rest.post("/requests", deployRequest(body));
  await owner.request.post(`/api/v1/requests/${request.id}/comments`, { data: { comment: htmlInjection("comment") } });
  await rest.post(`/approval-policies/${policy}/versions`, { policy: { ...policyInput, description: htmlInjection("second") } });
  const bo = await join({ name: "Bo" });
  const member = (await rest.get("/members")).items.find((one: { name: string }) => one.name === "Bo");
  await rest.patch(`/members/${member.id}`, { name: htmlInjection("member") });

  const paths = [
    "/approvals?view=pending",
    `/approvals/${request.id}`,
    `/approvals/${request.id}?diff=split`,
    "/requests/new",
    `/requests/new?from=${request.id}`,
    "/audit",
    "/approval-policies",
    "/approval-policies/new",
    `/approval-policies/${policy}`,
    `/approval-policies/${policy}/edit`,
    `/approval-policies/${policy}/versions`,
    `/approval-policies/${policy}/versions?from=1&to=2`,
    `/approval-policies/${policy}/replay`,
    `/simulator?action=release.deploy&environment=${environment.id}&by=Bo&verdict=approve`,
    `/resources/project/${project.id}`,
    `/resources/environment/${environment.id}`,
    `/resources/cluster/${cluster.id}`,
    `/settings/members/${member.id}`,
    "/settings/invitations",
    `/settings/teams/${team.id}`,
    `/settings/org-roles/${role.id}`,
    `/settings/projects/${project.id}`,
    `/settings/clusters/${cluster.id}`,
    `/settings/environments/${environment.id}`,
    "/settings/tokens",
    "/settings/actions",
    "/settings/actions/dns.change",
    "/search?q=dns",
    "/settings/service-accounts",
    `/settings/service-accounts/${account.id}`,
  ];
  for (const path of paths) {
    await visit(owner, path);
    await expect(owner.locator("[data-sneaked]"), path).toHaveCount(0);
  }
  await visit(owner, `/approval-policies/${policy}`);
  await expect(owner).toHaveTitle(`${htmlInjection("policy")} · Countersign`);
  await visit(owner, `/requests/new?from=${request.id}`);
  await expect(owner.getByRole("textbox", { name: "Payload", exact: true })).toHaveValue(htmlInjection("payload"));
  await visit(bo, "/approvals");
  await expect(bo.locator("[data-sneaked]")).toHaveCount(0);
});
