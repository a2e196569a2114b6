import { type Connection, isKine } from '../shared/connections/connection';
import { isWritable } from './connectionItem';

/** What the connection of a row supports. */
export interface RowTraits {
  readonly isWritable: boolean;
  /** True for a cluster, whose keys can change at any time; false for a snapshot file. */
  readonly isLive: boolean;
  readonly isKine?: boolean;
  /** True for keys of a snapshot or of an earlier revision, which can be restored. */
  readonly isFormer?: boolean;
}

export function findRowTraits(connection: Connection | undefined): RowTraits {
  return {
    isWritable: connection !== undefined && isWritable(connection),
    isKine: isKine(connection),
    isLive: connection !== undefined && connection.configuration.file === undefined,
    isFormer: connection?.configuration.file !== undefined || connection?.browsedRevision !== undefined,
  };
}

/** Returns the words that the conditions of menus match, in the tree and in a table. */
export function listTraitTokens(traits: RowTraits): readonly string[] {
  const tokens = { writable: traits.isWritable, live: traits.isLive, kine: traits.isKine, former: traits.isFormer };
  return Object.entries(tokens).flatMap(([token, applies]) => (applies ? token : []));
}
