/** Opens what VS Code shows in a view, an editor or a file instead of a report, and waits until it has its answer. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import * as vscode from 'vscode';
import type { CapabilityName } from '#capabilities/index';
import { bytesFromText } from '#core/base/bytes';
import { commands } from '#manifest/commands';
import type { TableFrame } from '#protocol/tableMessages';
import type { DashboardView } from '#report/membersView';
import type { Question } from '#test/host/askFrontEnds';
import { showComparison } from '#test/host/reviewPages';
import { replaceInWindow, scriptDialogs } from '#test/host/scriptedDialogs';
import { searchValues } from '#test/host/search/replaceInValues';
import { showDeleted, untilHistoryRead } from '#test/host/shownHistory';
import { visiblePage } from '#test/host/shownParts';
import { openEditor, uriOf } from '#test/host/testCluster';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';

type OpenView = (connectionId: string, input: NonNullable<Question['input']>) => Promise<unknown>;

const run = async (command: string, target: object) => vscode.commands.executeCommand(command, target);

export const directory = (connectionId: string, prefix: unknown) => ({
  connectionId,
  prefix: bytesFromText(String(prefix)),
});

/** Waits for all rows, because a terminal prints them all. */
async function openTable(command: string, target: object): Promise<void> {
  await run(command, target);
  await eventually('all rows', () => {
    const frame = (visiblePage().lastEvent('frame') as TableFrame | undefined) ?? assert.fail('No rows were sent.');
    assert.match(frame.heading.count, /^(?!.*at least).*\d/i);
  });
}

function pickLabel(label: string) {
  return async (items: readonly vscode.QuickPickItem[]) => items.find(item => item.label === label);
}

async function exportTo(file: string, command: string, target: object): Promise<void> {
  const path = join(temporaryFolder(), file);
  const warning = async (message: string) => (/^Include .*Secret/.test(message) ? 'Include Secrets' : undefined);
  scriptDialogs({ pick: pickLabel('JSON Lines'), save: path, warning });
  await run(command, target);
  assert.ok((await vscode.workspace.fs.stat(vscode.Uri.file(path))).size > 0);
}

async function searchKeys(connectionId: string, query: unknown): Promise<void> {
  const { createQuickPick } = vscode.window;
  let pick: vscode.QuickPick<vscode.QuickPickItem> | undefined;
  const noteQuickPick = () => {
    pick = createQuickPick();
    return pick;
  };
  const restore = replaceInWindow({ createQuickPick: noteQuickPick });
  void run(commands.searchKeys, { connectionId, query });
  await eventually('the matches', () => pick?.busy === false && pick.items.length > 0).finally(restore);
  pick?.hide();
}

export const views: { readonly [Name in CapabilityName]?: OpenView } = {
  members: async connectionId => {
    await run(commands.showDashboard, { connectionId });
    await eventually('the members', () =>
      Boolean((visiblePage().lastEvent('view') as DashboardView | undefined)?.members.length),
    );
  },
  get: (connectionId, { key }) =>
    key === 'pods -A'
      ? openTable(commands.openAsTable, directory(connectionId, '/registry/pods/'))
      : openEditor(uriOf(String(key), connectionId)),
  list: (connectionId, { prefix }) => openTable(commands.openAsTable, directory(connectionId, prefix)),
  locks: connectionId => openTable(commands.showLocks, { connectionId }),
  'lease list': connectionId => openTable(commands.showLeases, { connectionId }),
  search: (connectionId, { text, prefix }) =>
    prefix ? searchValues(directory(connectionId, prefix), String(text)) : searchKeys(connectionId, text),
  history: async (connectionId, { key }) => {
    await run(commands.showHistory, directory(connectionId, key));
    await untilHistoryRead();
  },
  blame: async (connectionId, { key }) => {
    const { uri } = await openEditor(uriOf(String(key), connectionId));
    await run(commands.showBlame, uri);
  },
  deleted: connectionId => showDeleted({ connectionId }),
  diff: (connectionId, { prefix, since }) => {
    const answers = [String(since), String(prefix)];
    scriptDialogs({ pick: pickLabel(`${connectionId} at a Revision…`), input: async () => answers.shift() });
    return showComparison(directory(connectionId, prefix));
  },
  export: (connectionId, { prefix }) => exportTo('keys.jsonl', commands.exportKeys, directory(connectionId, prefix)),
  manifests: (connectionId, { namespace }) => {
    const key = bytesFromText(`/registry/namespaces/${namespace}`);
    return exportTo('objects.yaml', commands.exportManifests, { connectionId, key });
  },
};
