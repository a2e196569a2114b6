/** What the tree loads for its first rows. It needs neither the Kubernetes schema nor the commands. */
export { AllClustersRow } from './allClustersItem';
export { connectionTooltip } from './connectionTooltip';
export { drop } from './drop';
export { ExpandedRows } from './expandedRows';
export { expiryNote } from './expiryNote';
export { FavoriteActions } from './favorites/favoriteActions';
export { updateFavoriteRows } from './favorites/favoriteRows';
export { Favorites } from './favorites/favorites';
export { keyItem, keyTooltip, prefixItem, sortedByLabel } from './levelItem';
export { keepTreesCurrent } from './live/keepTreesCurrent';
export { locateRow, notFoundText } from './locateRow';
export { conditionItem, extraItem, groupItem, problemItem } from './otherItems';
export { RowDecorations } from './rowDecorations';
export { findRowTraits } from './rowTraits';
export { snapshotItem } from './snapshotItem';
