// The built-in manual.
import { expect, test } from "../fixtures";
import { main } from "../support/locators";

test("Help opens the manual, which has search and copy buttons", { tag: "@also-without-script" }, async ({ owner, visit, waitForHydration, hydrated }) => {
  await visit(owner, "/simulator");
  await owner.getByRole("banner").getByRole("link", { name: "Help" }).click();
  await expect(owner).toHaveURL("/docs/policies");

  const search = main(owner).getByRole("searchbox", { name: "Search documentation" });
  await search.fill("exit status");
  await search.press("Enter");
  await main(owner).getByRole("link", { name: "Command line: Exit status" }).click();
  await expect(owner).toHaveURL("/docs/cli#exit-status");
  await expect(owner.getByRole("heading", { name: "Exit status" })).toBeInViewport();

  await waitForHydration(owner);
  const code = main(owner).locator("copy-button").first();
  if (hydrated) {
    await code.getByRole("button", { name: "Copy" }).click();
    await expect(code.getByRole("status")).toHaveText("Copied to the clipboard");
  } else {
    await expect(code.locator("pre")).toBeVisible();
    await expect(code.getByRole("button")).toBeHidden();
  }
});

test("people who aren't logged in can read the manual, and come back to it after they log in", async ({ page, visit, axe }) => {
  await visit(page, "/docs/policies");
  await expect(main(page).getByRole("heading", { level: 1, name: "Policies" })).toBeVisible();
  await axe(page);
  await page.getByRole("banner").getByRole("link", { name: "Log in" }).click();
  await expect(page).toHaveURL("/login?next=%2Fdocs%2Fpolicies");
});
