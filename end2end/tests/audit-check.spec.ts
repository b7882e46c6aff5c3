// Compares `countersign audit report` with an independent checker, to show that docs/reference/audit-format.md is enough to check approvals.
import type { APIRequestContext } from "@playwright/test";
import { spawnSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { expect, test as base } from "../fixtures";
import { checkApprovals, type RequestCheck } from "../support/audit-check";

const test = base.extend({ server: async ({ demo }, use) => use(demo) });

const RUTH = { email: "ruth@northwind.example", password: "northwind-demo" };

async function download(client: APIRequestContext, path: string): Promise<string> {
  const response = await client.get(path);
  expect(response.status(), path).toBe(200);
  return response.text();
}

test("the report agrees with a checker that follows the documented format", async ({ request: client }, info) => {
  expect((await client.post("/api/v1/session", { data: RUTH })).status()).toBe(201);
  const jsonl = await download(client, "/api/v1/audit-events/export?format=jsonl");
  await writeFile(info.outputPath("export.jsonl"), jsonl);
  await writeFile(info.outputPath("key.pem"), await download(client, "/api/v1/audit-events/key.pem"));

  const [html, csv] = [info.outputPath("report.html"), info.outputPath("report.csv")];
  const flags = ["--public-key", info.outputPath("key.pem"), "--output", "json", "--html", html, "--csv", csv];
  const result = spawnSync(process.env.COUNTERSIGN_COMMAND ?? "", ["audit", "report", info.outputPath("export.jsonl"), ...flags], { encoding: "utf8" });
  expect(result.status, result.error?.message ?? (result.stderr || result.stdout)).toBe(0);

  const requests: RequestCheck[] = JSON.parse(result.stdout).requests;
  expect(requests.map(({ id, check, basis }) => ({ id, check, basis }))).toEqual(checkApprovals(jsonl));
  expect(requests.length).toBeGreaterThan(20);
  expect(requests.filter(({ check }) => check !== "passed")).toEqual([]);
  for (const file of [html, csv]) expect(await readFile(file, "utf8"), file).not.toBe("");

  // The checker fails a request when one of its reviews is removed.
  const approved = checkApprovals(jsonl).find(({ check, basis }) => check === "passed" && basis === "approved");
  expect(approved).toBeDefined();

  const lines = jsonl.trimEnd().split("\n");
  const lastReview = lines
    .map((line) => JSON.parse(line))
    .findLastIndex(({ kind, request, detail }) => kind === "request.reviewed" && request === approved?.id && detail.verdict === "approve");
  const withoutReview = checkApprovals(lines.filter((_, index) => index !== lastReview).join("\n"));
  expect(withoutReview.filter(({ check }) => check === "failed")).toEqual([{ ...approved, check: "failed" }]);
});
