// The schedule form's scripts, and the fields that its styles show.
import { expect, test } from "../fixtures";
import { card, choices, field } from "../support/locators";

const YEAR = new Date().getFullYear() + 1;

const CALENDAR = ["BEGIN:VCALENDAR", "BEGIN:VEVENT", "UID:1", "SUMMARY:Launch day", `DTSTART;VALUE=DATE:${YEAR}0615`, "END:VEVENT", "END:VCALENDAR"].join("\n");

test("the schedule form reads a chosen file and previews while typing", async ({ owner, visit }) => {
  await visit(owner, "/schedules/new");
  await expect(choices(owner, "Actions")).toBeHidden();
  await owner.locator("#covers").selectOption({ index: 1 });
  await expect(choices(owner, "Actions")).toBeVisible();
  await owner.locator("#covers").selectOption("");
  await expect(field(owner, "Start time")).toBeVisible();
  await expect(field(owner, "End time")).toBeVisible();
  await owner.getByLabel("Repeat").selectOption({ label: "once" });
  await field(owner, "Start").fill(`${YEAR}-03-02T10:00`);
  await field(owner, "End").fill(`${YEAR}-03-02T12:00`);
  await expect(card(owner, "In words")).toContainText(`Frozen on 2 March ${YEAR}, 10:00 to 12:00`);
  await owner.getByText("Import a calendar file").click();
  await owner.getByLabel("File (.ics)").setInputFiles({ name: "launch.ics", mimeType: "text/calendar", buffer: Buffer.from(CALENDAR) });
  await expect(field(owner, "Calendar text")).toHaveValue(CALENDAR);
});
