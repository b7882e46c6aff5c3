// Writes Rust that uses an item in every way that a program can. Each check is one line, and depends on no other.
import { itemsOf } from "./exports";
import type { Fields, Fn, Generics, Item } from "./rustdoc";
import { angled, UNNAMED, type Syntax } from "./syntax";

const NO_GENERICS: Generics = { params: [], where_predicates: [] };
/** Traits that are unstable or internal, or that follow from a type's private fields. */
const IGNORED_TRAITS = /\b(Freeze|StructuralPartialEq|TrivialClone|(Unsafe)?Unpin|(Ref)?UnwindSafe|ComposeSchema)\b/;

const scoped = (items: string) => `const _: () = { ${items} };`;
const isExhaustive = (item: Item) => !item.attrs.includes("non_exhaustive");
const withSelf = (code: string, self: string) => code.replace(/\bSelf\b/g, self);

/** Checks the item itself: its signature, its type, or its fields and variants. */
export function checkItem(syntax: Syntax, item: Item, path: string, aliases: string[]): string[] {
  const { inner } = item;
  if (inner.function) return withSendArguments(checkCall(syntax, inner.function, path));
  if (inner.constant) return [`const _: ${syntax.type(inner.constant.type)} = ${path};`];
  if (inner.static) return [scoped(`fn f() { let _: ${syntax.type(inner.static.type)} = ${path}; }`)];
  if (inner.trait) return checkTrait(syntax, inner.trait, path);
  const generics = (inner.struct ?? inner.enum ?? inner.type_alias)?.generics;
  if (!generics) return [];
  const given = angled(generics.params.map(({ name }) => name));
  const self = path + given;
  // An alias declares no bounds, but `<T as Trait>::Name` needs one.
  const needed = syntax.type(inner.type_alias?.type).match(/<(\w+) as ([\w:]+)>/);
  const where = needed ? ` where ${needed[1]}: ${needed[2]}` : syntax.where(generics);
  const check = (body: string) => withSelf(scoped(`fn f${angled(syntax.parameters(generics))}(v: ${self})${where} { ${body} }`), self);
  const bodies = aliases.map((alias) => `let _: ${alias}${given} = v;`);
  if (inner.type_alias) bodies.push(`let _: ${syntax.type(inner.type_alias.type)} = v;`);
  if (inner.struct) {
    const { fields, literal } = describeFields(syntax, item, inner.struct.kind, path);
    bodies.push(...(literal ? [literal] : fields.map(({ name, type }) => `let _: ${type} = v.${name};`)));
  }
  if (inner.enum) {
    const arms = itemsOf(syntax.crate, inner.enum.variants).map((variant) => {
      const name = `${path}::${variant.name}`;
      const { fields, literal } = describeFields(syntax, variant, variant.inner.variant?.kind ?? "", name);
      if (literal && fields.length) bodies.push(literal);
      if (literal) return `${name} {${fields.map((field) => ` ${field.name}: _,`).join("")} } => {}`;
      bodies.push(...fields.map((field) => `if let ${name} { ${field.name}: v, .. } = v { let _: ${field.type} = v; }`));
      return `${name} { .. } => {}`;
    });
    bodies.push(`match v { ${arms.concat(isExhaustive(item) ? [] : "_ => {}").join(" ")} }`);
  }
  return bodies.map(check);
}

/** Returns the public fields, and a statement that builds the struct or variant if a program can. */
function describeFields(syntax: Syntax, item: Item, kind: Fields, path: string) {
  if (typeof kind === "string") return { fields: [], literal: isExhaustive(item) && `let _ = ${path};` };
  const named = kind.plain ?? kind.struct;
  const ids = named?.fields ?? kind.tuple?.filter((id) => id !== null) ?? [];
  const fields = itemsOf(syntax.crate, ids).map(({ name, inner }) => ({ name, type: syntax.type(inner.struct_field) }));
  const values = fields.map(({ name, type }) => `${named ? `${name}: ` : ""}any::<${type}>()`).join(", ");
  const canBuild = isExhaustive(item) && !named?.has_stripped_fields && !kind.tuple?.includes(null);
  return { fields, literal: canBuild && `let _: Self = ${path}${named ? ` { ${values} }` : `(${values})`};` };
}

/** Checks a type's methods, constants and traits. */
export function checkImpls(syntax: Syntax, item: Item): string[] {
  const checks: string[] = [];
  // The traits of one type with the same generics share a line, in place of the @.
  const traits = new Map<string, string[]>();
  for (const { inner: { impl } } of itemsOf(syntax.crate, (item.inner.struct ?? item.inner.enum)?.impls ?? [])) {
    if (!impl || impl.blanket_impl || impl.is_negative) continue;
    const [self, members] = [syntax.type(impl.for), itemsOf(syntax.crate, impl.items)];
    if (!impl.trait) {
      checks.push(...members.flatMap((member) => checkMember(syntax, member, self, impl.generics)));
      continue;
    }
    const types = members.flatMap(({ name, inner }) => (inner.assoc_type ? `${name} = ${syntax.type(inner.assoc_type.type)}` : []));
    const bound = withSelf(syntax.path(impl.trait, types.filter((type) => !type.includes(UNNAMED))), self).replace(/&(?!')/g, "&'static ").replaceAll("'_", "'static");
    const check = `fn f${angled(syntax.parameters(impl.generics))}(v: ${self}) -> impl @${syntax.where(impl.generics)} { v }`;
    if (!IGNORED_TRAITS.test(bound) && !(bound + check).includes(UNNAMED)) traits.set(check, [...(traits.get(check) ?? []), bound]);
  }
  return [...checks, ...[...traits].map(([check, bounds]) => scoped(check.replace("@", bounds.sort().join(" + "))))];
}

function checkMember(syntax: Syntax, { name, inner }: Item, type: string, generics: Generics): string[] {
  // `impl Type<'_>` has a lifetime that a free function must name.
  const self = type.replaceAll("'_", "'this");
  const outer = self === type ? generics : { ...generics, params: [{ name: "'this", kind: {} }, ...generics.params] };
  if (inner.function) return [withSelf(checkCall(syntax, inner.function, `<Self>::${name}`, outer), self)];
  if (!inner.assoc_const) return [];
  return [withSelf(scoped(`fn f${angled(syntax.parameters(outer))}() { let _: ${syntax.type(inner.assoc_const.type)} = <Self>::${name}; }`), self)];
}

/** Declares a function with the same signature that calls the released one, so that lifetimes and bounds are checked, too. */
function checkCall(syntax: Syntax, { sig, generics, header }: Fn, path: string, outer = NO_GENERICS): string {
  const parameters = [...syntax.parameters(outer), ...syntax.parameters(generics)];
  const inputs = sig.inputs.map(([, type]) => syntax.type(type));
  let output = syntax.type(sig.output);
  // Elided lifetimes in a method's result are those of `&self`.
  if (sig.inputs[0]?.[0] === "self" && inputs[0]?.startsWith("&") && /&(?!')|'_/.test(output)) {
    const lifetime = sig.inputs[0][1].borrowed_ref?.lifetime ?? "'me";
    if (lifetime === "'me") parameters.push(lifetime);
    inputs[0] = inputs[0].replace(/^&(?!')/, `&${lifetime} `);
    output = output.replace(/&(?!')/g, `&${lifetime} `).replaceAll("'_", lifetime);
  }
  const types = generics.params.filter(({ kind }) => !kind.lifetime && !kind.type?.is_synthetic).map(({ name }) => name);
  const values = inputs.map((type, index) => (type.includes(UNNAMED) ? "any()" : `a${index}`));
  let call = `${path}${types.length ? `::${angled(types)}` : ""}(${values.join(", ")})`;
  // Whether a generic function's future is `Send` depends on its arguments.
  if (header.is_async) call = [...outer.params, ...generics.params].some(({ kind }) => kind.type) ? `${call}.await` : `send(${call}).await`;
  if (output.includes(UNNAMED)) [call, output] = [`let _: ${output} = ${call};`, "()"];
  const declared = inputs.flatMap((type, index) => (type.includes(UNNAMED) ? [] : `a${index}: ${type}`));
  const keyword = header.is_async ? "async fn" : header.is_const ? "const fn" : "fn";
  return scoped(`${keyword} f${angled(parameters)}(${declared.join(", ")}) -> ${output}${syntax.where(outer, generics)} { ${call} }`);
}

/** Adds a check that a generic operation's future is `Send` if its arguments are. */
function withSendArguments(check: string): string[] {
  if (!check.includes("async fn f(") || check.includes("send(")) return [check];
  return [check, check.replaceAll(": (impl ", ": (impl Send + Sync + ").replace(/\{ ([^{]*)\.await/, "{ send($1).await")];
}

/** Calls each member, and implements the trait with only its required ones. */
function checkTrait(syntax: Syntax, trait: NonNullable<Item["inner"]["trait"]>, name: string): string[] {
  const path = name + angled(trait.generics.params.map((parameter) => parameter.name));
  const members = itemsOf(syntax.crate, trait.items);
  const implementor = { name: `This: ${path}`, kind: { type: { bounds: [], is_synthetic: false } } };
  const outer = { ...trait.generics, params: [...trait.generics.params, implementor] };
  const parameters = angled(syntax.parameters(outer));
  // The implementing type has only the released supertraits, so that a new one fails.
  const supertraits = syntax.bounds(trait.bounds);
  const derived = supertraits.replace("Copy", "Clone Copy").match(/\b(Clone|Copy|Debug)\b/g)?.join(", ") ?? "";
  const field = supertraits.includes("Send") ? "This" : "*const This";
  const required = members.flatMap(({ name, inner }) => {
    if (inner.assoc_type) return `type ${name} = This::${name};`;
    if (inner.assoc_const?.value === null) return `const ${name}: ${syntax.type(inner.assoc_const.type)} = This::${name};`;
    if (!inner.function || inner.function.has_body) return [];
    const { sig, generics, header } = inner.function;
    const inputs = sig.inputs.map(([name, type]) => `${name === "self" ? name : "_"}: ${syntax.type(type)}`);
    const output = syntax.type(sig.output);
    const body = output.startsWith("(impl std::future::Future") ? "async { any() }" : "any()";
    return `${header.is_async ? "async " : ""}fn ${name}${angled(syntax.parameters(generics))}(${inputs.join(", ")}) -> ${output}${syntax.where(generics)} { ${body} }`;
  });
  return [
    ...members.flatMap((member) => checkMember(syntax, member, "This", outer)),
    ...(trait.is_dyn_compatible ? [scoped(`fn f${parameters}(v: &dyn ${path}) {}`)] : []),
    ...(supertraits ? [scoped(`fn f${parameters}(v: This) -> impl ${supertraits} { v }`)] : []),
    scoped(`#[derive(${derived})] struct Own<This>(${field}); impl${parameters} ${path} for Own<This> { ${required.join(" ")} }`),
  ];
}
