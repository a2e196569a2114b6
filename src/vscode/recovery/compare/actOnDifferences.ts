import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  type Comparison,
  differenceLines,
  type KeysButton,
  type ListedDifference,
  mappingFrom,
  type Side,
  unlistedText,
} from '#capabilities/recovery/index';
import { isInNamespace, namespaceOfKey } from '#core/kubernetes/registryObjects';
import { commands } from '#manifest/commands';
import { about } from '#report/buttons';
import { saveText } from '../../shared/dialogs/saveText';
import type { Services } from '../../shared/services';
import type { CopyTarget } from '../../shared/targets/copyTarget';
import type { KeysTarget, KeyTarget } from '../../shared/targets/keyTarget';
import { restoreOneKey } from '../restore/restoreOneKey';
import { restoreDifferences } from './compare';

type Keys = readonly ListedDifference[];

/** Runs the command behind a button of a comparison. */
export async function actOnDifferences(
  services: Services,
  button: KeysButton,
  comparison: Comparison,
): Promise<unknown> {
  const run = vscode.commands.executeCommand;
  const keys = button[about];
  const existing = keys.map(each => targetOn(each.right ? 'right' : 'left', each, comparison));
  switch (button.id) {
    case 'restore':
      return restore(services, comparison, keys);
    case 'copyLeft':
      return run(commands.copyToConnection, copyTarget(comparison, keys, 'right', 'left'));
    case 'copyRight':
      return run(commands.copyToConnection, copyTarget(comparison, keys, 'left', 'right'));
    case 'openValue':
      return run(commands.openKey, existing[0]);
    case 'copyNames':
      return run(commands.copyKey, existing[0], existing);
    case 'delete':
      return run(commands.deleteKeys, existing[0], existing);
    case 'exportManifests':
      return run(commands.exportManifests, formerKeys(comparison, keys));
    case 'exportList': {
      const title = l10n.t('Export the Differences');
      const question = { title, name: 'changes', ending: 'jsonl', format: l10n.t('JSON lines') };
      return saveText(question, () => differenceLines(keys));
    }
  }
}

function targetOn(side: Side, { key, leftKey = key }: ListedDifference, { request }: Comparison): KeyTarget {
  return { connectionId: request[side].connectionId, key: side === 'left' ? leftKey : key };
}

function copyTarget(comparison: Comparison, keys: Keys, from: Side, to: Side): CopyTarget {
  const { request, unlisted } = comparison;
  return {
    rows: keys.filter(each => each[from]).map(each => targetOn(from, each, comparison)),
    revision: request[from].revision,
    to: request[to].connectionId,
    mapping: mappingFrom(from, request),
    notes: [unlistedText(unlisted)].filter(note => note !== undefined),
  };
}

function formerKeys({ request }: Comparison, keys: Keys): KeysTarget {
  const former = keys.filter(({ left }) => left);
  return {
    connectionId: request.left.connectionId,
    keys: former.map(({ key, leftKey = key, leftRevision }) => ({ key: leftKey, revision: leftRevision })),
  };
}

/** A deleted namespace represents everything in it, as in the tree. */
function restore(services: Services, comparison: Comparison, keys: Keys): Promise<unknown> {
  const { listed, etcdPrefixes, request } = comparison;
  const only = keys.length === 1 ? keys[0] : undefined;
  const namespace = only?.kind === 'deleted' && namespaceOfKey(only.key, etcdPrefixes);
  const all = namespace ? listed.filter(({ key }) => isInNamespace(key, namespace, etcdPrefixes)) : keys;
  if (only && all.length === 1) {
    return restoreOneKey(services, request, only, { viewColumn: vscode.ViewColumn.Beside });
  }
  return restoreDifferences(services, comparison, all);
}
