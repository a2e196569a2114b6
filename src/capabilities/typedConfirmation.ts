import * as l10n from '@vscode/l10n';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { keyText } from '#core/keyspace/keyText';
import { keysText } from '#report/messageText';
import { describeDoubt } from '#report/protectionTexts';
import { listNamesToConfirm, mayBeProduction } from './protection';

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
  /** A sentence that says how the change reaches further than was probably meant. */
  readonly overreach?: string | undefined;
}

export type ChangeTarget = Pick<ConnectionConfiguration, 'name' | 'production' | 'protectionDoubt'>;

/** The maximum number of existing keys that a click can change on a connection that is not marked as production. */
const maxByClick = 10;

/**
 * Returns what the user must type before a change: the name of the connection, or the prefix whose keys are deleted.
 * Undefined if a click is enough. This is the only rule for all commands that write to a cluster.
 */
export function textToType(target: ChangeTarget, extent: ChangeExtent = {}): string | undefined {
  const { existingKeys = 0, deletedPrefix, isFromOtherCluster, isCorrupted } = extent;
  const isEverything = deletedPrefix?.length === 0;
  if (extent.overreach) {
    // Not the prefix, which a script that deletes many keys confirms in any case.
    return nameToType(target);
  }
  if (!mayBeProduction(target) && !isEverything && !isFromOtherCluster && !isCorrupted && existingKeys <= maxByClick) {
    return undefined;
  }
  if (!deletedPrefix || isEverything) {
    return nameToType(target);
  }
  // A script confirms its prefix on every cluster, so the prefix alone would not stop it at the ID of a marked one.
  return target.protectionDoubt?.sameId ? `${nameToType(target)}:${keyText(deletedPrefix)}` : keyText(deletedPrefix);
}

/**
 * Returns the name that confirms a change. For a cluster that can be production, these are the names of all connections
 * that it can be, so that a script which confirms one cluster cannot change a different one.
 */
export function nameToType({ name, protectionDoubt }: ChangeTarget): string {
  return listNamesToConfirm(protectionDoubt).join(',') || name;
}

/** Returns the sentence that asks for {@link textToType}. */
export function typingPrompt(target: ChangeTarget, extent: ChangeExtent): string {
  const { name, production, protectionDoubt } = target;
  const { existingKeys = 0, deletedPrefix, isFromOtherCluster, isCorrupted } = extent;
  if (protectionDoubt) {
    return `${describeDoubt(protectionDoubt)} ${l10n.t('Type {0} to confirm.', textToType(target, extent) ?? name)}`;
  }
  if (extent.overreach) {
    return `${extent.overreach} ${l10n.t('Type the name of the connection to confirm.')}`;
  }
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
