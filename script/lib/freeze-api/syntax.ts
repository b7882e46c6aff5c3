// Prints rustdoc's types as Rust.
import { keyOf, type Export, type Exports } from "./exports";
import type { Bound, Crate, Generics, Path, Type } from "./rustdoc";

/** Stands for a type that is in a public signature, but isn't exported. */
export const UNNAMED = "/* not exported */ _";

/** Rustdoc knows only where a dependency defines an item, often in a private module. These lead to a public path. */
const PUBLIC_PATHS: [RegExp, string][] = [
  [/^(?:core|alloc|std)::(\w+)::(?:.*::)?(\w+)$/, "std::$1::$2"],
  [/^std::\w+::(Option|String|Vec|Box|Clone|Copy|Default|Send|Sync|Sized|From|Into|Eq|PartialEq|Ord|PartialOrd)$/, "$1"],
  [/^std::result::/, ""],
  [/^serde_core::/, "serde::"],
  [/^(chrono|chrono_tz|ipnet|sea_orm|serde_json|serde|uuid)::.*::(?!DeserializeOwned)(\w+)$/, "$1::$2"],
];

export class Syntax {
  /** The exports that the printed types mention. */
  readonly mentioned = new Set<Export>();

  constructor(
    readonly crate: Crate,
    private readonly exports: Exports,
  ) {}

  type(type: Type | null | undefined): string {
    if (!type) return "()";
    if (type.resolved_path) return this.path(type.resolved_path);
    if (type.generic) return type.generic;
    if (type.primitive) return type.primitive;
    if (type.tuple) return `(${this.list(type.tuple)}${type.tuple.length === 1 ? "," : ""})`;
    if (type.slice) return `[${this.type(type.slice)}]`;
    if (type.array) return `[${this.type(type.array.type)}; ${type.array.len}]`;
    if (type.impl_trait) return `(impl ${this.bounds(type.impl_trait)})`;
    const { borrowed_ref: borrowed, dyn_trait: object, function_pointer: pointer, qualified_path: member } = type;
    if (borrowed) return `&${borrowed.lifetime ? `${borrowed.lifetime} ` : ""}${borrowed.is_mutable ? "mut " : ""}${this.type(borrowed.type)}`;
    if (object) return `(dyn ${object.traits.map(({ trait }) => this.path(trait)).concat(object.lifetime ?? []).join(" + ")})`;
    if (pointer) return `fn(${this.list(pointer.sig.inputs.map(([, input]) => input))}) -> ${this.type(pointer.sig.output)}`;
    if (member) return `<${this.type(member.self_type)}${member.trait?.path ? ` as ${this.path(member.trait)}` : ""}>::${member.name}`;
    throw new Error(`unknown type: ${JSON.stringify(type)}`);
  }

  path({ id, args }: Path, moreArguments: string[] = []): string {
    const name = this.name(id);
    if (name === UNNAMED) return name;
    if (args?.parenthesized) return `${name}(${this.list(args.parenthesized.inputs)}) -> ${this.type(args.parenthesized.output)}`;
    const given = args?.angle_bracketed?.args.map((one) => one.lifetime ?? one.const?.expr ?? this.type(one.type)) ?? [];
    const bound = (args?.angle_bracketed?.constraints ?? []).map(({ name, binding }) =>
      binding.equality ? `${name} = ${this.type(binding.equality.type)}` : `${name}: ${this.bounds(binding.constraint ?? [])}`,
    );
    return name + angled([...given, ...bound, ...moreArguments]);
  }

  /** Returns the parameters with their bounds. */
  parameters({ params }: Generics): string[] {
    return params
      .filter(({ name, kind }) => !kind.type?.is_synthetic && name !== "'_")
      .map(({ name, kind }) => {
        if (kind.const) return `const ${name}: ${this.type(kind.const.type)}`;
        return kind.type?.bounds.length ? `${name}: ${this.bounds(kind.type.bounds)}` : name;
      });
  }

  where(...all: Generics[]): string {
    const predicates = all
      .flatMap((generics) => generics.where_predicates)
      .map(({ bound_predicate: bound, lifetime_predicate: lives }) =>
        lives ? `${lives.lifetime}: ${lives.outlives.join(" + ")}` : `${this.type(bound?.type)}: ${this.bounds(bound?.bounds ?? [])}`,
      );
    return predicates.length ? ` where ${predicates.join(", ")}` : "";
  }

  private name(id: number): string {
    const known = this.exports.get(keyOf(this.crate, id));
    if (known?.paths[0]) {
      this.mentioned.add(known);
      return known.paths[0];
    }
    const path = this.crate.paths[id]?.path.join("::");
    if (!path || /^(governance|service|messages|admission|entities)::/.test(path)) return UNNAMED;
    return PUBLIC_PATHS.reduce((path, [pattern, replacement]) => path.replace(pattern, replacement), path);
  }

  private list(types: Type[]): string {
    return types.map((type) => this.type(type)).join(", ");
  }

  bounds(bounds: Bound[]): string {
    const print = ({ trait_bound: bound, outlives, use }: Bound) => {
      if (!bound) return outlives ?? `use<${use?.map((one) => one.lifetime ?? one.param).join(", ")}>`;
      const binder = angled(bound.generic_params.map(({ name }) => name));
      return `${binder && `for${binder} `}${bound.modifier === "maybe" ? "?" : ""}${this.path(bound.trait)}`;
    };
    return bounds.map(print).join(" + ");
  }
}

/** Puts generic parameters or arguments in angle brackets, lifetimes first. */
export function angled(list: string[]): string {
  const sorted = list.toSorted((one, other) => Number(other.startsWith("'")) - Number(one.startsWith("'")));
  return sorted.length ? `<${sorted.join(", ")}>` : "";
}
