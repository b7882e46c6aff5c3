// Every page of the demo organization, as those see it who use it.
import { readFileSync } from "node:fs";
import type { Page } from "@playwright/test";
import { expect, signIn, test as base } from "../fixtures";

const test = base.extend({ server: async ({ demo }, use) => use(demo) });

const PHONE = { width: 390, height: 844 };
/** The id of nothing. */
const NOTHING = "0193a5f0-0000-7000-8000-000000000000";
const STATES = ["pending", "approved", "executing", "succeeded", "failed", "rejected", "cancelled", "expired"];

/** Pages of those who are not signed in, and those that are there only once; other files look at them. */
const OUTSIDE = [
  "/",
  "/login",
  "/login/forgot-password",
  "/login/reset-password/:secret",
  "/login/link/:secret",
  "/account/email/:secret",
  "/account/recovery-codes",
  "/setup/:secret",
  "/invitations/:secret",
];

/** One thing of a kind, as REST tells of it. */
interface Thing {
  id: string;
  project: { id: string };
  cluster?: { id: string };
  version: number;
}

/** The addresses of an area of the site: its lists, and one thing of each kind and state. */
const AREAS: Record<string, (page: Page) => Promise<string[]>> = {
  requests: async (page) => {
    const of = async (state: string) => (await some(page, `/requests?status=${state}&limit=1`))[0]?.id;
    const requests = (await Promise.all(STATES.map(of))).filter(Boolean);
    expect(requests, "one request in each state").toHaveLength(STATES.length);
    return [
      "/",
      "/search",
      "/search?q=deploy",
      "/search?q=nothing+like+it",
      "/approvals",
      ...["others", "pending", "mine", "decided", "decided&q=nothing+like+it"].map((view) => `/approvals?view=${view}`),
      ...requests.map((id) => `/approvals/${id}`),
      `/approvals/${requests[3]}?diff=split`,
      "/approvals?view=pending&type=cluster&requester=me&stale=true&order=risk",
      "/approvals/bulk",
      `/approvals/bulk?request=${requests[0]}`,
      `/approvals/bulk?${requests.map((id) => `request=${id}`).join("&")}`,
      "/requests/new",
      `/requests/new?from=${requests[3]}`,
      "/notifications",
      "/notifications?unread=true",
      "/notifications/alerts",
      "/break-glass",
      "/break-glass/start",
      ...(await some(page, "/break-glass-sessions")).map((session) => `/break-glass/${session.id}`),
      "/audit",
      "/audit?kind=request.rejected",
      "/insights",
      "/insights?period=quarter",
      "/insights?period=week&until=2020-01-31",
      "/insights/requests",
      "/insights/requests?atLeast=60",
      "/insights/requests?expired=true",
    ];
  },
  "policies and resources": async (page) => {
    const policies = await some(page, "/approval-policies");
    const environment = (await some(page, "/environments")).find((one) => one.cluster);
    const organization = await (await page.request.get("/api/v1/organization")).json();
    const [request] = await some(page, "/requests?limit=1");
    const changed = policies.reduce((most, one) => (one.version > most.version ? one : most));
    return [
      "/approval-policies",
      "/approval-policies?archived=true",
      "/approval-policies/new",
      "/approval-policies/new?preset=off-hours-change-gate",
      ...policies.map((policy) => `/approval-policies/${policy.id}`),
      `/approval-policies/${policies[0]?.id}/edit`,
      `/approval-policies/${policies[0]?.id}/versions`,
      `/approval-policies/${changed.id}/versions?from=1&to=${changed.version}`,
      `/approval-policies/${policies[0]?.id}/replay`,
      `/approval-policies/${policies[0]?.id}/replay?days=365&observed=true`,
      "/simulator",
      "/simulator?action=release.deploy&actor=nobody&by=nobody&verdict=approve",
      `/simulator?action=release.deploy&environment=${environment?.id}&by=priya@northwind.example&verdict=approve`,
      `/simulator?policy=${policies[0]?.id}`,
      `/simulator?request=${request?.id}`,
      `/resources/organization/${organization.id}`,
      `/resources/project/${environment?.project.id}`,
      `/resources/environment/${environment?.id}`,
      `/resources/cluster/${environment?.cluster?.id}`,
    ];
  },
  settings: async (page) => {
    const lists = ["members", "teams", "org-roles", "projects", "clusters", "environments"];
    const things = await Promise.all(lists.map(async (list) => `/settings/${list}/${(await some(page, `/${list}?limit=1`))[0]?.id}`));
    const forms = ["teams", "org-roles", "projects", "clusters", "tokens", "service-accounts", "webhooks"].map((list) => `/settings/${list}/new`);
    return [
      "/account",
      "/account/authenticator",
      "/settings",
      ...["members", "invitations", "teams", "org-roles", "single-sign-on", "projects", "clusters", "actions"].map((list) => `/settings/${list}`),
      "/settings/actions/release.deploy",
      "/settings/new-action",
      ...["tokens", "service-accounts", "webhooks", "email", "organization"].map((list) => `/settings/${list}`),
      ...things,
      `${things[0]}/deactivate`,
      ...forms,
      "/settings/webhooks/new?preset=security",
      ...(await webhook(page)),
      await serviceAccount(page),
      "/settings/service-accounts/ids",
    ];
  },
  documentation: async (page) => {
    const contents = await (await page.request.get("/docs")).text();
    const pages = new Set([...contents.matchAll(/href="(\/docs\/[a-z-]+)"/g)].map(([, path]) => path ?? ""));
    return ["/docs", "/docs/search?q=policy", "/docs/search?q=xylophone", ...pages];
  },
};

async function some(page: Page, path: string): Promise<Thing[]> {
  return (await (await page.request.get(`/api/v1${path}`)).json()).items;
}

/** A webhook whose receiver is down, and what became of a test; those who may make none find these addresses closed. */
async function webhook(page: Page): Promise<string[]> {
  const data = { name: "Nobody listens", url: "http://127.0.0.1:9/", events: ["*"] };
  const made = await page.request.post("/api/v1/webhooks", { data });
  const id = made.ok() ? (await made.json()).webhook.id : NOTHING;
  const sent = await page.request.post(`/api/v1/webhooks/${id}/test`);
  const delivery = sent.ok() ? (await sent.json()).id : NOTHING;
  return ["", "?state=dead", `/deliveries/${delivery}`].map((rest) => `/settings/webhooks/${id}${rest}`);
}

/** A service account with a token and a trusted pipeline. */
async function serviceAccount(page: Page): Promise<string> {
  const data = { name: `Deployments ${Date.now()}`, scopes: ["requests.open"] };
  const made = await page.request.post("/api/v1/service-accounts", { data });
  const id = made.ok() ? (await made.json()).id : NOTHING;
  await page.request.post(`/api/v1/service-accounts/${id}/tokens`, { data: { name: "runner" } });
  await page.request.post(`/api/v1/service-accounts/${id}/pipelines`, { data: { host: "github", repository: "acme/shop" } });
  return `/settings/service-accounts/${id}`;
}

const signInAs = (page: Page, person: string) => signIn(page, { email: `${person}@northwind.example`, password: "northwind-demo" });
const beyondTheEdge = (page: Page) => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);

/** An HTML document has a title and one `h1`. */
function expectHeadings(path: string, html: string) {
  expect.soft(html, `${path}: its title`).toMatch(/<title>[^<]+<\/title>/);
  expect.soft(html.match(/<h1[\s>]/g), `${path}: one h1`).toHaveLength(1);
}

for (const [area, addresses] of Object.entries(AREAS)) {
  test(`${area}: every page is whole, sound and narrow enough`, async ({ page, another, visit, axe }) => {
    test.slow();
    const scriptless = await another({ javaScriptEnabled: false, viewport: PHONE });
    for (const one of [page, scriptless]) await signInAs(one, "olivia");
    for (const path of await addresses(page)) {
      await test.step(path, async () => {
        await page.setViewportSize(PHONE);
        await visit(page, path);
        await expect.soft(page.getByRole("heading", { level: 1 }), `${path}: one h1`).toHaveCount(1);
        expect.soft(await page.title(), `${path}: its title`).not.toBe("");
        expect.soft(await beyondTheEdge(page), `${path}: pixels beyond the right edge`).toBeLessThanOrEqual(0);
        // What sticks to the bottom of the screen covers nothing on a screen as high as the page.
        await page.setViewportSize({ ...PHONE, height: Math.max(PHONE.height, await page.evaluate(() => document.documentElement.scrollHeight)) });
        await axe(page);

        // Only islands and custom elements differ without JavaScript.
        const differs = await page.locator("main *").evaluateAll((all) => all.some(({ localName }) => localName.includes("-")));
        if (!differs) return;
        expect((await scriptless.goto(path))?.status(), `${path} without JavaScript`).toBe(200);
        await expect.soft(scriptless.getByRole("heading", { level: 1 }), `${path} without JavaScript: one h1`).toHaveCount(1);
        expect.soft(await beyondTheEdge(scriptless), `${path} without JavaScript: pixels beyond the right edge`).toBeLessThanOrEqual(0);
      });
    }
  });
}

// The owner sees the most. What others see differs in what they are refused, and in what they can decide.
for (const person of ["priya", "ruth"]) {
  test(`${person} finds every page whole, or is refused on one that is`, async ({ page, visit, axe }) => {
    test.slow();
    await signInAs(page, person);
    /** One page for each reason. */
    const refused = new Map<string, string>();
    const decidable: string[] = [];
    for (const path of (await Promise.all(Object.values(AREAS).map((addresses) => addresses(page)))).flat()) {
      const answer = await page.request.get(path);
      expect([200, 403], `${path}: ${answer.status()}`).toContain(answer.status());
      const html = await answer.text();
      expectHeadings(path, html);
      if (answer.status() === 403) refused.set(html.match(/<main[^]*<\/main>/)![0], path);
      else if (/^\/(approvals|break-glass)/.test(path)) decidable.push(path);
    }
    await page.setViewportSize(PHONE);
    for (const path of decidable) {
      await visit(page, path);
      expect.soft(await beyondTheEdge(page), `${path}: pixels beyond the right edge`).toBeLessThanOrEqual(0);
    }
    expect(refused.size).toBeGreaterThan(0);
    for (const path of refused.values()) {
      await page.goto(path);
      expect.soft(await beyondTheEdge(page), `${path}: pixels beyond the right edge`).toBeLessThanOrEqual(0);
      await axe(page);
    }
  });
}

test("the areas above leave out no page of the site map", async ({ page }) => {
  await signInAs(page, "olivia");
  const visited = (await Promise.all(Object.values(AREAS).map((addresses) => addresses(page)))).flat();
  const routes = [...readFileSync("../app/src/routes.rs", "utf8").matchAll(/path!\("(.*?)"\)/g)].map(([, path]) => path ?? "");
  expect(routes.length).toBeGreaterThan(10);
  const missing = routes.filter((route) => {
    const address = new RegExp(`^${route.replace(/:\w+/g, "[^/?]+")}(\\?.*)?$`);
    return !OUTSIDE.includes(route) && !visited.some((path) => address.test(path));
  });
  expect(missing).toEqual([]);
});

test("the demo's logins are one click away", async ({ page, visit, axe }) => {
  await visit(page, "/login");
  await axe(page);
  await page.getByRole("button", { name: "Log in as olivia@northwind.example" }).click();
  await expect(page).toHaveURL("/");
});

test("on a large screen the pages are as sound", async ({ page, visit, axe }) => {
  await signInAs(page, "olivia");
  await page.setViewportSize({ width: 1440, height: 900 });
  const [request] = await some(page, "/requests?status=pending&limit=1");
  for (const path of ["/approvals?view=pending", `/approvals/${request?.id}`, "/approval-policies", "/audit", "/settings/members"]) {
    await visit(page, path);
    expect(await beyondTheEdge(page), path).toBeLessThanOrEqual(0);
    await axe(page);
  }
});

test("the interface for machines is described on a page of its own, which can be narrowed", async ({ page, another, axe }) => {
  expect((await page.goto("/api/docs"))?.status()).toBe(200);
  await expect(page.getByRole("heading", { level: 1 })).toBeVisible();
  await axe(page);
  const operations = page.locator(".operation:visible");
  const all = await operations.count();
  const find = page.getByRole("searchbox", { name: "Find operations" });
  const scriptless = await another({ javaScriptEnabled: false });
  await scriptless.goto("/api/docs");
  await expect(scriptless.getByRole("heading", { level: 1 })).toBeVisible();
  await expect(scriptless.getByRole("searchbox", { name: "Find operations" })).toBeHidden();
  await find.fill("post /requests/{id}/claim");
  await expect(operations).toHaveCount(1);
  await expect(page.getByRole("status")).toHaveText(`1 of ${all} operations`);
  await axe(page);
  // The name of the group counts, too.
  await find.fill("put notifications email turn");
  await expect(operations).toHaveCount(1);
  await expect(operations).toContainText("/notification-preferences");
  await find.fill("zzz");
  await expect(page.getByRole("status")).toHaveText(`0 of ${all} operations`);
  await expect(page.getByRole("heading", { level: 2 })).toHaveCount(0);
  await axe(page);
  await find.fill("post /requests/{id}/claim");
  await expect(page.getByRole("heading", { level: 2, name: "Schemas" })).toBeVisible();
  // What is found has an address, and no part of it is cut on a phone.
  await page.setViewportSize({ width: 390, height: 844 });
  await page.reload();
  await expect(operations).toHaveCount(1);
  await find.fill("");
  await expect(operations).toHaveCount(all);
  expect(await beyondTheEdge(page)).toBeLessThanOrEqual(0);
  const cut = await page.locator("th, td, h3, nav a").evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth + 1).length);
  expect(cut).toBe(0);
});
