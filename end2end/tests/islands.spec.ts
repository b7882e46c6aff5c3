// What pages load, and how they work before their wasm arrives.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, deployRequest, ONE_APPROVAL } from "../support/acme";
import { expectNotice, main } from "../support/locators";
import type { Rest } from "../support/rest";

/** Opens requests that don't replace each other, and returns them newest first. */
async function openRequests(rest: Rest): Promise<{ id: string; number: number }[]> {
  await createApiProject(rest);
  await createBoundPolicy(rest, { ...ONE_APPROVAL, scope: "project" }, { project: "api" });
  const older = await rest.post("/requests", deployRequest({ target: { project: "api", environment: "staging" } }));
  return [await rest.post("/requests", deployRequest()), older];
}

/** The scripts and wasm files that the page has used, and whether each came over the network. */
function usedFiles(page: Page) {
  return page.evaluate(() =>
    (performance.getEntriesByType("resource") as PerformanceResourceTiming[])
      .filter(({ name }) => /\.(js|wasm)(\?|$)/.test(name))
      .map(({ name, transferSize }) => ({ name, isDownloaded: transferSize > 0 })),
  );
}

test("the inbox and the audit log load neither the editor nor the verifier, and later pages load nothing again", async ({ rest, owner, visit }) => {
  const [request] = await openRequests(rest);
  await visit(owner, "/approvals");
  const first = (await usedFiles(owner)).map(({ name }) => name);
  expect(first.filter((name) => name.endsWith(".wasm"))).toEqual([expect.stringMatching(/\/countersign\.[^/]*wasm$/)]);
  for (const path of ["/audit", `/approvals/${request?.id}`, "/approvals?view=decided"]) {
    await visit(owner, path);
    const files = await usedFiles(owner);
    expect(files.filter(({ name }) => name.endsWith(".wasm") && !first.includes(name)), path).toEqual([]);
    expect(files.filter(({ name, isDownloaded }) => isDownloaded && first.includes(name)), path).toEqual([]);
  }
  await visit(owner, "/settings");
  expect((await usedFiles(owner)).filter(({ name }) => name.includes("/pkg/"))).toEqual([]);
});

test("a selection and a decision work before the wasm arrives, and are kept when it does", async ({ rest, join, waitForHydration }) => {
  const [request] = await openRequests(rest);
  const bo = await join({ name: "Bo" });
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await bo.route("**/*.wasm", async (route) => (await released, route.continue().catch(() => {})));

  await bo.goto(`/approvals/${request?.id}`, { waitUntil: "domcontentloaded" });
  await bo.getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, "You approved");
  await bo.goto("/approvals", { waitUntil: "domcontentloaded" });
  await main(bo).getByRole("checkbox", { name: /^Select/ }).check();
  await expect(bo.getByRole("button", { name: /^Review/ })).toBeVisible();
  release();
  await waitForHydration(bo);
  await expect(bo.locator(".selection-bar")).toContainText("1 selected");
});

test("the decision bar shows a decision while it's being recorded", async ({ rest, join, visit }) => {
  const [request] = await openRequests(rest);
  const bo = await join({ name: "Bo" });
  await visit(bo, `/approvals/${request?.id}`);
  // A response without content leaves the page in place.
  await bo.route("**/forms/**", (route) => route.fulfill({ status: 204 }));
  await bo.getByRole("button", { name: /^Approve #/ }).click({ noWaitAfter: true });
  await expect(bo.locator("#review").getByRole("status")).toHaveText("You approved this request · being recorded");
  await expect(bo.getByRole("button", { name: /^Approve #/ })).toBeHidden();
});

test("beside a request, j and k open its neighbours unless a comment is typed, and a link skips to the decision", async ({ rest, join, visit, waitForHydration }) => {
  const [newer, older] = await openRequests(rest);
  const bo = await join({ name: "Bo" });
  await visit(bo, `/approvals/${newer?.id}?view=waiting`);
  await expect(bo.locator(".beside .row").first()).toHaveText("Fix checkoutDeploy api / production");
  await bo.keyboard.press("j");
  await expect(bo).toHaveURL(`/approvals/${older?.id}?view=waiting`);
  await waitForHydration(bo);

  await bo.getByRole("link", { name: "Skip to decision" }).focus();
  await bo.keyboard.press("Enter");
  await bo.keyboard.press("Tab");
  await bo.keyboard.type("Looks fine");
  await expect(bo.locator("#review textarea[name=comment]")).toHaveValue("Looks fine");
  await bo.getByRole("heading", { level: 1 }).click();
  await bo.keyboard.press("k");
  await bo.locator("#review textarea[name=comment]").fill("");
  await expect(bo).toHaveURL(new RegExp(`${older?.id}`));
  await bo.getByRole("heading", { level: 1 }).click();
  await bo.keyboard.press("k");
  await expect(bo).toHaveURL(`/approvals/${newer?.id}?view=waiting`);
});

test("typing in the decision bar doesn't scroll the page", async ({ rest, join, visit }) => {
  const [request] = await openRequests(rest);
  const bo = await join({ name: "Bo" });
  await bo.setViewportSize({ width: 1000, height: 500 });
  await visit(bo, `/approvals/${request?.id}`);
  await bo.locator("#activity > details").evaluate((details) => details.setAttribute("open", ""));
  await bo.locator("#review textarea[name=comment]").evaluate((field) => field.focus({ preventScroll: true }));
  await bo.keyboard.type("Looks fine");
  expect(await bo.evaluate(() => [scrollY, document.documentElement.scrollHeight > innerHeight])).toEqual([0, true]);
});
