// A server whose public URL has a path prefix, as behind a reverse proxy.
import { expect, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, expectNotice, field, main } from "../support/locators";
import { BOOTSTRAPPED } from "../support/server";

test.use({ serverOptions: { ...BOOTSTRAPPED, path: "/sign" } });

test("pages, forms, islands, live updates and previews work under a path prefix", async ({ server, rest, owner, join, visit }) => {
  // The prefix takes effect after a restart, once the port is known.
  await server.killAndRestart();
  await createApiProject(rest);
  const bo = await join({ name: "Bo" });
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const { id, number } = await rest.post("/requests", deployRequest());
  const outside: string[] = [];
  bo.on("request", (request) => {
    if (!request.url().startsWith(`${server.url}/sign/`)) outside.push(request.url());
  });
  bo.on("response", (response) => {
    if (response.status() >= 400) outside.push(`${response.status()} ${response.url()}`);
  });

  await visit(bo, `/sign/approvals/${id}`);
  await expect(bo.locator('#live[data-state="following"]')).toBeAttached();
  await field(bo, "Comment").fill("Fine");
  await card(bo, "Your review").getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, `You approved #${number}`);
  await expect(bo).toHaveURL(`${server.url}/sign/approvals/${id}`);
  await bo.getByRole("navigation", { name: "Main" }).getByRole("link", { name: "Policies" }).click();
  await expect(main(bo).getByRole("heading", { level: 1 })).toBeVisible();
  await expect(bo).toHaveURL(`${server.url}/sign/approval-policies`);
  expect(outside).toEqual([]);

  // Keep the wasm from loading, so that only the server can render the editor's preview.
  await owner.route("**/*.wasm", () => {});
  await owner.goto("/sign/approval-policies/new", { waitUntil: "domcontentloaded" });
  await Promise.all([owner.waitForResponse(`${server.url}/sign/forms/policies/draw`), field(owner, "Approvals").fill("2")]);
  await expect(owner.locator(".preview-summary").filter({ visible: true })).toContainText("2 approvals");
  await expect(owner.getByRole("button", { name: "Preview" })).toHaveAttribute("formaction", "/sign/forms/policies/preview");
});
