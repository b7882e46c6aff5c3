// Locators and assertions that find elements by their role and label.
import { expect, type Locator, type Page } from "@playwright/test";

/** The page's content, without the navigation. */
export const main = (page: Page) => page.getByRole("main");

/** Finds a text or number field by its label. */
export const field = (within: Page | Locator, name: string) => within.getByRole("textbox", { name, exact: true });

/** Finds a group of checkboxes or radio buttons by its legend. */
export const choices = (within: Page | Locator, legend: string) => within.getByRole("group", { name: legend, exact: true });

/** Finds a card by its title. */
export const card = (page: Page, title: string) => main(page).locator("section, .card").filter({ has: page.getByRole("heading", { name: title, exact: true }) }).last();

/** Expects a visible status or alert with the given text. */
export async function expectNotice(page: Page, text: string | RegExp) {
  await expect(page.getByRole("status").or(page.getByRole("alert")).filter({ hasText: text }).first()).toBeVisible();
}

/** Clicks a button and returns the dialog that it opens. */
export async function openDialog(page: Page, button: Locator, title: string | RegExp): Promise<Locator> {
  await button.click();
  const dialog = page.getByRole("dialog", { name: title });
  await expect(dialog).toBeVisible();
  return dialog;
}

/** Rejects the displayed request or requests with a reason. */
export async function reject(page: Page, reason: string) {
  const dialog = await openDialog(page, main(page).getByRole("button", { name: /^Reject.*…$/ }), /^Reject /);
  await field(dialog, "Reason").fill(reason);
  await dialog.getByRole("button", { name: /^Reject / }).click();
}

/** Expects a field's error message in its accessible description. */
export async function expectError(control: Locator, text: string | RegExp) {
  await expect(control).toHaveAccessibleDescription(text);
}

/** Shows a list's filters, if they're collapsed. */
export async function openFilters(page: Page) {
  const filters = main(page).locator(".filters-fold");
  if ((await filters.getAttribute("open")) === null) await filters.locator("summary").click();
}

/** Chooses a period from a list's menu. */
export async function choosePeriod(page: Page, name: string) {
  await main(page).getByRole("button", { name: /Period$/ }).click();
  await main(page).getByRole("group", { name: "Period" }).getByRole("link", { name }).click();
}
