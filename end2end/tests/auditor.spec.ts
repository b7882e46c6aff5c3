// An auditor's tasks in the demo organization: finding who skipped which approvals, and who approved what.
import type { Locator, Page } from "@playwright/test";
import { readFile } from "node:fs/promises";
import { expect, signIn, test as base } from "../fixtures";
import { choosePeriod, main, openFilters } from "../support/locators";

const test = base.extend({ server: async ({ demo }, use) => use(demo) });

const RUTH = { email: "ruth@northwind.example", password: "northwind-demo" };

async function clickLinks(page: Page, names: string[]) {
  for (const name of names) await page.getByRole("link", { name, exact: true }).first().click();
}

async function downloadRequests(link: Locator): Promise<string> {
  const [file] = await Promise.all([link.page().waitForEvent("download"), link.click()]);
  expect(file.suggestedFilename()).toMatch(/^countersign-requests-northwind-cloud-\d{4}-\d\d-\d\d\.csv$/);
  return readFile(await file.path(), "utf8");
}

test("skipped policies, a quarter's approvals and its report are each 3 clicks away", { tag: "@also-without-script" }, async ({ page, visit, waitForHydration, hydrated, axe }) => {
  await signIn(page, RUTH);
  await visit(page, "/");
  await expect(page.getByRole("banner").getByRole("link", { name: "Search" })).toHaveAttribute("href", "/search");

  // Who skipped which policies last month?
  await clickLinks(page, ["Break-glass"]);
  await choosePeriod(page, "Last month");
  const line = page.getByRole("row").filter({ hasText: "INC-2274" });
  for (const words of ["Aiko Tanaka", "us-1", "14 minutes", "Cluster Command Policy", "Not justified"]) await expect(line).toContainText(words);
  await axe(page);
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: "Export CSV" }).click()]);
  expect(download.suggestedFilename()).toMatch(/^countersign-break-glass-northwind-cloud-\d{4}-\d\d-\d\d\.csv$/);
  await waitForHydration(page);
  await openFilters(page);
  await page.getByLabel("Review", { exact: true }).selectOption({ label: "Not justified" });
  if (!hydrated) await main(page).getByRole("button", { name: "Apply", exact: true }).click();
  await expect(page).toHaveURL(/status=unjustified/);
  await expect(line).toBeVisible();

  // Who approved what? Early in a quarter, the demo's history is in the last one.
  const quarters: string[] = [];
  for (const quarter of ["Last quarter", "This quarter"]) {
    await clickLinks(page, ["Audit"]);
    await page.getByRole("button", { name: /^Export/ }).click();
    quarters.push(await downloadRequests(page.locator("#audit-export-menu").getByRole("link", { name: new RegExp(`^${quarter}`) })));

    await visit(page, "/approvals");
    await clickLinks(page, ["Decided"]);
    await choosePeriod(page, quarter);
    await expect(page).toHaveURL(/view=decided&from=[\d-]+&until=[\d-]+$/);
    expect(await downloadRequests(page.getByRole("link", { name: "Export CSV" }))).toBe(quarters.at(-1));
  }
  await axe(page);
  expect(quarters.join("")).toMatch(/,release\.deploy,api \/ production,.*,succeeded,.*Priya Raman.*Production Deploy Gate \(version \d\)/);

  // Did every approval meet its policies?
  await clickLinks(page, ["Audit"]);
  await clickLinks(page, ["Report"]);
  await choosePeriod(page, "This quarter");
  await expect(page).toHaveURL(/\/audit\/report\?from=[\d-]+&until=[\d-]+$/);
  await expect(main(page)).toContainText(/countersign-audit\.pem --from '[\d-]{10}' --until '[\d-]{10}' --timezone '\w/);

  await choosePeriod(page, "All time");
  await openFilters(page);
  await page.getByLabel("Environment", { exact: true }).selectOption("production");
  await main(page).getByRole("button", { name: "Apply", exact: true }).click();
  await expect(main(page)).toContainText("environment production");
  await expect(main(page)).toContainText(/\d+ of \d+ changes in production need your attention/);
  await expect(main(page).getByRole("listitem").filter({ hasText: "INC-2274" })).toContainText("Not justified");
  await axe(page);
  await page.getByRole("button", { name: /^Export/ }).click();
  const [file] = await Promise.all([page.waitForEvent("download"), clickLinks(page, ["HTML"])]);
  expect(await readFile(await file.path(), "utf8")).toMatch(/environment production.*Priya Raman \(SRE[^)]* at the time\)/s);
});

test("on a phone, sessions are compact cards, and filters collapse and show how many are active", async ({ page, visit, axe }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await signIn(page, RUTH);
  await visit(page, "/break-glass");
  const card = page.getByRole("row").filter({ hasText: "INC-2274" });
  expect((await card.boundingBox())?.height).toBeLessThan(220);
  await main(page).locator("summary").filter({ hasText: "Filter" }).click();
  await page.getByLabel("Person", { exact: true }).selectOption({ label: "Aiko Tanaka" });
  await page.getByLabel("Review", { exact: true }).selectOption({ label: "Not justified" });
  await expect(page).toHaveURL(/\/break-glass\?holder=[\da-f-]+&status=unjustified$/);
  await expect(card).toBeVisible();
  await expect(page.getByRole("row").filter({ hasText: "Priya Raman" })).toHaveCount(0);
  await axe(page);

  await visit(page, "/audit?kind=organization.created&prominent=true");
  const actor = page.getByLabel("Actor", { exact: true });
  await expect(actor).toBeHidden();
  const fold = main(page).locator("summary").filter({ hasText: "Filter" });
  await expect(fold).toContainText("2 active");
  await fold.click();
  await expect(actor).toBeVisible();
  await axe(page);
  await page.setViewportSize({ width: 1280, height: 800 });
  await expect(actor).toBeVisible();
  await fold.click();
  await expect(actor).toBeHidden();
});

test("the log's first screen holds eight requests, at the times of the browser", async ({ page, visit }) => {
  await page.setViewportSize({ width: 1440, height: 900 });
  await signIn(page, RUTH);
  await visit(page, "/");
  // Without the filter, other tests' exports would come first.
  await visit(page, "/audit?resource=cluster:eu-1");
  await expect(main(page)).toContainText("Times in Europe/Berlin");
  await expect(page.locator("li[id^=change-]").nth(7).locator(".event-line").first()).toBeInViewport();
});
