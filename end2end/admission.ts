// Measures `kubectl apply` through the gate, against a webhook that does nothing. script/benchmarks/README.md has the method.
import { writeFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { json } from "node:stream/consumers";

import { Gate, clusterFile, succeeds } from "./support/cluster";

const OBJECTS = 100;
const ROUNDS = 7;

const doNothing: RequestListener = async (request, response) => {
  const { apiVersion, kind, request: review } = (await json(request)) as { apiVersion: string; kind: string; request: { uid: string } };
  response.setHeader("content-type", "application/json").end(JSON.stringify({ apiVersion, kind, response: { uid: review.uid, allowed: true } }));
};

let files = 0;

/** Writes a file of new objects, and returns the command that applies it as Ana. No controller acts on them. */
function newCommand(namespace: string): string {
  const data = Object.fromEntries(Array.from({ length: 20 }, (_, key) => [`SETTING_${key}`, `value number ${key}`]));
  const object = (index: number) => JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: `settings-${files}-${index}`, namespace }, data });
  const file = clusterFile(`objects-${++files}.yaml`);
  writeFileSync(file, Array.from({ length: OBJECTS }, (_, index) => object(index)).join("\n---\n"));
  return `command kubectl --context ana apply -f '${file}'`;
}

async function time(command: string): Promise<number> {
  const start = performance.now();
  await succeeds(command);
  return performance.now() - start;
}

const median = (times: number[]) => times.toSorted((one, other) => one - other)[times.length >> 1] ?? NaN;

async function measure(database: string, env: Record<string, string>) {
  const gate = await Gate.start(`bench-${database.toLowerCase()}`, env);
  try {
    await gate.connect();
    const times = { nothing: [] as number[], unprotected: [] as number[], approved: [] as number[] };
    for (let round = 0; round <= ROUNDS; round++) {
      const approved = newCommand(gate.namespace);
      await gate.approve(await gate.denied(approved));
      gate.standIn = doNothing;
      times.nothing.push(await time(newCommand("default")));
      gate.standIn = undefined;
      times.unprotected.push(await time(newCommand("default")));
      times.approved.push(await time(approved));
    }
    // The first round warms up.
    const [nothing = NaN, ...others] = Object.values(times).map((all) => median(all.slice(1)));
    const cells = others.map((took) => `${took.toFixed(0)} ms, ${(took / nothing).toFixed(2)}×`);
    console.log(`| ${[database, `${nothing.toFixed(0)} ms`, ...cells].join(" | ")} |`);
  } finally {
    await gate.stop();
  }
}

async function main() {
  console.log(`\nkubectl apply of ${OBJECTS} objects\n\n| database | webhook that does nothing | unprotected | approved |\n|---|---:|---:|---:|`);
  await measure("SQLite", {});
  await measure("PostgreSQL", { DATABASE_URL: process.env.COUNTERSIGN_POSTGRES ?? "" });
}

void main();
