// A cluster's gate on the pages. The reviews are captured ones: cluster/gate.spec.ts has the real API server.
import { readFileSync } from "node:fs";

import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { card, expectError, expectNotice, field, main } from "../support/locators";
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
  await expect(owner.getByRole("radio", { name: /^Off/ })).toBeChecked();
  const save = () => owner.getByRole("button", { name: "Save gate" }).click();
  // Connecting starts test mode, which saving the open page must not undo.
  await rest.post(`/clusters/${id}/gate/connection`, { gateUrl: "https://gate.example" });
  await save();
  await visit(owner, "/settings/clusters");
  await expect(main(owner)).toContainText("Not connected");
  await visit(owner, `/settings/clusters/${id}/gate`);
  await expect(main(owner)).toContainText("The cluster hasn't called yet");

  await owner.getByText("Show the configuration").click();
  await field(owner, "Gate URL").fill("https://gate.example");
  await owner.getByRole("button", { name: "Update configuration" }).click();
  await expect(owner.getByRole("region", { name: "Configuration" })).toContainText("url: https://gate.example/api/admission/");

  await field(owner, "Namespaces").fill("default = api/prod");
  await save();
  await expectError(field(owner, "Namespaces"), /prod/);
  await expect(field(owner, "Namespaces")).toHaveValue("default = api/prod");
  await field(owner, "Namespaces").fill("default = api/production");
  await save();
  await expectNotice(owner, "Gate saved.");

  for (const user of ["<b>olivia</b>", "flux"]) expect((await scale(rest, id, user)).allowed).toBe(true);
  await visit(owner, `/settings/clusters/${id}/gate`);
  await expect(main(owner)).toContainText("Last heard from the cluster");
  await axe(owner);
  await expect(main(owner).getByRole("row", { name: /flux/ })).toContainText("Denied as unknown");
  await createBoundPolicy(rest, { ...SCALING, name: "Policy changes", actions: ["environment.policy_update"] }, { cluster: "eu-1" });
  await owner.getByRole("textbox", { name: "Map <b>olivia</b> to" }).fill("no one");
  await owner.getByRole("checkbox", { name: "Trust instead: flux" }).check();
  await owner.getByRole("radio", { name: /^Enforce/ }).check();
  await save();
  await expectError(field(owner, "Map <b>olivia</b> to"), /No member or service account is "no one"/);
  await expect(owner.getByRole("textbox", { name: "Map <b>olivia</b> to" })).toHaveValue("no one");
  await owner.getByRole("textbox", { name: "Map <b>olivia</b> to" }).fill(OWNER.email);
  await save();
  const ana = await join({ name: "Ana" });
  await visit(ana, (await main(owner).locator('a[href^="/approvals/"]').getAttribute("href")) ?? "");
  await expect(card(ana, "Changes to policies")).toContainText(/Mode.*enforce.*Requester for the user <b>olivia<\/b>.*Trust the user flux/s);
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

test("a member requests access, and an approver watches and ends it @also-without-script", async ({ rest, owner, join, visit, axe }) => {
  const { id } = await rest.post("/clusters", { slug: "eu-1", name: "Frankfurt" });
  await createBoundPolicy(rest, SCALING, { cluster: "eu-1" });
  await rest.patch(`/clusters/${id}/gate`, { mode: "enforce" });
  const ana = await join({ name: "Ana" });
  await visit(owner, "/requests/new");
  await owner.getByRole("link", { name: "Request cluster access" }).click();
  await owner.getByRole("combobox", { name: "Target" }).selectOption({ label: "eu-1 (whole cluster)" });
  await owner.getByRole("checkbox", { name: /^Cluster Scale/ }).check();
  await field(owner, "Minutes").fill("90");
  await owner.getByRole("button", { name: "Request access" }).click();
  await expectError(field(owner, "Minutes"), /from 1 to 60/i);
  await axe(owner);
  await field(owner, "Minutes").fill("20");
  await owner.getByRole("button", { name: "Request access" }).click();
  await expectNotice(owner, /opened/);

  const path = new URL(owner.url()).pathname;
  await visit(ana, path);
  await expect(ana.getByRole("heading", { level: 1 })).toContainText("Allow 20 minutes of access to eu-1");
  await expect(main(ana)).toContainText("Allows any such change for 20 minutes: Cluster Scale");
  await ana.getByRole("button", { name: /^Approve #/ }).click();
  await ana.getByRole("button", { name: /^Yes, approve/ }).click();
  await expectNotice(ana, /approved/i);
  await visit(owner, path);
  await owner.getByRole("button", { name: "Start access" }).click();
  await expect(main(owner)).toContainText("Access ends");
  expect((await scale(rest, id, OWNER.email)).allowed).toBe(true);
  await visit(ana, path);
  await expect(card(ana, "Changes that passed")).toContainText("Scale Deployment");
  await axe(ana);
  await ana.getByRole("button", { name: "End access" }).click();
  await expectNotice(ana, "Access ended.");
  expect((await scale(rest, id, OWNER.email)).allowed).toBe(false);
});
