// An approver's usual way, in the engines that the other tests don't use.
import { expect, test as base } from "../fixtures";
import { createApiProject, createBoundPolicy, deployRequest, ONE_APPROVAL } from "../support/acme";
import { OWNER } from "../support/server";
import { Browser } from "./webdriver";

const test = base.extend<{ driven: Browser }>({
  driven: async ({}, use) => {
    const browser = new Browser();
    await use(browser);
    await browser.stop();
  },
});

for (const engine of ["Firefox", "WebKit"] as const) {
  test(`${engine}: an approver logs in, sees a live update, approves with a comment and rejects`, async ({ server, rest, request, driven: browser }) => {
    await createApiProject(rest);
    await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
    const invitation = await rest.post("/invitations", { email: "bo@acme.example", orgRoles: ["member"] });
    await rest.post(`/invitations/${invitation.url.split("/").pop()}/acceptance`, { name: "Bo", password: OWNER.password });
    const release = await rest.post("/requests", deployRequest());
    // A script fails while the next page loads.
    const expectText = (text: string) => expect.poll(() => browser.evaluate("return document.body.innerText").catch(String)).toContain(text);
    await browser.start(engine);

    await browser.open(`${server.url}/approvals/${release.id}`);
    await browser.type("#email", "bo@acme.example");
    await browser.type("#password", OWNER.password);
    await browser.click("main form .btn-primary");
    await browser.find("#live[data-state=following]");

    await expect(await request.post(`${server.url}/api/v1/session`, { data: OWNER })).toBeOK();
    await expect(await request.post(`${server.url}/api/v1/requests/${release.id}/comments`, { data: { comment: "Staging looks fine." } })).toBeOK();
    await expectText("Staging looks fine.");

    await browser.find("#review [data-hydrated]");
    const background = await browser.evaluate("return getComputedStyle(document.querySelector('#review .btn-primary')).backgroundColor");
    expect(background, "the background of Approve").not.toBe("rgba(0, 0, 0, 0)");
    await browser.type("#comment", "Checked the dashboards.");
    await browser.click("#review [value=approve]");
    await expectText("Approved by Bo");
    expect((await rest.get(`/requests/${release.id}`)).reviews).toMatchObject([{ verdict: "approve", comment: "Checked the dashboards." }]);

    const next = await rest.post("/requests", deployRequest({ reason: "Fix search" }));
    await browser.open(`${server.url}/approvals/${next.id}`);
    await browser.find("#review [data-hydrated]");
    await browser.click("#review .review-buttons .btn-danger-quiet");
    await browser.type("dialog [name=reason]", "Not today.");
    await browser.click("dialog [value=reject]");
    await expectText("Rejected by Bo");
    expect((await rest.get(`/requests/${next.id}`)).state).toBe("rejected");
  });
}
