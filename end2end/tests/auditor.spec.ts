// An auditor's task in the demo organization: finding who skipped which approvals last month.
import type { Page } from "@playwright/test";
import { expect, signIn, test as base } from "../fixtures";
import { main } from "../support/locators";

const test = base.extend({ server: async ({ demo }, use) => use(demo) });

const RUTH = { email: "ruth@northwind.example", password: "northwind-demo" };

/** Follows the named links and returns the number of clicks. */
async function clickLinks(page: Page, names: string[]): Promise<number> {
  for (const name of names) await page.getByRole("link", { name, exact: true }).first().click();
  return names.length;
}

test("last month's skipped policies are 2 clicks away", { tag: "@also-without-script" }, async ({ page, visit, axe }) => {
  await signIn(page, RUTH);
  await visit(page, "/");
  expect(await clickLinks(page, ["Break-glass", "Last month"])).toBe(2);
  const line = page.getByRole("row").filter({ hasText: "INC-2274" });
  for (const words of ["Aiko Tanaka", "us-1", "14 minutes", "Cluster Command Policy", "Not justified"]) await expect(line).toContainText(words);
  await axe(page);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Export CSV" }).click()]);
  expect(download.suggestedFilename()).toMatch(/^countersign-break-glass-northwind-cloud-\d{4}-\d\d-\d\d\.csv$/);
});

test("on a phone, sessions are compact cards and all filters are available", async ({ page, visit, axe }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await signIn(page, RUTH);
  await visit(page, "/break-glass");
  const card = page.getByRole("row").filter({ hasText: "INC-2274" });
  expect((await card.boundingBox())?.height).toBeLessThan(220);
  await main(page).locator("summary").filter({ hasText: "Filters" }).click();
  await page.getByLabel("Person", { exact: true }).selectOption({ label: "Aiko Tanaka" });
  await page.getByLabel("Review", { exact: true }).selectOption({ label: "Not justified" });
  await expect(page).toHaveURL(/\/break-glass\?holder=[\da-f-]+&status=unjustified$/);
  await expect(card).toBeVisible();
  await expect(page.getByRole("row").filter({ hasText: "Priya Raman" })).toHaveCount(0);
  await axe(page);
});
