// What tests start from: a server, mostly of their own, and pages that may do nothing wrong.
import { test as base, expect, type BrowserContext, type BrowserContextOptions, type Page } from "@playwright/test";
import { expectAccessible } from "./support/axe";
import { Rest } from "./support/rest";
import { DEMO, FOUNDED, OWNER, OWNER_TOKEN, startServer, type Server, type Start } from "./support/server";

export { expect };

/** Somebody who is invited: whatever is not said is empty. */
export interface Newcomer {
  name: string;
  teams?: string[];
  orgRoles?: string[];
}

interface Fixtures {
  /** How the server is started; change it with `test.use({ start: … })`. */
  start: Start;
  server: Server;
  /** Whether this project runs scripts. */
  hydrated: boolean;
  /** REST by the owner's token. */
  rest: Rest;
  /** The owner's page, signed in. */
  owner: Page;
  /** Invites somebody, lets them join, and gives their page: a browser context of their own, signed in. */
  join: (who: Newcomer) => Promise<Page>;
  /** Opens a page of somebody who is not signed in, watched like the first. */
  another: (options?: BrowserContextOptions) => Promise<Page>;
  /** Waits until every island and custom element on the page reacts; at once where there is no script. */
  islands: (page: Page) => Promise<void>;
  /** Opens an address, which has to answer well, and waits for its islands. */
  visit: (page: Page, path: string) => Promise<void>;
  /** Accessibility, in light and in dark. axe itself is a script, so without JavaScript there is nothing to ask. */
  axe: (page: Page) => Promise<void>;
}

interface Shared {
  /** The demo organization, shared by the tests of a worker that only read it. */
  demo: Server;
}

export const test = base.extend<Fixtures, Shared>({
  demo: [
    async ({}, use) => {
      // Webhooks may call this machine, where nobody listens.
      const server = await startServer({ ...DEMO, env: { ...DEMO.env, COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" } });
      await use(server);
      await server.stop();
    },
    { scope: "worker" },
  ],
  start: [FOUNDED, { option: true }],
  server: async ({ start }, use, test) => {
    const server = await startServer(start);
    await use(server);
    await server.stop();
    if (test.status !== test.expectedStatus) console.log(server.output());
  },
  baseURL: async ({ server }, use) => use(server.url),
  hydrated: async ({ javaScriptEnabled }, use) => use(javaScriptEnabled !== false),
  rest: async ({ server }, use) => use(new Rest(server.url, OWNER_TOKEN)),

  context: async ({ context, server }, use) => {
    const problems = watch(context, server.url);
    await use(context);
    expect(problems, WATCHED).toEqual([]);
  },
  owner: async ({ page }, use) => {
    await signIn(page, OWNER);
    await use(page);
  },
  another: async ({ browser, server }, use) => {
    const contexts: BrowserContext[] = [];
    const problems: string[][] = [];
    await use(async (options) => {
      const context = await browser.newContext({ baseURL: server.url, ...options });
      contexts.push(context);
      problems.push(watch(context, server.url));
      return context.newPage();
    });
    for (const context of contexts) await context.close();
    expect(problems.flat(), WATCHED).toEqual([]);
  },
  join: async ({ another, rest }, use) => {
    await use(async ({ name, teams = [], orgRoles = ["member"] }) => {
      const email = `${name.toLowerCase()}@acme.example`;
      const invited = await rest.post("/invitations", { email, teams, orgRoles });
      const page = await another();
      const secret = invited.url.split("/").pop();
      const answer = await page.request.post(`/api/v1/invitations/${secret}/acceptance`, { data: { name, password: OWNER.password } });
      expect(answer.status(), await answer.text()).toBe(201);
      return page;
    });
  },

  islands: async ({ hydrated }, use) => {
    await use(async (page) => {
      if (hydrated) await expect(page.locator(ASLEEP)).toHaveCount(0);
    });
  },
  visit: async ({ islands }, use) => {
    await use(async (page, path) => {
      const answer = await page.goto(path);
      expect(answer?.status(), path).toBe(200);
      await islands(page);
    });
  },
  axe: async ({ hydrated }, use) => {
    await use(async (page) => {
      if (hydrated) await expectAccessible(page);
    });
  },
});

/** Islands without their wasm, and custom elements without their script. */
const ASLEEP = 'leptos-island:not(:has([data-hydrated="true"])), :not(:defined, leptos-island, leptos-children)';
const WATCHED = "errors, policy violations and foreign requests of the test's pages";

/** Signs a page's browser context in, without a page. */
export async function signIn(page: Page, login: { email: string; password: string; code?: string }) {
  const answer = await page.request.post("/api/v1/session", { data: login });
  expect(answer.status(), await answer.text()).toBe(201);
}

/**
 * What scripts send by themselves. The browser posts every other form, with script as without, so only journeys that send these
 * have to run without script, too.
 */
const SENT_BY_SCRIPTS = [
  "requests/foresee",
  "policies/studio",
  "policies/draw",
  "policies/compare",
  "policies/replay",
  "actions/headline",
  // Passkeys themselves need script.
  "factors/passkey-to-create",
  "factors/passkey-to-use",
];

/** Collects what no page may do: throw, break the content security policy, ask another host. */
function watch(context: BrowserContext, origin: string): string[] {
  const problems: string[] = [];
  context.on("weberror", (error) => problems.push(`page error: ${error.error().stack ?? error.error()}`));
  context.on("console", (message) => {
    const text = message.text();
    if (/content security policy|panicked at/i.test(text)) problems.push(`console: ${text}`);
  });
  context.on("request", (request) => {
    const url = request.url();
    if (!url.startsWith(`${origin}/`) && !/^(data|blob|about):/.test(url)) problems.push(`foreign request: ${url}`);
    const form = url.match(/\/forms\/([^?]+)/)?.[1];
    if (form && !request.isNavigationRequest() && !SENT_BY_SCRIPTS.includes(form)) problems.push(`a script sent the form ${form}`);
  });
  return problems;
}
