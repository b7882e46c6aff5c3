// `script/pictures`: takes the manual's pictures from the demo, and saves them in the folder that the argument names.
import { chromium, type Page } from "@playwright/test";
import { join } from "node:path";
import { DEMO, startServer } from "./support/server";

const PASSWORD = "northwind-demo";
/** Matches islands that aren't hydrated yet, as in fixtures.ts. */
const NOT_HYDRATED = 'leptos-island:not(:has([data-hydrated="true"]))';

interface Picture {
  file: string;
  /** The local part of the member's email address. */
  member: string;
  path: string;
  /** Leads from `path` to what the picture shows. */
  open?: (page: Page) => Promise<unknown>;
}

const PICTURES: Picture[] = [
  { file: "approvals.png", member: "priya", path: "/approvals", open: (page) => page.locator("#inbox .row").filter({ hasText: "1.5.0" }).first().getByRole("link").first().click() },
  {
    file: "dangers.png",
    member: "priya",
    path: "/approvals",
    open: (page) => page.locator("#inbox .row").filter({ hasText: "Terraform" }).first().getByRole("link").first().click(),
  },
  {
    file: "policy-editor.png",
    member: "marcus",
    path: "/approval-policies",
    open: async (page) => {
      await page.getByRole("link", { name: "Production Deploy Gate", exact: true }).click();
      await page.getByRole("main").getByRole("link", { name: "Edit", exact: true }).click();
      await page.locator("#preview").getByRole("button", { name: "Preview" }).waitFor({ state: "hidden" });
    },
  },
  { file: "environments.png", member: "marcus", path: "/environments" },
  { file: "break-glass.png", member: "ruth", path: "/break-glass" },
  { file: "audit.png", member: "ruth", path: "/audit", open: verifyLog },
  { file: "insights.png", member: "ruth", path: "/insights" },
  // Last, because it changes the demo.
  { file: "gate.png", member: "marcus", path: "/", open: openGate },
];

async function verifyLog(page: Page) {
  const verified = page.waitForResponse((response) => response.request().method() === "POST");
  const intact = page.locator(".audit-intact > summary");
  if (await intact.count()) await intact.click();
  await page.getByRole("button", { name: "Verify now" }).click();
  await verified;
  await page.waitForLoadState();
  await page.goto("/audit?prominent=true");
}

async function openGate(page: Page) {
  const cluster = "/api/v1/clusters/eu-1";
  const namespaces = { api: "api/production", "api-staging": "api/staging", checkout: "checkout/production" };
  await page.request.patch(`${cluster}/gate?reason=Setup`, { data: { namespaces }, failOnStatusCode: true });
  const { id } = await (await page.request.get(cluster, { failOnStatusCode: true })).json();
  await page.goto(`/settings/clusters/${id}/gate`);
}

async function main(folder: string) {
  const server = await startServer(DEMO);
  try {
    // With hinting, Chromium on Linux rounds the width of each letter, and some words run together.
    const args = ["--disable-gpu", "--font-render-hinting=none"];
    const browser = await chromium.launch({ executablePath: process.env.CHROMIUM || undefined, args });
    for (const { file, member, path, open } of PICTURES) {
      const page = await browser.newPage({ baseURL: server.url, viewport: { width: 1440, height: 900 }, reducedMotion: "reduce" });
      await page.request.post("/api/v1/session", { data: { email: `${member}@northwind.example`, password: PASSWORD } });
      await page.goto(path);
      await open?.(page);
      await page.waitForLoadState();
      await page.waitForFunction((selector) => !document.querySelector(selector), NOT_HYDRATED);
      await page.evaluate(() => document.fonts.ready);
      await page.mouse.move(0, 0);
      await page.screenshot({ path: join(folder, file) });
      await page.close();
    }
    await browser.close();
  } finally {
    await server.stop();
  }
}

void main(process.argv[2] ?? ".");
