// Selecting targets among many environments.
import { expect, test } from "../fixtures";
import { ONE_APPROVAL } from "../support/acme";
import { choices, expectNotice, main } from "../support/locators";

test("a selection survives another page, a search and the Back button, and targets can be typed", { tag: "@also-without-script" }, async ({ rest, owner, visit }) => {
  const policy = await rest.post("/approval-policies", ONE_APPROVAL);
  // A page lists 50 projects.
  for (let number = 1; number <= 51; number++) {
    const project = `app-${number}`;
    await rest.post("/projects", { slug: project, name: project });
    await rest.post("/environments", { project, name: "staging" });
  }

  await visit(owner, "/environments?action=release.deploy");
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

  await visit(owner, `/approval-policies/${policy.id}`);
  const picker = choices(owner, "Environments").getByRole("combobox");
  await picker.fill("app-1/staging, app-2/stagin,");
  await owner.getByRole("button", { name: "Bind", exact: true }).click();
  await expect(owner.getByRole("alert")).toContainText("Did you mean “staging”?");
  await picker.fill("app-1/staging, app-2/staging,");
  await owner.getByRole("button", { name: "Bind", exact: true }).click();
  await expectNotice(owner, "Bound.");
  expect((await rest.get(`/approval-policies/${policy.id}`)).bindings).toHaveLength(2);
});
