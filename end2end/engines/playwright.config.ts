import { defineConfig } from "@playwright/test";

// These trials need no browser. An engine takes some seconds to start a job.
export default defineConfig({ workers: 2, fullyParallel: true, timeout: 300_000, expect: { timeout: 60_000 }, reporter: [["list"]], outputDir: "../test-results/engines" });
