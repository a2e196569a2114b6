import { digestOfValue } from '#core/base/checksums';
import { type KeyValue, withoutBytes } from '#core/base/keyValue';
import type { Connection } from '../../shared/connections/connection';
import type { DocumentFacts, LoadedDocument, RenderedValue } from '../opening/loadedDocument';

/**
 * The state of a key in its store. After a restore from a backup, revisions are used again, so the same revision can
 * have a different value.
 */
export interface KeyState {
  /** The `mod_revision`; 0n for a key that does not exist. */
  readonly revision: bigint;
  /** The generation of the connection when the key was read, see {@link Connection.generation}. */
  readonly generation: number | undefined;
  /** Digest of the value as it is stored, encrypted or not; undefined for a key that does not exist. */
  readonly valueDigest: string | undefined;
}

/** A text of a key, identified by its digest so that the text itself does not have to be kept. */
export interface BaseRevision extends KeyState {
  /** The size in bytes that VS Code receives, and by which it distinguishes texts of the same revision. */
  readonly size: number;
  /** See {@link digestOfText}. */
  readonly digest: string;
  /**
   * The value as it is stored, encrypted or not. Kept because etcd may compact the revision while the user edits: the
   * API server requests a compaction every five minutes.
   */
  readonly value?: Uint8Array;
  /**
   * What the text alone would store, if a save has merged it with changes that it does not show. Encrypted as `value`
   * is.
   */
  readonly textValue?: Uint8Array | undefined;
  readonly facts?: DocumentFacts;
}

/**
 * Returns the same digest for texts that look the same in an editor. An editor removes a byte order mark and normalizes
 * line endings, so neither affects the digest.
 */
export function digestOfText(text: string): string {
  const withoutMark = text.startsWith('\ufeff') ? text.slice(1) : text;
  return digestOfValue(withoutMark.replace(/\r\n?/g, '\n'));
}

export function digestOfContent(content: Uint8Array): string {
  return digestOfText(new TextDecoder('utf-8', { ignoreBOM: true }).decode(content));
}

export function stateOf(keyValue: KeyValue | undefined, generation: number | undefined): KeyState {
  return { revision: keyValue?.modRevision ?? 0n, generation, valueDigest: keyValue && digestOfValue(keyValue.value) };
}

export function isSameState(one: KeyState, other: KeyState): boolean {
  return (
    one.revision === other.revision && one.generation === other.generation && one.valueDigest === other.valueDigest
  );
}

/** More revisions than a cluster reaches in decades, but small enough for hundreds of generations in a valid date. */
const revisionsOfGeneration = 2 ** 43;

/**
 * Returns the time of the last modification for VS Code. It increases with every write, and when the cluster was
 * restored: VS Code reloads a document only if the time or the size is different.
 */
export function modificationTime({ revision, generation = 0 }: Pick<KeyState, 'revision' | 'generation'>): number {
  return generation * revisionsOfGeneration + Number(revision);
}

/**
 * Returns the size of a text for VS Code, which reloads a document at the same revision only if its size differs.
 * Placeholders can be as long as their values, so hidden texts get odd sizes, and revealed texts even ones.
 */
export function reportedSize({ content: { length }, secretValues }: RenderedValue): number {
  const isOdd = length % 2 === 1;
  return secretValues === (isOdd ? 'revealed' : 'hidden') ? length + 1 : length;
}

export function toBaseRevision({ keyValue, generation, rendered }: LoadedDocument): BaseRevision {
  const { content, ...about } = rendered;
  return {
    ...stateOf(keyValue, generation),
    size: reportedSize(rendered),
    digest: digestOfContent(content),
    ...(keyValue && { value: keyValue.value }),
    facts: { ...about, size: keyValue?.value.length ?? 0, ...(keyValue && { keyValue: withoutBytes(keyValue) }) },
  };
}
