import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { fileURLToPath } from "node:url";

const OLD = new Date("2001-01-01");
const root = mkdtempSync(join(tmpdir(), "copy-sources-"));
after(() => rmSync(root, { recursive: true }));

/**
 * Creates a folder whose files all have the same old time.
 *
 * @param {Record<string, string>} files
 */
function folderWith(files) {
  const folder = mkdtempSync(join(root, "folder-"));
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    utimesSync(path, OLD, OLD);
  }
  return folder;
}

/** @param {string[]} folders */
const copySources = (...folders) => execFileSync(process.execPath, [fileURLToPath(new URL("copy-sources.mjs", import.meta.url)), ...folders]);

test("a file gets a new time exactly when its content changes", () => {
  const copy = folderWith({ "same.rs": "1", "edited.rs": "1" });
  const clone = folderWith({ "same.rs": "1", "edited.rs": "2" });
  utimesSync(join(clone, "same.rs"), new Date(), new Date());
  copySources(clone, copy);
  assert.deepEqual(statSync(join(copy, "same.rs")).mtime, OLD);
  assert.ok(statSync(join(copy, "edited.rs")).mtime > OLD);
  assert.equal(readFileSync(join(copy, "edited.rs"), "utf8"), "2");
});

test("removed files go, packages stay, and builds and data aren't copied", () => {
  const copy = folderWith({ "gone/a.rs": "", "now-file/a.rs": "", "now-folder": "", "node_modules/kept": "" });
  const clone = folderWith({ "now-file": "", "now-folder/data": "", "data/demo.db": "", "builds/a": "", "node_modules/other": "" });
  copySources(clone, copy, join(clone, "builds"));
  const expected = ["node_modules", "node_modules/kept", "now-file", "now-folder", "now-folder/data"];
  assert.deepEqual(readdirSync(copy, { recursive: true }).sort(), expected);
});
