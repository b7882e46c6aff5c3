import { defineConfig } from "@playwright/test";

import cluster from "../cluster/playwright.config";

export default defineConfig(cluster, { testDir: ".", timeout: 600_000, expect: { timeout: 90_000 }, outputDir: "../test-results/argocd" });
