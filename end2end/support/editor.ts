// Helpers for the policy editor: its sentence and its collapsed conditions.
import type { Page } from "@playwright/test";
import { choices } from "./locators";

/** The end of the sentence, and the sections under the editor's steps. */
type Section = "Scope" | "Require a team" | "Labels" | "Kinds of change" | "Days and hours" | "Who can approve" | "Who must approve" | "How people approve" | "Requirements for requests" | "Reminders";

/** Expands the given sections, if they're collapsed. */
export async function expandSections(page: Page, ...sections: Section[]) {
  for (const section of sections) {
    const details = page.locator("details").filter({ has: page.locator("summary", { hasText: new RegExp(`^\\s*${section}\\s*$`) }) });
    if ((await details.getAttribute("open")) === null) await details.locator("summary").click();
  }
}

export const environmentsSelect = (page: Page) => page.getByRole("combobox", { name: "Which environments" });

export const actionsSelect = (page: Page) => page.getByRole("combobox", { name: "What it protects" });

/** Leaves a new policy unbound, and picks its scope. */
export async function bindLater(page: Page, scope: RegExp) {
  await page.getByRole("radio", { name: "Save without a binding" }).check();
  await expandSections(page, "Scope");
  await choices(page, "Scope").getByRole("radio", { name: scope }).check();
}

/** The team in the policy's sentence. */
export const teamSelect = (page: Page) => page.getByRole("combobox", { name: "Required team", exact: true });
