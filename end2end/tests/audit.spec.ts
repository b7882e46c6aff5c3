// The audit log's filters, which apply without a page load.
import { expect, test } from "../fixtures";
import { main, openFilters } from "../support/locators";

test("event kinds can be searched, and the URL has only active filters", async ({ owner, visit, axe }) => {
  await visit(owner, "/audit");
  const kinds = owner.getByRole("group", { name: "Choose kinds of events" });
  await openFilters(owner);
  await owner.getByRole("button", { name: /^Kind/ }).click();
  await expect(kinds.getByRole("checkbox", { name: "Team created" })).toBeVisible();
  await kinds.getByRole("searchbox", { name: "Search kinds" }).fill("organization cr");
  await expect(kinds.getByRole("checkbox", { name: "Team created" })).toBeHidden();
  await axe(owner);
  await kinds.getByRole("checkbox", { name: "Organization created" }).check();
  await expect(owner).toHaveURL(/\/audit\?kind=organization\.created$/);
  await expect(owner.getByRole("button", { name: /^Kind/ })).toContainText("1");
  await expect(main(owner)).toContainText("created the organization");

  await visit(owner, "/audit");
  await owner.getByLabel("Person, target, version or reason").fill("acme");
  await expect(owner).toHaveURL(/\/audit\?q=acme$/);
  await owner.getByRole("link", { name: "Clear all" }).click();
  await expect(owner).toHaveURL(/\/audit$/);
  await expect(owner.getByLabel("Person, target, version or reason")).toHaveValue("");
});
