/** The messages of the panel with the data of a Secret. A value reaches the page only when the user reveals it. */

import { count, nothing, record } from '#core/base/shape';
import { contract, unchecked } from './contract';

export interface SecretEntryView {
  /** Identifies the value in later messages. Each time the Secret is read, its values receive new ids. */
  readonly id: number;
  readonly name: string;
  /** Why the value can only be copied. Absent for one that can be revealed: the size of a password is a hint. */
  readonly note?: string;
  /** True if the value can be opened in a text editor. */
  readonly canEdit: boolean;
}

export interface SecretView {
  readonly title: string;
  /** The connection, the key and its revision. */
  readonly facts: readonly string[];
  /** Why the Secret could not be read. The entries are then those that were read before. */
  readonly problem?: string;
  readonly entries: readonly SecretEntryView[];
  /** The number of entries that are not listed. */
  readonly omitted: number;
}

const entry = record({ id: count });

export const secretData = contract({
  toHost: {
    requests: {
      /** Returns undefined if the Secret was read again since. */
      reveal: { params: entry, result: unchecked<{ readonly text: string | undefined }>() },
    },
    events: {
      ready: nothing,
      /** Copies a value: text as it is, a binary value as base64. */
      copy: entry,
      /** Opens a value in a text editor. */
      edit: entry,
    },
  },
  toPanel: unchecked<{ readonly keep: unknown; readonly view: SecretView }>(),
});
