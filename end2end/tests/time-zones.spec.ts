// The browser uses the server's time zone data, without bundling the zone database.
import type { Response } from "@playwright/test";
import { expect, test } from "../fixtures";
import { expandSections } from "../support/editor";
import { expectError, field } from "../support/locators";

test("the policy preview uses current time zone rules", async ({ owner, visit }) => {
  const loaded: Response[] = [];
  owner.on("response", (response) => {
    if (new URL(response.url()).pathname.endsWith(".wasm")) loaded.push(response);
  });
  await visit(owner, "/approval-policies/new");
  const preview = owner.getByRole("complementary", { name: "Preview" });
  const zone = owner.getByRole("combobox", { name: "Time zone" });
  await expandSections(owner, "Days and hours");
  await field(owner, "From hour").fill("9");
  await field(owner, "To hour").fill("17");
  // Both zones stopped changing their clocks in 2026.
  for (const [name, offset] of [["america/vancouver", "(UTC-7)"], ["Africa/Casablanca", "(UTC)"]] as const) {
    await zone.fill(name);
    await expect(preview).toContainText(offset);
  }
  await zone.fill("Europe/Instanbul");
  await zone.blur();
  await expectError(zone, /Did you mean Europe\/Istanbul\?/);

  // The wasm must not contain "TZif", the magic bytes that start every file of the zone database.
  for (const response of loaded) expect((await response.body()).includes("TZif"), response.url()).toBe(false);
  expect(loaded).not.toEqual([]);
});
