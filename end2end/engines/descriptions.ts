// Checks calls and answers against the OpenAPI descriptions of GitHub and GitLab, which script/try-pipelines downloads.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { parse } from "yaml";
import type { Host } from "./site";

type Json = Record<string, any>;

const ENGINES = process.env.ENGINES!;
const Ajv = createRequire(`${ENGINES}/`)("ajv");
const loaded: Partial<Record<Host, Description>> = {};

/** GitHub leaves `null` out of a nullable enum, such as the conclusion of a job that is still going. Ajv needs it there. */
function allowNull(_key: string, value: Json | null): Json | null {
  return value?.nullable && Array.isArray(value.enum) ? { ...value, enum: [...value.enum, null] } : value;
}

export function descriptionOf(host: Host): Description {
  const read = (path: string) => readFileSync(`${ENGINES}/${path}`, "utf8");
  if (host === "github") return (loaded.github ??= new Description(JSON.parse(read("node_modules/@octokit/openapi/generated/api.github.com.json"), allowNull)));
  return (loaded.gitlab ??= new Description(parse(read("gitlab-openapi.yaml"), { uniqueKeys: false })));
}

export class Description {
  constructor(private readonly document: Json) {}

  /** Returns one of GitHub's examples, to build an answer with all required fields. */
  example(name: string): Json {
    return this.document.components.examples[name].value;
  }

  /** Returns the ways in which a call or its answer differs from the description. */
  check(method: string, url: URL, path: string, status: number, body: unknown): string[] {
    const segments = path.split("/");
    const fits = (part: string, index: number) => part.startsWith("{") || part === segments[index];
    const matches = (template: string) => template.split("/").length === segments.length && template.split("/").every(fits);
    const template = Object.keys(this.document.paths).find((one) => matches(one) && this.document.paths[one][method.toLowerCase()]);
    if (!template) return [`no operation ${method} ${path}`];
    const operation = this.document.paths[template][method.toLowerCase()];
    const parameters: Json[] = (operation.parameters ?? []).map((one: Json) => this.resolve(one));
    const faults: string[] = [];
    for (const [name, value] of url.searchParams) {
      const parameter = parameters.find((one) => one.in === "query" && one.name === name);
      // Swagger 2, which GitLab uses, has the type beside the name.
      faults.push(...(parameter ? this.validate(parameter.schema ?? { type: parameter.type }, value, true) : [`no parameter ${name}`]));
    }
    const response = operation.responses[status] && this.resolve(operation.responses[status]);
    // GitHub describes the answer to a bad token only once, for `/user`.
    if (!response) return status === 401 ? faults : [...faults, `no status ${status}`];
    return [...faults, ...this.validate(response.schema ?? response.content?.["application/json"].schema ?? {}, body)];
  }

  private resolve(value: Json): Json {
    return value.$ref ? value.$ref.split("/").slice(1).reduce((parent: Json, key: string) => parent[key], this.document) : value;
  }

  private validate(schema: Json, value: unknown, coerceTypes = false): string[] {
    const ajv = new Ajv({ strict: false, validateFormats: false, validateSchema: false, coerceTypes });
    const { components, definitions } = this.document;
    return ajv.validate({ ...schema, components, definitions }, value) ? [] : [ajv.errorsText()];
  }
}
