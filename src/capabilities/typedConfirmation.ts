import * as l10n from '@vscode/l10n';
import { keyText } from '../core/keyspace/keyText';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import { keysText } from '../report/messageText';

/** What a change does to a cluster, as far as it decides what the user must type. */
export interface ChangeExtent {
  /** The number of existing keys that are overwritten, renamed or deleted. */
  readonly existingKeys?: number;
  /** Set if all keys with this prefix are deleted. Empty for the whole keyspace. */
  readonly deletedPrefix?: Uint8Array;
  /** True if values are restored from a different cluster, which is rarely meant. */
  readonly isFromOtherCluster?: boolean;
  /** True if values are restored from a corrupted snapshot. */
  readonly isCorrupted?: boolean;
}

export type ChangeTarget = Pick<ConnectionConfiguration, 'name' | 'production'>;

/** The maximum number of existing keys that a click can change on a connection that is not marked as production. */
const maxByClick = 10;

/**
 * Returns what the user must type before a change: the name of the connection, or the prefix whose keys are deleted.
 * Undefined if a click is enough. This is the only rule for all commands that write to a cluster.
 */
export function textToType({ name, production }: ChangeTarget, extent: ChangeExtent = {}): string | undefined {
  const { existingKeys = 0, deletedPrefix, isFromOtherCluster, isCorrupted } = extent;
  const isEverything = deletedPrefix?.length === 0;
  if (!production && !isEverything && !isFromOtherCluster && !isCorrupted && existingKeys <= maxByClick) {
    return undefined;
  }
  return deletedPrefix && !isEverything ? keyText(deletedPrefix) : name;
}

/** Returns the sentence that asks for {@link textToType}. */
export function typingPrompt({ name, production }: ChangeTarget, extent: ChangeExtent): string {
  const { existingKeys = 0, deletedPrefix, isFromOtherCluster, isCorrupted } = extent;
  if (isCorrupted) {
    return l10n.t('These keys are from a corrupted snapshot. Type the name of the connection to write them to it.');
  }
  if (isFromOtherCluster) {
    return l10n.t('These keys are from a different cluster. Type the name of the connection to write them to it.');
  }
  if (deletedPrefix) {
    return deletedPrefix.length === 0
      ? l10n.t('Type the name of the connection to delete its whole keyspace.')
      : l10n.t('Type the prefix to delete all of its keys on {0}.', name);
  }
  return production
    ? l10n.t('This is a production connection. Type its name to confirm.')
    : l10n.t('This changes {0}. Type the name of the connection to confirm.', keysText(existingKeys));
}
