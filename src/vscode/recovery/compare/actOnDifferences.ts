import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Comparison, differenceLines, type ListedDifference } from '#capabilities/recovery/index';
import { isObjectKey } from '#capabilities/values/shared/documentFormat';
import { presentItems } from '#core/base/collections';
import { commands } from '#manifest/commands';
import { shownKey } from '#report/keyInput';
import { keysText } from '#report/messageText';
import { showQuickPick } from '../../shared/dialogs/dialogs';
import { saveText } from '../../shared/dialogs/saveText';
import type { Services } from '../../shared/services';
import type { KeysTarget, KeyTarget } from '../../shared/targets/keyTarget';
import { restoreOneKey } from '../restore/restoreOneKey';

type Keys = readonly ListedDifference[];

interface ActionItem extends vscode.QuickPickItem {
  run(): Thenable<unknown>;
}

/** Asks what to do with some of the keys that differ, other than writing them as a plan, and does that. */
export async function actOnDifferences(services: Services, comparison: Comparison, keys: Keys): Promise<void> {
  const { request, arePlaces, etcdPrefixes, right } = comparison;
  const { executeCommand } = vscode.commands;
  const only = keys.length === 1 ? keys[0] : undefined;
  const existing = keys.map(each => targetOf(each, comparison));
  const question = {
    title: l10n.t('Export the Differences'),
    name: 'changes',
    ending: 'jsonl',
    format: l10n.t('JSON lines'),
  };
  const items = presentItems<ActionItem>([
    only &&
      (arePlaces || only.right) && {
        label: l10n.t('Open Key'),
        run: () => executeCommand(commands.openKey, existing[0]),
      },
    only?.left &&
      !arePlaces &&
      right.isWritable && {
        label: l10n.t('Restore This Key…'),
        run: () => restoreOneKey(services, request, only, { viewColumn: vscode.ViewColumn.Beside }),
      },
    { label: l10n.t('Copy Key'), run: () => executeCommand(commands.copyKey, existing[0], existing) },
    keys.some(({ key, left }) => left && isObjectKey(key, etcdPrefixes)) && {
      label: l10n.t('Export as YAML for kubectl apply…'),
      run: () => executeCommand(commands.exportManifests, formerKeys(comparison, keys)),
    },
    { label: l10n.t('Export List…'), run: () => saveText(question, () => differenceLines(keys)) },
  ]);
  await (await showQuickPick(items, { title: only ? shownKey(only.key) : keysText(keys.length) }))?.run();
}

/** Returns the key on the right side, if it exists there. */
function targetOf({ key, leftKey = key, right }: ListedDifference, { request }: Comparison): KeyTarget {
  return right
    ? { connectionId: request.right.connectionId, key }
    : { connectionId: request.left.connectionId, key: leftKey };
}

function formerKeys({ request }: Comparison, keys: Keys): KeysTarget {
  const former = keys.filter(({ left }) => left);
  return {
    connectionId: request.left.connectionId,
    keys: former.map(({ key, leftKey = key, leftRevision }) => ({ key: leftKey, revision: leftRevision })),
  };
}
