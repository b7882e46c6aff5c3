// Erasure of personal data, and payload retention.
import { expect, test } from "../fixtures";
import { expectNotice, field, main } from "../support/locators";

test("an owner erases a former member's data", async ({ owner, join, visit, axe }) => {
  await join({ name: "Ana" });
  await visit(owner, "/settings/members");
  await owner.getByRole("link", { name: "Ana" }).click();
  // Only deactivated members can be erased.
  await expect(owner.getByRole("button", { name: "Erase personal data" })).toHaveCount(0);
  await owner.getByRole("link", { name: "Deactivate member…" }).click();
  await owner.getByRole("button", { name: "Deactivate member" }).click();
  await expectNotice(owner, "Ana was deactivated.");

  await field(owner, "Member's name").fill("Anna");
  await field(owner, "Reason").fill("Asked for it");
  await owner.getByRole("button", { name: "Erase personal data" }).click();
  await expect(field(owner, "Member's name")).toHaveAttribute("aria-invalid", "true");
  await expect(field(owner, "Reason")).toHaveValue("Asked for it");
  await axe(owner);
  await field(owner, "Member's name").fill("Ana");
  await owner.getByRole("button", { name: "Erase personal data" }).click();
  await expectNotice(owner, "The data was erased. They are Erased person 1 now.");
  await expect(owner.getByRole("heading", { level: 1 })).toHaveText("Erased person 1");
  await expect(owner.getByRole("button", { name: /Save member|Reactivate member|Erase personal data/ })).toHaveCount(0);
  await axe(owner);

  await visit(owner, "/audit");
  await expect(main(owner)).toContainText("erased the member's personal data");
  await expect(main(owner)).toContainText("Erased person 1");
  for (const path of ["/audit", "/settings/members"]) {
    await visit(owner, path);
    await expect(main(owner), path).not.toContainText(/\bAna\b|ana@acme/);
  }
});

test("an organization chooses how long it keeps payloads", async ({ owner, visit, axe }) => {
  await visit(owner, "/settings/organization");
  const months = field(owner, "Remove after (months)");
  await expect(months).toHaveValue("0");
  await months.fill("a year");
  await owner.getByRole("button", { name: "Save retention" }).click();
  await expect(months).toHaveAttribute("aria-invalid", "true");
  await axe(owner);
  await months.fill("12");
  await owner.getByRole("button", { name: "Save retention" }).click();
  await expectNotice(owner, "Payload retention saved.");
  await expect(months).toHaveValue("12");
});
