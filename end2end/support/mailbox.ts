// A fixture whose server writes emails to a folder, and helpers to read them.
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join as path } from "node:path";
import { expect, test as base } from "../fixtures";
import { BOOTSTRAPPED } from "./server";

export const test = base.extend<{ mailbox: string }>({
  mailbox: async ({}, use) => {
    const folder = await mkdtemp(path(tmpdir(), "countersign-mail-"));
    await use(folder);
    await rm(folder, { recursive: true, force: true });
  },
  serverOptions: async ({ mailbox }, use) => {
    const env = { COUNTERSIGN_SMTP_URL: `file://${mailbox}`, COUNTERSIGN_MAIL_FROM: "Countersign <gate@acme.example>", COUNTERSIGN_WEBHOOK_NETWORKS: "127.0.0.0/8" };
    await use({ ...BOOTSTRAPPED, env: { ...BOOTSTRAPPED.env, ...env } });
  },
});

/** Reads all emails in a folder, removing quoted-printable soft line breaks. */
async function readMails(folder: string): Promise<string[]> {
  const names = (await readdir(folder)).filter((name) => name.endsWith(".eml"));
  const texts = await Promise.all(names.map((name) => readFile(path(folder, name), "utf8")));
  return texts.map((text) => text.replace(/=\r?\n/g, ""));
}

/** Waits for an email to `to` whose subject contains `subject`. */
export async function waitForMail(folder: string, to: string, subject: string): Promise<string> {
  const findMail = async () => (await readMails(folder)).find((text) => new RegExp(`^To: .*${to}`, "m").test(text) && new RegExp(`^Subject: .*${subject}`, "m").test(text));
  await expect.poll(findMail, { timeout: 90_000 }).toBeTruthy();
  return (await findMail())!;
}

/** Returns the path of the first link in an email that contains `pathPrefix`. */
export const findLinkPath = (text: string, pathPrefix: string) => text.match(new RegExp(`http:[^\\s"]*(${pathPrefix}[^\\s"]*)`))?.[1] ?? "";
