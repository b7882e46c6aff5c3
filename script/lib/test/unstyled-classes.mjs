// Fails for a class in the app's markup that the built stylesheet lacks, as after a style was deleted.
//
//   node unstyled-classes.mjs STYLESHEET
import { globSync, readFileSync } from "node:fs";

const read = (/** @type {string} */ file) => readFileSync(file, "utf8");
const stylesheet = read(process.argv[2] ?? "");
const styled = new Set([...stylesheet.matchAll(/\.((?:[\w-]|\\.)+)/g)].map(([, name = ""]) => name.replaceAll("\\", "")));

const files = globSync("app/src/**/*.rs");
// An island can find an element by a class without a style.
for (const file of files) for (const [, name = ""] of read(file).matchAll(/"\.([a-z][\w-]*)/g)) styled.add(name);

for (const file of files) {
  const [markup = ""] = read(file).split("#[cfg(all(test");
  for (const [, names = "", toggled = ""] of markup.matchAll(/\bclass="([^"{]*)"|\bclass:([\w-]+)=/g)) {
    for (const name of `${names} ${toggled}`.split(/\s+/).filter((name) => name && !styled.has(name))) {
      console.log(`${file}: no style defines the class ${name}`);
      process.exitCode = 1;
    }
  }
}
