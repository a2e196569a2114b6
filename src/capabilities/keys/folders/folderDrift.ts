/** Compares a folder of keys with a keyspace. `diff`, `apply` and Compare with etcd all show what this finds. */

import { join } from 'node:path';
import * as l10n from '@vscode/l10n';
import { compareBytes, concatBytes, equalBytes, latin1FromBytes, textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { mapAtOnce } from '#core/base/concurrency';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { KeyValue } from '#core/base/keyValue';
import { keepIgnoredFields } from '#core/folders/ignoredFields';
import { type KeyFile, type KeyFolder, maxFolderBytes, openKeyFolder, readKeyFile } from '#core/folders/keyFolder';
import { KeyRules, type RuleSources } from '#core/folders/keyRules';
import { fillPlaceholders, type PlaceholderProblem } from '#core/folders/secretPlaceholders';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { walkValues } from '#core/keyspace/walkValues';
import { type EtcdPrefixes, registryOfKey } from '#core/kubernetes/registryPath';
import { type PlannedChange, withoutValue } from '#core/writes/changePlan';
import { namesOf } from '#report/keyInput';
import { bytesText, keysText, shortened } from '#report/messageText';
import type { RunContext } from '../../capability';
import { describeIgnored, type IgnoredCounts, unkeptFieldText } from '../shared/ignoredParts';
import { findSlip, withoutEditorMarks } from './savedFile';

export interface DriftRequest extends Pick<RuleSources, 'project' | 'ignoreKey' | 'ignoreField'> {
  /** The path of the folder. */
  readonly folder: string;
  /** By default, the one that was exported. */
  readonly prefix?: Uint8Array | undefined;
}

/** What would make a key as its file is. Without a value, the key has no file. */
export interface DriftedKey extends PlannedChange {
  /** Why it cannot be written. Its value is then the content of the file. */
  readonly problem?: PlaceholderProblem | 'ignoredField' | undefined;
  /** What is wrong with its file, as a sentence. */
  readonly slip?: string | undefined;
}

export interface Drift {
  readonly folder: KeyFolder;
  readonly prefix: Uint8Array;
  readonly rules: KeyRules;
  readonly revision: bigint;
  /** In key order. */
  readonly keys: readonly DriftedKey[];
  /** The number of keys that are as their files. */
  readonly same: number;
  /** The number of keys with a lease and without a file. */
  readonly leased: number;
  /** The keys that differ from their files, and have got a lease. */
  readonly leasedWithFile: readonly Uint8Array[];
  readonly ignored: IgnoredCounts;
  /** The ignored keys that have a file, and do not exist. */
  readonly missing: readonly Uint8Array[];
}

/** The number of files that are open at a time. */
const maxOpen = 16;

/**
 * @param reader Must fail for keys that the user cannot read, which would otherwise count as missing.
 * @throws EtcdscopeError `folder.invalid`, `file.unreadable`, and whatever reading throws.
 */
export async function findDrift(reader: KeyspaceReader, request: DriftRequest, context: RunContext): Promise<Drift> {
  const folder = await openKeyFolder(request.folder);
  const { prefix = folder.prefix } = request;
  requireClosedPrefix(prefix);
  if (folder.marker.kubernetes) {
    throw new EtcdscopeError('folder.invalid', { reason: 'kubernetes', path: folder.path });
  }
  const rules = new KeyRules({ ...request, prefix, otherPrefix: folder.prefix, isFolder: true });
  const files = await readFiles(folder, context);
  const finder = new DriftFinder(folder, rules, reader.etcdPrefixes);
  let revision = 0n;
  for await (const page of walkValues(reader, [prefix], { signal: context.signal })) {
    for (const stored of page.keyValues) {
      const name = latin1FromBytes(stored.key.subarray(prefix.length));
      await finder.add(stored.key, files.get(name), stored);
      files.delete(name);
    }
    revision = page.revision;
    context.progress?.(page.walked / Math.max(1, page.total));
  }
  for (const file of files.values()) {
    await yieldIfDue();
    await finder.add(concatBytes(prefix, file.name), file, undefined);
  }
  const { keys, same, leased, leasedWithFile, ignored, missing } = finder;
  keys.sort((a, b) => compareBytes(a.key, b.key));
  return { folder, prefix, rules, revision, keys, same, leased, leasedWithFile, ignored, missing };
}

/** @throws EtcdscopeError `folder.invalid` for a prefix such as `/app`, which also covers `/apple`. */
export function requireClosedPrefix(prefix: Uint8Array): void {
  if (/[\p{L}\p{N}]$/u.test(textFromBytes(prefix) ?? '')) {
    throw new EtcdscopeError('folder.invalid', { reason: 'openPrefix', prefix: keyText(prefix) });
  }
}

interface ReadFile extends KeyFile {
  readonly content: Uint8Array;
}

async function readFiles(folder: KeyFolder, { signal }: RunContext): Promise<Map<string, ReadFile>> {
  let bytes = 0;
  const requireRoom = () => {
    if (bytes > maxFolderBytes) {
      throw new EtcdscopeError('folder.invalid', {
        reason: 'tooLarge',
        path: folder.path,
        found: bytesText(maxFolderBytes),
      });
    }
  };
  const entries = await mapAtOnce([...folder.files], maxOpen, async ([name, file]) => {
    throwIfAborted(signal);
    requireRoom();
    const content = await readKeyFile(folder, file);
    bytes += content.length;
    return [name, { ...file, content }] as const;
  });
  requireRoom();
  return new Map(entries);
}

class DriftFinder {
  readonly keys: DriftedKey[] = [];
  readonly leasedWithFile: Uint8Array[] = [];
  readonly missing: Uint8Array[] = [];
  readonly ignored = { keys: 0, fields: 0 };
  same = 0;
  leased = 0;
  private storedBytes = 0;

  constructor(
    private readonly folder: KeyFolder,
    private readonly rules: KeyRules,
    private readonly etcdPrefixes: EtcdPrefixes,
  ) {}

  async add(key: Uint8Array, file: ReadFile | undefined, before: KeyValue | undefined): Promise<void> {
    if (file && before && equalBytes(file.content, before.value)) {
      this.same++;
    } else if (this.rules.ignoresKey(key)) {
      this.ignored.keys++;
      if (!before) {
        this.missing.push(key);
      }
    } else if (registryOfKey(key, this.etcdPrefixes) !== undefined) {
      throw new EtcdscopeError('folder.invalid', { reason: 'kubernetes', path: this.folder.path });
    } else if (file) {
      await this.addFile(key, file, before);
    } else if (before?.lease === 0n) {
      this.push({ key, before, lease: 0n });
    } else {
      this.leased++;
    }
  }

  private async addFile(key: Uint8Array, file: ReadFile, before: KeyValue | undefined): Promise<void> {
    const stored = before?.value;
    const content = withoutEditorMarks({ ...file, key, stored }, this.etcdPrefixes);
    const { value = content, problem } = await this.resolve(key, content, stored);
    if (stored && !problem && equalBytes(value, stored)) {
      this.same++;
    } else if (before && before.lease !== 0n) {
      this.leasedWithFile.push(key);
    } else {
      const slip = describeSlip(join(this.folder.path, file.path), await findSlip({ ...file, key, content, stored }));
      this.push({ key, before, value, lease: 0n, problem, slip });
    }
  }

  /** Returns the content of a file with the secrets and the ignored fields of the stored value. */
  private async resolve(
    key: Uint8Array,
    content: Uint8Array,
    stored: Uint8Array | undefined,
  ): Promise<Pick<DriftedKey, 'value' | 'problem'>> {
    const filled = fillPlaceholders(key, { content, stored }, this.etcdPrefixes);
    if (typeof filled === 'string') {
      return { problem: filled };
    }
    const patterns = this.rules.listIgnoredFields(key);
    const value = stored
      ? await keepIgnoredFields(key, { value: filled, target: stored }, patterns, this.etcdPrefixes)
      : filled;
    this.ignored.fields += Number(value !== undefined && value !== filled);
    return value ? { value } : { problem: 'ignoredField' };
  }

  private push(drifted: DriftedKey): void {
    const { before } = drifted;
    this.storedBytes += before?.value.length ?? 0;
    this.keys.push(
      before && this.storedBytes > maxFolderBytes ? { ...drifted, before: withoutValue(before) } : drifted,
    );
  }
}

function describeSlip(path: string, slip: number | 'encoding' | undefined): string | undefined {
  if (slip === 'encoding') {
    return l10n.t('{0} is not in UTF-8. Save it as UTF-8.', shortened(path));
  }
  return slip === undefined ? undefined : l10n.t('{0} does not parse in line {1}.', shortened(path), String(slip));
}

/** Returns why a key cannot be written, to follow its name. */
export function describeProblem(problem: NonNullable<DriftedKey['problem']>): string {
  switch (problem) {
    case 'noValue':
      return l10n.t('The cluster has no value for a placeholder. Write that secret with put or edit first.');
    case 'movedElement':
      return l10n.t(
        'A placeholder is in a list whose elements have moved. Change that list with edit, and export again.',
      );
    case 'editedPlaceholder':
      return l10n.t('The text around a placeholder has changed. Change that field with edit, and export again.');
    case 'ignoredField':
      return unkeptFieldText();
  }
}

/** Returns what a comparison has left out, as sentences. */
export function listDriftNotes({ leased, leasedWithFile, ignored, missing, rules }: Drift): readonly string[] {
  return presentItems([
    describeIgnored(rules, ignored),
    missing.length > 0 &&
      l10n.t(
        '⚠ Ignored by a rule, and missing in the cluster: {0}. If a program needs them, write them with put.',
        namesOf(missing),
      ),
    leased > 0 && leasedText(leased),
    leasedWithFile.length > 0 &&
      l10n.t('Left out although their files differ, because they now have a lease: {0}.', namesOf(leasedWithFile)),
  ]);
}

export function leasedText(count: number): string {
  return l10n.t('Left out, because they have a lease and belong to running programs: {0}.', keysText(count));
}
