// Makes one folder a copy of another, and writes only the files whose content differs.
//
//   node copy-sources.mjs FROM TO [FOLDER TO LEAVE OUT…]
import { chmodSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

/** Paths in a checkout that hold no sources. */
const LEFT_OUT = [".git", ".cache", ".env", "data", "dist", "target", "script/benchmarks/target", "end2end/test-results"];
/** The copy installs its own npm packages. */
const PACKAGES = "node_modules";

const [checkout, copy, ...otherFolders] = process.argv.slice(2).map((path) => resolve(path));
if (!checkout || !copy) throw new Error("Usage: copy-sources.mjs FROM TO [FOLDER TO LEAVE OUT…]");
const leftOut = new Set([...LEFT_OUT.map((path) => join(checkout, path)), ...otherFolders]);
update(checkout, copy);

/**
 * Updates a file or a folder. Symbolic links are followed.
 *
 * @param {string} from
 * @param {string} to
 */
function update(from, to) {
  const source = leftOut.has(from) ? undefined : statSync(from, { throwIfNoEntry: false });
  const existing = statSync(to, { throwIfNoEntry: false });
  const isSameKind = source?.isDirectory() === existing?.isDirectory();
  if (!isSameKind) rmSync(to, { recursive: true, force: true });

  if (source?.isDirectory()) {
    mkdirSync(to, { recursive: true });
    for (const name of new Set([...readdirSync(to), ...readdirSync(from)])) {
      if (name !== PACKAGES) update(join(from, name), join(to, name));
    }
  } else if (source?.isFile()) {
    const content = readFileSync(from);
    if (!isSameKind || !content.equals(readFileSync(to))) writeFileSync(to, content);
    // Always writable, for the next update.
    chmodSync(to, source.mode | 0o200);
  }
}
