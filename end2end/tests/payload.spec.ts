// The payload viewer: folding, diffs, large payloads and secrets.
import { readFile } from "node:fs/promises";
import { createHash } from "node:crypto";
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, field, main, expandCard } from "../support/locators";
import type { Rest } from "../support/rest";

const LINES = Array.from({ length: 200 }, (_, line) => `key-${line + 1}: value ${line + 1}`);
const joinLines = (lines: string[]) => `${lines.join("\n")}\n`;

async function openRequest(rest: Rest, payload: object, overrides: object = {}): Promise<{ id: string; number: number; payload: { digest: string } }> {
  return rest.post("/requests", deployRequest({ payload, ...overrides }));
}

/** Finds a payload line by its id. */
const line = (page: Page, id: string) => page.locator(`[id="${id}"]`);

test("a payload folds by its structure, and a link to a line expands its ancestors", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  const json = { spec: { replicas: 4, containers: [{ image: "api:1.4.2" }] }, kind: "Deployment" };
  const { id } = await openRequest(rest, { json });
  await visit(owner, `/approvals/${id}`);
  const viewer = card(owner, "What will change");
  await expect(viewer).toContainText('"image": "api:1.4.2"');
  await axe(owner);
  const containers = viewer.locator("summary").filter({ hasText: '"containers"' });
  await containers.locator("code").click();
  await expect(viewer.getByText('"image"')).toBeHidden();
  // A link to a line reveals it, even if everything is folded.
  await visit(owner, `/approvals/${id}?fold=all`);
  await expect(viewer.getByText('"image"')).toBeHidden();
  await owner.goto(`/approvals/${id}?fold=all&line=6`);
  await expect(viewer.locator(".line-sought")).toContainText('"image"');
  await expect(viewer.getByText('"image"')).toBeVisible();
});

test("a diff is unified or side by side, marks changed words and folds unchanged lines", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  const after = LINES.with(149, "key-150: another value 150").with(39, "key-40: value forty\u202e");
  const { id } = await openRequest(rest, { mediaType: "application/yaml", text: joinLines(after), before: joinLines(LINES) });
  await visit(owner, `/approvals/${id}`);
  const viewer = card(owner, "What will change");
  await expect(viewer.locator("mark")).toHaveText(["40", "forty", "⟨U+202E⟩", "another "]);
  await expect(viewer).toContainText("1 character would be invisible");
  expect(await owner.content()).not.toContain("\u202e");
  await axe(owner);
  // The 36 lines before the first change are folded in place. The long run between the changes is omitted.
  await expect(line(owner, "A10")).toBeHidden();
  await viewer.locator("summary", { hasText: "unchanged" }).first().click();
  await expect(line(owner, "A10")).toBeVisible();

  await viewer.getByRole("link", { name: "Side by side" }).click();
  await expect(owner).toHaveURL(/diff=split/);
  await expect(viewer.locator("table.diff-sides:visible").first()).toBeVisible();
  await axe(owner);
  await field(viewer, "Line: A12 after, B12 before").fill("B100");
  await viewer.getByRole("button", { name: "Go to line" }).click();
  await expect(line(owner, "B100")).toBeVisible();
  await expect(viewer.locator("td.line-sought").first()).toContainText("100");
  await line(owner, "B100").click();
  await expect(owner).toHaveURL(/#B100$/);
  await viewer.getByRole("link", { name: "Whole payload" }).click();
  await expect(viewer.locator(".line")).toHaveCount(200);
});

test("a 5 MB payload is paginated, and downloads in full", async ({ rest, owner, visit }) => {
  await createApiProject(rest);
  // Plain text, because an unoptimized server takes minutes to parse this much YAML for each page. server/tests has that case.
  const large = Array.from({ length: 140_000 }, (_, number) => `Row ${number} has the value of ${number}`).join("\n");
  const { id, payload } = await openRequest(rest, { mediaType: "text/plain", text: large });
  const answer = await owner.request.get(`/approvals/${id}`);
  expect(answer.status()).toBe(200);
  expect((await answer.body()).length).toBeLessThan(1_000_000);

  await visit(owner, `/approvals/${id}`);
  const viewer = card(owner, "What will change");
  await expect(viewer).toContainText("Lines 1 to 1,000 of 140,000");
  await viewer.getByRole("link", { name: "Next part" }).click();
  await expect(viewer).toContainText("Lines 1,001 to 2,000 of 140,000");
  await field(viewer, "Line").fill("123456");
  await viewer.getByRole("button", { name: "Go to line" }).click();
  await expect(viewer.locator(".line-sought")).toContainText("Row 123455 has the value of 123455");

  const download = owner.waitForEvent("download");
  await viewer.getByRole("link", { name: "Download payload" }).click();
  const bytes = await readFile(await (await download).path());
  expect(bytes.equals(Buffer.from(large))).toBe(true);
  expect(`sha256:${createHash("sha256").update(bytes).digest("hex")}`).toBe(payload.digest);
});

test("a resubmitted request shows what changed, and the original links to it", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const first = await openRequest(rest, { mediaType: "application/yaml", text: "image: api:1\n" });
  const more = { reason: "Fix **checkout**, again", resubmissionOf: first.id };
  const again = await openRequest(rest, { mediaType: "application/yaml", text: "image: api:2\n" }, more);
  await visit(owner, `/approvals/${again.id}`);
  const since = card(owner, `Changed since #${first.number}`);
  await expect(since).toContainText("Fix checkout");
  await expect(since.locator("mark")).toHaveText(["1", "2"]);
  await expect(main(owner)).toContainText("Fix **checkout**, again");
  await axe(owner);
  await visit(owner, `/approvals/${first.id}`);
  await main(owner).getByRole("link", { name: `#${again.number}`, exact: true }).click();
  await expect(owner).toHaveURL(new RegExp(again.id));
});

test("secrets are masked until revealed, but not in the download", async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  const manifest = (password: string) => `kind: Secret\nstringData:\n  password: ${password}\n`;
  const { id } = await openRequest(rest, { mediaType: "application/yaml", text: manifest("hunter2"), before: manifest("hunter1") });
  await visit(owner, `/approvals/${id}`);
  const viewer = card(owner, "What will change");
  await expect(viewer).toContainText("Values that look like secrets are hidden.");
  expect(await owner.content()).not.toContain("hunter");
  await axe(owner);
  await viewer.getByRole("link", { name: "Show secrets" }).click();
  await expect(viewer).toContainText("hunter2");
  await expect(viewer.getByRole("link", { name: "Hide secrets" })).toBeVisible();
  expect(await (await owner.request.get(`/approvals/${id}/payload`)).text()).toBe(manifest("hunter2"));
});

test("a long reason is folded and opens without a script", { tag: "@also-without-script" }, async ({ rest, owner, visit, axe }) => {
  await createApiProject(rest);
  const reason = `Bump 2*3*4\n${Array.from({ length: 400 }, (_, line) => `- note ${line}`).join("\n")}`;
  const { id } = await rest.post("/requests", deployRequest({ reason }));
  await visit(owner, `/approvals/${id}`);
  const reasonSection = main(owner).locator("#asked");
  await expect(reasonSection).toContainText("Bump 2*3*4");
  await expect(reasonSection.getByText("- note 399")).toBeHidden();
  await axe(owner);
  await reasonSection.getByText("Show all").click();
  await expect(reasonSection.getByText("- note 399")).toBeVisible();
  await expect(reasonSection.getByText("Show less")).toBeVisible();
});

test("comments support a safe subset of Markdown", async ({ rest, owner, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const { id } = await openRequest(rest, { mediaType: "text/plain", text: "x" });
  await visit(owner, `/approvals/${id}`);
  await expandCard(owner, "Activity");
  await field(owner, "Add a comment").fill("See **this**: https://ci.example/1 and [that](javascript:alert(1)) <b data-sneaked>x</b>");
  await owner.getByRole("button", { name: "Add comment" }).click();
  const timeline = card(owner, "Activity");
  await expect(timeline.locator(".markdown strong")).toHaveText("this");
  await expect(timeline.locator(".markdown a")).toHaveAttribute("href", "https://ci.example/1");
  await expect(timeline.locator(".markdown a")).toHaveCount(1);
  await expect(owner.locator("[data-sneaked]")).toHaveCount(0);
  await expect(timeline).toContainText("<b data-sneaked>x</b>");
});
