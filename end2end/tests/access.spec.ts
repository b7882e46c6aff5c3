// Restricting a project to its teams and service accounts.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest } from "../support/acme";
import { card, choices, expectNotice, field } from "../support/locators";

test("an admin restricts a project, sees who is refused, and adds a pipeline @also-without-script", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  const { id } = (await rest.get("/projects")).items[0];
  for (const name of ["Payments", "Contractors"]) await rest.post("/teams", { name });
  await rest.post("/requests", deployRequest());

  await visit(owner, `/settings/projects/${id}`);
  const section = card(owner, "Access");
  const grantees = choices(section, "Teams and service accounts");
  await expect(grantees).toBeHidden();
  await section.getByRole("radio", { name: /^Restricted/ }).check();
  await grantees.getByRole("checkbox", { name: "Payments" }).check();
  await section.getByText("Access to single environments").click();
  await section.getByRole("checkbox", { name: "Contractors in staging" }).check();
  await section.getByRole("button", { name: "Save access" }).click();
  await expect(section).toContainText("This change will refuse 1 recent requester");
  await axe(owner);
  await section.getByRole("checkbox", { name: "Make this change anyway" }).check();
  await section.getByRole("button", { name: "Save access" }).click();
  await expectNotice(owner, "Access was saved.");
  await expect(section.getByRole("checkbox", { name: "Contractors in staging" })).toBeChecked();

  await visit(owner, "/settings/service-accounts/new");
  await field(owner, "Name").fill("payments-ci");
  await owner.getByRole("checkbox", { name: "project api" }).check();
  await owner.getByRole("button", { name: "Create service account" }).click();
  await expectNotice(owner, /payments-ci/);
  expect(await rest.get(`/projects/${id}/access`)).toEqual({
    mode: "restricted",
    grants: [
      { team: "Contractors", level: "request", environments: ["staging"] },
      { team: "Payments", level: "request" },
      { serviceAccount: "payments-ci", level: "request" },
    ],
  });
});

test("an admin makes a project private, and gives its team a channel @also-without-script", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  const { id } = (await rest.get("/projects")).items[0];
  for (const name of ["Payments", "Support"]) await rest.post("/teams", { name });

  await visit(owner, `/settings/projects/${id}`);
  const section = card(owner, "Access");
  await section.getByRole("radio", { name: /^Restricted/ }).check();
  await expect(section.getByText("Read-only access")).toBeHidden();
  await section.getByRole("radio", { name: /^Private/ }).check();
  await choices(section, "Teams and service accounts").getByRole("checkbox", { name: "Payments" }).check();
  await section.getByText("Read-only access").click();
  await choices(section, "Can only read").getByRole("checkbox", { name: "Support" }).check();
  await section.getByRole("button", { name: "Save access" }).click();
  await expectNotice(owner, "Access was saved.");
  await axe(owner);
  const grants = [{ team: "Payments", level: "request" }, { team: "Support", level: "read" }];
  expect(await rest.get(`/projects/${id}/access`)).toEqual({ mode: "private", grants });

  const created = await rest.post("/webhooks", { name: "Team", url: "https://hooks.example.com/a", events: ["request.*"], enabled: false });
  await visit(owner, `/settings/webhooks/${created.webhook.id}`);
  await owner.getByText("Limit to projects and clusters").click();
  await choices(owner, "Projects").getByRole("checkbox", { name: "api" }).check();
  await card(owner, "Settings").getByRole("button", { name: /^Save/ }).click();
  await expect(owner.getByText("project api", { exact: true })).toBeVisible();
  expect(await rest.get(`/webhooks/${created.webhook.id}`)).toMatchObject({ projects: ["api"], clusters: [] });
});
