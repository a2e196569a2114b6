import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '#core/base/collections';
import type { HistoryMark } from '#core/etcd/historyMark';
import { bigintFrom, markFrom, saveMark } from '../../shared/connections/savedMark';
import type { Memory } from '../../shared/services';
import type { DocumentFacts } from '../opening/loadedDocument';
import type { BaseRevision } from './baseRevision';

/** What a later window needs to find the base of a text again. It contains no value. */
export interface SavedBase {
  /** The `mod_revision`; 0n for a new key. */
  readonly revision: bigint;
  /** The history in which the revision has its meaning. */
  readonly mark: HistoryMark;
  /** The `describeAddress` of the connection, which can be edited between two windows. */
  readonly address: string;
  /** See {@link describeForm}. */
  readonly form: string;
  /**
   * Detects a different cluster that has the same numbers. Absent for secrets, because a digest can confirm a guess.
   */
  readonly valueDigest: string | undefined;
}

const memoryKey = 'unsavedEdits';
const maxBases = 100;

/**
 * The bases of the documents with unsaved changes, by URI. VS Code keeps their texts for each workspace, and so does
 * this.
 */
export class SavedBases {
  /** The newest is last. */
  private readonly bases: Map<string, SavedBase>;

  constructor(private readonly memory: Memory) {
    const saved = memory.get<unknown>(memoryKey);
    this.bases = new Map(Array.isArray(saved) ? saved.slice(-maxBases).flatMap(entryFrom) : []);
  }

  get(uri: string): SavedBase | undefined {
    return this.bases.get(uri);
  }

  /** Returns the URIs of the documents whose keys did not exist yet. */
  listNewKeys(): readonly string[] {
    return [...this.bases].filter(([, { revision }]) => revision === 0n).map(([uri]) => uri);
  }

  /** @param base Undefined to remove it. */
  set(uri: string, base: SavedBase | undefined): void {
    if (isDeepStrictEqual(base, this.bases.get(uri))) {
      return;
    }
    this.bases.delete(uri);
    if (base) {
      this.bases.set(uri, base);
    }
    for (const oldest of [...this.bases.keys()].slice(0, -maxBases)) {
      this.bases.delete(oldest);
    }
    // If this fails, a save in the next window asks.
    this.memory.update(memoryKey, Array.from(this.bases, saveEntry)).then(undefined, () => undefined);
  }
}

/**
 * Returns undefined if no later window can restore the base: after a merge, the text lacks changes that its revision
 * has.
 */
export function toSavedBase(
  { revision, valueDigest, textValue, facts }: BaseRevision,
  cluster: Pick<SavedBase, 'mark' | 'address'>,
): SavedBase | undefined {
  if (!facts || textValue) {
    return undefined;
  }
  const isSecret = facts.isSecret || facts.protection !== undefined;
  return { revision, ...cluster, form: describeForm(facts), valueDigest: isSecret ? undefined : valueDigest };
}

/** Describes how a text represents its value. A text in a different form than its base would be saved wrongly. */
export function describeForm({ language, layers, isFormatted, managedFields, form }: DocumentFacts): string {
  const { notation, encoding, messageType, isTyped } = form ?? {};
  return JSON.stringify({
    language,
    layers,
    isFormatted,
    managedFields,
    notation,
    encoding,
    type: messageType?.name,
    isTyped,
  });
}

function saveEntry([uri, { revision, mark, ...rest }]: readonly [string, SavedBase]): object {
  return { uri, revision: String(revision), mark: saveMark(mark), ...rest };
}

function entryFrom(saved: unknown): [string, SavedBase][] {
  if (!isRecord(saved)) {
    return [];
  }
  const { uri, form, address } = saved;
  const revision = bigintFrom(saved.revision);
  const mark = markFrom(saved.mark);
  if (
    typeof uri !== 'string' ||
    typeof form !== 'string' ||
    typeof address !== 'string' ||
    revision === undefined ||
    !mark
  ) {
    return [];
  }
  const valueDigest = typeof saved.valueDigest === 'string' ? saved.valueDigest : undefined;
  return [[uri, { revision, mark, address, form, valueDigest }]];
}
