import * as l10n from '@vscode/l10n';
import type { DifferenceKind } from '#core/keyspace/compareKeyspaces';
import { namespaceOfKey } from '#core/kubernetes/registryObjects';
import { about, type ButtonAbout } from '#report/buttons';
import { quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import { isObjectKey } from '../../values/shared/documentFormat';
import type { Comparison } from './comparison';
import { hasTwoPrefixes, type Side } from './comparisonRequest';
import type { ListedDifference } from './differenceList';
import type { Selection } from './selectDifferences';

/** Does something with some of the keys that differ. */
export type KeysButton = ButtonAbout<
  'restore' | 'copyLeft' | 'copyRight' | 'openValue' | 'copyNames' | 'exportManifests' | 'exportList' | 'delete',
  readonly ListedDifference[]
>;

export type ComparisonButton =
  | KeysButton
  | ButtonAbout<'menu', readonly ListedDifference[]>
  | ButtonAbout<'openDifference', ListedDifference>
  | ButtonAbout<'select', Selection>
  | { readonly id: 'askFilter' | 'askKeys' | 'swap' | 'compareAgain' };

/** Returns what can be done with some keys. */
export function keysButtons(
  comparison: Comparison,
  keys: readonly ListedDifference[],
): readonly (KeysButton & { readonly label: string })[] {
  const { request, arePlaces, etcdPrefixes } = comparison;
  const button = (id: KeysButton['id'], label: string) => ({ id, label, [about]: keys });
  const has = (side: Side) => keys.some(each => each[side]);
  // An earlier revision cannot be written to. Only restoring writes to the current one instead.
  const isCurrent = (side: Side) => comparison[side].isWritable && request[side].revision === undefined;
  const left = placeName(comparison, 'left');
  const right = placeName(comparison, 'right');
  const hasObjects = keys.some(each => each.left && isObjectKey(each.key, etcdPrefixes));
  return [
    !arePlaces && has('left') && comparison.right.isWritable && button('restore', restoreLabel(comparison, keys)),
    arePlaces && has('left') && isCurrent('right') && button('copyRight', l10n.t('Copy to {0}…', right)),
    arePlaces && has('right') && isCurrent('left') && button('copyLeft', l10n.t('Copy to {0}…', left)),
    keys.length === 1 && (arePlaces || has('right')) && button('openValue', l10n.t('Open Key')),
    button('copyNames', l10n.t('Copy Key')),
    hasObjects && button('exportManifests', l10n.t('Export as YAML for kubectl apply…')),
    button('exportList', l10n.t('Export List…')),
    !has('left') && isCurrent('right') && button('delete', l10n.t('Delete from {0}…', right)),
    arePlaces && !has('right') && isCurrent('left') && button('delete', l10n.t('Delete from {0}…', left)),
  ].filter(each => each !== false);
}

function restoreLabel({ listed, etcdPrefixes }: Comparison, keys: readonly ListedDifference[]): string {
  if (keys.length > 1) {
    return keys.length < listed.length ? l10n.t('Restore These Keys…') : l10n.t('Restore All…');
  }
  const isNamespace = keys.some(({ kind, key }) => kind === 'deleted' && namespaceOfKey(key, etcdPrefixes));
  return isNamespace ? l10n.t('Restore Namespace and Its Objects…') : l10n.t('Restore This Key…');
}

/** Returns what distinguishes the sides of a key, such as "deleted", or "only in staging" for two places. */
export function kindText(comparison: Comparison, kind: DifferenceKind): string {
  if (!comparison.arePlaces) {
    return { created: l10n.t('created'), changed: l10n.t('changed'), deleted: l10n.t('deleted') }[kind];
  }
  if (kind === 'changed') {
    return l10n.t('different');
  }
  return l10n.t('only in {0}', placeName(comparison, kind === 'created' ? 'right' : 'left'));
}

/** Returns the shortest name that distinguishes a side from the other one: that of its connection, or its prefix. */
function placeName(comparison: Comparison, side: Side): string {
  const { request } = comparison;
  const { left, right, prefix, leftPrefix = prefix } = request;
  if (left.connectionId === right.connectionId && hasTwoPrefixes(request)) {
    return quoted(side === 'left' ? leftPrefix : prefix);
  }
  return shortened(comparison[side].source.name);
}
