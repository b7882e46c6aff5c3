import { defineConfig } from "@playwright/test";

// These tests need no browser. They share one cluster, which asks one gate at a time.
export default defineConfig({
  workers: 1,
  forbidOnly: Boolean(process.env.CI),
  timeout: 240_000,
  expect: { timeout: 30_000 },
  reporter: [["list"]],
  outputDir: "../test-results",
});
