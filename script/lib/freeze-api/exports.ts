// Finds every path under which a program can name an item.
import type { Crate, Item } from "./rustdoc";

export interface Export {
  crate: Crate;
  /** Missing for a re-exported item of a dependency. */
  item: Item | undefined;
  /** The first one is used in signatures. */
  paths: string[];
}

/** The exports of all crates, by `keyOf`. */
export type Exports = Map<string, Export>;

/** Identifies an item across crates, each of which has its own IDs. */
export function keyOf(crate: Crate, id: number): string {
  const known = crate.paths[id];
  return known ? `${known.kind} ${known.path.join("::")}` : `${crate.root} ${id}`;
}

export const itemsOf = (crate: Crate, ids: number[]): Item[] => ids.flatMap((id) => crate.index[id] ?? []);

export const isPromised = (path: string): boolean => /^(governance|service)::/.test(path) && !/^service::store::(?!Store$)/.test(path);

export function findExports(crates: Crate[]): Exports {
  const found: Exports = new Map();
  const visit = (crate: Crate, module: number, prefix: string) => {
    for (const child of itemsOf(crate, crate.index[module]?.inner.module?.items ?? [])) {
      const { id, name } = child.inner.use ?? child;
      if (child.inner.use?.is_glob) {
        visit(crate, id, prefix);
        continue;
      }
      // Entities grow with the schema. Only conversions from a row mention them.
      if (`${prefix}::${name}` === "service::store::entities") continue;
      const [key, item] = [keyOf(crate, id), crate.index[id]];
      const earlier = found.get(key);
      found.set(key, { ...(earlier?.item ? earlier : { crate, item }), paths: [...(earlier?.paths ?? []), `${prefix}::${name}`] });
      visit(crate, id, `${prefix}::${name}`);
    }
  };
  for (const crate of crates) visit(crate, crate.root, crate.index[crate.root]?.name ?? "");
  for (const { item, paths } of found.values()) {
    const rank = (path: string) => (isPromised(path) ? 0 : 2) + (path.endsWith(`::${item?.name}`) ? 0 : 1);
    paths.sort((one, other) => rank(one) - rank(other) || one.length - other.length);
  }
  return found;
}
