// Custom actions, from defining one in the settings to running its command.
import { writeFile } from "node:fs/promises";
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { bindingSelect, actionsSelect } from "../support/editor";
import { openDialog, choices, expectError, expectNotice, field, main } from "../support/locators";
import { expectExit, waitForRequestPath, Pipeline } from "../support/pipeline";

const PLAN = `  # aws_db_instance.main will be updated in-place
  ~ resource "aws_db_instance" "main" {
      ~ allocated_storage = 100 -> 200
    }
`;

test("a Terraform plan is shown to two approvers and runs once after both approve", async ({ server, rest, owner, join, visit, waitForHydration, axe }) => {
  await createApiProject(rest);
  const people = { Ana: await join({ name: "Ana" }), Bo: await join({ name: "Bo" }) };
  await visit(owner, "/settings");
  await main(owner).getByRole("link", { name: /^Actions/ }).click();
  await owner.getByRole("button", { name: /^Turn on.*Terraform Apply$/ }).click();
  await expectNotice(owner, "Terraform Apply is on. Create a policy to require approval for it.");
  await axe(owner);

  await main(owner).getByRole("table", { name: "Your actions" }).getByRole("link", { name: /^Create policy/ }).click();
  await waitForHydration(owner);
  await expect(actionsSelect(owner).locator("option:checked")).toHaveText("Terraform Apply");
  await expect(bindingSelect(owner)).toHaveValue("named:production");
  await field(owner, "Approvals").fill("2");
  await owner.getByRole("button", { name: "Create policy" }).click();
  await expectNotice(owner, "Policy created.");

  const { secret } = await rest.post("/tokens", { name: "ci", scopes: ["requests.open", "requests.read", "requests.claim"] });
  const pipeline = await Pipeline.create(server, secret);
  try {
    await writeFile(`${pipeline.folder}/plan.txt`, PLAN);
    const target = "--project api --environment production";
    const running = pipeline.start(`exec countersign run --action terraform.apply ${target} --reason 'More room' --payload plan.txt -- ./deploy.sh`);
    const address = await waitForRequestPath(running);
    for (const [name, page] of Object.entries(people)) {
      expect(await pipeline.readRunLog()).toBe("");
      await page.goto(address);
      await expect(page.getByRole("heading", { level: 1 })).toHaveText("Apply Terraform plan to api / production");
      await expect(main(page)).toContainText("aws_db_instance.main will be updated in-place");
      await page.getByRole("button", { name: /^Approve #/ }).click();
      await expect(main(page)).toContainText(`${name} approved`);
    }
    await expectExit(running, 0, /Ana approved[^]*Bo approved[^]*succeeded/);
    expect(await pipeline.readRunLog()).toMatch(/^ran \d+\n$/);
  } finally {
    await pipeline.close();
  }

  await visit(owner, "/audit");
  for (const text of ["defined the action", "Ana approved", "Bo approved", "started running the request", "reported success"]) {
    await expect(main(owner)).toContainText(text);
  }
  await visit(owner, "/audit?kind=action.created");
  await main(owner).getByRole("link", { name: "action terraform.apply", exact: true }).click();
  await expect(owner.getByRole("heading", { level: 1 })).toHaveText("Terraform Apply");
});

test("an action is defined, changed, archived and restored", { tag: "@also-without-script" }, async ({ rest, owner, visit, axe, hydrated }) => {
  await createApiProject(rest);
  await visit(owner, "/settings/actions");
  await owner.getByRole("link", { name: "New action" }).click();
  await field(owner, "Verb").fill("Change DNS records of");
  await choices(owner, "Targets").getByRole("checkbox", { name: "Environment" }).uncheck();
  await choices(owner, "Targets").getByRole("checkbox", { name: "Project" }).check();
  await owner.getByRole("button", { name: "Create action" }).click();
  await expectError(field(owner, "Key"), /Enter a key/);
  await expect(field(owner, "Verb")).toHaveValue("Change DNS records of");
  await field(owner, "Key").fill("dns.change");
  if (hydrated) await expect(main(owner)).toContainText("Request title: Change DNS records of api");
  await axe(owner);
  await owner.getByRole("button", { name: "Create action" }).click();
  await expectNotice(owner, "The action Dns Change was created.");

  await field(owner, "Name").fill("DNS change");
  await choices(owner, "Risk").getByRole("radio", { name: "Critical" }).check();
  await axe(owner);
  await owner.getByRole("button", { name: "Save action" }).click();
  await expectNotice(owner, "The action DNS change was saved.");
  expect(await rest.get("/actions/dns.change")).toMatchObject({ name: "DNS change", risk: "critical", targets: ["project"], blockedByFreeze: true });

  // An action can't be archived while a policy uses it.
  const { policy } = await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "DNS", scope: "project", actions: ["dns.change"] }, { project: "api" });
  const archive = async () => {
    const dialog = await openDialog(owner, owner.getByRole("button", { name: "Archive action…" }), "Archive the action DNS change?");
    await dialog.getByRole("button", { name: "Archive action" }).click();
  };
  await archive();
  await expect(owner.getByRole("alert")).toContainText("The action wasn't archived");
  await rest.callOk("POST", `/approval-policies/${policy}/archival`);
  await archive();
  await expectNotice(owner, "The action DNS change was archived.");
  await axe(owner);
  const offered = owner.getByRole("combobox", { name: "Action" }).locator('option[value="dns.change"]');
  await visit(owner, "/requests/new");
  await expect(offered).toHaveCount(0);
  await visit(owner, "/settings/actions/dns.change");
  await owner.getByRole("button", { name: "Restore action" }).click();
  await expectNotice(owner, "The action DNS change was restored.");
  await visit(owner, "/requests/new");
  await expect(offered).toHaveCount(1);
});

test("the new request form describes an action's target and payload", { tag: "@also-without-script" }, async ({ rest, owner, visit, hydrated }) => {
  await createApiProject(rest);
  await rest.post("/actions", { key: "dns.change", targets: ["project"], payloadSchema: { type: "object", required: ["record"] } });
  await visit(owner, "/requests/new");
  await owner.getByRole("combobox", { name: "Action" }).selectOption("dns.change");
  if (!hydrated) await owner.getByRole("button", { name: "Preview" }).click();
  const aside = owner.getByRole("complementary", { name: "Approvals required" });
  await expect(aside).toContainText("Target: a project.");
  await expect(aside).toContainText("The payload must be JSON that matches its schema.");
  const project = owner.getByRole("combobox", { name: "Project" });
  if (!(await project.isVisible())) await owner.getByText("Choose a project or cluster instead").click();
  await project.selectOption("api");
  await field(owner, "Payload").fill("{}");
  await owner.getByRole("button", { name: "Open request" }).click();
  await expectError(field(owner, "Payload"), /"record" is a required property/);
  await field(owner, "Payload").fill('{ "record": "api.example.com" }');
  await owner.getByRole("button", { name: "Open request" }).click();
  await expectNotice(owner, "needed no approval: no policy applies.");
});

test("the policy editor can search a long list of actions", async ({ rest, owner, join, visit, axe }) => {
  for (let number = 1; number <= 40; number++) await rest.post("/actions", { key: `job.run_${number}` });
  await visit(owner, "/approval-policies/new");
  await actionsSelect(owner).selectOption("chosen");
  await owner.getByRole("searchbox", { name: "Search actions" }).fill("run 17");
  const found = choices(owner, "Your actions").getByRole("checkbox");
  await expect(found).toHaveCount(1);
  await found.check();
  await expect(choices(owner, "Project actions")).toBeHidden();
  await axe(owner);
  await field(owner, "Name").fill("Job 17");
  await owner.getByRole("button", { name: "Create policy" }).click();
  await expectNotice(owner, "Policy created.");
  expect((await rest.get("/approval-policies")).items[0].policy.actions).toEqual(["job.run_17"]);

  // A member who can't manage policies sees the list read-only.
  const ana = await join({ name: "Ana" });
  await visit(ana, "/settings/actions");
  await expect(ana.getByRole("link", { name: "Job Run 17", exact: true })).toBeVisible();
  await expect(ana.getByRole("button", { name: /^Turn on/ })).toHaveCount(0);
  expect((await ana.goto("/settings/new-action"))?.status()).toBe(403);
});
