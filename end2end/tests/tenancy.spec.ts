// Tenant isolation between organizations.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, createTeamsAndRole, ONE_APPROVAL } from "../support/acme";
import { main } from "../support/locators";
import { OWNER } from "../support/server";

test("a user switches between organizations, and each shows only its own data", async ({ server, rest, owner, newPage, visit }) => {
  await createApiProject(rest);
  // The owner's email address isn't verified, so the new organization invites them instead of adding them directly.
  const invited = await server.run("admin", "organization", "Globex", "--owner", OWNER.email);
  const secret = invited.match(/\/invitations\/(\S+)/)?.[1];
  const elsewhere = await newPage();
  await elsewhere.request.post(`/api/v1/invitations/${secret}/acceptance`, { data: { name: "Olivia", password: OWNER.password } });
  await visit(owner, "/settings/projects");
  await expect(main(owner)).toContainText("Public API");
  await owner.getByRole("button", { name: /Switch organization/ }).click();
  await owner.getByRole("button", { name: "Globex" }).click();
  await expect(owner.getByRole("banner")).toContainText("Globex");
  await visit(owner, "/settings/projects");
  await expect(main(owner)).toContainText("No projects yet");
});

test("another organization's ids return 404", async ({ server, rest, newPage, visit }) => {
  const { project, production } = await createApiProject(rest);
  await createTeamsAndRole(rest);
  const cluster = await rest.post("/clusters", { slug: "eu-1", name: "Frankfurt" });
  const { policy } = await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const request = await rest.post("/requests", deployRequest());
  const windows = [{ kind: "deny", start: "2020-12-24T00:00", end: "2020-12-27T00:00" }];
  const schedule = await rest.post("/schedules", { schedule: { name: "Holidays", windows }, bindings: [] });
  const firstId = async (path: string) => (await rest.get(path)).items[0].id;
  const organization = (await rest.get("/organization")).id;
  const paths = [
    `/approvals/${request.id}`,
    `/requests/new?from=${request.id}`,
    `/approval-policies/${policy}`,
    `/approval-policies/${policy}/edit`,
    `/approval-policies/${policy}/versions`,
    `/schedules/${schedule.id}`,
    `/schedules/${schedule.id}/edit`,
    `/calendar?environment=${production}`,
    `/resources/organization/${organization}`,
    `/resources/project/${project}`,
    `/resources/environment/${production}`,
    `/resources/cluster/${cluster.id}`,
    `/settings/members/${await firstId("/members")}`,
    `/settings/members/${await firstId("/members")}/deactivate`,
    `/settings/teams/${await firstId("/teams")}`,
    `/settings/org-roles/${await firstId("/org-roles")}`,
    `/settings/projects/${project}`,
    `/settings/environments/${production}`,
    `/settings/clusters/${cluster.id}`,
    `/settings/clusters/${cluster.id}/gate`,
  ];

  const invitation = await server.run("admin", "organization", "Globex", "--owner", "greta@globex.example");
  const greta = await newPage();
  const secret = invitation.match(/\/invitations\/(\S+)/)?.[1];
  await greta.request.post(`/api/v1/invitations/${secret}/acceptance`, { data: { name: "Greta", password: OWNER.password } });
  await visit(greta, "/settings/projects");
  for (const path of paths) {
    const answer = await greta.goto(path);
    expect(answer?.status(), path).toBe(404);
    await expect(main(greta), path).not.toContainText(/Public API|Fix checkout|One approval|SRE/);
  }
});
