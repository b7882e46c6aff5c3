// Gives each trial a shop in a running Argo CD, and takes its releases through approval.
import type { Run } from "../engines/repository";
import { test as base, type Site } from "../engines/site";
import { succeeds } from "../support/cluster";
import { expectExit, waitForRequestPath } from "../support/pipeline";
import { ArgoCd } from "./argocd";
import { Shop } from "./shop";

export const test = base.extend<{ shop: Shop }, { argocd: ArgoCd }>({
  argocd: [
    async ({}, use) => {
      const argocd = new ArgoCd();
      try {
        await argocd.start();
        await use(argocd);
      } finally {
        argocd.stop();
      }
    },
    { scope: "worker", timeout: 180_000 },
  ],
  shop: async ({ site, argocd }, use, { testId }) => {
    await use(new Shop(site, argocd, `shop-${testId.slice(-6)}`));
    await succeeds("kubectl delete validatingwebhookconfiguration countersign --ignore-not-found");
  },
});

export async function open(site: Site, shop: Shop, run: Run) {
  const job = await shop.start(run);
  const id = (await waitForRequestPath(job)).split("/").pop()!;
  return { job, id, request: await site.rest.get(`/requests/${id}`) };
}

export async function release(site: Site, shop: Shop, run: Run) {
  const { job, id, request } = await open(site, shop, run);
  await site.review("cy", id);
  await expectExit(job, 0, "Succeeded");
  return request;
}
