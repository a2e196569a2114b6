import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  differenceLines,
  type ListedDifference,
  mappingFrom,
  type Side,
  unlistedText,
} from '../../../capabilities/recovery';
import { compareBytes } from '../../../core/base/bytes';
import { keyText } from '../../../core/keyspace/keyText';
import { isInNamespace, isShortLived, namespaceOfKey } from '../../../core/kubernetes/registryObjects';
import { commands } from '../../../manifest/commands';
import type { Button } from '../../../report/buttons';
import { shownKey } from '../../../report/keyInput';
import { keysText } from '../../../report/messageText';
import type { Connections } from '../../shared/connections/connection';
import { showQuickPick } from '../../shared/dialogs/dialogs';
import { pickSeveral } from '../../shared/dialogs/pickSeveral';
import { saveText } from '../../shared/dialogs/saveText';
import { pickFilter } from '../../shared/keyPicker/keyPicker';
import type { ReportKind } from '../../shared/panels/reportTabs';
import type { Services } from '../../shared/services';
import type { CopyTarget } from '../../shared/targets/copyTarget';
import type { KeysTarget } from '../../shared/targets/keyTarget';
import { restoreKey } from '../restore/restoreKey';
import { askComparison } from './askComparison';
import { type Compared, compare, restoreDifferences } from './compare';
import {
  byDirectory,
  byKind,
  type ComparisonAction,
  comparisonActions,
  comparisonView,
  keyActions,
  kindText,
  type Part,
  type ShownComparison,
} from './comparisonView';
import { openDifference } from './openDifference';

let tableVersions = 0;

function showing(compared: Compared, shown = withoutRoutine(compared)): ShownComparison {
  return { ...compared, shown, tableVersion: ++tableVersions };
}

/** Events and Leases differ between any two states, and would hide the rest. */
function withoutRoutine({ listed, etcdPrefixes }: Compared): Part {
  const keys = listed.filter(({ key }) => !isShortLived(key, etcdPrefixes));
  return { name: keys.length < listed.length ? l10n.t('without Events and Leases') : '', keys };
}

/** The page of What Changed between two states: every key that differs, to compare, restore or copy. */
export function comparisonPage(services: Services): ReportKind<ShownComparison, Button> {
  const { connections } = services;
  return {
    icon: 'eye',
    title: l10n.t('What Changed'),
    tabTitle: name => l10n.t('Between Two States: {0}', name),
    closesWithConnection: true,
    view: ({ content }) => comparisonView(connections, content),
    run: async target => {
      const request = await askComparison(connections, target);
      const configuration = request && connections.find(request.right.connectionId)?.configuration;
      return configuration && { configuration, content: showing(await compare(services, request)) };
    },
    act: async ({ id }, { content }, change) => {
      const action = comparisonActions.parse(id);
      const next = action && (await act(services, action, content));
      if (next) {
        change(next);
      }
    },
  };
}

/** Returns what the page shows next, if that is different. An action without the number of a row is about all keys that pass the filter. */
async function act(
  services: Services,
  action: ComparisonAction,
  page: ShownComparison,
): Promise<ShownComparison | undefined> {
  const { connections } = services;
  const { request, shown } = page;
  const keys = action.index === undefined ? shown.keys : shown.keys.slice(action.index, action.index + 1);
  const narrowed = (part: Part | undefined) =>
    part && showing(page, { ...part, name: [shown.name, part.name].filter(Boolean).join(' · ') });
  switch (action.kind) {
    case 'all':
      return showing(page, { name: '', keys: page.listed });
    case 'kind':
      return narrowed(byKind(connections, page, shown.keys)[action.index]);
    case 'directory':
      return narrowed(byDirectory(connections, page)[action.index]);
    case 'filter':
      return narrowed(await askFilter(services, page));
    case 'select':
      return narrowed(await askKeys(connections, page));
    case 'compare':
      return showing(await compare(services, request));
    case 'swap': {
      const { left, right, prefix, leftPrefix = prefix } = request;
      const prefixes = request.leftPrefix && { prefix: leftPrefix, leftPrefix: prefix };
      return showing(await compare(services, { ...request, left: right, right: left, ...prefixes }));
    }
    case 'open':
      await (keys[0] &&
        openDifference(services, request, keys[0], { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true }));
      return undefined;
    case 'menu': {
      const title = keys.length === 1 && keys[0] ? shownKey(keys[0].key) : keysText(keys.length);
      const picked = await showQuickPick(keyActions(connections, page, keys), { title });
      return actAndRefresh(services, picked?.id, page, keys);
    }
    case 'restore':
    case 'copyLeft':
    case 'copyRight':
      return actAndRefresh(services, action.kind, page, keys);
    default:
      return action satisfies never;
  }
}

/** Runs one of {@link keyActions}. Returns a new comparison if keys were written. */
async function actAndRefresh(
  services: Services,
  id: string | undefined,
  page: ShownComparison,
  keys: readonly ListedDifference[],
): Promise<ShownComparison | undefined> {
  let writes = 0;
  const counting = services.keyChanges.event(() => writes++);
  await actOnKeys(services, id, page, keys).finally(() => counting.dispose());
  return writes > 0 ? comparedAgain(services, page) : undefined;
}

/** Keeps the filter, so that the next button does not act on more keys than the last one. */
async function comparedAgain(services: Services, { request, shown }: ShownComparison): Promise<ShownComparison> {
  const compared = await compare(services, request);
  const names = new Set(shown.keys.map(({ key }) => keyText(key)));
  return showing(
    compared,
    shown.name ? { ...shown, keys: compared.listed.filter(({ key }) => names.has(keyText(key))) } : undefined,
  );
}

async function askFilter(services: Services, { shown, request }: ShownComparison): Promise<Part | undefined> {
  const question = { title: l10n.t('Filter What Changed'), among: shown.keys.map(({ key }) => key) };
  const filter = await pickFilter(services, request.right.connectionId, question);
  return filter && { name: filter.text, keys: shown.keys.filter(({ key }) => filter.matches(key)) };
}

async function askKeys(connections: Connections, page: ShownComparison): Promise<Part | undefined> {
  const items = page.shown.keys.map(difference => ({
    label: shownKey(difference.key),
    description: kindText(connections, page, difference.kind),
    difference,
  }));
  const picked = await pickSeveral(items, {
    title: l10n.t('Filter What Changed'),
    placeholder: l10n.t('Choose what is shown'),
  });
  const keys = picked?.map(({ difference }) => difference).sort((a, b) => compareBytes(a.key, b.key));
  return keys?.length ? { name: l10n.t('Selection'), keys } : undefined;
}

async function actOnKeys(
  services: Services,
  action: string | undefined,
  compared: Compared,
  keys: readonly ListedDifference[],
): Promise<unknown> {
  const { request } = compared;
  const run = vscode.commands.executeCommand;
  const targetOn = (side: Side, { key, leftKey = key }: ListedDifference) => ({
    connectionId: request[side].connectionId,
    key: side === 'left' ? leftKey : key,
  });
  const existing = keys.map(each => targetOn(each.right ? 'right' : 'left', each));
  switch (action) {
    case 'restore':
      return restore(services, compared, keys);
    case 'copyLeft':
    case 'copyRight': {
      const [from, to]: readonly [Side, Side] = action === 'copyLeft' ? ['right', 'left'] : ['left', 'right'];
      return run(commands.copyToConnection, {
        rows: keys.filter(each => each[from]).map(each => targetOn(from, each)),
        revision: request[from].revision,
        to: request[to].connectionId,
        mapping: mappingFrom(from, request),
        notes: [unlistedText(compared.unlisted)].filter(note => note !== undefined),
      } satisfies CopyTarget);
    }
    case 'openKey':
      return run(commands.openKey, existing[0]);
    case 'keyNames':
    case 'delete':
      return run(action === 'delete' ? commands.deleteKeys : commands.copyKey, existing[0], existing);
    case 'manifests': {
      const former = keys
        .filter(({ left }) => left)
        .map(each => ({ key: each.leftKey ?? each.key, revision: each.leftRevision }));
      return run(commands.exportManifests, {
        connectionId: request.left.connectionId,
        keys: former,
      } satisfies KeysTarget);
    }
    case 'list': {
      const question = {
        title: l10n.t('Export What Changed'),
        name: 'changes',
        ending: 'jsonl',
        format: l10n.t('JSON lines'),
      };
      return saveText(question, () => differenceLines(keys));
    }
    default:
      return undefined;
  }
}

/** A deleted namespace stands for everything in it, as in the tree. */
function restore(services: Services, compared: Compared, keys: readonly ListedDifference[]): Promise<unknown> {
  const { listed, etcdPrefixes, request } = compared;
  const only = keys.length === 1 ? keys[0] : undefined;
  const namespace = only?.kind === 'deleted' && namespaceOfKey(only.key, etcdPrefixes);
  const all = namespace ? listed.filter(({ key }) => isInNamespace(key, namespace, etcdPrefixes)) : keys;
  return only && all.length === 1
    ? restoreKey(services, request, only, vscode.ViewColumn.Beside)
    : restoreDifferences(services, compared, all);
}
