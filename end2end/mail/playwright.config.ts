import { defineConfig } from "@playwright/test";

// These trials need no browser. A failed email is retried after 30 seconds.
export default defineConfig({ workers: 2, fullyParallel: true, timeout: 180_000, expect: { timeout: 60_000 }, reporter: [["list"]], outputDir: "../test-results/mail" });
