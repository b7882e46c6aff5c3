// A real API server that trusts Countersign's tokens, set up with the texts of the page.
import { expect, test } from "@playwright/test";
import { readFileSync, writeFileSync } from "node:fs";

import { clusterFile, shell, succeeds } from "../support/cluster";
import { IssuingSite, checkVerifier } from "../support/credentials";
import { checkPerson, defineRole } from "../support/people";

/** Counts how often the API server has taken up a changed file of issuers. */
async function countReloads(): Promise<number> {
  const metrics = await succeeds("kubectl get --raw /metrics");
  return Number(metrics.match(/^apiserver_authentication_config_controller_automatic_reloads_total.*"success".* (\d+)$/m)?.[1] ?? 0);
}

/** Pastes the page's first two texts, and runs `check` in a new namespace. Then stops the site. */
async function withTrust(site: IssuingSite, [configuration = "", binding = ""]: string[], check: (namespace: string) => Promise<void>) {
  const [file, namespace] = [clusterFile("authentication.yaml"), `credentials-${Date.now()}`];
  const [original, reloads] = [readFileSync(file), await countReloads()];
  const authority = JSON.stringify(readFileSync(clusterFile("ca.crt"), "utf8"));
  writeFileSync(file, configuration.replace("      audiences:", `      certificateAuthority: ${authority}\n$&`));
  try {
    await succeeds(`kubectl create namespace ${namespace}\n${binding}`, { NAMESPACE: namespace });
    await expect.poll(countReloads, { timeout: 90_000 }).toBeGreaterThan(reloads);
    await check(namespace);
  } finally {
    writeFileSync(file, original);
    await site.stop();
  }
}

test("a person reads in Kubernetes only during approved access", async () => {
  const site = await IssuingSite.start();
  const steps = await defineRole(site, "Kubernetes");
  const [, , flag = "", login] = steps;
  await withTrust(site, steps, async (namespace) => {
    const { number, requester } = await checkPerson(site, flag, `${login}\nkubectl get limitranges --namespace ${namespace}`);
    const calls = readFileSync(clusterFile("audit.log"), "utf8").trim().split("\n").map((line) => JSON.parse(line));
    const call = calls.find(({ objectRef, userAgent, responseStatus }) => objectRef?.namespace === namespace && userAgent.startsWith("kubectl") && responseStatus?.code === 200);
    expect(call.user).toMatchObject({ username: `countersign:member:${requester.id}`, extra: { "countersign.dev/request": [`${number}`] } });
  });
});

test("only an approved job writes to Kubernetes", async () => {
  const site = await IssuingSite.start();
  const steps = await site.steps("Kubernetes");
  const [, , flag = "", login] = steps;
  await withTrust(site, steps, async (namespace) => {
    await checkVerifier(site, {
      flag,
      // The job's kubeconfig has only the cluster, and the user that the page's lines add.
      write: (name) => `kubectl config view --minify --raw --output json | jq 'del(.users)' > ${name}.kubeconfig
        export KUBECONFIG=${name}.kubeconfig
        ${login}
        kubectl create configmap ${name} --namespace ${namespace} < /dev/null`,
      exists: async (name) => (await shell(`kubectl get configmap ${name} --namespace ${namespace}`)).status === 0,
    });
  });
});
