import { delimitersFrom, parentByDelimiter } from '#core/keyspace/delimiters';
import { keyText } from '#core/keyspace/keyText';
import type { KeysRow } from '../../shared/targets/selectedRows';
import type { ConnectionTree } from '../connectionTree';
import { type LevelNode, nodeId } from '../treeNode';
import { type Favorites, isSameTarget } from './favorites';

/**
 * Gives a tree one row for each favorite of its connection, and returns these rows. A favorite keeps its row unless its
 * name changes. A tree at an earlier revision has none, because they show what is current.
 */
export function updateFavoriteRows(tree: ConnectionTree, favorites: Favorites): readonly LevelNode[] {
  const targets = tree.revision === undefined ? favorites.list(tree.root.connectionId).map(({ target }) => target) : [];
  const names = chooseNames(targets.map(bytesOfTarget), tree.delimiter);
  const rows = targets.map((target, index) => {
    const name = names[index] ?? '';
    return tree.favorites.find(row => isSameTarget(row, target) && row.name === name) ?? createRow(target, name);
  });
  tree.setFavorites(rows);
  return rows;
}

function createRow(target: KeysRow, name: string): LevelNode {
  const row: LevelNode =
    'key' in target ? { ...target, kind: 'key', name } : { ...target, kind: 'prefix', name, count: 0, isAlone: false };
  return { ...row, within: nodeId(row), favorite: { hasChanged: false, isRead: false } };
}

function bytesOfTarget(target: KeysRow): Uint8Array {
  return 'key' in target ? target.key : target.prefix;
}

/** Two segments say where a key is, as in `prod/app.yaml`. A sidebar would cut off the end of a whole key. */
const usualSegments = 2;

/** Returns the last segments of each key, or the whole key if those are not unique. */
function chooseNames(keys: readonly Uint8Array[], delimiter: string): readonly string[] {
  const delimiters = delimitersFrom(delimiter);
  const names = keys.map(key => {
    let hidden = key;
    for (let segments = 0; segments < usualSegments; segments++) {
      hidden = parentByDelimiter(hidden, delimiters);
    }
    return keyText(key.subarray(hidden.length));
  });
  return keys.map((key, index) => {
    const name = names[index] ?? '';
    return names.indexOf(name) === names.lastIndexOf(name) ? name : keyText(key);
  });
}
