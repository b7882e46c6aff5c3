import { defineConfig } from "@playwright/test";

// Chromium can't use its sandbox as root. The other switches disable background network traffic.
const args = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];
if (process.getuid?.() === 0) args.push("--no-sandbox");

// Most pages are too short-lived for JIT optimization to pay off. The project `pages` keeps one tab for long.
const WITHOUT_JIT = "--js-flags=--no-turbofan --no-maglev";

// script/test sets CHROMIUM. The default is the browser that Playwright downloads.
const executablePath = process.env.CHROMIUM || undefined;

// Our `--disable-features` replaces Playwright's, so keep this list in sync with playwright-core's `disabledFeatures`.
const DISABLED_BY_PLAYWRIGHT = [
  "AvoidUnnecessaryBeforeUnloadCheckSync",
  "DestroyProfileOnBrowserClose",
  "HttpsUpgrades",
  "HttpsFirstBalancedModeAutoEnable",
  "LensOverlay",
  "MediaRouter",
  "PaintHolding",
  "ThirdPartyStoragePartitioning",
  "AvoidCorsURLLoaderRestartOnRedirect",
  "OptimizationHints",
  "NetworkTimeServiceQuerying",
  "AimEnabled",
  "PreconnectToSearch",
];
// Disabling the last two features avoids a new frame for each navigation and a spare process for each context.
args.push(`--disable-features=${[...DISABLED_BY_PLAYWRIGHT, "RenderDocument", "SpareRendererForSitePerProcess"].join(",")}`);

export default defineConfig({
  testDir: "tests",
  // Some tests idle for up to a minute, so it takes three workers to keep two cores busy.
  workers: 3,
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  // Retry once in CI, so that a stalled machine doesn't fail the build. Locally, every failure counts.
  retries: process.env.CI ? 1 : 0,
  // Tests have many steps, and the machine may be busy building.
  timeout: 180_000,
  expect: { timeout: 15_000 },
  reporter: [["list"]],
  outputDir: "test-results",
  use: {
    // Tracing doubles a test's duration. Enable it with --trace=retain-on-failure.
    trace: "off",
    screenshot: "only-on-failure",
    // Disable transitions, so that contrast checks don't measure intermediate colours.
    contextOptions: { reducedMotion: "reduce" },
    locale: "en-GB",
    timezoneId: "Europe/Berlin",
    launchOptions: { executablePath, args: [...args, WITHOUT_JIT] },
  },
  // Each project is one part of script/test.
  projects: [
    { name: "hydrated", testIgnore: "pages.spec.ts", grepInvert: /@postgres/ },
    { name: "postgres", grep: /@postgres/ },
    { name: "pages", testMatch: "pages.spec.ts", use: { launchOptions: { executablePath, args } } },
    { name: "no-javascript", grep: /@also-without-script/, use: { javaScriptEnabled: false } },
  ],
});
