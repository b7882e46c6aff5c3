// The form for a project's access, whose fields CSS shows and hides.
import { expect, test } from "../fixtures";
import { createApiProject } from "../support/acme";
import { card, choices } from "../support/locators";

test("each kind of access shows only the fields that apply to it", { tag: "@also-without-script" }, async ({ rest, owner, visit }) => {
  const { project } = await createApiProject(rest);
  for (const name of ["Payments", "Support"]) await rest.post("/teams", { name });
  await visit(owner, `/settings/projects/${project}`);
  const section = card(owner, "Access");
  const grantees = choices(section, "Teams and service accounts");
  await expect(grantees).toBeHidden();

  await section.getByRole("radio", { name: /^Restricted/ }).check();
  await grantees.getByRole("checkbox", { name: "Payments" }).check();
  await section.getByText("Access to single environments").click();
  await section.getByRole("checkbox", { name: "Support in staging" }).check();
  await expect(section.getByText("Read-only access")).toBeHidden();

  await section.getByRole("radio", { name: /^Private/ }).check();
  await expect(grantees).toBeVisible();
  await section.getByText("Read-only access").click();
  await choices(section, "Can only read").getByRole("checkbox", { name: "Support" }).check();
});
