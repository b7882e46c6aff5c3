// Simulates a lost connection to live updates.
import type { BrowserContext, Route } from "@playwright/test";

/** Blocks live updates for pages that load from now on. Pass `route` to block only some requests. */
export async function blockLiveUpdates(context: BrowserContext, route = (route: Route) => route.abort()) {
  // Playwright can't intercept a shared worker's requests, so make each page connect on its own.
  await context.addInitScript(() => delete (window as any).SharedWorker);
  await context.route("**/live?*", route);
}
