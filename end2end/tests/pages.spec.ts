// Checks every page of the demo organization for structure, accessibility and overflow, and the pages that form tests saved.
import { readFileSync, readdirSync } from "node:fs";
import type { Page } from "@playwright/test";
import { expect, signIn, test as base } from "../fixtures";
import { expectAccessible } from "../support/axe";
import { addLongTexts } from "../support/long-texts";
import { openStaticTab, showHtml } from "../support/static-tab";

const test = base.extend<object, { longTexts: void }>({
  longTexts: [async ({ demo }, use) => use(await addLongTexts(demo.url)), { scope: "worker", auto: true }],
  server: async ({ demo }, use) => use(demo),
});

const PHONE = { width: 390, height: 844 };
const UNKNOWN_ID = "0193a5f0-0000-7000-8000-000000000000";
const STATES = ["pending", "approved", "executing", "succeeded", "failed", "rejected", "cancelled", "expired"];

/** Routes that this file skips: signed-out and single-use pages, which other files test. */
const ROUTES_TESTED_ELSEWHERE = [
  "/",
  "/login",
  "/login/command",
  "/login/forgot-password",
  "/login/reset-password/:secret",
  "/login/link/:secret",
  "/account/email/:secret",
  "/account/slack/:secret",
  "/account/recovery-codes",
  "/setup/:secret",
  "/invitations/:secret",
  // It needs a key for tokens, which the demo lacks. The tests of forms save it for axe.
  "/settings/actions/:key/credentials",
];

/** An item of any REST list. */
interface ListItem {
  id: string;
  project: { id: string };
  cluster?: { id: string };
  version: number;
}

/** Returns the paths for each area of the site: its lists, and one item of each kind and state. */
const AREAS: Record<string, (page: Page) => Promise<string[]>> = {
  requests: async (page) => {
    const firstIdInState = async (state: string) => (await listItems(page, `/requests?status=${state}&limit=1`))[0]?.id;
    const requests = (await Promise.all(STATES.map(firstIdInState))).filter(Boolean);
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
      ...[requests[0], requests[3]].map((id) => `/approvals/${id}/break-glass`),
      "/approvals?view=pending&type=cluster&requester=me&stale=true&order=risk",
      "/approvals/bulk",
      `/approvals/bulk?request=${requests[0]}`,
      `/approvals/bulk?${requests.map((id) => `request=${id}`).join("&")}`,
      "/approvals/restore",
      "/requests/new",
      "/requests/access",
      `/requests/new?from=${requests[3]}`,
      "/notifications",
      "/notifications?unread=true",
      "/notifications/alerts",
      "/break-glass",
      "/break-glass/start",
      "/break-glass/record",
      ...(await listItems(page, "/break-glass-sessions")).map((session) => `/break-glass/${session.id}`),
      `/break-glass/${(await listItems(page, "/break-glass-sessions"))[0]?.id}/add`,
      "/audit",
      "/audit?kind=request.rejected",
      "/audit/verify",
      "/audit/report",
      "/insights",
      "/insights?period=quarter",
      "/insights?period=week&until=2020-01-31",
      "/insights/requests",
      "/insights/requests?atLeast=60",
      "/insights/requests?expired=true",
    ];
  },
  "policies and resources": async (page) => {
    const policies = await listItems(page, "/approval-policies");
    const environment = (await listItems(page, "/environments")).find((one) => one.cluster);
    const organization = await (await page.request.get("/api/v1/organization")).json();
    const [request] = await listItems(page, "/requests?limit=1");
    const [schedule] = await listItems(page, "/schedules");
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
      "/schedules",
      "/schedules/new",
      `/schedules/${schedule?.id}`,
      `/schedules/${schedule?.id}/edit`,
      "/calendar",
      "/simulator",
      "/simulator?action=release.deploy&actor=nobody&by=nobody&verdict=approve",
      `/simulator?action=release.deploy&environment=${environment?.id}&by=priya@northwind.example&verdict=approve`,
      `/simulator?policy=${policies[0]?.id}`,
      `/simulator?request=${request?.id}`,
      "/environments",
      "/environments?action=release.deploy",
      "/environments/bind?gaps=true",
      `/resources/organization/${organization.id}`,
      `/resources/project/${environment?.project.id}`,
      `/resources/environment/${environment?.id}`,
      `/resources/environment/${environment?.id}/calendar`,
      `/resources/cluster/${environment?.cluster?.id}`,
    ];
  },
  settings: async (page) => {
    const lists = ["members", "teams", "org-roles", "projects", "clusters", "environments"];
    const detailPaths = await Promise.all(lists.map(async (list) => `/settings/${list}/${(await listItems(page, `/${list}?limit=1`))[0]?.id}`));
    const forms = ["teams", "org-roles", "projects", "clusters", "tokens", "service-accounts", "webhooks"].map((list) => `/settings/${list}/new`);
    return [
      "/account",
      "/account/authenticator",
      "/settings",
      ...["members", "members?invite=people", "teams", "org-roles", "single-sign-on", "projects/import", "clusters", "actions"].map((list) => `/settings/${list}`),
      "/settings/actions/release.deploy",
      "/settings/new-action",
      ...["tokens", "service-accounts", "slack", "webhooks", "email", "organization"].map((list) => `/settings/${list}`),
      ...detailPaths,
      `${detailPaths[0]}/deactivate`,
      `${detailPaths[4]}/gate`,
      ...forms,
      "/settings/webhooks/new?preset=security",
      "/settings/webhooks/new?preset=teams",
      "/settings/slack?transport=http",
      ...(await createWebhookPaths(page)),
      ...(await createServiceAccountPaths(page)),
      "/settings/service-accounts/ids",
      "/settings/service-accounts/reruns",
    ];
  },
  documentation: async (page) => {
    const contents = await (await page.request.get("/docs")).text();
    const pages = new Set([...contents.matchAll(/href="(\/docs\/[a-z-]+)"/g)].map(([, path]) => path ?? ""));
    return ["/docs", "/docs/search?q=policy", "/docs/search?q=xylophone", ...pages];
  },
};

async function listItems(page: Page, path: string): Promise<ListItem[]> {
  return (await (await page.request.get(`/api/v1${path}`)).json()).items;
}

/** Creates an unreachable webhook and a test delivery, and returns their paths. Without permission, uses an unknown id. */
async function createWebhookPaths(page: Page): Promise<string[]> {
  const data = { name: "Nobody listens", url: "http://127.0.0.1:9/", events: ["*"] };
  const made = await page.request.post("/api/v1/webhooks", { data });
  const id = made.ok() ? (await made.json()).webhook.id : UNKNOWN_ID;
  const sent = await page.request.post(`/api/v1/webhooks/${id}/test`);
  const delivery = sent.ok() ? (await sent.json()).id : UNKNOWN_ID;
  return ["", "?state=dead", `/deliveries/${delivery}`].map((rest) => `/settings/webhooks/${id}${rest}`);
}

/** Creates a service account with a token and a trusted pipeline, and returns the paths of its pages. */
async function createServiceAccountPaths(page: Page): Promise<string[]> {
  const data = { name: `Deployments ${Date.now()}`, scopes: ["requests.open"] };
  const made = await page.request.post("/api/v1/service-accounts", { data });
  const id = made.ok() ? (await made.json()).id : UNKNOWN_ID;
  await page.request.post(`/api/v1/service-accounts/${id}/tokens`, { data: { name: "runner" } });
  const trusted = await page.request.post(`/api/v1/service-accounts/${id}/pipelines`, { data: { host: "github", repository: "acme/shop" } });
  const pipeline = trusted.ok() ? (await trusted.json()).id : UNKNOWN_ID;
  return ["", "/credentials", `/pipelines/${pipeline}`].map((rest) => `/settings/service-accounts/${id}${rest}`);
}

const signInAs = (page: Page, person: string) => signIn(page, { email: `${person}@northwind.example`, password: "northwind-demo" });

/** Measures at the top and at the bottom, because styles can depend on the scroll position. */
async function horizontalOverflow(page: Page): Promise<number> {
  const found = [];
  for (const top of [1e6, 0]) {
    await page.evaluate((top) => scrollTo({ top, behavior: "instant" }), top);
    // Without JavaScript, a page has no animation frames to wait for. A screenshot makes it draw one.
    await page.screenshot({ clip: { x: 0, y: 0, width: 1, height: 1 } });
    found.push(await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth));
  }
  return Math.max(...found);
}

/** Expects a title and exactly one `h1`. */
function expectHeadings(path: string, html: string) {
  expect.soft(html, `${path}: its title`).toMatch(/<title>[^<]+<\/title>/);
  expect.soft(html.match(/<h1[\s>]/g), `${path}: one h1`).toHaveLength(1);
}

/** Returns whether a page's content has an island or a custom element. */
const isScripted = (html: string) => /<main[^]*<[a-z]+-[a-z-]+[\s>][^]*<\/main>/.test(html);

for (const [area, addresses] of Object.entries(AREAS)) {
  test(`${area}: every page has a title and heading, is accessible and fits a phone`, async ({ page, newPage, visit }) => {
    test.slow();
    const staticTab = await openStaticTab(await newPage());
    const scriptless = await newPage({ javaScriptEnabled: false, viewport: PHONE });
    for (const one of [page, scriptless]) await signInAs(one, "olivia");
    for (const path of await addresses(page)) {
      await test.step(path, async () => {
        const response = await page.request.get(path);
        expect(response.status(), path).toBe(200);
        const html = await response.text();
        const tab = isScripted(html) ? page : staticTab;
        await tab.setViewportSize(PHONE);
        if (tab === staticTab) await showHtml(tab, html);
        else await visit(tab, path);
        await expect.soft(tab.getByRole("heading", { level: 1 }), `${path}: one h1`).toHaveCount(1);
        expect.soft(await tab.title(), `${path}: its title`).not.toBe("");
        expect.soft(await horizontalOverflow(tab), `${path}: pixels beyond the right edge`).toBeLessThanOrEqual(0);
        // Make the viewport as tall as the page, so that sticky bottom bars cover nothing.
        await tab.setViewportSize({ ...PHONE, height: Math.max(PHONE.height, await tab.evaluate(() => document.documentElement.scrollHeight)) });
        await expectAccessible(tab, path);

        // Only islands and custom elements differ without JavaScript.
        if (tab === staticTab) return;
        expect((await scriptless.goto(path))?.status(), `${path} without JavaScript`).toBe(200);
        await expect.soft(scriptless.getByRole("heading", { level: 1 }), `${path} without JavaScript: one h1`).toHaveCount(1);
        expect.soft(await horizontalOverflow(scriptless), `${path} without JavaScript: pixels beyond the right edge`).toBeLessThanOrEqual(0);
      });
    }
  });
}

/** Shows each page that server/tests/forms saved for this kind of check. Of those with the same key, shows one. */
async function forEachSavedPage(tab: Page, kind: "axe" | "use", check: (file: string) => Promise<void>) {
  const folder = process.env.TEST_RECORDS ?? "";
  const saved = readdirSync(folder).filter((file) => file.endsWith(`.${kind}.html`));
  const byKey = new Map(saved.sort().map((file) => [file.match(/\.key-\w+/)?.[0] ?? file, file]));
  const files = [...byKey.values()];
  expect(files.length).toBeGreaterThan(0);
  test.setTimeout(test.info().timeout + files.length * 10_000);
  await openStaticTab(tab);
  for (const file of files) {
    await test.step(file, async () => {
      await showHtml(tab, readFileSync(`${folder}/${file}`, "utf8"));
      await check(file);
    });
  }
}

test("the pages that form tests saved are accessible", async ({ page }) => {
  await forEachSavedPage(page, "axe", (file) => expectAccessible(page, file));
});

test("no style hides or covers what form tests used", async ({ newPage }) => {
  const tab = await newPage({ javaScriptEnabled: false });
  await forEachSavedPage(tab, "use", async (file) => {
    expect.soft(await tab.evaluate(findObstacle), file).toBeUndefined();
  });
});

/** Says why a click on the marked element wouldn't reach it. Runs in the page. */
function findObstacle(): string | undefined {
  const used = document.querySelector("[data-used]");
  const target = used?.closest("label") ?? used;
  target?.scrollIntoView({ block: "center", inline: "center", behavior: "instant" });
  const box = target?.getClientRects()[0];
  if (!box) return "hidden";
  const onTop = document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
  return target.contains(onTop) ? undefined : `covered by ${onTop?.outerHTML.slice(0, 200)}`;
}

// The owner sees the most. Other members differ only in which pages are forbidden and which requests they can decide.
for (const person of ["priya", "ruth"]) {
  test(`${person} gets a well-formed page or a well-formed 403 for every path`, async ({ page, visit, axe }) => {
    test.slow();
    await signInAs(page, person);
    /** One path for each distinct 403 page. */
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
      expect.soft(await horizontalOverflow(page), `${path}: pixels beyond the right edge`).toBeLessThanOrEqual(0);
    }
    expect(refused.size).toBeGreaterThan(0);
    for (const path of refused.values()) {
      await page.goto(path);
      expect.soft(await horizontalOverflow(page), `${path}: pixels beyond the right edge`).toBeLessThanOrEqual(0);
      await axe(page);
    }
  });
}

test("the areas above cover every route", async ({ page }) => {
  await signInAs(page, "olivia");
  const visited = (await Promise.all(Object.values(AREAS).map((addresses) => addresses(page)))).flat();
  const routes = [...readFileSync("../app/src/routes.rs", "utf8").matchAll(/path!\("(.*?)"\)/g)].map(([, path]) => path ?? "");
  expect(routes.length).toBeGreaterThan(10);
  const missing = routes.filter((route) => {
    const address = new RegExp(`^${route.replace(/:\w+/g, "[^/?]+")}(\\?.*)?$`);
    return !ROUTES_TESTED_ELSEWHERE.includes(route) && !visited.some((path) => address.test(path));
  });
  expect(missing).toEqual([]);
});

test("the demo's logins are one click away", async ({ page, visit, axe }) => {
  await visit(page, "/login");
  await axe(page);
  await page.getByRole("button", { name: "Log in as olivia@northwind.example" }).click();
  await expect(page).toHaveURL("/");
});

test("pages are accessible and don't overflow on a large screen", async ({ page, visit, axe }) => {
  await signInAs(page, "olivia");
  await page.setViewportSize({ width: 1440, height: 900 });
  const [request] = await listItems(page, "/requests?status=pending&limit=1");
  for (const path of ["/approvals?view=pending", `/approvals/${request?.id}`, "/approval-policies", "/audit", "/settings/members"]) {
    await visit(page, path);
    expect(await horizontalOverflow(page), path).toBeLessThanOrEqual(0);
    await axe(page);
  }
});

test("the API reference is accessible and can be filtered", async ({ page, newPage, axe }) => {
  test.slow();
  expect((await page.goto("/api/docs"))?.status()).toBe(200);
  await expect(page.getByRole("heading", { level: 1 })).toBeVisible();
  await axe(page);
  const operations = page.locator(".operation:visible");
  const all = await operations.count();
  const find = page.getByRole("searchbox", { name: "Find operations" });
  const scriptless = await newPage({ javaScriptEnabled: false });
  await scriptless.goto("/api/docs");
  await expect(scriptless.getByRole("heading", { level: 1 })).toBeVisible();
  await expect(scriptless.getByRole("searchbox", { name: "Find operations" })).toBeHidden();
  await find.fill("post /requests/{id}/claim");
  await expect(operations).toHaveCount(1);
  await expect(page.getByRole("status")).toHaveText(`1 of ${all} operations`);
  await axe(page);
  // The filter also matches group names.
  await find.fill("put notifications email turn");
  await expect(operations).toHaveCount(1);
  await expect(operations).toContainText("/notification-preferences");
  await find.fill("zzz");
  await expect(page.getByRole("status")).toHaveText(`0 of ${all} operations`);
  await expect(page.getByRole("heading", { level: 2 })).toHaveCount(0);
  await axe(page);
  await find.fill("post /requests/{id}/claim");
  await expect(page.getByRole("heading", { level: 2, name: "Schemas" })).toBeVisible();
  // The filter survives a reload, and nothing is clipped on a phone.
  await page.setViewportSize({ width: 390, height: 844 });
  await page.reload();
  await expect(operations).toHaveCount(1);
  await find.fill("");
  await expect(operations).toHaveCount(all);
  expect(await horizontalOverflow(page)).toBeLessThanOrEqual(0);
  const cut = await page.locator("th, td, h3, nav a").evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth + 1).length);
  expect(cut).toBe(0);
});
