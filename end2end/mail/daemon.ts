// What the trials' mail servers have in common.
import { expect } from "@playwright/test";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { listen } from "../support/ci-issuer";

/** Has Debian's packages, unpacked. */
export const PACKAGES = process.env.PACKAGES!;

export interface Daemon {
  stop: () => Promise<void>;
}

/** Starts a program in the foreground, and waits until it listens at a port or a socket. */
export async function startDaemon(address: number | string, program: string, args: string[], env = {}): Promise<Daemon> {
  const child = spawn(program, args, { env: { PATH: process.env.PATH, ...env }, stdio: ["ignore", "ignore", "pipe"] });
  let errors = "";
  child.stderr.on("data", (text) => (errors += text));
  const ended = once(child, "exit");

  await expect(async () => {
    expect(child.exitCode, errors).toBeNull();
    const socket = typeof address === "number" ? connect(address, "127.0.0.1") : connect(address);
    await once(socket, "connect").finally(() => socket.destroy());
  }).toPass({ timeout: 20_000 });

  const stop = async () => {
    child.kill();
    await ended;
  };
  return { stop };
}

/** Returns a folder that other users can enter. */
export function createFolder(): string {
  const folder = mkdtempSync(join(PACKAGES, "trial-"));
  chmodSync(folder, 0o755);
  return folder;
}

export async function freePort(): Promise<number> {
  const probe = createServer();
  const port = await listen(probe);
  probe.close();
  return port;
}

/** Returns all emails of a Maildir in one text, without the line breaks of quoted-printable. */
export function readMaildir(folder: string): string {
  const inbox = join(folder, "new");
  const names = existsSync(inbox) ? readdirSync(inbox) : [];
  return names.map((name) => readFileSync(join(inbox, name), "utf8").replaceAll(/=\r?\n/g, "")).join("\n");
}
