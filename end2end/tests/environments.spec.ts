// What is protected: the table of environments, an environment's page, and forms in an organization of 60 projects.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, choices, expectNotice, field, main } from "../support/locators";
import type { Rest } from "../support/rest";

/** Creates 60 projects. In the last 12, production needs approval only at weekends. Returns the ID of the policy that the others have. */
async function createProjects(rest: Rest): Promise<string> {
  const always = await rest.post("/approval-policies", { ...ONE_APPROVAL, name: "Always" });
  const weekends = await rest.post("/approval-policies", { ...ONE_APPROVAL, name: "Weekends", conditions: { weekdays: ["sat", "sun"] } });
  for (let number = 1; number <= 60; number++) {
    const [project, name] = [`app-${number}`, number % 5 === 0 ? "prod" : "production"];
    await rest.post("/projects", { slug: project, name: project });
    for (const each of [name, "staging"]) await rest.post("/environments", { project, name: each });
    await rest.post("/policy-bindings", { policy: (number > 48 ? weekends : always).id, environment: `${project}/${name}` });
  }
  return always.id;
}

const picker = (page: Page, legend: string) => choices(page, legend).getByRole("combobox");

test("among 60 projects, an admin finds 12 gaps and closes them in 5 clicks, and no form lists all projects @also-without-script", async ({ rest, owner, join, visit, axe }) => {
  test.slow();
  await join({ name: "Bo" });
  const policy = await createProjects(rest);
  await visit(owner, "/");
  await expect(main(owner)).toContainText("12 production environments can deploy without approval");

  await main(owner).getByRole("link", { name: "View environments" }).click();
  const rows = main(owner).getByRole("table").getByRole("row");
  await expect(rows.filter({ hasText: "Weekends only" })).toHaveCount(12);
  await expect(rows.nth(12)).toContainText("Weekends only");
  await axe(owner);
  await main(owner).getByRole("link", { name: "Close these 12 gaps…" }).click();
  await owner.getByRole("radio", { name: /^Always: protects 12 of 12/ }).click();
  await owner.getByRole("button", { name: "Bind policy" }).click();
  await expect(rows.filter({ hasText: "1 approval" })).toHaveCount(50);
  expect((await rest.get("/coverage?production=true")).items.map((item: { needsApproval: string }) => item.needsApproval)).toEqual(Array(60).fill("always"));
  await visit(owner, "/");
  await expect(main(owner)).not.toContainText("without approval");

  // A selection survives another page and a search.
  await visit(owner, "/environments");
  await owner.getByRole("checkbox", { name: "Select app-1 / staging" }).check();
  await owner.getByRole("button", { name: "Next" }).click();
  await expect(owner).toHaveURL(/page=2/);
  await main(owner).getByRole("checkbox").last().check();
  await main(owner).getByRole("searchbox").fill("app-3 /");
  await main(owner).getByRole("searchbox").press("Enter");
  await expect(main(owner)).toContainText("2 more selected");
  await owner.getByRole("checkbox", { name: "Select app-3 / staging" }).check();
  await owner.getByRole("button", { name: "Bind a policy…" }).click();
  await expect(owner.getByRole("heading", { level: 1 })).toHaveText("Bind a policy to 3 targets");
  await owner.goBack();
  await expect(owner.getByRole("checkbox", { name: "Select app-3 / staging" })).toBeChecked();
  await owner.goForward();
  await owner.getByRole("link", { name: "Cancel" }).click();
  await expect(owner.getByRole("checkbox", { name: "Select app-1 / staging" })).toBeChecked();
  // A command on a cluster can't target these environments.
  await visit(owner, owner.url().replace("release.deploy", "command.execute"));
  await expect(main(owner)).not.toContainText("more selected");

  await visit(owner, `/approval-policies/${policy}`);
  await picker(owner, "Environments").fill("app-1/staging, app-2/stagin,");
  await owner.getByRole("button", { name: "Bind", exact: true }).click();
  await expect(owner.getByRole("alert")).toContainText("Did you mean “staging”?");
  await picker(owner, "Environments").fill("app-1/staging, app-2/staging,");
  await owner.getByRole("button", { name: "Bind", exact: true }).click();
  await expectNotice(owner, "Bound.");
  expect((await rest.get(`/approval-policies/${policy}`)).bindings).toHaveLength(62);

  await visit(owner, "/schedules/new");
  await expect(main(owner).getByRole("checkbox")).toHaveCount(1);
  await field(owner, "Name").fill("Weekend");
  await field(owner, "Start time").fill("16:00");
  await field(owner, "End time").fill("08:00");
  await owner.getByRole("button", { name: "Save schedule" }).click();
  await expect(main(owner)).toContainText(/every Friday 16:00 to Monday 08:00/);
  await expect(main(owner)).toContainText(/Frozen until|Next freeze: /);
  expect((await rest.get("/schedules")).items[0].bindings).toHaveLength(60);
  await owner.getByRole("link", { name: "Edit" }).click();
  await expect(choices(owner, "In").getByRole("checkbox")).toHaveAccessibleName("All 60 production environments and clusters");

  await visit(owner, "/break-glass/start");
  await expect(card(owner, "3. Targets").getByRole("checkbox")).toHaveCount(0);
  await field(owner, "Reason").fill("Checkout is down");
  await owner.getByRole("checkbox", { name: "Release Deploy" }).check();
  await picker(owner, "Environments").fill("app-7/production,");
  await owner.getByRole("checkbox", { name: /^I understand/ }).check();
  await owner.getByRole("button", { name: /^Start/ }).click();
  await expect(main(owner)).toContainText("app-7 / production");
});

test("an environment's page shows a closed schedule, leaves out a policy that can't match, and keeps a history", async ({ rest, owner, join, visit, axe }) => {
  await join({ name: "Bo" });
  const { production } = await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "Critical only", scope: "project", conditions: { labels: { tier: "critical" } } }, { project: "api" });
  const { binding } = await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  await rest.callOk("DELETE", `/policy-bindings/${binding}`);
  const year = new Date().getFullYear();
  const windows = [{ kind: "deny", start: `${year - 1}-01-01T00:00`, end: `${year + 1}-06-01T08:00` }];
  await rest.post("/schedules", { schedule: { name: "Long freeze", windows }, bindings: [{ project: "api" }] });

  await visit(owner, `/resources/environment/${production}`);
  await expect(main(owner)).toContainText(/Frozen until.*1 June/);
  await expect(card(owner, "What needs approval").getByRole("row", { name: /^Deployments/ })).toContainText("Unprotected");
  await expect(card(owner, "What needs approval")).not.toContainText("Critical only");
  await expect(card(owner, "History")).toContainText(/unbound.*One approval|One approval.*unbound/s);
  await axe(owner);
});
