// Test fixtures: a server (usually one per test), and pages that fail the test on any script error or CSP violation.
import { appendFileSync } from "node:fs";
import { test as base, expect, type BrowserContext, type BrowserContextOptions, type Page } from "@playwright/test";
import { fileURLToPath } from "node:url";
import { expectAccessible } from "./support/axe";
import { Rest } from "./support/rest";
import { DEMO, BOOTSTRAPPED, OWNER, OWNER_TOKEN, startServer, type Server, type ServerOptions } from "./support/server";

export { expect };

const ISSUER_KEY = fileURLToPath(new URL("../service/tests/requests/credentials/first.pem", import.meta.url));

/** A member to invite. By default, they have no teams and the org role `member`. */
export interface Invitee {
  name: string;
  teams?: string[];
  orgRoles?: string[];
}

interface Fixtures {
  /** Override with `test.use({ serverOptions: … })`. */
  serverOptions: ServerOptions;
  server: Server;
  /** Whether JavaScript is enabled in this Playwright project. */
  hydrated: boolean;
  /** A REST client with the owner's token. */
  rest: Rest;
  /** The owner's page, signed in. */
  owner: Page;
  /** Invites a member and accepts the invitation. Returns their signed-in page, in a new browser context. */
  join: (invitee: Invitee) => Promise<Page>;
  /** Opens a signed-out page in a new browser context, which is checked for problems like the default one. */
  newPage: (options?: BrowserContextOptions) => Promise<Page>;
  /** Waits until every island and custom element is interactive. Returns at once without JavaScript. */
  waitForHydration: (page: Page) => Promise<void>;
  /** Opens a path, expects status 200 and waits for hydration. */
  visit: (page: Page, path: string) => Promise<void>;
  /** Checks accessibility in the light and dark themes. Does nothing without JavaScript, which axe needs. */
  axe: (page: Page) => Promise<void>;
}

interface WorkerFixtures {
  /** The demo organization, shared by the tests of a worker that only read it. */
  demo: Server;
}

export const test = base.extend<Fixtures, WorkerFixtures>({
  demo: [
    async ({}, use) => {
      // Allow webhooks to loopback addresses, where nothing listens.
      const env = { ...DEMO.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8", COUNTERSIGN_ISSUER_KEY_FILE: ISSUER_KEY };
      const server = await startServer({ ...DEMO, env });
      await use(server);
      await server.stop();
      expect(server.output()).not.toContain("panicked");
    },
    { scope: "worker" },
  ],
  serverOptions: [BOOTSTRAPPED, { option: true }],
  server: async ({ serverOptions }, use, test) => {
    const server = await startServer(serverOptions);
    await use(server);
    await server.stop();
    if (test.status !== test.expectedStatus) console.log(server.output());
    expect(server.output()).not.toContain("panicked");
  },
  baseURL: async ({ server }, use) => use(server.url),
  hydrated: async ({ javaScriptEnabled }, use) => use(javaScriptEnabled !== false),
  rest: async ({ server }, use) => use(new Rest(server.url, OWNER_TOKEN)),

  context: async ({ context, server }, use) => {
    const problems = collectPageProblems(context, server.url);
    recordSubmittedForms(context);
    await use(context);
    expect(problems, PAGE_PROBLEMS_MESSAGE).toEqual([]);
  },
  owner: async ({ page }, use) => {
    await signIn(page, OWNER);
    await use(page);
  },
  newPage: async ({ browser, server }, use) => {
    const contexts: BrowserContext[] = [];
    const problems: string[][] = [];
    await use(async (options) => {
      const context = await browser.newContext({ baseURL: server.url, ...options });
      contexts.push(context);
      problems.push(collectPageProblems(context, server.url));
      recordSubmittedForms(context);
      return context.newPage();
    });
    for (const context of contexts) await context.close();
    expect(problems.flat(), PAGE_PROBLEMS_MESSAGE).toEqual([]);
  },
  join: async ({ newPage, rest }, use) => {
    await use(async ({ name, teams = [], orgRoles = ["member"] }) => {
      const email = `${name.toLowerCase()}@acme.example`;
      const invited = await rest.post("/invitations", { email, teams, orgRoles });
      const page = await newPage();
      const secret = invited.url.split("/").pop();
      const response = await page.request.post(`/api/v1/invitations/${secret}/acceptance`, { data: { name, password: OWNER.password } });
      expect(response.status(), await response.text()).toBe(201);
      return page;
    });
  },

  waitForHydration: async ({ hydrated }, use) => {
    await use(async (page) => {
      if (hydrated) await expect(page.locator(NOT_HYDRATED)).toHaveCount(0);
    });
  },
  visit: async ({ waitForHydration }, use) => {
    await use(async (page, path) => {
      const response = await page.goto(path);
      expect(response?.status(), path).toBe(200);
      await waitForHydration(page);
    });
  },
  axe: async ({ hydrated }, use) => {
    await use(async (page) => {
      if (hydrated) await expectAccessible(page);
    });
  },
});

/** Matches islands that aren't hydrated yet and custom elements that aren't defined yet. */
const NOT_HYDRATED = 'leptos-island:not(:has([data-hydrated="true"])), :not(:defined, leptos-island, leptos-children)';
const PAGE_PROBLEMS_MESSAGE = "errors, policy violations and foreign requests of the test's pages";

/** Signs the page's browser context in through the API, without navigating. */
export async function signIn(page: Page, login: { email: string; password: string; code?: string }) {
  const response = await page.request.post("/api/v1/session", { data: login });
  expect(response.status(), await response.text()).toBe(201);
}

/**
 * The forms that scripts submit. The browser submits all other forms natively, with or without JavaScript, so only tests that use
 * these forms also need to run without it.
 */
const FORMS_SENT_BY_SCRIPTS = [
  "requests/foresee",
  "schedules/preview",
  "policies/editor-facts",
  "policies/draw",
  "policies/compare",
  "policies/replay",
  "actions/headline",
  // Passkeys themselves need script.
  "factors/passkey-to-create",
  "factors/passkey-to-use",
];

/** Collects uncaught errors, panics, hydration warnings, CSP violations, cross-origin requests and unexpected form submits by scripts. */
function collectPageProblems(context: BrowserContext, origin: string): string[] {
  const problems: string[] = [];
  context.on("weberror", (error) => problems.push(`page error: ${error.error().stack ?? error.error()}`));
  context.on("console", (message) => {
    const text = message.text();
    if (/content security policy|panicked at|hydrat/i.test(text)) problems.push(`console: ${text}`);
  });
  context.on("request", (request) => {
    const url = request.url();
    if (!url.startsWith(`${origin}/`) && !/^(data|blob|about):/.test(url)) problems.push(`foreign request: ${url}`);
    const form = url.match(/\/forms\/([^?]+)/)?.[1];
    if (form && !request.isNavigationRequest() && !FORMS_SENT_BY_SCRIPTS.includes(form)) problems.push(`a script sent the form ${form}`);
  });
  return problems;
}

/** Records the paths that pages post to, for `script/test coverage`. */
function recordSubmittedForms(context: BrowserContext) {
  const folder = process.env.TEST_RECORDS;
  if (!folder) return;
  context.on("request", (request) => {
    if (request.method() === "POST") appendFileSync(`${folder}/forms`, `${new URL(request.url()).pathname}\n`);
  });
}
