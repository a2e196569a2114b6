import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { registerCommands } from '../shared/commandRegistry';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';
import { deletedLists } from '../shared/writeLists/historyList';

const load = () => import('.');

/** Each runs the function of its name. */
const recoveryCommands = ['compareSelected', 'restoreFrom', 'restoreRevision', 'openLog'] as const;

/** Registers the commands that compare two states, find deleted keys, read a write-ahead log and restore keys. */
export function register(services: Services): Disposable {
  deletedLists.create = async owner => new (await load()).DeletedList(owner);
  return vscode.Disposable.from(
    registerCommands(services, recoveryCommands, async (name, target, selected) =>
      (await load())[name](services, target, selected),
    ),
    registerTabs(services, 'comparison', async () => new (await load()).ComparisonPages(services), {
      compareWith: (pages, target) => pages.run(target),
    }),
  );
}
