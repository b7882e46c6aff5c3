// Second factors with their scripts: enrollment, login and step-up confirmation.
import type { Page } from "@playwright/test";
import { expect, signIn, test } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { emulatePasswordManager, AuthenticatorApp, addVirtualAuthenticator } from "../support/authenticator";
import { card, expectNotice, field, main } from "../support/locators";
import { BOOTSTRAPPED, OWNER } from "../support/server";

const STEP_UP_POLICY = { ...ONE_APPROVAL, name: "Confirmed", requireStepUp: true };
const BO = { email: "bo@acme.example", password: OWNER.password };

const heading = (page: Page) => page.getByRole("heading", { level: 1 });

/** Reads the recovery codes, which are shown only once, and continues. */
async function saveRecoveryCodes(page: Page): Promise<string[]> {
  await expect(heading(page)).toHaveText("Your recovery codes");
  const codes = (await page.locator("pre.secret").innerText()).trim().split("\n");
  expect(codes).toHaveLength(10);
  await page.getByRole("link", { name: "I've saved my codes" }).click();
  return codes;
}

/** Completes the password step of a login. */
async function enterPassword(page: Page, { email, password }: typeof BO) {
  await field(page, "Email address").fill(email);
  await page.getByLabel("Password").fill(password);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
  await expect(heading(page)).toHaveText("Confirm it's you");
}

async function logOut(page: Page) {
  await page.getByRole("button", { name: /Account of/ }).click();
  await page.getByRole("button", { name: "Log out", exact: true }).click();
  await expect(page).toHaveURL("/login");
}

test("typed codes log in and confirm an approval", async ({ rest, join, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, STEP_UP_POLICY, { environment: "api/production" });
  const { id, number } = await rest.post("/requests", deployRequest());
  const bo = await join({ name: "Bo" });
  await visit(bo, "/account/authenticator");
  const app = new AuthenticatorApp(await bo.locator("code.secret").innerText());
  await field(bo, "Code").fill(await app.code());
  await field(bo, "Name").fill("Phone");
  await bo.getByRole("button", { name: "Add app" }).click();
  const codes = await saveRecoveryCodes(bo);

  await logOut(bo);
  await enterPassword(bo, BO);
  await field(bo, "Code").fill(codes[0]!);
  await bo.getByRole("button", { name: "Continue" }).click();
  await expect(bo.getByRole("button", { name: /Account of/ })).toBeVisible();
  await visit(bo, `/approvals/${id}`);
  await field(bo, "Code").fill(await app.code());
  await card(bo, "Your review").getByRole("button", { name: /^Approve #/ }).click();
  await expectNotice(bo, `You approved #${number}`);
});

test.describe("passkeys", () => {
  // WebAuthn doesn't work on an IP address. The host takes effect after a restart, once the port is known.
  test.use({ serverOptions: { ...BOOTSTRAPPED, host: "localhost" } });
  test.beforeEach(({ server }) => server.killAndRestart());

  test("a passkey works for passwordless login, as a second factor, and to confirm an approval", async ({ rest, join, visit, axe }) => {
    await createApiProject(rest);
    await createBoundPolicy(rest, STEP_UP_POLICY, { environment: "api/production" });
    const { id, number } = await rest.post("/requests", deployRequest());
    const bo = await join({ name: "Bo" });
    await addVirtualAuthenticator(bo);
    await emulatePasswordManager(bo);
    await visit(bo, "/account");
    await axe(bo);
    await field(bo, "Name of the passkey").fill("Laptop");
    await bo.getByRole("button", { name: "Add passkey" }).click();
    const codes = await saveRecoveryCodes(bo);
    await visit(bo, "/account");
    await expect(card(bo, "Second factor")).toContainText("Laptop");
    await bo.getByRole("button", { name: "Add passkey" }).click();
    await expect(main(bo)).toContainText("This device already has a passkey for your account.");

    await logOut(bo);
    await visit(bo, "/login?next=%2Faccount");
    await axe(bo);
    await bo.getByRole("button", { name: "Log in with a passkey" }).click();
    await expect(heading(bo)).toHaveText("Your account");

    await logOut(bo);
    await enterPassword(bo, BO);
    await bo.getByRole("button", { name: "Continue" }).click();
    await expect(bo.getByRole("button", { name: /Account of/ })).toBeVisible();

    await signIn(bo, { ...BO, code: codes[0] });
    await visit(bo, `/approvals/${id}`);
    await expect(main(bo)).toContainText("You'll confirm this with your passkey.");
    await card(bo, "Your review").getByRole("button", { name: /^Approve #/ }).click();
    await expectNotice(bo, `You approved #${number}`);
    expect((await rest.get(`/requests/${id}`)).reviews).toMatchObject([{ confirmed: "passkey" }]);
  });

  test("a key without a PIN works as a second factor, but can't confirm an approval", async ({ rest, join, visit, axe }) => {
    await createApiProject(rest);
    await createBoundPolicy(rest, STEP_UP_POLICY, { environment: "api/production" });
    const { id } = await rest.post("/requests", deployRequest());
    const bo = await join({ name: "Bo" });
    await addVirtualAuthenticator(bo, { verifies: false });
    await visit(bo, "/account");
    await bo.getByRole("button", { name: "Add passkey" }).click();
    await saveRecoveryCodes(bo);
    await visit(bo, "/account");
    await expect(card(bo, "Second factor")).toContainText("This key can't confirm approvals");
    await axe(bo);

    await logOut(bo);
    await enterPassword(bo, BO);
    await bo.getByRole("button", { name: "Continue" }).click();
    await expect(bo.getByRole("button", { name: /Account of/ })).toBeVisible();
    await visit(bo, `/approvals/${id}`);
    await card(bo, "Your review").getByRole("button", { name: /^Approve #/ }).click();
    await expect(main(bo)).toContainText("no passkey found that checks your fingerprint, face or PIN");
    expect((await rest.get(`/requests/${id}`)).reviews).toEqual([]);
  });
});
