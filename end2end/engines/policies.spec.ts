// The recipes that keep policies in Git, as the manual has them.
import { expect } from "@playwright/test";
import { readFileSync } from "node:fs";
import { expectExit } from "../support/pipeline";
import { lintWorkflow, Repository } from "./repository";
import { test, type Host, type Site } from "./site";

const FILES = { github: "policies-github-actions.yml", gitlab: "policies-gitlab-ci.yml" };

const CASES = `members: { ana: {}, bo: {} }
cases:
- name: Production needs approval
  request: { requester: ana, action: release.deploy, target: { project: api, environment: production }, at: 2026-01-05T17:00:00Z }
  expect: { gate: pending }
`;

/** The policy also guards changes of itself. */
const policies = (approvals: number, action = "release.deploy") => `policies:
- name: Production
  scope: environment
  actions: [${action}, environment.policy_update]
  quorum: { minApprovals: ${approvals} }
bindings:
- { policy: Production, environment: api/production }
`;

function createRepository(site: Site, host: Host): Repository {
  const recipe = readFileSync(new URL(`../../docs/integrations/${FILES[host]}`, import.meta.url), "utf8");
  return new Repository(site, host, recipe.replaceAll("https://countersign.example.com", site.url));
}

/** Creates the two service accounts of the manual, and returns the secret of the one that reads. */
async function createAccounts({ rest, issuer }: Site, host: Host): Promise<string> {
  const writer = await rest.post("/service-accounts", { name: "Policies", scopes: ["requests.open", "requests.read", "policies.manage"] });
  await rest.post(`/service-accounts/${writer.id}/pipelines`, { host, issuer: issuer.url, repository: "acme/api", branch: "main" });
  const reader = await rest.post("/service-accounts", { name: "Policy plans", scopes: ["requests.read"] });
  return (await rest.post(`/service-accounts/${reader.id}/tokens`, { name: "Pull requests" })).secret;
}

for (const host of ["github", "gitlab"] as const) {
  test(`${host}: a pull request tests and plans the policies, and its merge applies them`, async ({ site }) => {
    const pullRequest = { secrets: { COUNTERSIGN_READ_TOKEN: await createAccounts(site, host) } };
    const repository = createRepository(site, host);
    const push = (text: string) => repository.push("policies", { "policies.yaml": text, "cases.yaml": CASES });
    const exported = async () => JSON.stringify(await site.rest.get("/policy-set"));
    const before = await exported();

    const broken = push(policies(1, "rollback.execute"));
    await expectExit(await repository.start(broken, "ana", "plan", pullRequest), 1, "0 passed, 1 failed");
    await expectExit(await repository.start(broken, "ana", "apply"), 1, "0 passed, 1 failed");
    const first = push(policies(1));
    await expectExit(await repository.start(first, "ana", "plan", pullRequest), 0, /1 passed[^]*create.*Production/);
    expect(await exported()).toBe(before);

    // The file also drops the policy that protects production today, which needs that policy's approval.
    await expectExit(await repository.start(first, "ana", "apply"), 0, /create.*Production[^]*waiting for approval/);
    expect(await site.review("cy", (await site.pending())[0]!)).toBe(201);
    const applied = await exported();
    expect(applied).toContain('"name":"Production"');
    await expectExit(await repository.start(first, "ana", "apply"), 0, "No changes");

    // The policy now guards itself, and the member who merged can't approve.
    await expectExit(await repository.start(push(policies(2)), "ana", "apply"), 0, /waiting for approval/i);
    const [id] = await site.pending();
    expect(await exported()).toBe(applied);
    expect(await site.review("ana", id!)).toBe(403);
    expect(await site.review("cy", id!)).toBe(201);
    expect(await exported()).toContain('"minApprovals":2');
  });
}

test("actionlint and zizmor accept GitHub's recipe for policies", async ({ site }) => {
  lintWorkflow(createRepository(site, "github").push("policies"));
});
