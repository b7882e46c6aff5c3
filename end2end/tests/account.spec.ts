// What the browser's history keeps of an account.
import { expect, test } from "../fixtures";
import { field } from "../support/locators";

test("Back shows no secret again, and no page after a logout", async ({ owner, visit }) => {
  await visit(owner, "/settings/tokens/new");
  await field(owner, "Name").fill("pipeline");
  await owner.getByRole("button", { name: "Create token" }).click();
  const secret = await owner.locator(".secret").innerText();
  await visit(owner, "/approvals");
  await owner.goBack();
  await expect(owner.getByRole("heading", { level: 1 })).toHaveText("API tokens");
  expect(await owner.content()).not.toContain(secret);

  await owner.getByRole("button", { name: /olivia/i }).first().click();
  await owner.getByRole("button", { name: "Log out", exact: true }).click();
  await expect(owner).toHaveURL(/login/);
  await owner.goBack();
  await expect(owner).toHaveURL("/login?next=%2Fsettings%2Ftokens");
});
