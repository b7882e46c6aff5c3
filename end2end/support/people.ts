// A person who gets a role through approved access, and the cases that each system which trusts it must pass.
import { expect, test } from "@playwright/test";
import { randomUUID } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";

import { ONE_APPROVAL, createBoundPolicy } from "./acme";
import { clusterFile, shell, succeeds } from "./cluster";
import type { IssuingSite } from "./credentials";
import { OWNER } from "./server";

const ROLE = "database.read";
/** `script/test` takes the shorter way, in which the end of the access also ends its last token. */
const MINUTES = process.env.IS_ISOLATED ? 30 : 3;

/** Defines and protects the role, and returns the texts that its page gives for a system. */
export async function defineRole(site: IssuingSite, system: string): Promise<string[]> {
  await site.rest.post("/actions", { key: ROLE, name: "Read the database", targets: ["environment"] });
  await createBoundPolicy(site.rest, { ...ONE_APPROVAL, name: "Roles", actions: [ROLE] }, { environment: "api/production" });
  return site.steps(system, `/settings/actions/${ROLE}/credentials?target=${site.production}`);
}

/** Takes Ana's access from its request to its end, and returns the request. `read` logs in with the flag's token. */
export async function checkPerson(site: IssuingSite, flag: string, read: string): Promise<{ number: number; requester: { id: string } }> {
  test.setTimeout(600_000);
  const name = clusterFile(`person-${randomUUID()}`);
  const variable = flag.match(/ (\w+)=/)?.[1] ?? "";
  const env = { COUNTERSIGN_URL: site.rest.url, XDG_CONFIG_HOME: name };
  const canRead = async (file: string) => (await shell(read, { [variable]: file })).status === 0;
  const run = `countersign run --access ${MINUTES}m --action ${ROLE} --environment api/production ${flag}`;

  writeFileSync(`${name}.none`, "no-token");
  expect(await canRead(`${name}.none`)).toBe(false);
  await succeeds(`echo ${OWNER.password} | countersign login --email ana@example.com`, env);
  const opened = await shell(`${run} --no-wait -- true`, env);
  expect(opened.status, opened.output).toBe(20);
  const path = `/requests/${opened.output.match(/\/approvals\/([0-9a-f-]{36})/)?.[1]}`;
  const repeated = await shell(`${run} --no-wait -- true`, env);
  expect(repeated.output, "a second run opens no second request").toContain(path.replace("/requests/", "/approvals/"));
  const request = await site.ben.post(`${path}/reviews`, { verdict: "approve" });

  const other = await shell(`${run} --reason 'Something else' --no-wait -- true`, env);
  expect(other.status, "another reason needs its own approval").toBe(20);

  // This run continues the approved request. Its command stands for a shell that stays open.
  const session = shell(`${run} -- sh -c 'ln -s "$${variable}" ${name}.token; until [ -e ${name}.stop ]; do sleep 1; done' 2> ${name}.log`, env);
  const file = `${name}.token`;
  try {
    await expect.poll(() => existsSync(file)).toBe(true);
    expect(await canRead(file)).toBe(true);
    const first = readFileSync(file, "utf8");
    await expect.poll(() => readFileSync(file, "utf8") !== first, { timeout: 150_000 }).toBe(true);
    expect(await canRead(file)).toBe(true);

    await site.ben.post(`${path}/end-access`, {});
    const last = JSON.parse(Buffer.from(readFileSync(file, "utf8").split(".")[1] ?? "", "base64url").toString());
    expect(last.exp - Date.now() / 1000, "the last token's seconds").toBeLessThanOrEqual(300);
    await expect.poll(() => canRead(file), { timeout: 400_000, intervals: [5_000] }).toBe(false);
    if (MINUTES > 5) expect(readFileSync(`${name}.log`, "utf8")).toContain("you get no more tokens: the access has ended");
  } finally {
    writeFileSync(`${name}.stop`, "");
  }
  expect((await session).status, readFileSync(`${name}.log`, "utf8")).toBe(0);
  return request;
}
