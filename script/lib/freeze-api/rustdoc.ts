// The parts of rustdoc's JSON that the generator reads. A Rust enum is an object with one of its optional members.

export const FORMAT_VERSION = 57;

export interface Crate {
  format_version: number;
  root: number;
  index: Record<number, Item>;
  paths: Record<number, { path: string[]; kind: string }>;
}

export interface Item {
  id: number;
  name: string;
  attrs: unknown[];
  deprecation: unknown;
  inner: {
    module?: { items: number[] };
    use?: { name: string; id: number; is_glob: boolean };
    struct?: { kind: Fields; generics: Generics; impls: number[] };
    struct_field?: Type;
    enum?: { variants: number[]; generics: Generics; impls: number[] };
    variant?: { kind: Fields };
    function?: Fn;
    trait?: { items: number[]; generics: Generics; bounds: Bound[]; is_dyn_compatible: boolean };
    impl?: { generics: Generics; trait: Path | null; for: Type; items: number[]; is_negative: boolean; blanket_impl: Type | null };
    type_alias?: { type: Type; generics: Generics };
    constant?: { type: Type };
    static?: { type: Type };
    assoc_const?: { type: Type; value: string | null };
    assoc_type?: { type: Type | null };
  };
}

type NamedFields = { fields: number[]; has_stripped_fields: boolean };
/** A string if there are no fields. A tuple has `null` for each private one. */
export type Fields = string | { tuple?: (number | null)[]; plain?: NamedFields; struct?: NamedFields };

export interface Fn {
  sig: Signature;
  generics: Generics;
  header: { is_async: boolean; is_const: boolean };
  has_body: boolean;
}

type Signature = { inputs: [string, Type][]; output: Type | null };

export interface Generics {
  params: { name: string; kind: { lifetime?: unknown; type?: { bounds: Bound[]; is_synthetic: boolean }; const?: { type: Type } } }[];
  where_predicates: { bound_predicate?: { type: Type; bounds: Bound[] }; lifetime_predicate?: { lifetime: string; outlives: string[] } }[];
}

export interface Bound {
  trait_bound?: { trait: Path; modifier: string; generic_params: Generics["params"] };
  outlives?: string;
  use?: { lifetime?: string; param?: string }[];
}

export interface Path {
  id: number;
  path: string;
  args: {
    angle_bracketed?: {
      args: { lifetime?: string; type?: Type; const?: { expr: string } }[];
      constraints: { name: string; binding: { equality?: { type: Type }; constraint?: Bound[] } }[];
    };
    parenthesized?: { inputs: Type[]; output: Type | null };
  } | null;
}

export interface Type {
  resolved_path?: Path;
  dyn_trait?: { traits: { trait: Path }[]; lifetime: string | null };
  generic?: string;
  primitive?: string;
  function_pointer?: { sig: Signature };
  tuple?: Type[];
  slice?: Type;
  array?: { type: Type; len: string };
  impl_trait?: Bound[];
  borrowed_ref?: { lifetime: string | null; is_mutable: boolean; type: Type };
  qualified_path?: { name: string; self_type: Type; trait: Path | null };
}
