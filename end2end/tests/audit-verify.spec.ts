// The verifier in the browser, compared with `countersign audit verify`.
import type { Page } from "@playwright/test";
import { execFileSync, spawnSync } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "../fixtures";
import { main } from "../support/locators";

const archive = (format: number) => fileURLToPath(new URL(`../../server/tests/released/${format}.tar.gz`, import.meta.url));
const released = (format: number, name: string) => execFileSync("tar", ["-xzOf", archive(format), name], { encoding: "utf8" });
const file = (name: string, text: string) => ({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
const result = (page: Page) => main(page).getByRole("status");

/** The tamperings of cli/tests/files/audit_verify.rs, and changes that only look like one. */
function variantsOf(text: string): Record<string, string> {
  const lines = text.trimEnd().split("\n");
  const header = JSON.parse(lines[0] ?? "");
  const line = lines[50] ?? "";
  const spliced = (start: number, count: number, ...added: string[]) => `${lines.toSpliced(start, count, ...added).join("\n")}\n`;
  const signature: string = header.head.signature;
  return {
    intact: text,
    "byte order mark": `\ufeff${text}`,
    "Windows line endings": text.replaceAll("\n", "\r\n"),
    edited: spliced(50, 1, line.replace('"subject":"', '"subject":"x')),
    missing: spliced(50, 1),
    inserted: spliced(60, 0, line),
    reordered: spliced(50, 2, lines[51] ?? "", line),
    truncated: spliced(70, lines.length),
    "cut in a line": text.slice(0, text.length / 2),
    unreadable: spliced(50, 1, "{}"),
    foreign: spliced(50, 1, line.replace(header.organization, "0198a000-0000-7000-8000-000000000002")),
    "forged checkpoint": text.replace(signature, `${signature.startsWith("a") ? "b" : "a"}${signature.slice(1)}`),
    "goes on": `${text}${line}\n`,
  };
}

test("the browser agrees with the command on each release's export, intact and tampered", async ({ owner, visit }, info) => {
  test.slow();
  await visit(owner, "/audit/verify");
  const uploads: string[] = [];
  owner.on("request", (request) => request.method() !== "GET" && uploads.push(request.url()));
  for (const format of [1, 2, 3, 4, 5, 6, 7, 8]) {
    const [original, key] = [released(format, "export.jsonl"), released(format, "key.pem")];
    const otherKey = String(generateKeyPairSync("ed25519").publicKey.export({ type: "spki", format: "pem" }));
    const cases = [...Object.entries(variantsOf(original)).map(([name, text]) => ({ name, text, key })), { name: "other key", text: original, key: otherKey }];
    const kinds = new Set<string>();
    for (const { name, text, key } of cases) {
      writeFileSync(info.outputPath("key.pem"), key);
      const args = ["audit", "verify", "-", "--output", "json", "--public-key", info.outputPath("key.pem")];
      const { verified, fault } = JSON.parse(spawnSync(process.env.COUNTERSIGN_COMMAND ?? "", args, { input: text, encoding: "utf8" }).stdout);
      kinds.add(fault?.kind ?? "intact");

      // Clear the last result first, which can look the same.
      await owner.getByLabel("Export (JSONL)").setInputFiles([]);
      await expect(result(owner)).toBeEmpty();
      await owner.getByLabel("Public key (PEM)").setInputFiles(file("key.pem", key));
      await owner.getByLabel("Export (JSONL)").setInputFiles(file("export.jsonl", text));
      const title = fault?.kind === "unknown-key" ? "Not verified: signed with another key" : `Not intact at event ${fault?.sequence}`;
      const expected = fault ? `${title}${fault.says}.` : `Intact: ${verified.shown + verified.omitted} events verified`;
      await expect(result(owner), `data format ${format}, ${name}`).toContainText(expected);
    }
    expect([...kinds].toSorted()).toEqual(["cut", "edited", "foreign", "forged-checkpoint", "inserted", "intact", "missing", "reordered", "unknown-key", "unreadable"]);
  }
  expect(uploads).toEqual([]);
});

test("dropped files are told apart by their content, and a missing key is a warning", async ({ owner, visit, axe }) => {
  const download = async (path: string) => (await owner.request.get(`/api/v1/audit-events/${path}`)).text();
  const drop = async (text: string) => {
    const dataTransfer = await owner.evaluateHandle((text) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([text], "download"));
      return transfer;
    }, text);
    await main(owner).dispatchEvent("drop", { dataTransfer });
  };
  await visit(owner, "/audit/verify");
  await expect(owner.getByLabel("Export (JSONL)")).toBeEnabled();
  await expect(main(owner)).toContainText("The command is the stronger check");

  await drop(await download("export?format=csv&bom=true"));
  await expect(result(owner)).toContainText("CSV exports aren't signed. Choose a JSONL export.");
  await drop(await download("export?format=jsonl&kind=organization.created"));
  await expect(result(owner)).toContainText("Consistent, but the signer isn't checked");
  await drop(await download("key.pem"));
  await expect(result(owner)).toContainText(/Intact: \d+ events verified.*1 shown, \d+ filtered out/);
  await axe(owner);
  await owner.getByLabel("Export (JSONL)").setInputFiles(file("key.pem", await download("key.pem")));
  await expect(result(owner)).toContainText("This is a key.");
  await drop(await download("export?format=jsonl"));
  await drop("-----BEGIN PRIVATE KEY-----");
  await expect(result(owner)).toContainText("Choose an Ed25519 public key in PEM format.");
});
