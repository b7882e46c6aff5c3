// The README's example, as a reader would run it against the demo.
import { readFileSync } from "node:fs";
import { expect, signIn, test } from "../fixtures";
import { expectNotice, main } from "../support/locators";
import { Pipeline, expectExit, waitForRequestPath } from "../support/pipeline";
import { Rest } from "../support/rest";
import { DEMO } from "../support/server";

test.use({ serverOptions: DEMO });

test("the README's example runs from start to end", async ({ server, page, visit }) => {
  const section = readFileSync("../README.md", "utf8").split("\n## ").find((text) => text.startsWith("Example")) ?? "";
  const example = section.match(/```sh\n([^]*?)```/)?.[1] ?? "";
  const approvers = section.match(/\w+@northwind\.example/g) ?? [];
  await expect.poll(server.output).toContain("csn_");
  const token = server.output().match(/csn_\S+/)?.[0] ?? "";

  const script = example.replace("http://127.0.0.1:3000", server.url).replace("csn_…", token);
  const pipeline = await Pipeline.create(server, "");
  const running = pipeline.start(script);
  const path = await waitForRequestPath(running);
  for (const email of approvers) {
    expect(running.output()).not.toContain("kind: Deployment");
    await signIn(page, { email, password: "northwind-demo" });
    await visit(page, path);
    await expect(main(page)).toContainText(/1\.4\.1 → 1\.4\.2\. No other setting changed\.Since #\d+, deployed/);
    await page.getByRole("button", { name: /^Approve #/ }).click();
    await page.getByRole("button", { name: /^Yes, approve/ }).click();
    await expectNotice(page, "You approved #");
    // A live update with this person's cookie must not overlap the next login.
    await page.goto("about:blank");
  }

  await expectExit(running, 0, "kind: Deployment");
  const request = await new Rest(server.url, token).get(path.replace("approvals", "requests"));
  expect(request.state).toBe("succeeded");

  // On a phone, the row's changes, state and approvers each have a line of their own.
  await page.setViewportSize({ width: 390, height: 844 });
  await visit(page, "/approvals?view=decided");
  let bottom = 0;
  for (const line of [".row-changes", ".row-end", ".row-approvers"]) {
    const box = await page.locator(`#request-${request.id} ${line}`).boundingBox();
    expect(box?.y, line).toBeGreaterThanOrEqual(bottom - 1);
    bottom = (box?.y ?? 0) + (box?.height ?? 0);
  }
  await pipeline.close();
});
