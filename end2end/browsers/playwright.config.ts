import { defineConfig } from "@playwright/test";

// Playwright only runs these tests. It can't drive the Firefox and WebKit that people install.
export default defineConfig({
  workers: 1,
  forbidOnly: Boolean(process.env.CI),
  retries: process.env.CI ? 1 : 0,
  timeout: 180_000,
  expect: { timeout: 30_000 },
  reporter: [["list"]],
});
