// `script/bench reacting`: measures time to interactive and downloaded code on a slow connection and CPU. See script/benchmarks/README.md.
import { chromium, type Browser, type Page } from "@playwright/test";
import { DEMO, startServer } from "./support/server";

const RUNS = 5;
/** 1.6 Mbps down and 750 kbps up, in bytes per second. The latency is the minimum round-trip time in milliseconds. */
const NETWORK = { offline: false, latency: 150, downloadThroughput: 200_000, uploadThroughput: 93_750 };
const CPU_SLOWDOWN = 4;
/** The time that the simulated user spends on a page before following its link. */
const READING_MS = 3000;
const ADMIN = { email: "marcus@northwind.example", password: "northwind-demo" };
/** Matches islands that aren't hydrated yet and custom elements that aren't defined yet, as in fixtures.ts. */
const NOT_HYDRATED = 'leptos-island:not(:has([data-hydrated="true"])), :not(:defined, leptos-island, leptos-children)';

/**
 * The condition that stops the clock.
 * - `awake`: all islands and custom elements are interactive.
 * - `listening`: the policy editor responds to input, through the server if the wasm hasn't loaded yet.
 * - `edited`: the preview shows an edit that was made as soon as the editor was listening.
 */
type StopCondition = "awake" | "listening" | "edited";

/** A page to measure: the page that links to it, and a selector for the link. */
interface MeasuredPage {
  name: string;
  from: string;
  link: string;
  /** The name of the menu that holds the link. */
  menu?: string;
  until: StopCondition;
}

const EDITOR = { from: "/approval-policies", link: 'a[href="/approval-policies/new"]' };

const MEASURED_PAGES: MeasuredPage[] = [
  { name: "inbox", from: "/", link: 'a[href="/approvals"]', until: "awake" },
  { name: "request", from: "/approvals", link: 'main a[href^="/approvals/"]', until: "awake" },
  { name: "audit", from: "/", link: 'a[href="/audit"]', until: "awake" },
  { name: "verify an export", from: "/audit", link: 'a[href="/audit/verify"]', menu: "Export", until: "awake" },
  { name: "new request", from: "/approvals", link: 'a[href="/requests/new"]', until: "awake" },
  { name: "new policy: takes edits", ...EDITOR, until: "listening" },
  { name: "new policy: shows an edit", ...EDITOR, until: "edited" },
  { name: "new policy: wasm runs", ...EDITOR, until: "awake" },
];

declare global {
  interface Window {
    /** Milliseconds from the start of the navigation until the stop condition is met. */
    reacting: Promise<number>;
  }
}

/** Runs in each page before its own scripts. Stops the clock at the first frame after parsing in which `until` is met. */
function startClock({ notHydratedSelector, until }: { notHydratedSelector: string; until: StopCondition }) {
  const showsEdit = (summary: Element) => summary.textContent.includes("7 approvals") && summary.checkVisibility();
  const isConditionMet = {
    awake: () => !document.querySelector(notHydratedSelector),
    listening: () => document.querySelector("server-preview:defined") !== null,
    edited: () => [...document.querySelectorAll(".preview-summary")].some(showsEdit),
  }[until];
  const edit = () => {
    const approvals = document.querySelector<HTMLInputElement>('[name="quorum.minApprovals"]');
    if (!approvals) return;
    approvals.value = "7";
    approvals.dispatchEvent(new Event("input", { bubbles: true }));
  };
  window.reacting = new Promise((resolve) => {
    // Don't poll, because Leptos hydrates when the browser is idle and polling would delay that.
    const check = () => {
      if (isConditionMet()) requestAnimationFrame(() => resolve(performance.now()));
    };
    document.addEventListener("DOMContentLoaded", () => {
      // The scripts of custom elements have run by now.
      const content = until === "edited" && { childList: true, characterData: true };
      new MutationObserver(check).observe(document, { subtree: true, attributeFilter: ["data-hydrated", "hidden"], ...content });
      if (until === "edited") requestAnimationFrame(edit);
      check();
    });
  });
}

/** Opens a page with an empty cache, no cookies and a throttled network. `time` measures a navigation with a throttled CPU. */
async function newPage(browser: Browser, baseURL: string, until: StopCondition) {
  const page = await browser.newPage({ baseURL });
  await page.addInitScript(startClock, { notHydratedSelector: NOT_HYDRATED, until });
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Network.enable");
  await devtools.send("Network.emulateNetworkConditions", NETWORK);
  const time = async (address: string, navigate: () => Promise<unknown>) => {
    // Throttle as late as possible, because Chromium keeps a core busy to do it.
    await devtools.send("Emulation.setCPUThrottlingRate", { rate: CPU_SLOWDOWN });
    await navigate();
    await page.waitForURL(address, { waitUntil: "domcontentloaded" });
    const timeout = page.waitForTimeout(30_000).then(() => Promise.reject(new Error(`${address} doesn't react`)));
    return Promise.race([page.evaluate(() => window.reacting), timeout]);
  };
  return { page, time };
}

async function logIn(page: Page) {
  await page.goto("/login");
  await page.locator("#email").fill(ADMIN.email);
  await page.locator("#password").fill(ADMIN.password);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
  await page.waitForURL(({ pathname }) => pathname !== "/login");
}

/** Returns the compressed bytes of the scripts and wasm that the page took from the network, once all its islands run. */
async function downloadedCode(page: Page) {
  await page.waitForFunction((selector) => !document.querySelector(selector), NOT_HYDRATED);
  const files = await page.evaluate(() => performance.getEntriesByType("resource").map((entry) => entry.toJSON() as PerformanceResourceTiming));
  const code = files.filter(({ name, transferSize }) => transferSize > 0 && /\.(js|wasm)(\?|$)/.test(name));
  return code.reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0);
}

/** Measures a page once by link and once with an empty cache, each in a new browser context. */
async function measure(browser: Browser, url: string, target: MeasuredPage) {
  const user = await newPage(browser, url, target.until);
  await logIn(user.page);
  await user.page.goto(target.from);
  await user.page.waitForTimeout(READING_MS);
  if (target.menu) await user.page.getByRole("button", { name: target.menu }).click();
  const link = user.page.locator(target.link).filter({ visible: true }).first();
  const address = await link.evaluate((link: HTMLAnchorElement) => link.href);
  const byLink = await user.time(address, () => link.click());
  const cookies = await user.page.context().cookies();
  const bytesByLink = await downloadedCode(user.page);
  await user.page.close();

  const fresh = await newPage(browser, url, target.until);
  await fresh.page.context().addCookies(cookies);
  const emptyCache = await fresh.time(address, () => fresh.page.goto(address, { waitUntil: "commit" }));
  const bytes = await downloadedCode(fresh.page);
  await fresh.page.close();
  return { emptyCache, byLink, bytes, bytesByLink };
}

function median(times: number[]) {
  const middle = times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)];
  return String(Math.round(middle ?? NaN));
}

function printRow(name: string, cells: string[]) {
  console.log(`| ${name.padEnd(25)} | ${cells.map((cell) => cell.padStart(18)).join(" | ")} |`);
}

async function run(browser: Browser, url: string) {
  const results = MEASURED_PAGES.map((target) => ({ target, runs: [] as Awaited<ReturnType<typeof measure>>[] }));
  // Interleave the pages, so that a load spike doesn't affect all runs of one page.
  for (let round = 0; round < RUNS; round++) {
    for (const { target, runs } of results) runs.push(await measure(browser, url, target));
  }
  console.log(`
Reacting: milliseconds from the start of a navigation until all islands and custom elements react. Medians of ${RUNS} runs at
${(NETWORK.downloadThroughput * 8) / 1e6} Mbps, with ${NETWORK.latency} ms of latency and a ${CPU_SLOWDOWN} times slower CPU.
Empty cache: logged in, but the browser has none of the site's files.
By a link: starts with an empty cache, logs in, reads the page that links there for ${READING_MS / 1000} seconds, and clicks. Counts from the click.
Bytes: the compressed scripts and wasm that the page downloads, without the worker for live updates.
The policy editor takes edits before its wasm runs. "Shows an edit" ends when the preview shows one that was made at that first moment.
`);
  printRow("page", ["ms, empty cache", "ms, by a link", "bytes, empty cache", "bytes, by a link"]);
  console.log(`|${"-".repeat(27)}|${`${"-".repeat(19)}:|`.repeat(4)}`);
  for (const { target, runs } of results) {
    printRow(target.name, (["emptyCache", "byLink", "bytes", "bytesByLink"] as const).map((key) => median(runs.map((run) => run[key]))));
  }
}

async function main() {
  const server = await startServer(DEMO);
  try {
    const browser = await chromium.launch({ executablePath: process.env.CHROMIUM || undefined, args: ["--disable-gpu"] });
    await run(browser, server.url).finally(() => browser.close());
  } finally {
    await server.stop();
  }
}

void main();
