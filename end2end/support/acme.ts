// Common test data for the Acme organization, created through the REST API.
import type { Rest } from "./rest";

/** The ids of the project `api` and its environments. */
export interface ApiProjectIds {
  project: string;
  production: string;
  staging: string;
}

/** Creates the project `api` with the environments production and staging. */
export async function createApiProject(rest: Rest): Promise<ApiProjectIds> {
  const project = await rest.post("/projects", { slug: "api", name: "Public API" });
  const production = await rest.post("/environments", { project: "api", name: "production" });
  const staging = await rest.post("/environments", { project: "api", name: "staging" });
  return { project: project.id, production: production.id, staging: staging.id };
}

/** Creates the teams SRE and platform, and the org role tech-lead with a member's permissions. */
export async function createTeamsAndRole(rest: Rest): Promise<void> {
  for (const name of ["SRE", "platform"]) await rest.post("/teams", { name, members: [] });
  await rest.post("/org-roles", { name: "tech-lead", permissions: ["requests.open", "requests.review"] });
}

/** A policy that requires one approval from any reviewer. */
export const ONE_APPROVAL = { name: "One approval", description: "", scope: "environment", actions: ["release.deploy"], quorum: { minApprovals: 1 } };

/** Creates a policy and binds it to `resource`. Returns both ids. */
export async function createBoundPolicy(rest: Rest, policy: object, resource: object): Promise<{ policy: string; binding: string }> {
  const created = await rest.post("/approval-policies", policy);
  const bound = await rest.post("/policy-bindings", { policy: created.id, ...resource });
  return { policy: created.id, binding: bound.id };
}

/** Builds the body of a request to deploy `api` to production. */
export const deployRequest = (overrides: object = {}) => ({
  action: "release.deploy",
  target: { project: "api", environment: "production" },
  reason: "Fix checkout",
  ...overrides,
});
