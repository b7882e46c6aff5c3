// Helpers for the policy editor.
import type { Page } from "@playwright/test";
import { choices } from "./locators";

type Fold = "Self-approval, delegates and reminders" | "Different teams, roles and people" | "Days and hours" | "Labels and changes" | "Reason, ticket and timing";

export const REQUIRED_TEAMS = "Including one from each of these teams";

/** Expands the given folds, if they're collapsed. */
export async function expandSections(page: Page, ...folds: Fold[]) {
  for (const fold of folds) {
    const details = page.locator("details").filter({ has: page.locator("summary", { hasText: fold }) });
    if ((await details.getAttribute("open")) === null) await details.locator("summary").click();
  }
}

export const environmentsSelect = (page: Page) => page.getByRole("combobox", { name: "Environments", exact: true });

export const actionsSelect = (page: Page) => page.getByRole("combobox", { name: "Actions", exact: true });

export const placeSelect = (page: Page) => page.getByRole("combobox", { name: "Bind to" });

export const scopeRadio = (page: Page, scope: RegExp) => choices(page, "Scope").getByRole("radio", { name: scope });

/** Leaves a new policy unbound, and picks its scope. */
export async function bindLater(page: Page, scope: RegExp) {
  await scopeRadio(page, scope).check();
  await page.getByRole("radio", { name: "Not yet" }).check();
}

export const teamCheckbox = (page: Page, team: RegExp) => choices(page, REQUIRED_TEAMS).getByRole("checkbox", { name: team });
