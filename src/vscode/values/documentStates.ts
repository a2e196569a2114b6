/**
 * Tracks, for each document, the state of the key that its text was loaded from. A save is checked against this *base*.
 *
 * VS Code refuses a save only if the modification time is newer and the size is different (microsoft/vscode,
 * fileService.ts, `validateWriteFile`), so it would silently overwrite a change of the same length. It also does not
 * report which read became the text of the editor: a comparison reads the same URI while the document is being edited.
 * So every text that was read is remembered by its digest, and becomes the base when a document without unsaved changes
 * shows exactly this text. Earlier reads are then discarded: a user who types or undoes to an earlier text still edits
 * the latest one. Only undoing a reload returns to an earlier base.
 *
 * If VS Code refuses a save, it offers only to overwrite everything that a different client changed. DocumentSaver can
 * also apply the user's changes to the newest value. So the stat of a save never reports a newer value, and VS Code
 * always leaves the decision to the write.
 *
 * VS Code also saves documents without unsaved changes, and reloads them. If both happen at the same time, it writes
 * the earlier text while the document shows the later one. Such a save was *overtaken*: its text belongs to the earlier
 * base.
 */

import { LRUCache } from 'lru-cache';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { type BaseRevision, modificationTime } from './saving/baseRevision';

/** The origin of the text of a document that is being written. */
export interface TextOrigin {
  /** The state that the text was loaded from; absent if it is no longer known. */
  readonly base?: BaseRevision | undefined;
  /** True if the document has unsaved changes, even if its text is equal to that of the base again. */
  readonly isEdited?: boolean;
}

/** What happened to a key after its document was read. */
export type ExternalChange =
  /** `isRestored`: the cluster was restored from a backup or replaced, so the revisions cannot be compared. */
  | { readonly kind: 'changed'; readonly revision: bigint; readonly isRestored: boolean }
  | { readonly kind: 'deleted' }
  /** Deleted because its lease expired or was revoked. */
  | { readonly kind: 'leaseEnded' }
  /** The user may no longer read the key, so it is unknown whether it has changed. */
  | { readonly kind: 'denied' };

interface SaveAttempt {
  /** Number of stats that were answered with the base for this attempt. */
  answers: number;
}

interface DocumentState {
  base?: BaseRevision | undefined;
  /** The latest texts that were read, newest first. None is older than the base. */
  reads: readonly BaseRevision[];
  attempt?: SaveAttempt | undefined;
  /** The base of a text whose save was in progress when the document was reloaded. */
  overtaken?: BaseRevision;
  externalChange?: ExternalChange | undefined;
  isStale?: boolean;
}

/**
 * Maximum number of stats per attempt that are answered with the base. VS Code also requests stats for the Explorer and
 * for the title of the tab. These requests look the same as that of a save.
 */
const maxAnswers = 3;
/**
 * Maximum number of documents. One that is evicted has no known base, and the user is asked before anything is
 * overwritten.
 */
const maxDocuments = 500;
/** Maximum size of the values of all documents, in bytes. */
const maxValueBytes = 128 * 1024 * 1024;

/**
 * Maximum number of reads per document. A comparison and one or two reloads can occur before a text that was read
 * becomes the base.
 */
const maxReads = 4;

export class DocumentStates extends DisposableOwner {
  /** By URI, least recently used first. */
  private readonly states = new LRUCache<string, DocumentState>({
    max: maxDocuments,
    maxSize: maxValueBytes,
    sizeCalculation: valueBytes,
  });
  private readonly changes = this.disposables.add(new Emitter<string>());

  /** Fires with the URI of a document that shows a different base revision, or whose {@link ExternalChange} changed. */
  readonly onDidChange = this.changes.event;

  /** Records a text that was returned to VS Code, for an editor or for any other purpose. */
  wasRead(uri: string, baseRevision: BaseRevision): void {
    const state = this.state(uri);
    state.reads = [baseRevision, ...state.reads].slice(0, maxReads);
    // The cache measures an entry only when it is added.
    this.states.delete(uri);
    this.states.set(uri, state);
  }

  /**
   * Records that the document has no unsaved changes and shows this text. A text that was never read is being typed:
   * its event arrives before the one for unsaved changes, and the base remains the same.
   */
  documentIsClean(uri: string, digest: string): void {
    const state = this.state(uri);
    const candidates = state.base ? [...state.reads, state.base] : state.reads;
    const base = candidates.find(baseRevision => baseRevision.digest === digest);
    if (base && base !== state.base) {
      state.overtaken = state.attempt && state.base;
      setBase(state, base);
      state.attempt = undefined;
      this.changes.fire(uri);
    }
  }

  /**
   * Records that the user has undone or redone a reload, or continues an edit of an earlier window.
   * @param base Undefined if it is no longer known.
   */
  returnTo(uri: string, base: BaseRevision | undefined): void {
    this.state(uri).base = base;
    this.changes.fire(uri);
  }

  /** Records that the user saves. VS Code requests a stat next, and then writes. */
  saveBegins(uri: string): void {
    const state = this.state(uri);
    state.attempt = { answers: 0 };
    state.overtaken = undefined;
  }

  /**
   * Returns true if a stat can belong to a save, and must return the base. For a newer value, VS Code would refuse the
   * save. Any failure would be a missing file, for which it creates the parent folders: the user would not be asked
   * whether to create a deleted key again, and an error would be about the folder.
   */
  takeStatOfSave(uri: string): boolean {
    const attempt = this.states.get(uri)?.attempt;
    if (!attempt || attempt.answers === maxAnswers) {
      return false;
    }
    attempt.answers++;
    return true;
  }

  isBeingSaved(uri: string): boolean {
    return this.states.get(uri)?.attempt !== undefined;
  }

  /** Returns the digests of the document's text and of the latest texts that were read. */
  digestsOf(uri: string): readonly string[] {
    const { base, reads = [] } = this.states.get(uri) ?? {};
    return presentItems([...reads, base]).map(({ digest }) => digest);
  }

  baseOf(uri: string): BaseRevision | undefined {
    return this.states.get(uri)?.base;
  }

  /** Returns the base revision that the document shows, if it is known. */
  shownBy(uri: string): BaseRevision | undefined {
    const state = this.states.get(uri);
    return state?.base ?? state?.reads[0];
  }

  /**
   * Ends the attempt to save whose write has arrived with the text that the document shows. Returns the origin of this
   * text.
   */
  takeOrigin(uri: string): TextOrigin {
    const state = this.state(uri);
    state.attempt = undefined;
    state.overtaken = undefined;
    return { base: state.base };
  }

  /**
   * Returns the origin of a written text that the document does not show; undefined unless it belongs to an overtaken
   * save.
   */
  takeOvertaken(uri: string, digest: string): TextOrigin | undefined {
    const state = this.states.get(uri);
    const base = state?.overtaken;
    if (!state || base?.digest !== digest) {
      return undefined;
    }
    state.overtaken = undefined;
    return { base };
  }

  /** Records that the document's text was written, or that the store already had it. */
  wasSaved(uri: string, baseRevision: BaseRevision): void {
    this.wasRead(uri, baseRevision);
    const state = this.state(uri);
    setBase(state, baseRevision);
    this.changes.fire(uri);
  }

  /**
   * Returns what happened to the key since the document's text was read; undefined if the text is up to date, as far as
   * is known.
   */
  detectExternalChange(uri: string): ExternalChange | undefined {
    return this.states.get(uri)?.externalChange;
  }

  setExternalChange(uri: string, externalChange: ExternalChange | undefined): void {
    const state = this.state(uri);
    if (externalChange !== state.externalChange) {
      state.externalChange = externalChange;
      this.changes.fire(uri);
    }
  }

  /** Returns true while no quorum confirms that the document has missed no change. */
  isStale(uri: string): boolean {
    return this.states.get(uri)?.isStale === true;
  }

  setStale(uri: string, isStale: boolean): void {
    if (isStale !== this.isStale(uri)) {
      this.state(uri).isStale = isStale;
      this.changes.fire(uri);
    }
  }

  private state(uri: string): DocumentState {
    const state = this.states.get(uri) ?? { reads: [] };
    this.states.set(uri, state);
    return state;
  }
}

/** At least 1, as the cache requires. */
function valueBytes({ base, reads }: DocumentState): number {
  return [...new Set([base, ...reads])].reduce((sum, baseRevision) => sum + (baseRevision?.value?.length ?? 0), 1);
}

function setBase(state: DocumentState, base: BaseRevision): void {
  state.base = base;
  state.reads = state.reads.filter(read => modificationTime(read) >= modificationTime(base));
  // Keep the external change if the text was read before the latest change.
  if (state.externalChange?.kind !== 'changed' || state.externalChange.revision <= base.revision) {
    state.externalChange = undefined;
  }
}
