/** A whole file with settings of etcd, exactly as the program that reads it sees it. */

import type { Evidence } from '../../evidence';

/** Stands for a part of a value that only the machine knows, such as `%H` in a unit. */
export const unknownPart = '\0';

export interface Place {
  readonly file: string;
  readonly line: number;
}

/** An argument of a command. */
export interface Word extends Place {
  readonly text: string;
}

/** A variable, or a line of a unit. */
export interface Assignment extends Place {
  readonly name: string;
  readonly value: string;
}

export interface UnitSource {
  readonly kind: 'unit';
  readonly file: string;
  /** True if it only adds to a unit. */
  readonly isDropIn: boolean;
  /** The lines of `[Service]`. The lines of a value that was continued are separated by line feeds. */
  readonly directives: readonly Assignment[];
}

export interface EnvironmentSource {
  readonly kind: 'environment';
  readonly file: string;
  readonly variables: readonly (Assignment & { readonly isExported: boolean })[];
}

export interface PodSource {
  readonly kind: 'pod';
  readonly file: string;
  /** Without the program. */
  readonly words: readonly Word[];
  readonly variables: readonly Assignment[];
  /** True if it takes variables from a ConfigMap or a Secret as a whole. */
  readonly hasOtherVariables: boolean;
  readonly version: string | undefined;
  /** If present, nothing else was read. */
  readonly syntaxError?: Evidence;
}

/** A value of YAML 1.1. `other` is a value with a tag or an alias, which is not judged. */
export type FieldValue =
  | { readonly type: 'null' | 'map' | 'fraction' | 'other' }
  | { readonly type: 'text' | 'bool' | 'integer'; readonly text: string }
  | { readonly type: 'list'; readonly items: readonly FieldValue[] };

export interface Field extends Place {
  /** As it is written. A key below a different one is `section.key`. */
  readonly key: string;
  /** Empty at the top level. */
  readonly section: string;
  readonly value: FieldValue;
  /** The value as it is written, if that is a scalar. */
  readonly written: string;
}

export interface ConfigurationSource {
  readonly kind: 'configuration';
  readonly file: string;
  readonly fields: readonly Field[];
  readonly syntaxError?: Evidence;
}

export type SettingsSource = UnitSource | EnvironmentSource | PodSource | ConfigurationSource;

export function isEtcdProgram(path: string): boolean {
  return /(?:^|\/)etcd$/.test(path);
}

/** Returns undefined for a value that only the machine knows, or that somebody has redacted. */
export function knownValue(text: string): string | undefined {
  const isRedacted = /<[\w .-]{1,40}>|\*\*\*|\bx{1,3}\.x{1,3}\b|redacted/i.test(text);
  return text.includes(unknownPart) || isRedacted ? undefined : text;
}

export function evidenceAt({ file, line }: Place, text: string): Evidence {
  return { file, line, text: text.replaceAll(unknownPart, '…'), time: 0 };
}

/** Characters. Variables that repeat each other would otherwise grow without a bound. */
const maxInserted = 1000;

/** Returns what replaces a reference to a variable. */
export function insertedValue(value: string | undefined): string {
  return value !== undefined && value.length <= maxInserted ? value : unknownPart;
}
