import { type Disposable, DisposableStore } from '../../core/base/disposable';
import type { CommandName } from '../../manifest/commands';
import type { ValueSearches } from '../search/values/valueSearches';
import { registerCommands } from '../shared/commandRegistry';
import type { PanelName } from '../shared/panels/pageList';
import { registerReport } from '../shared/panels/registerTabs';
import type { ReportKind } from '../shared/panels/reportTabs';
import type { Services } from '../shared/services';

/** Each runs the method of its name. */
const searchCommands = [
  'searchValues',
  'replaceValues',
  'dismissResult',
  'repeatSearch',
  'stopSearch',
  'clearSearch',
] as const;

/** Registers the commands that read a whole keyspace to find out what is in it. */
export function register(services: Services): Disposable {
  const disposables = new DisposableStore();
  const add = <T>(command: CommandName, panel: PanelName, load: () => Promise<ReportKind<T>>) =>
    disposables.add(registerReport(services, command, panel, load));
  add('analyzeSpace', 'space', async () => (await import('./spacePage')).spacePage(services));
  add('checkKubernetesUpgrade', 'kubernetesUpgrade', async () =>
    (await import('./kubernetesUpgradePage')).kubernetesUpgradePage(services),
  );
  add('findLeftovers', 'leftovers', async () => (await import('./leftoversPage')).leftoversPage(services));
  add('checkEtcdUpgrade', 'etcdUpgrade', async () => (await import('./etcdUpgradePage')).etcdUpgradePage(services));
  add('showAccess', 'access', async () => (await import('../access/accessPage')).accessPage(services));
  add('measureLoad', 'load', async () => (await import('../health/loadPage')).loadPage(services));
  let searches: Promise<ValueSearches> | undefined;
  disposables.add(
    registerCommands(services, searchCommands, async (name, target, selected) => {
      searches ??= import('../search/values/valueSearches').then(part =>
        disposables.add(new part.ValueSearches(services)),
      );
      return (await searches)[name](target, selected);
    }),
  );
  disposables.add(
    registerCommands(services, ['applyReplacements', 'discardReplacements'], async name =>
      (await import('../shared/replacements/reviewReplacements')).reviewCommands[name](),
    ),
  );
  return disposables;
}
