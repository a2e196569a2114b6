import { anyText, optional, record, type ShapeType } from '#core/base/shape';
import type { HistoryMark } from '#core/etcd/historyMark';
import { bigintFrom, markFrom, saveMark } from '../../shared/connections/savedMark';
import type { EditorStorage, Stored } from '../../shared/editorStorage';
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

const maxBases = 100;
const storedBase = record({
  uri: anyText,
  revision: anyText,
  mark: record({}),
  address: anyText,
  form: anyText,
  valueDigest: optional(anyText),
});
type StoredBase = ShapeType<typeof storedBase>;

/**
 * The bases of the documents with unsaved changes, by URI. VS Code keeps their texts for each workspace, and so does
 * this.
 */
export class SavedBases {
  /** The newest is last. */
  private readonly stored: Stored<readonly StoredBase[]>;

  constructor(storage: EditorStorage) {
    this.stored = storage.list('unsavedEdits', storedBase, ['uri']);
  }

  get(uri: string): SavedBase | undefined {
    const saved = this.stored.read().find(each => each.uri === uri);
    const revision = bigintFrom(saved?.revision);
    const mark = markFrom(saved?.mark);
    if (!saved || revision === undefined || !mark) {
      return undefined;
    }
    return { revision, mark, address: saved.address, form: saved.form, valueDigest: saved.valueDigest };
  }

  /** Returns the URIs of the documents whose keys did not exist yet. */
  listNewKeys(): readonly string[] {
    return this.stored.read().flatMap(({ uri, revision }) => (revision === '0' ? uri : []));
  }

  /** @param base Undefined to remove it. */
  set(uri: string, base: SavedBase | undefined): void {
    const all = this.stored.read();
    const own = base ? [{ uri, ...base, revision: String(base.revision), mark: saveMark(base.mark) }] : [];
    if (JSON.stringify(own) !== JSON.stringify(all.filter(each => each.uri === uri))) {
      const bases = [...all.filter(each => each.uri !== uri), ...own].slice(-maxBases);
      // If this fails, a save in the next window asks.
      this.stored.write(bases).then(undefined, () => undefined);
    }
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
