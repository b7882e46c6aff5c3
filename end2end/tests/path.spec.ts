// A server whose public address has a path, as behind a proxy that gives it a part of a site.
import { expect, test } from "../fixtures";
import { api, deploy, gate, ONE_APPROVAL } from "../support/acme";
import { card, expectNotice, field, main } from "../support/parts";
import { FOUNDED } from "../support/server";

test.use({ start: { ...FOUNDED, path: "/sign" } });

test("pages, forms, islands and news work below a path", { tag: "@also-without-script" }, async ({ server, rest, join, visit, hydrated }) => {
  // The path counts from the second start on, when the port is known.
  await server.crash();
  await api(rest);
  const bo = await join({ name: "Bo" });
  await gate(rest, ONE_APPROVAL, { environment: "api/production" });
  const { id, number } = await rest.post("/requests", deploy());
  const outside: string[] = [];
  bo.on("request", (request) => {
    if (!request.url().startsWith(`${server.url}/sign/`)) outside.push(request.url());
  });
  bo.on("response", (response) => {
    if (response.status() >= 400) outside.push(`${response.status()} ${response.url()}`);
  });

  await visit(bo, `/sign/approvals/${id}`);
  if (hydrated) await expect(bo.locator('#live[data-state="following"]')).toBeAttached();
  await field(bo, "Comment").fill("Fine");
  await card(bo, "Your review").getByRole("button", { name: "Approve" }).click();
  await expectNotice(bo, `You approved #${number}`);
  await expect(bo).toHaveURL(`${server.url}/sign/approvals/${id}`);
  await bo.getByRole("navigation", { name: "Main" }).getByRole("link", { name: "Policies" }).click();
  await expect(main(bo).getByRole("heading", { level: 1 })).toBeVisible();
  await expect(bo).toHaveURL(`${server.url}/sign/approval-policies`);
  expect(outside).toEqual([]);
});

test("the server draws the editor's preview below a path", async ({ server, owner }) => {
  await server.crash();
  // The wasm never arrives.
  await owner.route("**/*.wasm", () => {});
  await owner.goto("/sign/approval-policies/new", { waitUntil: "domcontentloaded" });
  await Promise.all([owner.waitForResponse(`${server.url}/sign/forms/policies/draw`), field(owner, "Approvals").fill("2")]);
  await expect(owner.locator(".sentence").filter({ visible: true })).toContainText("2 approvals");
  await expect(owner.getByRole("button", { name: "Preview" })).toHaveAttribute("formaction", "/sign/forms/policies/preview");
});
