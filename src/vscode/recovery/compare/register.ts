import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { registerCommands } from '../../shared/commandRegistry';
import type { Services } from '../../shared/services';
import type { Comparisons } from './comparisons';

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
  'showDeletedKeys',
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

/** Registers the commands that compare two connections, show the differences and restore keys. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  let comparisons: Promise<Comparisons> | undefined;
  const load = () => {
    comparisons ??= import('./comparisons').then(loaded => disposables.add(new loaded.Comparisons(services)));
    return comparisons;
  };
  disposables.add(
    registerCommands(services, comparisonCommands, async (name, target, selected) =>
      (await load())[name](target, selected),
    ),
  );
  return disposables;
}
