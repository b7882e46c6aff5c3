// From an empty installation to the first approved request of a pipeline, following only what the pages say.
import type { Page } from "@playwright/test";
import { expect, test } from "../fixtures";
import { actionsSelect } from "../support/editor";
import { card, expectNotice, field, main } from "../support/locators";
import { expectExit, Pipeline, waitForRequestPath } from "../support/pipeline";
import { EMPTY, OWNER } from "../support/server";

const link = (page: Page, name: string) => page.getByRole("link", { name, exact: true });
const button = (page: Page, name: string) => page.getByRole("button", { name, exact: true });

test.describe("an empty installation", () => {
  test.use({ serverOptions: EMPTY });

  test("each step offers the next, and nothing is refused", { tag: "@also-without-script" }, async ({ server, page, newPage, hydrated, visit, axe }) => {
    // The first start picks its port, so only the second one knows the URL for its links.
    await server.killAndRestart();
    const setupLink = await server.run("admin", "setup-link");
    await visit(page, new URL(setupLink.match(/http:\S+\/setup\/\S+/)?.[0] ?? "").pathname);
    await field(page, "Organization").fill("Acme");
    await field(page, "Your name").fill("Olivia Hart");
    await field(page, "Email address").fill(OWNER.email);
    await page.getByLabel("Password").fill(OWNER.password);
    await button(page, "Create organization").click();

    await link(page, "Add project").click();
    await field(page, "Name").fill("API");
    await field(page, "Slug").fill("api");
    await expect(field(page, "Environments")).toHaveValue("production, staging");
    await button(page, "Create project").click();

    await link(page, "Next: Create a policy").click();
    await actionsSelect(page).selectOption({ label: "Deployments" });
    await field(page, "Approvals").fill("2");
    await field(page, "New team").fill("SRE");
    await field(page, "Name").fill("Production");
    await button(page, "Create policy").click();
    await expect(card(page, "Bindings")).toContainText("production of all projects");

    // Someone who is invited from the settings, such as an auditor, doesn't become an approver by default.
    const settings = await page.context().newPage();
    await visit(settings, "/settings/members?invite=people");
    await expect(settings.getByRole("checkbox", { name: "SRE" })).not.toBeChecked();
    await settings.close();

    const invitations: string[] = [];
    for (const [name, next] of [["ana", "Next: Invite 2 more approvers"], ["bo", "Next: Invite 1 more approver"]] as const) {
      await link(page, next).click();
      await field(page, "Email addresses").fill(`${name}@acme.example`);
      await expect(page.getByRole("checkbox", { name: "SRE" })).toBeChecked({ checked: name === "ana" });
      await main(page).getByRole("button", { name: /^Invite|^Create invitation/ }).click();
      invitations.push(new URL(await page.locator(".secret").innerText()).pathname);
    }

    await link(page, "Next: Request a change").click();
    await field(page, "Name").fill("Deploy pipeline");
    await button(page, "Create service account").click();
    await page.getByText("Somewhere else: create an API token").click();
    await page.locator("#token-name").fill("ci");
    await button(page, "Create token").click();
    const pipeline = await Pipeline.create(server, "");
    const running = pipeline.start(await page.getByLabel("Example of a command that waits for approval").innerText());
    const request = await waitForRequestPath(running);

    await visit(page, request);
    await expect(main(page)).toContainText("No one else can approve this");
    await expect(main(page)).toContainText("2 invitations aren't accepted yet. View invitations");
    await link(page, "Home").click();
    const steps = card(page, "Set up your first approval policy");
    await expect(steps).toContainText("3 of 7 steps done");
    await expect(steps).toContainText("Production needs 2 approvals, including SRE. You can't approve your own requests. 2 invitations aren't accepted yet.");
    await axe(page);

    for (const [index, invitation] of invitations.entries()) {
      const colleague = await newPage({ javaScriptEnabled: hydrated });
      await visit(colleague, invitation);
      await field(colleague, "Your name").fill(`Colleague ${index}`);
      await colleague.getByLabel("Password").fill(OWNER.password);
      await main(colleague).getByRole("button").last().click();
      await card(colleague, "Needs you").getByRole("link", { name: "Try the token" }).click();
      await colleague.getByRole("button", { name: /^Approve #/ }).click();
      await expectNotice(colleague, "You approved");
    }
    await expectExit(running, 0, "done");
    await pipeline.close();
    await visit(page, request);
    await expect(card(page, "Outcome").locator("p").first()).toHaveText(/^Approved by Colleague 0 \(SRE at the time\) and Colleague 1 \(member at the time\) on \d+ \w+ \d{4}, \d\d:\d\d/);
  });
});
