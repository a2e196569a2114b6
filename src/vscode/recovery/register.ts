import * as vscode from 'vscode';
import type { Disposable } from '../../core/base/disposable';
import { commands } from '../../manifest/commands';
import { onFirstUse, registerCommand, registerCommands } from '../shared/commandRegistry';
import { registerReport } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

const load = () => import('.');

/** Each runs the method of its name. */
const comparisonCommands = [
  'compareWith',
  'compareSelected',
  'openDifference',
  'restoreKey',
  'restoreKeys',
  'copyToLeft',
  'copyToRight',
  'restoreFrom',
  'exportDifferenceManifests',
  'restoreRevision',
  'refreshComparison',
  'swapComparison',
  'filterDifferences',
  'filterDifferenceKinds',
  'clearDifferenceFilter',
  'exportDifferences',
  'clearComparison',
] as const;

/** Registers the commands that compare two states, find deleted keys, read a write-ahead log and restore keys. */
export function register(services: Services): Disposable {
  const comparisons = onFirstUse(async () => new (await load()).Comparisons(services));
  return vscode.Disposable.from(
    comparisons,
    registerCommands(services, comparisonCommands, async (name, target, selected) =>
      (await comparisons.get())[name](target, selected),
    ),
    registerCommand(services, commands.openLog, async file => (await load()).openLog(services, file)),
    registerReport(services, 'showDeletedKeys', 'deleted', async () => (await load()).deletedPage(services)),
  );
}
