import type { OpenedValue } from '#capabilities/encryption/shared/atRestValues';
import { readDefinition } from '#capabilities/values/index';
import { type DocumentText, encodeUnrecorded } from '#capabilities/values/shared/encodeDocument';
import { type MergedDocument, mergeDocument, type ValueEdit } from '#capabilities/values/shared/mergeDocument';
import { equalBytes } from '#core/base/bytes';
import { EtcdscopeError, hasCode } from '#core/base/errors';
import type { KeyValue } from '#core/base/keyValue';
import { isEditError } from '#core/formats/editError';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { ValueFormat } from '#core/kubernetes/decodedValue';
import type { MergeObstacle } from '#core/values/mergeText';
import { digestOfContent, isSameState, type KeyState, stateOf } from './baseRevision';
import { type DocumentSaverOptions, keyFacts, type SaveConflict, type SaveRequest } from './saveRequest';

/** A key as one attempt of a save has read it. */
interface StoredValue extends Pick<SaveConflict, 'current' | 'readAt'> {
  readonly opened: OpenedValue | undefined;
}

const mergedFormats: ReadonlySet<ValueFormat | undefined> = new Set(['json', 'yaml', 'text']);

/** Decrypted values. */
interface AppliedEdit {
  /** What to write. */
  readonly plaintext: Uint8Array;
  /** What the text alone would store, if `plaintext` also has the changes of others. */
  readonly unmerged?: Uint8Array | undefined;
}

/**
 * The text of one save, and what the user has decided about it. A key can change several times while a question is
 * open. The edit continues from the state that was asked about, so a change that the user has not seen is a new
 * question. Only the answer to such a repeated question also covers the changes that follow, as its text says. Otherwise,
 * a field that changes every second could never be saved.
 */
export class PendingEdit {
  private text: DocumentText;
  /** The last state that the user knows; undefined if the origin of the text is unknown. */
  private known: KeyState | undefined;
  /** The revision at which the key of that state was created. */
  private createRevision: bigint | undefined;
  /** The edit, based on that state. It is encoded once, so that later attempts are short. */
  private edit: Promise<ValueEdit | undefined> | undefined;
  private unmerged: Uint8Array | undefined;
  /** The fields that the user was asked about. */
  private readonly askedFields = new Set<string>();
  /** The fields that the user chose to overwrite, whatever other clients write to them. */
  private readonly overwrittenFields = new Set<string>();
  /** The key whose whole value the user was asked about. */
  private askedKey: KeyValue | undefined;
  /** The key whose whole value the user chose to overwrite, whatever other clients write to it. */
  private overwrittenKey: KeyValue | undefined;

  constructor(
    private readonly request: SaveRequest,
    private readonly reader: KeyspaceReader,
    private readonly options: DocumentSaverOptions,
  ) {
    const { target, content, entry, origin, placeholderKey } = request;
    const { form, layers, isFormatted, keyValue } = origin?.base?.facts ?? {};
    this.text = {
      target,
      content,
      entry,
      form,
      layers,
      isFormatted,
      placeholderKey,
      isFromEditor: origin !== undefined,
    };
    this.known = origin?.base;
    this.createRevision = keyValue?.createRevision;
  }

  /**
   * Returns the value that replaces a stored one, after a question if the two conflict; `outdated` if only others have
   * changed something.
   * @throws EtcdscopeError `key.conflict` or `cancelled` if the user chose not to write, and whatever encoding throws.
   */
  async applyTo(stored: StoredValue): Promise<AppliedEdit | 'outdated'> {
    const { current, opened } = stored;
    const { content, entry, origin, generation } = this.request;
    if (opened && !entry && equalBytes(opened.plaintext, content)) {
      return { plaintext: content };
    }
    const isKnown = this.known && isSameState(this.known, stateOf(current, generation)) && !this.edit;
    const isConflict = origin !== undefined && !(isKnown && !origin.base?.textValue);
    if (isConflict && !origin.isEdited && current && digestOfContent(content) === origin.base?.digest) {
      return 'outdated';
    }
    throwIfLocked(opened);
    if (!isConflict) {
      return { plaintext: await this.encode(opened?.plaintext, false) };
    }
    const merged = this.isClusterReplaced(current) ? undefined : await this.merge(stored);
    if (merged && 'reason' in merged) {
      return this.replaceValue(stored, merged);
    }
    if (merged && !(await this.isUnchanged())) {
      return this.applyFields(stored, merged);
    }
    return merged && (merged.isStatusUpdate || isKnown) ? 'outdated' : this.replaceValue(stored);
  }

  private async applyFields(stored: StoredValue, merged: MergedDocument): Promise<AppliedEdit> {
    const { conflicts, lineConflicts, lifecycle, value } = merged;
    // The number of a line can stand for a different line next time, so an answer about lines is not remembered.
    const isNewConflict = lineConflicts !== undefined || conflicts.some(field => !this.overwrittenFields.has(field));
    if (lifecycle || (isNewConflict && !this.overwrittenKey)) {
      // A name that is shortened or hidden can stand for a different field next time.
      const named = lineConflicts ? [] : conflicts.filter(name => !name.includes('…'));
      const isRepeated = named.some(field => this.askedFields.has(field));
      await this.ask(stored, value, { merged, isRepeated });
      for (const field of named) {
        (isRepeated ? this.overwrittenFields : this.askedFields).add(field);
      }
    }
    return { plaintext: value, unmerged: this.unmerged };
  }

  private async replaceValue(stored: StoredValue, obstacle?: MergeObstacle): Promise<AppliedEdit> {
    const { current, opened } = stored;
    // If the key was deleted, only the base has the style in which formatted JSON is stored.
    const edit = !current && this.text.isFormatted ? await this.readEdit() : undefined;
    const plaintext = edit?.edited ?? (await this.encode(opened?.plaintext, true));
    if (!isSameKey(current, this.overwrittenKey) || this.isClusterReplaced(current)) {
      const isRepeated = isSameKey(current, this.askedKey);
      await this.ask(stored, plaintext, { obstacle, isRepeated });
      this.askedKey = current;
      this.overwrittenKey = isRepeated ? current : undefined;
      this.unmerged = plaintext;
    }
    return { plaintext };
  }

  /** Asks whether a value may replace the stored one. The edit is then based on that. */
  private async ask(
    { current, opened, readAt }: StoredValue,
    edited: Uint8Array,
    outcome: Pick<SaveConflict, 'merged' | 'obstacle' | 'isRepeated'>,
  ): Promise<void> {
    if (opened && equalBytes(opened.plaintext, edited)) {
      return;
    }
    const { target, entry, origin, generation } = this.request;
    const expectedRevision = this.known?.revision;
    const isClusterReplaced = this.isClusterReplaced(current);
    const lease = origin?.base?.facts?.keyValue?.lease ?? 0n;
    const conflict = { target, entry, expectedRevision, isClusterReplaced, current, lease, readAt, ...outcome };
    if (!(await this.options.askToReplace(conflict))) {
      const facts = isClusterReplaced
        ? { reason: 'clusterReplaced' }
        : { expected: expectedRevision, actual: current?.modRevision ?? 0n, reason: 'notReplaced' };
      // Without a base, nothing shows that the key has changed.
      throw new EtcdscopeError(this.known ? 'key.conflict' : 'cancelled', { ...keyFacts(target), ...facts });
    }
    this.known = stateOf(current, generation);
    this.createRevision = current?.createRevision;
    this.edit = Promise.resolve(opened && { base: opened.plaintext, edited });
  }

  /** Within one history, a revision has a single value. */
  private isClusterReplaced(current: KeyValue | undefined): boolean {
    const { known } = this;
    const state = stateOf(current, this.request.generation);
    if (!known || isSameState(known, state)) {
      return false;
    }
    return known.generation !== state.generation || known.revision === state.revision;
  }

  private async isUnchanged(): Promise<boolean> {
    const edit = await this.edit;
    return edit !== undefined && equalBytes(edit.base, edit.edited);
  }

  /** Returns undefined if the edit cannot be expressed as fields or lines of the current value. */
  private async merge({ current, opened }: StoredValue): Promise<MergedDocument | MergeObstacle | undefined> {
    if (!current || !opened) {
      return undefined;
    }
    const definition = await readDefinition({ reader: this.reader, atRest: this.options.atRest }, this.request.target);
    const value = {
      plaintext: opened.plaintext,
      isRecreated: current.createRevision !== this.createRevision,
      definition,
    };
    try {
      this.edit ??= this.readEdit();
      const edit = await this.edit;
      return edit && (await mergeDocument(this.text, edit, value, this.reader.etcdPrefixes));
    } catch (error) {
      // The text can be valid for the current value alone. If it is not, encoding it for that value reports why.
      if (isEditError(error)) {
        return undefined;
      }
      throw error;
    }
  }

  /** Returns undefined unless the text is from an object, from JSON or from a text, and that value is known. */
  private async readEdit(): Promise<ValueEdit | undefined> {
    const { target, entry, origin } = this.request;
    const value = origin?.base?.textValue ?? origin?.base?.value;
    const isMergeable = entry || this.text.form || mergedFormats.has(origin?.base?.facts?.format);
    const opened = value && isMergeable && (await this.options.atRest.open(target, value));
    if (!opened || opened.protection?.kind === 'locked') {
      return undefined;
    }
    this.unmerged = await this.encode(opened.plaintext, false);
    return { base: opened.plaintext, edited: this.unmerged };
  }

  private async encode(stored: Uint8Array | undefined, isConflict: boolean): Promise<Uint8Array> {
    const { target, entry, origin } = this.request;
    const { etcdPrefixes } = this.reader;
    const presumed =
      origin && !origin.base && !entry ? await this.options.presumeForm(this.text, stored, etcdPrefixes) : {};
    const encode = () =>
      encodeUnrecorded({ ...this.text, ...presumed, isConflict }, stored, etcdPrefixes, this.options);
    try {
      return await encode();
    } catch (error) {
      if (!hasCode(error, 'edit.invalid') || error.facts.reason !== 'brokenText') {
        throw error;
      }
      await this.options.confirmBrokenText(target, error);
      this.text = { ...this.text, mayBeBroken: true };
      return encode();
    }
  }
}

/** Returns true if a key exists, and was neither created again nor given a different lease since an earlier state. */
function isSameKey(current: KeyValue | undefined, earlier: KeyValue | undefined): boolean {
  return current !== undefined && current.createRevision === earlier?.createRevision && current.lease === earlier.lease;
}

/** Throws the reason why a value was not decrypted, which is more helpful than the error that it cannot be edited. */
function throwIfLocked(opened: OpenedValue | undefined): void {
  if (opened?.protection?.kind === 'locked' && opened.protection.error !== undefined) {
    throw opened.protection.error;
  }
}
