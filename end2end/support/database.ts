// A test's own PostgreSQL database, and a lock that makes either database slow.
import { execFileSync, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";

const psql = process.env.PSQL ?? "psql";

/** Creates a migrated database, and returns its URL. */
export function createPostgresDatabase(): string {
  const server = process.env.POSTGRES_URL;
  if (!server) throw new Error("POSTGRES_URL is not set; run the tests through script/test postgres");
  const name = `test_${randomUUID().replaceAll("-", "")}`;
  execFileSync(psql, ["--quiet", `${server}/postgres`, "--command", `CREATE DATABASE ${name} TEMPLATE migrated`]);
  return `${server}/${name}`;
}

const LOCK_SQLITE = `
import sqlite3, sys
database = sqlite3.connect(sys.argv[1], timeout=30)
database.execute("BEGIN IMMEDIATE")
print("locked", flush=True)
sys.stdin.read()`;

/** Blocks all writers, and on PostgreSQL also the readers of organizations. Returns the function that unblocks them. */
export async function lockDatabase(url: string): Promise<() => void> {
  const isPostgres = url.startsWith("postgres");
  const holder = isPostgres ? spawn(psql, ["--quiet", url]) : spawn("python3", ["-c", LOCK_SQLITE, url.replace("sqlite://", "")]);
  if (isPostgres) holder.stdin.write("BEGIN; LOCK organizations; SELECT 'locked';\n");
  await once(holder.stdout, "data");
  return () => void holder.stdin.end();
}
