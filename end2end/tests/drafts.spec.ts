// Typed text and selections survive page loads.
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, deployRequest, ONE_APPROVAL } from "../support/acme";
import { card, expectNotice, field, main, openDialog } from "../support/locators";

const payload = { mediaType: "text/plain", text: "api 1.4.2\n", before: "api 1.4.1\n" };

test("a comment moves into the rejection dialog and back, and survives a refused rejection", async ({ rest, join, visit, waitForHydration }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const { id, number } = await rest.post("/requests", deployRequest());
  const [comment, reason] = [field(bo, "Comment"), field(bo, "Reason")];
  const openRejectDialog = () => openDialog(bo, bo.getByRole("button", { name: "Reject…" }), `Reject #${number}?`);
  const reject = bo.getByRole("button", { name: `Reject #${number}` });
  const cancel = bo.getByRole("button", { name: "Cancel", exact: true });

  await visit(bo, `/approvals/${id}`);
  await comment.fill("Two replicas are enough.");
  const dialog = await openRejectDialog();
  await expect(reason).toHaveValue("Two replicas are enough.");
  await cancel.click();
  await expect(dialog).toBeHidden();
  await expect(comment).toHaveValue("Two replicas are enough.");

  await openRejectDialog();
  const tooLong = `${"Not on a Friday. ".repeat(2000).trim()}\n\nTwo replicas are enough.`;
  await reason.fill(tooLong);
  await reject.click();
  await expect(reason).toHaveValue(tooLong);
  await cancel.click();
  await expect(comment).toHaveValue(tooLong);

  await waitForHydration(bo);
  await comment.fill("Two replicas are enough.");
  await openRejectDialog();
  await reject.click();
  await expectNotice(bo, `You rejected #${number}. It is closed.`);
  expect((await rest.get(`/requests/${id}`)).reviews[0].comment).toBe("Two replicas are enough.");
});

test("a draft stays with its request until it's sent or its author logs out, and a selection survives new requests", async ({ rest, join, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, scope: "project" }, { project: "api" });
  const bo = await join({ name: "Bo" });
  const first = await rest.post("/requests", deployRequest({ payload }));
  const second = await rest.post("/requests", deployRequest({ payload, target: { environment: "api/staging" } }));
  const comment = field(bo, "Comment");

  await visit(bo, `/approvals/${first.id}`);
  await expect(main(bo)).not.toContainText("<button", { useInnerText: true });
  await comment.fill("Half a thought");
  await bo.getByRole("link", { name: "Side by side" }).click();
  await expect(bo).toHaveURL(/\?/);
  await expect(comment).toHaveValue("Half a thought");
  await visit(bo, `/approvals/${second.id}`);
  await expect(comment).toHaveValue("");
  await comment.fill("Another one");
  await bo.reload();
  await expect(comment).toHaveValue("Another one");

  await visit(bo, "/approvals");
  const selected = main(bo).getByRole("checkbox", { name: `Select #${first.number}` });
  await selected.check();
  await rest.post("/environments", { project: "api", name: "preview" });
  await rest.post("/requests", deployRequest({ payload, target: { environment: "api/preview" } }));
  await expect(main(bo).locator("#inbox-list .row")).toHaveCount(3);
  await expect(selected).toBeChecked();

  await visit(bo, `/approvals/${first.id}`);
  await expect(comment).toHaveValue("Half a thought");
  await bo.getByRole("button", { name: `Approve #${first.number}` }).click();
  await expectNotice(bo, /You approved/);
  await visit(bo, `/approvals/${second.id}`);
  await comment.fill("Sent");
  await bo.getByRole("button", { name: "Comment", exact: true }).click();
  await expectNotice(bo, "Comment added.");
  await expect(comment).toHaveValue("");
  await bo.goBack();
  await expect(comment).toHaveValue("");
  await comment.fill("Another one");
  await visit(bo, `/approvals/${first.id}`);
  await expect(field(bo, "Add a comment")).toHaveValue("");

  const stored = () => bo.evaluate(() => JSON.stringify({ ...localStorage, ...sessionStorage }));
  expect(await stored()).toContain("Another one");
  await bo.getByRole("button", { name: /Bo/ }).click();
  await bo.getByRole("button", { name: "Log out" }).click();
  await expect(bo).toHaveURL(/login/);
  expect(await stored()).not.toContain("Another one");
});

test("sending one form keeps what is typed into another", async ({ rest, owner, visit }) => {
  const { project } = await createApiProject(rest);
  await visit(owner, `/settings/projects/${project}`);
  const name = field(card(owner, "Project"), "Name");
  await name.fill("Public API, second edition");
  await owner.getByText("Run requests with a webhook").click();
  await field(owner, "URL").fill("not a link");
  await owner.getByRole("button", { name: "Use this webhook" }).click();
  await expect(field(owner, "URL")).toHaveAttribute("aria-invalid", "true");
  await expect(name).toHaveValue("Public API, second edition");

  await card(owner, "Project").getByRole("button").click();
  await expect(owner.getByRole("heading", { level: 1 })).toContainText("second edition");
  await expect(field(owner, "URL")).toHaveValue("not a link");
});

test("without JavaScript, edits keep other forms from being sent, and a comment follows the payload's links @also-without-script", async ({ rest, owner, join, visit, hydrated }) => {
  await visit(owner, "/settings/organization");
  const otherButton = main(owner).locator("form button").last();
  await field(owner, "Name").fill("Acme, second edition");
  await field(owner, "Name").blur();
  await expect(otherButton).toHaveCSS("pointer-events", hydrated ? "auto" : "none");
  if (hydrated) return;
  await expect(owner.locator(".unsaved-note")).toBeVisible();
  await owner.locator(".unsaved-note a").click();
  await expect(field(owner, "Name")).not.toHaveValue("Acme, second edition");
  await expect(otherButton).toHaveCSS("pointer-events", "auto");

  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const { id } = await rest.post("/requests", { ...deployRequest(), payload });
  await visit(bo, `/approvals/${id}`);
  await field(bo, "Comment").fill("Is the migration in?");
  await expect(bo.getByRole("link", { name: "Approvals" }).first()).toHaveCSS("pointer-events", "none");
  await expect(field(bo, "Comment")).toBeInViewport();
  expect((await field(bo, "Comment").boundingBox())?.width).toBeGreaterThan(200);
  for (const [name, query] of [["Side by side", "diff=split"], ["Whole payload", "as=whole"]] as const) {
    await bo.getByRole("button", { name }).click();
    await expect(bo).toHaveURL(new RegExp(query));
    await expect(field(bo, "Comment")).toHaveValue("Is the migration in?");
  }
  await bo.getByRole("button", { name: "Comment", exact: true }).click();
  await expectNotice(bo, "Comment added.");
  await bo.getByRole("link", { name: "Side by side" }).click();
  await expect(field(bo, "Comment")).toHaveValue("");

  // A refused form's values count as edits.
  await field(owner, "Name").fill("x".repeat(500));
  await field(owner, "Name").press("Enter");
  await expect(field(owner, "Name")).toHaveAttribute("aria-invalid", "true");
  await expect(otherButton).toHaveCSS("pointer-events", "none");
});
