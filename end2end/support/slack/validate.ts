// Checks blocks and modals with Slack's SDK, and manifests against Slack's limits.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

export function slackPython(): string {
  const python = process.env.SLACK_PYTHON;
  if (!python) throw new Error("SLACK_PYTHON is not set; run the tests through script/test e2e");
  return python;
}

/** Returns the first problem, or an empty string. */
export function validate(sent: { blocks?: unknown[]; views?: unknown[]; manifests?: unknown[] }): string {
  const result = spawnSync(slackPython(), [fileURLToPath(new URL("validate.py", import.meta.url))], { input: JSON.stringify(sent), encoding: "utf8" });
  return result.status === 0 ? "" : result.stderr || String(result.error);
}
