// Custom actions, from defining one in the settings to running its command.
import { writeFile } from "node:fs/promises";
import { expect, test } from "../fixtures";
import { createApiProject, createBoundPolicy, ONE_APPROVAL } from "../support/acme";
import { actionsSelect } from "../support/editor";
import { choices, expectNotice, field, main } from "../support/locators";
import { expectExit, waitForRequestPath, Pipeline } from "../support/pipeline";

const PLAN = `  # aws_db_instance.main will be updated in-place
  ~ resource "aws_db_instance" "main" {
      ~ allocated_storage = 100 -> 200
    }
`;

test("a Terraform plan is shown to two approvers and runs once after both approve", async ({ server, rest, owner, join, visit }) => {
  await createApiProject(rest);
  const people = { Ana: await join({ name: "Ana" }), Bo: await join({ name: "Bo" }) };
  await visit(owner, "/settings/actions");
  await owner.getByRole("button", { name: /^Turn on.*Terraform Apply$/ }).click();
  await expectNotice(owner, "Terraform Apply is on. Create a policy to require approval for it.");
  await createBoundPolicy(rest, { ...ONE_APPROVAL, name: "Terraform", actions: ["terraform.apply"], quorum: { minApprovals: 2 } }, { environment: "api/production" });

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
      await expect(page.locator("#request-head")).toContainText("Apply Terraform plan to api / production");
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
  await main(owner).getByText("Ana and Bo approved").click();
  for (const text of ["defined the action", "Ana approved", "Bo approved", "started running the request", "reported success"]) {
    await expect(main(owner)).toContainText(text);
  }
});

test("a new action previews its title, and the policy editor finds it in a long list", async ({ rest, owner, visit, axe }) => {
  for (let number = 1; number <= 40; number++) if (number !== 17) await rest.post("/actions", { key: `job.run_${number}` });
  await visit(owner, "/settings/new-action");
  await field(owner, "Verb").fill("Run job 17 of");
  await field(owner, "Key").fill("job.run_17");
  await expect(main(owner)).toContainText("Request title: Run job 17 of api");
  await owner.getByRole("button", { name: "Create action" }).click();
  await expectNotice(owner, "The action Job Run 17 was created.");

  await rest.post("/actions", { key: "dns.change", payloadSchema: { required: ["record"], properties: { record: { type: "string" } } } });
  await visit(owner, "/requests/new");
  await owner.getByRole("combobox", { name: "Action", exact: true }).selectOption("dns.change");
  await expect(field(owner, "Payload")).toHaveValue('{\n  "record": ""\n}');
  await expect(owner.getByLabel("Media type")).toHaveValue("application/json");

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
});
