// The summary of changes on the first screen, and the deliberate decision.
import { readFileSync } from "node:fs";
import { join as joinPath } from "node:path";
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, expectNotice, field, main, openDialog } from "../support/locators";

const PHONE = { width: 390, height: 844 };
const WIDE = { width: 1440, height: 900 };
const APPROVE = { name: /^Approve #/ };

const read = (path: string) => readFileSync(joinPath(test.info().project.testDir, "../../reader/tests/payloads", path), "utf8");

/** Each sample with its media type, its current version and the number of its dangerous lines. */
const SAMPLES: [string, string, string | null, number][] = [
  ["samples/manifest-new.yaml", "application/yaml", "samples/manifest-old.yaml", 5],
  ["samples/tofu-plan.txt", "text/plain", null, 5],
  ["samples/terraform-plan.txt", "text/plain", null, 1],
  ["samples/helm-diff.txt", "text/plain", null, 2],
  ["samples/hidden-statements.sql", "application/sql", null, 2],
  ["samples/rbac-new.yaml", "application/yaml", "samples/rbac-old.yaml", 2],
  ["tofu/aws.json", "application/json", null, 5],
  ["kubectl/diff.diff", "text/x-diff", null, 7],
  ["helm/new.yaml", "application/yaml", "helm/old.yaml", 4],
  ["kustomize/new.yaml", "application/yaml", "kustomize/old.yaml", 4],
];

test("every danger of each sample is on the first screen, and links to its line", async ({ rest, join, visit, axe }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  for (const [path, mediaType, before, count] of SAMPLES) {
    const payload = { mediaType, text: read(path), before: before && read(before) };
    const { id } = await rest.post("/requests", deployRequest({ payload }));
    const dangers = bo.locator("#summary a:has(.changes-danger)");
    for (const size of [PHONE, WIDE]) {
      await bo.setViewportSize(size);
      await visit(bo, `/approvals/${id}`);
      await expect(dangers, path).toHaveCount(count);
      const [last, bar] = [await dangers.last().boundingBox(), await bo.locator("#review").boundingBox()];
      expect(last!.y + last!.height, `${path} at ${size.width} px`).toBeLessThanOrEqual(Math.min(bar!.y, size.height));
    }
    await expect(main(bo)).not.toContainText("S3CR");
    if (path === "samples/manifest-new.yaml" || path === "samples/tofu-plan.txt") await axe(bo);
    await dangers.first().click();
    await expect(bo.locator("#changes :target"), path).toBeInViewport();
  }
});

test("a second tap never approves the next request", { tag: "@also-without-script" }, async ({ rest, join, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, scope: "project" }, { project: "api" });
  const next = await rest.post("/requests", deployRequest({ target: { project: "api", environment: "staging" } }));
  const first = await rest.post("/requests", deployRequest());
  const bo = await join({ name: "Bo" });
  await bo.setViewportSize(PHONE);
  await visit(bo, `/approvals/${first.id}?view=waiting`);
  await expect(card(bo, "Your review")).toContainText("Yours is the last approval.");
  await bo.getByRole("button", { name: `Approve #${first.number}` }).click();
  await expect(bo).toHaveURL(`/approvals/${next.id}?view=waiting`);
  await expect(bo.getByRole("status").filter({ hasText: `You approved #${first.number}.` })).toBeFocused();
  const box = (await bo.getByRole("button", APPROVE).boundingBox())!;
  for (let tap = 0; tap < 3; tap++) await bo.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  const dialog = bo.getByRole("dialog", { name: `Approve #${next.number}?` });
  await expect(dialog).toBeVisible();
  expect((await rest.get(`/requests/${next.id}`)).reviews).toEqual([]);
  await dialog.getByRole("button", { name: `Yes, approve #${next.number}` }).click();
  await expectNotice(bo, `You approved #${next.number}.`);
});

test("a comment is on the first screen, and a warning that arrives on an open page makes approving ask once more", async ({ rest, join, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const { id, number } = await rest.post("/requests", deployRequest({ payload: { text: read("tofu/aws.txt") } }));
  const [ana, bo] = [await join({ name: "Ana" }), await join({ name: "Bo" })];
  await expect(await ana.request.post(`/api/v1/requests/${id}/comments`, { data: { comment: "Careful: this drops the reports." } })).toBeOK();
  // The bar has the comment while the activity is below the screen.
  await bo.setViewportSize({ ...WIDE, height: 600 });
  await visit(bo, `/approvals/${id}`);
  await expect(bo.locator("#approval-status").getByText("Careful")).toBeInViewport();
  await field(card(bo, "Your review"), "Comment").fill("Checked the backup.");

  await visit(ana, `/approvals/${id}`);
  const rejection = await openDialog(ana, ana.getByRole("button", { name: "Reject…" }), /^Reject /);
  await field(rejection, "Reason").fill("Keep the bucket.");
  await rejection.getByRole("button", { name: "Request changes" }).click();
  await expectNotice(ana, "You requested changes");

  await expect(bo.locator("#approve")).toContainText("Ana requested changes");
  const dialog = await openDialog(bo, bo.getByRole("button", APPROVE), `Approve #${number}?`);
  await expect(dialog).toContainText("Ana requested changes: ");
  await dialog.getByRole("button", { name: /^Yes, approve/ }).click();
  await expectNotice(bo, `You approved #${number}.`);
  expect((await rest.get(`/requests/${id}`)).reviews[0].comment).toBe("Checked the backup.");
});
