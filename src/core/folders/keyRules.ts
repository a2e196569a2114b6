/** Says which keys and fields differ on purpose, and whose secrets belong in a folder. */

import { concatBytes, equalBytes, startsWithBytes } from '../base/bytes';
import { wholePattern } from '../keyspace/keyPattern';
import { keyText } from '../keyspace/keyText';
import type { FieldRule, Project, Rules } from './projectFile';

export interface RuleSources {
  /** The prefix of the keys that are written or compared. */
  readonly prefix: Uint8Array;
  /** The prefix that they have on the other side. */
  readonly otherPrefix?: Uint8Array | undefined;
  /** Its rules apply to a folder, and to the prefixes of its environments. */
  readonly project?: Project | undefined;
  readonly isFolder?: boolean;
  /** The rules of a single command. */
  readonly ignoreKey?: readonly string[] | undefined;
  readonly ignoreField?: readonly string[] | undefined;
}

type KeyTest = (key: Uint8Array) => boolean;

export class KeyRules {
  /** The prefix that the patterns of the project leave out. */
  readonly base: Uint8Array;
  private readonly ignoredKeys: KeyTest[] = [];
  private readonly ignoredFields: { readonly field: string; readonly applies: KeyTest }[] = [];
  private readonly withSecrets: KeyTest[] = [];

  constructor(private readonly sources: RuleSources) {
    const { prefix, project, isFolder, ignoreKey = [], ignoreField = [] } = sources;
    const environments = [...(project?.environments.values() ?? [])];
    const around = environments.filter(each => startsWithBytes(prefix, each.prefix));
    this.base = around.map(each => each.prefix).sort((a, b) => b.length - a.length)[0] ?? prefix;
    this.add(
      { ignoreKeys: ignoreKey, ignoreFields: ignoreField.map(field => ({ field })), includeSecrets: [] },
      prefix,
    );
    if (project && (isFolder || around.length > 0)) {
      this.add(project, this.base);
    }
    // If staging is /shop/staging/ and production is /shop/, the keys of staging are no drift of production.
    for (const inner of environments.filter(each => startsWithBytes(each.prefix, prefix))) {
      if (!equalBytes(inner.prefix, prefix) && around.some(({ connection }) => connection === inner.connection)) {
        this.ignoredKeys.push(key => startsWithBytes(key, inner.prefix));
      }
    }
  }

  get ignoresAnything(): boolean {
    return this.ignoredKeys.length + this.ignoredFields.length > 0;
  }

  ignoresKey(key: Uint8Array): boolean {
    return this.ignoredKeys.some(applies => applies(key));
  }

  /** Returns the patterns of the ignored fields of a key. */
  listIgnoredFields(key: Uint8Array): readonly string[] {
    return this.ignoredFields.filter(({ applies }) => applies(key)).map(({ field }) => field);
  }

  includesSecrets(key: Uint8Array): boolean {
    return this.withSecrets.some(applies => applies(key));
  }

  /** Returns the pattern for the project that matches this key. */
  patternOf(key: Uint8Array): string {
    const pattern = escapeWildcards(keyText(key.subarray(this.base.length)));
    // With a slash at its end, it would match a whole directory.
    return pattern.replace(/\/$/, '?');
  }

  private add({ ignoreKeys, ignoreFields, includeSecrets }: Rules, base: Uint8Array): void {
    const compile = (pattern: string) => this.compile(pattern, base);
    const compileField = ({ key = '*', field }: FieldRule) => ({ field, applies: compile(key) });
    this.ignoredKeys.push(...ignoreKeys.map(compile));
    this.ignoredFields.push(...ignoreFields.map(compileField));
    this.withSecrets.push(...includeSecrets.map(compile));
  }

  /** A pattern matches what follows the prefix, or the whole key on either side. */
  private compile(pattern: string, base: Uint8Array): KeyTest {
    const { prefix, otherPrefix } = this.sources;
    const matches = wholePattern(pattern);
    return key =>
      matches(keyText(key.subarray(base.length))) ||
      matches(keyText(key)) ||
      (otherPrefix !== undefined && matches(keyText(concatBytes(otherPrefix, key.subarray(prefix.length)))));
  }
}

export function escapeWildcards(text: string): string {
  return text.replaceAll(/[*?]/g, '\\$&');
}
