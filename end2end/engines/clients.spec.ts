// The static command and a generated client each request a release, wait for its approval, and run it.
import { expect } from "@playwright/test";
import { execFile } from "node:child_process";
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { OWNER_TOKEN } from "../support/server";
import { PATH } from "./repository";
import { test, type Site } from "./site";

const run = promisify(execFile);

const CLIENT = `
import createClient from "openapi-fetch";
import type { paths } from "./api.js";
const api = createClient<paths>({ baseUrl: "URL/api/v1", headers: { authorization: "Bearer ${OWNER_TOKEN}" } });
const opened = await api.POST("/requests", { body: { action: "release.deploy", target: { project: "api", environment: "production" } } });
const path = { id: opened.data!.id };
const approved = await api.GET("/requests/{id}", { params: { path, query: { wait: 30, while: "pending" } } });
const claim = await api.POST("/requests/{id}/claim", { params: { path }, body: { payloadDigest: approved.data!.payload.digest } });
await api.POST("/requests/{id}/result", { params: { path }, body: { claimId: claim.data!.claimId, status: "succeeded" } });
`;

async function expectDeployment(site: Site, client: Promise<unknown>) {
  const approve = async () => site.review("cy", (await site.pending())[0]!);
  await Promise.all([client, approve()]);
  expect((await site.rest.get("/requests")).items[0]).toMatchObject({ action: "release.deploy", state: "succeeded" });
}

test("the static command needs no library, and only /etc/hosts to resolve localhost", async ({ site }) => {
  const root = join(site.folder, "root");
  mkdirSync(join(root, "etc"), { recursive: true });
  writeFileSync(join(root, "etc/hosts"), "127.0.0.1 localhost\n");
  copyFileSync(process.env.COUNTERSIGN_COMMAND!, join(root, "countersign"));
  const env = { PATH: `${PATH}:/usr/sbin`, COUNTERSIGN_URL: site.rest.url.replace("127.0.0.1", "localhost"), COUNTERSIGN_TOKEN: OWNER_TOKEN };
  const command = "/countersign run --patience 5s --action release.deploy --project api --environment production -- /countersign --version";
  await expectDeployment(site, run("chroot", [root, ...command.split(" ")], { env }));
});

test("a generated TypeScript client type-checks and deploys", async ({ site }) => {
  const options = { cwd: site.folder, env: { PATH } };
  symlinkSync(join(process.env.ENGINES!, "node_modules"), join(site.folder, "node_modules"));
  writeFileSync(join(site.folder, "client.mts"), CLIENT.replace("URL", site.rest.url));
  await run("openapi-typescript", [`${site.rest.url}/api/openapi.json`, "--output", "api.ts"], options);
  const checked = await run("tsc", ["--strict", "--module", "nodenext", "--target", "es2023", "client.mts"], options).catch((error) => error);
  expect(checked.stdout).toBe("");
  await expectDeployment(site, run("node", ["client.mjs"], options));
});
