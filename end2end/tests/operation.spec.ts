// What an operator sees: a restore from a backup, and the server's security log.
import { expect, signIn, test } from "../fixtures";
import { createApiProject, createBoundPolicy, deployRequest, ONE_APPROVAL } from "../support/acme";
import { main } from "../support/locators";
import { Rest } from "../support/rest";
import { BOOTSTRAPPED, OWNER } from "../support/server";

test("restoring a backup holds its approved requests, and ends every login", async ({ server, rest, owner, join, visit }) => {
  await createApiProject(rest);
  await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
  const bo = await join({ name: "Bo" });
  const request = await (await bo.request.post("/api/v1/requests", { data: deployRequest() })).json();
  expect((await owner.request.post(`/api/v1/requests/${request.id}/reviews`, { data: { verdict: "approve" } })).ok()).toBe(true);
  await server.run("backup", "backup.db");
  await rest.post(`/requests/${request.id}/cancellation`, {});
  await server.killAndRestart({}, async () => expect(await server.run("restore", "--force", "backup.db")).toContain("Earlier approvals are held"));

  expect((await rest.get(`/requests/${request.id}`)).blockedBy).toMatchObject([{ code: "restored" }]);
  expect((await owner.request.get("/api/v1/session")).status()).toBe(401);
  await signIn(owner, OWNER);
  await visit(owner, "/audit");
  await expect(main(owner)).toContainText("recorded a restore from a backup");
  await expect(owner.getByText("Countersign was restored from a backup")).toBeVisible();
});

test.describe("the security log", () => {
  test.use({ serverOptions: { ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, COUNTERSIGN_LOG: "json" } } });

  test("has logins, refusals and downloads, without secrets and outside the audit log", async ({ server, rest, join, request, owner }) => {
    await createApiProject(rest);
    await createBoundPolicy(rest, ONE_APPROVAL, { environment: "api/production" });
    const opened = await rest.post("/requests", deployRequest({ payload: { text: "image: api:2" } }));
    const auditor = await join({ name: "Ruth", orgRoles: ["auditor"] });
    const newestEvent = async () => (await rest.get("/audit-events?limit=1")).items[0].id;
    const before = await newestEvent();

    const forged = 'x@acme.example\n{"target":"security","event":"login"}';
    for (const email of [OWNER.email, forged, "typed-password"]) await request.post("/forms/accounts/log-in", { form: { email, password: "wrong-password" } });
    for (let attempt = 0; attempt < 12; attempt++) await new Rest(server.url, "csn_wrong-token").call("GET", "/requests");
    await request.post("/api/admission/wrongkey/1", { data: {} });
    await auditor.request.post(`/api/v1/requests/${opened.id}/reviews`, { data: { verdict: "approve" } });
    await auditor.request.post("/forms/projects/create", { form: { slug: "web", name: "Web" }, headers: { accept: "text/html" } });
    await owner.request.get("/api/v1/requests/export");
    await owner.request.get(`/approvals/${opened.id}/payload`);

    const lines = () => server.output().split("\n").filter((line) => line.includes('"target":"security"')).map((line) => JSON.parse(line));
    await expect.poll(() => lines().map(({ event, reason, path }) => [event, reason, path].filter(Boolean).join(" "))).toEqual([
      "login /api/v1/session",
      "login /api/v1/invitations/{secret}/acceptance",
      ...Array(3).fill("login_failed bad-credentials /forms/accounts/log-in"),
      ...Array(5).fill("refused unauthenticated /api/v1/requests"),
      "refused unknown-key /api/admission/{key}/{revision}",
      expect.stringMatching(/^refused [a-z-]+ \/api\/v1\/requests\/\{id\}\/reviews$/),
      "refused missing-permission /forms/projects/create",
      "download /api/v1/requests/export",
      `download /approvals/${opened.id}/payload`,
    ]);
    expect(lines()[2]).toMatchObject({ email: OWNER.email, address: "127.0.0.1" });
    expect(lines().at(-1).member).toBe(opened.requester.id);
    expect(server.output()).not.toMatch(/wrong-password|typed-password|wrong-token|wrongkey/);
    expect(await newestEvent()).toBe(before);
  });
});
