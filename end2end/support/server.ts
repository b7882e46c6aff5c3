// Starts a test server with its own port and a temporary database.
import { execFile, spawn } from "node:child_process";
import { copyFile, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";

/** The server's arguments (subcommand first) and extra environment variables. */
export interface ServerOptions {
  args: string[];
  env: Record<string, string>;
  /** The host and path of the public URL. They take effect after a restart, once the port is known. */
  host?: string;
  path?: string;
}

/** The owner that `BOOTSTRAPPED` creates, and their token with every scope. */
export const OWNER = { email: "olivia@acme.example", password: "a-long-enough-password" };
export const OWNER_TOKEN = "csn_the-token-of-the-owner-in-tests";

/** An organization with an owner and nothing else. */
export const BOOTSTRAPPED: ServerOptions = {
  args: ["serve"],
  env: {
    COUNTERSIGN_BOOTSTRAP_ORGANIZATION: "Acme",
    COUNTERSIGN_BOOTSTRAP_EMAIL: OWNER.email,
    COUNTERSIGN_BOOTSTRAP_PASSWORD: OWNER.password,
    COUNTERSIGN_BOOTSTRAP_TOKEN: OWNER_TOKEN,
  },
};

/** An empty database, as on the first start. */
export const EMPTY: ServerOptions = { args: ["serve"], env: {} };

/** The demo organization. The `demo` command accepts only this database. */
export const DEMO: ServerOptions = { args: ["demo"], env: { DATABASE_URL: "sqlite://data/demo.db" } };

/** A running server. */
export interface Server {
  /** The base URL, without a trailing slash. */
  url: string;
  databaseUrl: string;
  pid: () => number | undefined;
  /** Returns the output so far, which can include a setup link. */
  output: () => string;
  /** Runs another subcommand on the same database, and returns its output. */
  run: (...args: string[]) => Promise<string>;
  /** Kills the server with SIGKILL and restarts it on the same port and database, with `extraEnv` added, after `meanwhile`. */
  killAndRestart: (extraEnv?: Record<string, string>, meanwhile?: () => Promise<void>) => Promise<void>;
  kill: () => Promise<void>;
  stop: () => Promise<void>;
}

export async function startServer(options: ServerOptions): Promise<Server> {
  const program = process.env.COUNTERSIGN_SERVER;
  if (!program) throw new Error("COUNTERSIGN_SERVER is not set; run the tests through script/test e2e");
  const folder = await mkdtemp(join(tmpdir(), "countersign-end2end-"));
  const env: NodeJS.ProcessEnv = { ...process.env, DATABASE_URL: `sqlite://${folder}/test.db`, ...options.env };
  // Copy a migrated database, because migrating takes much of a short test's time. First-start and demo tests still migrate.
  if (env.DATABASE_URL?.startsWith("postgres") && !env.COUNTERSIGN_SECRETS_KEY_FILE) env.COUNTERSIGN_SECRETS_KEY = "7".repeat(64);
  const migrated = process.env.COUNTERSIGN_MIGRATED;
  if (migrated && options.env.COUNTERSIGN_BOOTSTRAP_ORGANIZATION) await copyFile(migrated, join(folder, "test.db"));
  let output = "";
  const launch = async (listen: string) => {
    const child = spawn(program, [...options.args, "--listen", listen], { cwd: folder, env, stdio: ["ignore", "pipe", "pipe"] });
    child.stderr.on("data", (text) => (output += text));
    const ended = new Promise<void>((resolve) => child.once("exit", () => resolve()));
    const url = await new Promise<string>((resolve, reject) => {
      createInterface({ input: child.stdout }).on("line", (line) => {
        output += `${line}\n`;
        const address = line.match(/is listening on (https?:\S+)/)?.[1];
        if (address) resolve(address);
      });
      child.once("error", reject);
      child.once("exit", (code) => reject(new Error(`the server ended with ${code}:\n${output}`)));
    });
    const end = async (signal: NodeJS.Signals) => {
      child.kill(signal);
      await ended;
    };
    return { url, end, pid: child.pid };
  };

  let running = await launch("127.0.0.1:0");
  const { host, port, hostname } = new URL(running.url);
  const url = `http://${options.host ?? hostname}:${port}`;
  env.COUNTERSIGN_PUBLIC_URL = `${url}${options.path ?? ""}`;
  const run = async (...args: string[]) => (await promisify(execFile)(program, args, { cwd: folder, env })).stdout;
  const kill = () => running.end("SIGKILL");
  const killAndRestart = async (extraEnv = {}, meanwhile = async () => {}) => {
    Object.assign(env, extraEnv);
    await kill();
    await meanwhile();
    running = await launch(host);
  };
  const stop = async () => {
    await running.end("SIGTERM");
    await rm(folder, { recursive: true, force: true });
  };
  return { url, databaseUrl: env.DATABASE_URL ?? "", pid: () => running.pid, output: () => output, run, kill, killAndRestart, stop };
}
