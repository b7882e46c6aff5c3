// A cluster's gate on the pages. The reviews are captured ones: cluster/gate.spec.ts has the real API server.
import { readFileSync } from "node:fs";

import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, expectError, expectNotice, field, main, openDialog } from "../support/locators";
import type { Rest } from "../support/rest";
import { OWNER } from "../support/server";

const SCALING = { ...ONE_APPROVAL, scope: "cluster", actions: ["cluster.scale"] };

/** Sends `kubectl scale --replicas 0` as this user, and returns the response. */
async function scale(rest: Rest, cluster: string, username: string) {
  const { configuration } = await rest.post(`/clusters/${cluster}/gate/connection`, { gateUrl: "https://gate.example" });
  const review = JSON.parse(readFileSync(new URL("../../admission/tests/captures/scale-to-zero.try1-denied.json", import.meta.url), "utf8"));
  review.request.userInfo = { username };
  const response = await fetch(rest.url + configuration.match(/\/api\/admission\/\S+/)[0], { method: "POST", body: JSON.stringify(review) });
  return ((await response.json()) as any).response;
}

test("an admin sets up a gate, maps a user, and enforces @also-without-script", async ({ rest, owner, join, visit, axe }) => {
  const { id } = await rest.post("/clusters", { slug: "eu-1", name: "Frankfurt" });
  await createApiProject(rest);
  await createBoundPolicy(rest, SCALING, { cluster: "eu-1" });
  await visit(owner, `/settings/clusters/${id}`);
  await owner.getByRole("link", { name: "Set up gate" }).click();
  await owner.getByRole("button", { name: "Save mode" }).click();
  await expect(main(owner)).toContainText("The cluster hasn't called yet");

  await owner.getByText("Show the configuration").click();
  await field(owner, "Gate URL").fill("https://gate.example");
  await owner.getByRole("button", { name: "Update configuration" }).click();
  await expect(owner.getByRole("region", { name: "Configuration" })).toContainText("url: https://gate.example/api/admission/");

  await field(owner, "Namespaces").fill("default = api/prod");
  await owner.getByRole("button", { name: "Save settings" }).click();
  await expectError(field(owner, "Namespaces"), /prod/);
  await expect(field(owner, "Namespaces")).toHaveValue("default = api/prod");
  await field(owner, "Namespaces").fill("default = api/production");
  await owner.getByRole("button", { name: "Save settings" }).click();
  await expectNotice(owner, "Gate saved.");

  for (const user of ["<b>olivia</b>", "flux"]) expect((await scale(rest, id, user)).allowed).toBe(true);
  await visit(owner, `/settings/clusters/${id}/gate`);
  await expect(main(owner)).toContainText("Last heard from the cluster");
  await axe(owner);
  const map = await openDialog(owner, owner.getByRole("button", { name: "Map <b>olivia</b>" }), "Map <b>olivia</b>");
  await field(map, "Requester").fill(OWNER.email);
  await map.getByRole("button", { name: "Map user" }).click();
  await expect(field(owner, "Mapped users")).toHaveValue(`<b>olivia</b> = ${OWNER.email}`);

  await createBoundPolicy(rest, { ...SCALING, name: "Policy changes", actions: ["environment.policy_update"] }, { cluster: "eu-1" });
  const trust = await openDialog(owner, owner.getByRole("button", { name: "Trust flux" }), "Trust flux");
  await trust.getByRole("button", { name: "Trust user" }).click();
  const ana = await join({ name: "Ana" });
  await visit(ana, (await main(owner).locator('a[href^="/approvals/"]').getAttribute("href")) ?? "");
  await expect(card(ana, "Changes to policies")).toContainText("Trust the user flux");
  await visit(ana, `/settings/clusters/${id}/gate`);
  await expect(main(ana)).toContainText("default = api/production");
  await expect(main(ana)).not.toContainText("/api/admission");
});

test("a denial's link leads to a draft, a request and the next step @also-without-script", async ({ rest, owner, join, visit, axe }) => {
  const { id } = await rest.post("/clusters", { slug: "eu-1", name: "Frankfurt" });
  const { binding } = await createBoundPolicy(rest, { ...SCALING, conditions: { requireReason: true } }, { cluster: "eu-1" });
  await rest.patch(`/clusters/${id}/gate`, { mode: "enforce" });
  const deny = async (user: string) => new URL((await scale(rest, id, user)).status.message.split("\n").pop()).pathname;
  const path = await deny(OWNER.email);
  await visit(owner, path);
  await expect(main(owner)).toContainText("replicas: 0");
  await axe(owner);
  await owner.getByRole("button", { name: "Submit request" }).click();
  await expectError(field(owner, "Reason"), /requires a reason/);
  await field(owner, "Reason").fill("Stop the checkout");
  await owner.getByRole("button", { name: "Submit request" }).click();
  await expectNotice(owner, /Request submitted/);

  const ana = await join({ name: "Ana" });
  await visit(ana, path);
  await expect(main(ana)).toContainText("via Kubernetes");
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  await visit(owner, path);
  await expect(main(owner)).toContainText("can now run the same command again");
  expect((await scale(rest, id, OWNER.email)).allowed).toBe(true);

  // Without a required reason, the draft's page turns into the request's by itself.
  await rest.remove(`/policy-bindings/${binding}`);
  await createBoundPolicy(rest, { ...SCALING, name: "Without a reason" }, { cluster: "eu-1" });
  await visit(ana, await deny("ana@acme.example"));
  await expect(ana.getByRole("button", { name: /Cancel/ }).first()).toBeVisible();
});
