// The search dialog, and filters that apply immediately.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest } from "../support/acme";
import { main, openFilters } from "../support/locators";

test("Ctrl+K opens the search dialog, and the arrow keys and Enter open a result", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  const { id, number } = await rest.post("/requests", deployRequest());
  await visit(owner, "/approval-policies");
  await owner.keyboard.press("Control+k");
  const dialog = owner.getByRole("dialog", { name: "Search" });
  await expect(dialog.getByRole("searchbox")).toBeFocused();
  await expect(dialog.getByRole("link", { name: /^Approvals/ })).toBeVisible();
  await axe(owner);
  await owner.keyboard.type(`#${number}`);
  await expect(dialog.getByRole("link").first()).toContainText(`#${number}`);
  await expect(owner).toHaveURL("/approval-policies");
  await owner.keyboard.press("ArrowDown");
  await expect(dialog.getByRole("link").first()).toBeFocused();
  await owner.keyboard.press("Enter");
  await expect(owner).toHaveURL(`/approvals/${id}`);
  // The URL changes before the page's scripts listen for keys.
  await owner.waitForLoadState();

  await owner.keyboard.press("Control+k");
  await owner.keyboard.type("simul");
  await owner.keyboard.press("Enter");
  await expect(owner).toHaveURL("/simulator");
});

test("a select filters a list immediately, and a link removes the filter", async ({ rest, owner, join, visit }) => {
  await createApiProject(rest);
  await rest.post("/requests", deployRequest());
  for (const [path, name, option, query] of [
    ["/approvals?view=mine", "Type", "release", /type=release/],
    ["/audit", "Target", { label: "api" }, /resource=project/],
    ["/break-glass", "Review", "owing", /status=owing/],
  ] as const) {
    await visit(owner, path);
    await openFilters(owner);
    await main(owner).getByRole("combobox", { name, exact: true }).selectOption(option);
    await expect(main(owner).getByRole("button", { name: "Apply", exact: true })).toBeHidden();
    await expect(owner).toHaveURL(query);
    await expect(main(owner).getByRole("list", { name: "Active filters" }).getByRole("link")).toHaveCount(1);
    await main(owner).getByRole("link", { name: "Clear all" }).click();
    await expect(owner).toHaveURL(path);
  }

  await rest.post("/teams", { name: "SRE", members: [] });
  await join({ name: "Bo", teams: ["SRE"] });
  await join({ name: "Cy" });
  await visit(owner, "/settings/members");
  await main(owner).getByRole("combobox", { name: "Team" }).selectOption("SRE");
  await expect(main(owner).getByRole("button", { name: "Filter", exact: true })).toBeHidden();
  const table = main(owner).getByRole("table", { name: "Members" });
  await expect(table.getByRole("link", { name: "Cy", exact: true })).toHaveCount(0);
  await expect(table.getByRole("link", { name: "Bo", exact: true })).toBeVisible();
  await expect(owner).toHaveURL(/\/settings\/members\?.*team=/);
  await main(owner).getByRole("link", { name: /^Team: SRE/ }).click();
  await expect(table.getByRole("link", { name: "Cy", exact: true })).toBeVisible();
});

test("typing filters a list and keeps focus, and Back undoes it", async ({ rest, owner, visit }) => {
  await createApiProject(rest);
  for (const reason of ["Fix checkout", "More room"]) await rest.post("/requests", deployRequest({ reason }));
  await visit(owner, "/approvals?view=mine");
  const [rows, text] = [main(owner).locator("#inbox > .row"), main(owner).getByRole("searchbox")];
  await expect(rows).toHaveCount(2);
  await text.pressSequentially("checkout", { delay: 50 });
  await expect(rows).toHaveCount(1);
  await expect(text).toBeFocused();
  await expect(owner).toHaveURL("/approvals?q=checkout&view=mine");
  await owner.goBack();
  await expect(rows).toHaveCount(2);
  await expect(text).toHaveValue("");
  await owner.goForward();
  await expect(rows).toHaveCount(1);
  await expect(text).toHaveValue("checkout");
});
