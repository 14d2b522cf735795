/** The part of JSON Schema that schema/stream.schema.json uses. */
export interface Schema {
  $ref?: string;
  type?: string | string[];
  const?: unknown;
  enum?: unknown[];
  required?: string[];
  properties?: Record<string, Schema>;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  minimum?: number;
  minLength?: number;
  $defs?: Record<string, Schema>;
}

/** Says whether a value is valid. */
type Check = (value: unknown) => boolean;

const kValid: Check = () => true;

/**
 * Checks values against definitions of the schema. Each definition becomes a function once, because
 * a recording has thousands of frames. Validators that generate code need `eval`, which the content
 * security policy forbids.
 */
export class Conformance {
  readonly #definitions: Record<string, Schema>;
  readonly #checks = new Map<Schema, Check>();

  constructor(root: Schema) {
    this.#definitions = root.$defs ?? {};
  }

  /** Says whether `value` is a valid `name`. */
  accepts(name: string, value: unknown): boolean {
    return this.#checkOf(this.#definition(name))(value);
  }

  /** The same for only some members of `value`, such as those that were patched. */
  acceptsMembers(name: string, value: Record<string, unknown>, members: string[]): boolean {
    const { properties = {} } = this.#definition(name);
    return members.every((member) => {
      const schema = properties[member];
      return !schema || this.#checkOf(schema)(value[member]);
    });
  }

  #definition(name: string): Schema {
    const schema = this.#definitions[name];
    if (!schema) throw new Error(`the schema has no definition ${name}`);
    return schema;
  }

  #checkOf(schema: Schema): Check {
    if (schema.$ref) return this.#checkOf(this.#definition(schema.$ref.slice('#/$defs/'.length)));
    let check = this.#checks.get(schema);
    if (!check) this.#checks.set(schema, (check = this.#compile(schema)));
    return check;
  }

  #compile(schema: Schema): Check {
    const { type, enum: all, minimum, minLength, items } = schema;
    const checks: Check[] = [];
    if ('const' in schema) checks.push((value) => value === schema.const);
    if (all) checks.push((value) => all.includes(value));
    if (type) checks.push(typeTest(type));
    if (minimum !== undefined)
      checks.push((value) => typeof value !== 'number' || value >= minimum);
    if (minLength !== undefined)
      checks.push((value) => typeof value !== 'string' || value.length >= minLength);
    if (items) checks.push((value) => !Array.isArray(value) || value.every(this.#checkOf(items)));
    if (schema.required || schema.properties || asSchema(schema.additionalProperties))
      checks.push(this.#members(schema));
    const [only = kValid] = checks;
    return checks.length < 2 ? only : (value) => checks.every((check) => check(value));
  }

  /** Members are compiled when they first occur: a definition may contain itself. */
  #members({ required = [], properties = {}, additionalProperties }: Schema): Check {
    const others = asSchema(additionalProperties);
    const checks = new Map<string, Check>();
    const compiled = (name: string) => {
      // Unknown members are for newer versions of this page.
      const schema = Object.hasOwn(properties, name) ? properties[name] : others;
      const check = schema ? this.#checkOf(schema) : kValid;
      if (schema !== others) checks.set(name, check);
      return check;
    };
    return (value) => {
      if (!isObject(value)) return true;
      for (const name of required) if (!Object.hasOwn(value, name)) return false;
      for (const name in value) {
        const check = checks.get(name) ?? compiled(name);
        if (!check(value[name])) return false;
      }
      return true;
    };
  }
}

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function asSchema(value: Schema | boolean | undefined): Schema | undefined {
  return typeof value === 'object' ? value : undefined;
}

function typeTest(type: string | string[]): Check {
  if (Array.isArray(type)) {
    const tests = type.map(typeTest);
    return (value) => tests.some((holds) => holds(value));
  }
  switch (type) {
    case 'null':
      return (value) => value === null;
    case 'array':
      return Array.isArray;
    case 'object':
      return isObject;
    case 'integer':
      return Number.isSafeInteger;
    case 'number':
      return Number.isFinite;
    default:
      return (value) => typeof value === type;
  }
}
