// Single sign-on and group mapping, tested against a real OpenID Connect provider running locally.
import type { Page } from "@playwright/test";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { expect, signIn, test as base } from "../fixtures";
import { createApiProject, deployRequest, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { addVirtualAuthenticator } from "../support/authenticator";
import { card, choices, expectNotice, field, main } from "../support/locators";
import { Provider } from "../support/provider";
import { Rest } from "../support/rest";
import { EMPTY, BOOTSTRAPPED, OWNER, type Server } from "../support/server";

const test = base.extend<{ provider: Provider; newSsoPage: () => Promise<Page> }>({
  provider: async ({}, use) => {
    const provider = await Provider.open();
    await use(provider);
    await provider.close();
  },
  serverOptions: async ({ provider }, use) => use({ ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, ...provider.env } }),
  /** Opens a page in a new browser context that is allowed to visit the provider. */
  newSsoPage: async ({ browser, server, provider }, use) => {
    provider.serve(server.url);
    const pages: Page[] = [];
    await use(async () => {
      const context = await browser.newContext({ baseURL: server.url });
      pages.push(await context.newPage());
      return pages.at(-1)!;
    });
    for (const page of pages) await page.context().close();
  },
});

/** Logs in at the provider with this account, and gives consent. */
async function continueAs(page: Page, account: string, link = "Continue with Acme ID") {
  await logInAgainAs(page, account, link);
  await page.getByRole("button", { name: "Continue" }).click();
}

/** Logs in at the provider with an account that has already given consent. */
async function logInAgainAs(page: Page, account: string, link = "Continue with Acme ID") {
  await page.getByRole("link", { name: link }).click();
  await page.getByPlaceholder("Enter any login").fill(account);
  await page.getByPlaceholder("and password").fill("any");
  await page.getByRole("button", { name: "Sign-in" }).click();
}

test("people join through a provider, whose groups map to teams", async ({ owner, newSsoPage, provider, rest, visit }) => {
  await rest.post("/teams", { name: "SRE", members: [] });
  await rest.post("/org-roles", { name: "tech-lead", permissions: [] });
  provider.groups.fi = ["sre"];

  // No rule lets Fi in yet.
  const fi = await newSsoPage();
  await fi.goto("/settings/members");
  await expect(fi).toHaveURL("/login?next=%2Fsettings%2Fmembers");
  await continueAs(fi, "fi");
  await expect(fi.getByRole("alert")).toContainText("No organization here has fi@acme.example as an active member.");
  await expect(fi).toHaveURL("/login?next=%2Fsettings%2Fmembers");

  const rules = { joining: [{ domain: "acme.example", orgRole: "member" }], groups: [{ group: "sre", teams: ["SRE"] }] };
  expect((await owner.request.put("/api/v1/single-sign-on", { data: rules })).status()).toBe(200);

  // The provider remembers Fi, but asks again after a refusal, so that people can use another account.
  await logInAgainAs(fi, "fi");
  await expect(fi).toHaveURL("/settings/members");
  await expect(main(fi).getByRole("row").filter({ hasText: "fi@acme.example" })).toContainText("SRE");

  // A change to Fi's group is previewed, and the preview takes the focus.
  await visit(owner, "/settings/single-sign-on");
  const groups = card(owner, "Map a group");
  await field(groups, "Group").fill("sre");
  await choices(groups, "Teams").getByRole("checkbox", { name: "SRE" }).check();
  await choices(groups, "Org roles").getByRole("checkbox", { name: /^tech-lead/ }).check();
  await groups.getByRole("button", { name: "Save group" }).click();
  await expect(main(owner).getByRole("status").filter({ hasText: "This change will update 1 member" })).toBeFocused();

  await fi.getByRole("button", { name: /Account of/ }).click();
  await fi.getByRole("button", { name: "Log out", exact: true }).click();
  await fi.getByRole("link", { name: "Log out of Acme ID" }).click();
  await fi.getByRole("button", { name: "Yes, sign me out" }).click();
  await expect(fi.getByText("Sign-out Success")).toBeVisible();
});

/** Turns passwords off. The provider's account then logs the command in, approves a request and starts break-glass. */
async function workFromTerminal(page: Page, account: string, server: Server, rest: Rest) {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const { id, number } = await rest.post("/requests", { action: "release.deploy", target: { environment: "api/production" } });
  await server.killAndRestart({ COUNTERSIGN_DISABLE_PASSWORDS: "true" });
  const program = process.env.COUNTERSIGN_COMMAND ?? "";
  const env = { PATH: process.env.PATH, XDG_CONFIG_HOME: test.info().outputPath("config"), COUNTERSIGN_URL: server.url, BROWSER: "true" };
  const run = (args: string, input = "") => spawnSync(program, args.split(" "), { env, input, encoding: "utf8" });
  expect(run(`login --email ${OWNER.email}`, OWNER.password).stderr).toContain("countersign login --browser");

  const login = spawn(program, ["login", "--browser"], { env });
  const ended = once(login, "exit");
  let printed = "";
  login.stderr.on("data", (text) => (printed += text));
  await expect.poll(() => printed).toContain("--no-browser");
  const link = printed.match(/http\S+/)?.[0] ?? "";
  try {
    await page.goto(link);
    await continueAs(page, account);
    await page.getByRole("button", { name: "Log in the command" }).click();
    await expect(page.getByText("The command is logged in.")).toBeVisible();
    expect(await ended).toEqual([0, null]);
  } finally {
    login.kill();
  }

  expect(run(`approve ${number}`).status).toBe(0);
  expect((await rest.get(`/requests/${id}`)).state).toBe("approved");
  const started = run("break-glass start --reason Checkout-is-down --action release.deploy --environment api/production --for 30m --understood");
  expect(started.status, started.stderr).toBe(0);

  const used = new URL(page.url()).searchParams.get("code") ?? "";
  expect(run("login --no-browser", used).status).toBe(13);
  await page.goto(link.replace(/&port=.*/, ""));
  await page.getByRole("button", { name: "Log in the command" }).click();
  // Each run has a verifier of its own.
  expect(run("login --no-browser", (await page.locator("pre").innerText()).trim()).status).toBe(13);
  await page.goto(link.replace(/&port=\d+/, "$&@other.example"));
  await expect(page.getByRole("button", { name: "Log in the command" })).toHaveCount(0);
}

test("a member links an account with a different email address, and then needs no password, also in a terminal", async ({ owner, newSsoPage, provider, rest, join, visit, server }) => {
  const rules = await owner.request.put("/api/v1/single-sign-on", { data: { joining: [{ domain: "acme.example", orgRole: "member" }] } });
  expect(rules.status()).toBe(200);
  const onCall = await owner.request.post("/api/v1/org-roles", { data: { name: "on-call", permissions: ["break_glass.initiate"] } });
  expect(onCall.status()).toBe(201);
  await join({ name: "Ana", orgRoles: ["member", "on-call"] });
  const members = (await rest.get("/members")).items.length;
  const ana = await newSsoPage();
  await signIn(ana, { email: "ana@acme.example", password: OWNER.password });
  await visit(ana, "/account");
  provider.overrides["olivia-there"] = { email: OWNER.email };
  await continueAs(ana, "olivia-there", "Link your account");
  await expect(card(ana, "Single sign-on").getByRole("alert")).toContainText("This Acme ID account belongs to another member.");

  // Clear the provider's session for the wrong account.
  await ana.context().clearCookies({ name: /^_session/ });
  await continueAs(ana, "ana.lopez", "Link your account");
  await expectNotice(ana, "Your Acme ID account is linked.");
  await expect(card(ana, "Single sign-on")).toContainText("ana.lopez@acme.example");

  // The linked account now identifies her, even with an unverified address and unusually shaped claims.
  provider.overrides["ana.lopez"] = { email_verified: false, address: ["", ""], locale: { language: "es" }, groups: { sre: {} } };
  const later = await newSsoPage();
  await later.goto("/account");
  await continueAs(later, "ana.lopez");
  await expect(card(later, "Profile")).toContainText("ana@acme.example");
  expect((await rest.get("/members")).items).toHaveLength(members);

  await workFromTerminal(await newSsoPage(), "ana.lopez", server, rest);
});

/** Creates and copies a SCIM token, and returns a function that sends SCIM requests with it. */
async function connectScim(owner: Page) {
  await owner.getByRole("button", { name: "Create SCIM token" }).click();
  await owner.getByRole("button", { name: "Copy token" }).click();
  await expect(owner.getByRole("button", { name: "Copied" })).toBeVisible();
  const token = await card(owner, "Your SCIM token").locator("code.secret").first().innerText();
  return async (method: string, path: string, data?: object) => {
    const answer = await owner.request.fetch(`/scim/v2${path}`, { method, data, headers: { authorization: `Bearer ${token}` } });
    return answer.json();
  };
}

test.describe("the full provisioning workflow", () => {
  // WebAuthn doesn't work on an IP address.
  test.use({ serverOptions: { ...EMPTY, host: "localhost" } });

  test("a provisioned member approves with a passkey, and her approval stops counting when she's deactivated", async ({ page: owner, server, provider, newSsoPage, visit, axe }) => {
    await visit(owner, new URL(server.output().match(/http:\S+\/setup\/\S+/)![0]).pathname);
    await expect(owner.getByRole("combobox", { name: "Time zone" }), "the browser's time zone").toHaveValue("Europe/Berlin");
    await field(owner, "Organization").fill("Acme");
    await field(owner, "Your name").fill("Olivia");
    await field(owner, "Email address").fill(OWNER.email);
    await owner.getByLabel("Password").fill(OWNER.password);
    await owner.getByRole("button", { name: "Create organization" }).click();
    await expect(owner.getByRole("button", { name: /Account of/ })).toBeVisible();
    const scopes = ["directory.manage", "policies.manage", "requests.open", "requests.read"];
    const issued = await owner.request.post("/api/v1/tokens", { data: { name: "pipeline", scopes } });
    const rest = new Rest(server.url, (await issued.json()).secret);
    await createApiProject(rest);
    await rest.post("/teams", { name: "SRE", members: [] });

    await server.killAndRestart(provider.env);
    await visit(owner, "/settings/single-sign-on");
    const groups = card(owner, "Map a group");
    await field(groups, "Group").fill("sre");
    await choices(groups, "Teams").getByRole("checkbox", { name: "SRE" }).check();
    await groups.getByRole("button", { name: "Save group" }).click();
    await expectNotice(owner, "The group sre was saved.");
    const scim = await connectScim(owner);
    const user = await scim("POST", "/Users", { userName: "fi@acme.example", displayName: "Fi" });
    const other = await scim("POST", "/Users", { userName: "gus@acme.example", displayName: "Gus" });
    await scim("POST", "/Groups", { displayName: "sre", members: [{ value: user.id }, { value: other.id }] });
    const quorum = { minApprovals: 2, requiredTeamIds: ["SRE"] };
    await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "Production", quorum, requireStepUp: true }, { environment: "api/production" });
    const { id, number } = await rest.post("/requests", deployRequest());

    const fi = await newSsoPage();
    await addVirtualAuthenticator(fi);
    await fi.goto("/account");
    await continueAs(fi, "fi");
    await expect(fi).toHaveURL("/account");
    // This provider reports the login time only when asked for a fresh login.
    await expect(card(fi, "Second factor")).toContainText("To make a change, log in again.");
    await logInAgainAs(fi, "fi");
    await expect(fi).toHaveURL("/account#second-factor");
    await visit(fi, "/account");
    await field(fi, "Name of the passkey").fill("Laptop");
    await fi.getByRole("button", { name: "Add passkey" }).click();
    await fi.getByRole("link", { name: "I've saved my codes" }).click();
    await visit(fi, `/approvals/${id}`);
    await card(fi, "Your review").getByRole("button", { name: /^Approve #/ }).click();
    await expectNotice(fi, "1 more approval needed");
    expect((await rest.get(`/requests/${id}`)).reviews).toMatchObject([{ confirmed: "passkey" }]);
    await visit(owner, `/approvals/${id}`);
    await expect(main(owner)).toContainText("1 of 2");

    await scim("PATCH", `/Users/${user.id}`, { Operations: [{ op: "replace", value: { active: false } }] });
    await fi.goto("/approvals");
    await expect(fi).toHaveURL(/\/login/);
    await visit(owner, `/approvals/${id}`);
    await expect(main(owner)).toContainText(`#${number}`);
    await expect(main(owner)).toContainText("0 of 2");
    await visit(owner, `/settings/members/${(await rest.get("/members?q=fi@")).items[0].id}`);
    await expect(main(owner)).toContainText("Acme ID deactivated them.");
    await axe(owner);
    await visit(owner, "/audit");
    await expect(main(owner)).toContainText("removed Fi's access");
  });
});
