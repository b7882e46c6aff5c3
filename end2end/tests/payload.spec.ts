// Clicks in the payload viewer and in a long reason, which depend on styles.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest } from "../support/acme";
import { card, main } from "../support/locators";

test("a click opens unchanged lines, links to a line, or folds a block", async ({ rest, owner, visit }) => {
  await createApiProject(rest);
  const keys = Array.from({ length: 40 }, (_, line) => `key-${line + 1}: value\n`).join("");
  const manifest = (tag: string) => `${keys}containers:\n  - name: api\n    image: api:${tag}\n`;
  const payload = { mediaType: "application/yaml", text: manifest("1.4.2"), before: manifest("1.4.1") };
  const { id } = await rest.post("/requests", deployRequest({ payload }));
  await visit(owner, `/approvals/${id}?diff=split`);
  const viewer = card(owner, "What will change");
  await expect(viewer.locator("table.diff-sides:visible").first()).toBeVisible();
  const line = viewer.locator("#B10");
  await expect(line).toBeHidden();
  await viewer.locator("summary", { hasText: "unchanged" }).first().click();
  await line.click();
  await expect(owner).toHaveURL(/#B10$/);

  await visit(owner, `/approvals/${id}?as=whole`);
  const image = viewer.locator(".line").filter({ hasText: "image: api:1.4.2" });
  await expect(image).toBeVisible();
  await viewer.locator("summary").filter({ hasText: "containers" }).locator("code").click();
  await expect(image).toBeHidden();
});

test("a long reason offers to show all, and then to show less", async ({ rest, owner, visit }) => {
  await createApiProject(rest);
  const reason = Array.from({ length: 400 }, (_, line) => `- note ${line}`).join("\n");
  const { id } = await rest.post("/requests", deployRequest({ reason }));
  await visit(owner, `/approvals/${id}`);
  const reasonSection = main(owner).locator(".request-why");
  await expect(reasonSection.getByText("- note 399")).toBeHidden();
  await reasonSection.getByText("Show all").click();
  await expect(reasonSection.getByText("- note 399")).toBeVisible();
  await expect(reasonSection.getByText("Show less")).toBeVisible();
});
