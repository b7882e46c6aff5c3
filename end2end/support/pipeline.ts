// Simulates a CI pipeline: shell scripts in a temporary folder, with the `countersign` CLI and a token.
import { expect } from "@playwright/test";
import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import type { Server } from "./server";

export interface ScriptResult {
  status: number | null;
  /** Stdout and stderr, interleaved. */
  output: string;
}

export interface RunningScript {
  /** Returns the output so far. */
  output: () => string;
  signal: (signal: NodeJS.Signals) => void;
  ended: Promise<ScriptResult>;
}

export class Pipeline {
  private constructor(
    readonly folder: string,
    private readonly env: NodeJS.ProcessEnv,
  ) {}

  /** Creates a folder with `release.yaml` and a `deploy.sh` that logs each of its runs. */
  static async create(server: Server, token: string): Promise<Pipeline> {
    const command = process.env.COUNTERSIGN_COMMAND;
    if (!command) throw new Error("COUNTERSIGN_COMMAND is not set; run the tests through script/test e2e");
    const folder = await mkdtemp(join(tmpdir(), "countersign-pipeline-"));
    await writeFile(join(folder, "release.yaml"), "image: api:1.4.2\n");
    await writeFile(join(folder, "deploy.sh"), '#!/bin/sh\necho "ran $COUNTERSIGN_REQUEST_NUMBER" >> ran\n', { mode: 0o755 });
    const path = `${dirname(command)}${delimiter}${process.env.PATH}`;
    return new Pipeline(folder, { ...process.env, GITHUB_ACTIONS: "", GITLAB_CI: "", PATH: path, HOME: folder, COUNTERSIGN_URL: server.url, COUNTERSIGN_TOKEN: token });
  }

  /** Starts a Bash script. */
  start(script: string, env: Record<string, string> = {}): RunningScript {
    const child = spawn("bash", ["-c", script], { cwd: this.folder, env: { ...this.env, ...env }, stdio: ["ignore", "pipe", "pipe"] });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (output += text));
    const ended = new Promise<ScriptResult>((resolve) => child.once("close", (status) => resolve({ status, output })));
    return { output: () => output, signal: (signal) => child.kill(signal), ended };
  }

  /** Starts `countersign run` to deploy release.yaml to production. */
  run(extraFlags = "", command = "./deploy.sh"): RunningScript {
    const flags = "--action release.deploy --project api --environment production --reason 'Fix checkout' --payload release.yaml";
    return this.start(`exec countersign run ${flags} ${extraFlags} -- ${command}`);
  }

  /** Returns the lines that `deploy.sh` has logged. */
  async readRunLog(): Promise<string> {
    return readFile(join(this.folder, "ran"), "utf8").catch(() => "");
  }

  async close() {
    await rm(this.folder, { recursive: true, force: true });
  }
}

/** Waits until a script prints its request's URL, and returns the path. */
export async function waitForRequestPath(running: RunningScript): Promise<string> {
  const pathPattern = /\/approvals\/[0-9a-f-]{36}/;
  await expect.poll(running.output, { message: "the address of the request" }).toMatch(pathPattern);
  return running.output().match(pathPattern)![0];
}

/** Waits for a script to exit, and checks its status and output. */
export async function expectExit(running: RunningScript, status: number, expectedOutput: string | RegExp) {
  const ended = await running.ended;
  expect(ended.status, ended.output).toBe(status);
  expect(ended.output).toMatch(expectedOutput instanceof RegExp ? expectedOutput : new RegExp(expectedOutput.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")));
}
