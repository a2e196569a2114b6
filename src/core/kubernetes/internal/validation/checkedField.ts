import {
  childOf,
  equalJson,
  type FieldPath,
  isJsonObject,
  type JsonObject,
  type JsonValue,
} from '../../../formats/json';
import type { Refusal, RefusalCode, RefusalFacts, Unchecked, UncheckedReason } from '../../refusal';

export type ResultType = 'bool' | 'string' | 'map' | 'list';

/** Where an expression is used. */
export interface ExpressionScope {
  readonly variables: readonly string[];
  readonly result: ResultType | undefined;
  /** The fields of those variables whose fields are known. */
  readonly members?: Readonly<Record<string, readonly string[]>>;
  /** The schema of all variables. */
  readonly schema?: JsonObject;
}

/** Maximum number of refusals, and of fields that were not checked, for one object. */
export const maxFindings = 1000;

export interface Finding {
  readonly refusal: Refusal;
  readonly field: Field;
}

/** The functions of `./cel`, which is loaded only for objects that need it. */
interface Cel {
  checkRules(rules: readonly JsonObject[], schema: JsonObject, field: Field): void;
  compileProblem(text: string, scope: ExpressionScope): RefusalFacts['expression']['reason'] | undefined;
}

type CelJob = (cel: Cel) => void;

export interface Findings {
  readonly refusals: Finding[];
  readonly unchecked: Unchecked[];
  readonly celJobs: CelJob[];
}

export const newFindings = (): Findings => ({ refusals: [], unchecked: [], celJobs: [] });

type Value = JsonValue | undefined;

/** A place in the object that is checked. It need not exist, and its value can have any type. */
export class Field {
  constructor(
    private readonly findings: Findings,
    readonly value: Value,
    /** The value at the same place of the stored object. */
    readonly stored: Value,
    readonly parent?: Field,
    readonly name: string | number = '',
  ) {}

  get path(): FieldPath {
    return this.parent ? [...this.parent.path, this.name] : [];
  }

  get root(): Field {
    return this.parent?.root ?? this;
  }

  get isSet(): boolean {
    return this.value !== undefined;
  }

  /** True if the value differs from the stored one. Always false in a new object. */
  get isChanged(): boolean {
    return this.root.stored !== undefined && !equalJson(this.value, this.stored);
  }

  /** The value as a string; empty if it is not a string. */
  get text(): string {
    return typeof this.value === 'string' ? this.value : '';
  }

  /** The value as a number; NaN if it is not a number, so that every comparison is false. */
  get number(): number {
    return typeof this.value === 'number' || typeof this.value === 'bigint' ? Number(this.value) : Number.NaN;
  }

  /** The elements of a list, or the entries of a map. */
  get items(): Field[] {
    const { value } = this;
    if (Array.isArray(value)) {
      return [...value.keys()].map(index => this.child(index));
    }
    return isJsonObject(value) ? Object.keys(value).map(name => this.child(name)) : [];
  }

  /** The elements of a list that the stored list does not have. */
  get addedItems(): Field[] {
    const stored = Array.isArray(this.stored) ? this.stored : [];
    return this.items.filter(({ value }) => !stored.some(each => equalJson(each, value)));
  }

  child(name: string | number): Field {
    return new Field(this.findings, childOf(this.value, name), childOf(this.stored, name), this, name);
  }

  sibling(path: string): Field {
    return (this.parent ?? this).at(path);
  }

  /** Returns the field at a path such as `template.spec`. */
  at(path: string): Field {
    return path === '.' ? this : path.split('.').reduce<Field>((field, name) => field.child(name), this);
  }

  /** Returns the fields at a path in which `*` is every item, such as `containers.*.name`. Their parents exist. */
  all(path: string): Field[] {
    const step = (fields: Field[], name: string) =>
      fields.filter(({ isSet }) => isSet).flatMap(field => (name === '*' ? field.items : field.child(name)));
    return path === '.' ? [this] : path.split('.').reduce(step, [this]);
  }

  is(...values: readonly Value[]): boolean {
    return values.includes(this.value);
  }

  /** Returns the same place with a different value. */
  with(value: Value): Field {
    return new Field(this.findings, value, this.stored, this.parent, this.name);
  }

  /** Returns the same place with a different stored value, and optionally with separate findings. */
  paired(stored: Value, findings = this.findings): Field {
    return new Field(findings, this.value, stored, this.parent, this.name);
  }

  /** Defers a check until the CEL library is loaded. */
  withCel(job: CelJob): void {
    this.findings.celJobs.push(job);
  }

  refuse<Code extends RefusalCode>(code: Code, facts: RefusalFacts[Code]): void {
    if (this.findings.refusals.length < maxFindings) {
      this.findings.refusals.push({ refusal: { path: this.path, code, facts } as Refusal, field: this });
    }
  }

  skip(reason: UncheckedReason): void {
    if (this.findings.unchecked.length < maxFindings) {
      this.findings.unchecked.push({ path: this.path, reason });
    }
  }
}
