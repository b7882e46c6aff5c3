import { defineConfig } from "@playwright/test";

// Chromium refuses its own sandbox as root; the other switches keep it from talking to anyone.
const args = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"];
if (process.getuid?.() === 0) args.push("--no-sandbox");

// Pages are gone before optimizing their scripts pays off.
args.push("--js-flags=--no-turbofan --no-maglev");

// This switch replaces Playwright's, so compare the list with `disabledFeatures` in playwright-core when you update it.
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
// Saves a new frame for each page, and a spare process for each context.
args.push(`--disable-features=${[...DISABLED_BY_PLAYWRIGHT, "RenderDocument", "SpareRendererForSitePerProcess"].join(",")}`);

export default defineConfig({
  testDir: "tests",
  // Some tests wait for deadlines of up to a minute, so three keep two cores busy.
  workers: 3,
  fullyParallel: true,
  forbidOnly: Boolean(process.env.CI),
  // A gate must not fall for a machine that stuttered once; at a desk every failure counts.
  retries: process.env.CI ? 1 : 0,
  // Journeys have many steps, and the machine may be busy building.
  timeout: 180_000,
  expect: { timeout: 15_000 },
  reporter: [["list"]],
  outputDir: "test-results",
  use: {
    // Recording a trace of every test doubles its time: ask for one with --trace=retain-on-failure.
    trace: "off",
    screenshot: "only-on-failure",
    // Colours in the middle of a transition are nobody's to measure.
    contextOptions: { reducedMotion: "reduce" },
    locale: "en-GB",
    timezoneId: "Europe/Berlin",
    // script/test says which browser. Without, it's the one that Playwright downloads.
    launchOptions: { executablePath: process.env.CHROMIUM || undefined, args },
  },
  // Without script, only islands and custom elements differ: the browser itself posts all other forms, as it does with
  // script. So each journey runs with script, and those that use such parts run without it, too.
  projects: [
    { name: "hydrated", use: { javaScriptEnabled: true } },
    { name: "no-javascript", grep: /@also-without-script/, use: { javaScriptEnabled: false } },
  ],
});
