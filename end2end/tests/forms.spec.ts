// Forms in a browser: double clicks, the Enter key, live previews, and input that survives a logout.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { bindLater, expandSections } from "../support/editor";
import { card, choices, field, reject } from "../support/locators";
import { OWNER } from "../support/server";

test("a double click creates one policy", { tag: "@also-without-script" }, async ({ rest, owner, visit, hydrated }) => {
  await visit(owner, "/approval-policies/new");
  await field(owner, "Name").fill("Nights");
  await bindLater(owner, /^Cluster/);
  const sent: string[] = [];
  owner.on("request", (request) => {
    if (request.url().endsWith("/forms/policies/create")) sent.push(request.method());
  });
  await owner.getByRole("button", { name: "Create policy" }).dblclick();
  await expect(owner).toHaveURL(/\/approval-policies\/[\da-f-]{36}$/);
  await expect(owner.getByRole("heading", { level: 1 })).toHaveText(/^Nights/);
  expect((await rest.get("/approval-policies")).items).toHaveLength(1);
  if (hydrated) expect(sent).toEqual(["POST"]);
});

test("the new request form previews the required approvals, target and payload", async ({ rest, owner, join, visit }) => {
  await createApiProject(rest);
  await join({ name: "Bo" });
  const policy = await rest.post("/approval-policies", ONE_APPROVAL);
  await rest.post("/policy-bindings", { policy: policy.id, environment: "api/production" });
  await rest.post("/actions", { key: "dns.change", targets: ["project"], payloadSchema: { type: "object", required: ["record"] } });
  const aside = owner.getByRole("complementary", { name: "Approvals required" });
  await visit(owner, "/requests/new");
  await owner.getByRole("combobox", { name: "Action" }).selectOption("dns.change");
  await expect(aside).toContainText("Target: a project.");
  await expect(aside).toContainText("The payload must be JSON that matches its schema.");

  await owner.getByRole("combobox", { name: "Action" }).selectOption("release.deploy");
  await owner.getByRole("combobox", { name: "Environment" }).selectOption({ label: "api / production" });
  await expect(aside).toContainText("Approval needed");
  await expect(aside).toContainText("Can approve: Bo.");
  await expect(owner.getByRole("combobox", { name: "Action" })).toHaveValue("release.deploy");
  // Clearing the action clears the preview.
  await owner.getByRole("combobox", { name: "Action" }).selectOption("");
  await expect(aside).toContainText("Choose an action and a target");
});

// Drafts and live previews must not replace or drop the text that the server has kept.
test("form input survives being logged out and logging in again", async ({ rest, owner, join, visit }) => {
  await createApiProject(rest);
  const ana = await join({ name: "Ana" });
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const { id } = await rest.post("/requests", deployRequest());
  const logIn = async (page: Page, email: string) => {
    await field(page, "Email address").fill(email);
    await page.getByLabel("Password").fill(OWNER.password);
    await page.getByRole("button", { name: "Log in" }).click();
  };

  await visit(ana, `/approvals/${id}`);
  await ana.request.delete("/api/v1/session");
  await reject(ana, "Not before Monday: <b>stocktaking</b>");
  await logIn(ana, "ana@acme.example");
  await expect(field(ana, "Reason")).toHaveValue("Not before Monday: <b>stocktaking</b>");
  expect((await rest.get(`/requests/${id}`)).state).toBe("pending");

  await visit(owner, "/approval-policies/new");
  await field(owner, "Name").fill("Nights");
  await expandSections(owner, "Days and hours");
  await choices(owner, "Weekdays").getByRole("checkbox", { name: /^Sat/ }).check();
  await owner.request.delete("/api/v1/session");
  await owner.getByRole("button", { name: "Create policy" }).click();
  await logIn(owner, OWNER.email);
  await expect(field(owner, "Name")).toHaveValue("Nights");
  await expect(choices(owner, "Weekdays").getByRole("checkbox", { name: /^Sat/ })).toBeChecked();
});

test("Enter on a checkbox doesn't submit a decision, and a decision's result gets focus", { tag: "@also-without-script" }, async ({ rest, join, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const older = await rest.post("/requests", deployRequest());
  await rest.post("/requests", deployRequest({ reason: "Fix checkout, really" }));
  await visit(bo, `/approvals/${older.id}`);
  const confirmation = card(bo, "Your review").getByRole("checkbox");
  await confirmation.check();
  await confirmation.press("Enter");
  // Had Enter approved the request, it could no longer be rejected.
  await reject(bo, "The newer one.");
  const outcome = bo.getByRole("status").filter({ hasText: `You rejected #${older.number}` });
  await expect(outcome).toBeFocused();
  expect((await rest.get(`/requests/${older.id}`)).state).toBe("rejected");
});
