// The built-in manual.
import { expect, test } from "../fixtures";
import { main } from "../support/locators";

test("the manual has search and copy buttons", { tag: "@also-without-script" }, async ({ owner, visit, waitForHydration, hydrated }) => {
  await visit(owner, "/docs/policies");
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
