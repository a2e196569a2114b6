import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { registerCommands } from '../../host/commandRegistry';
import type { PanelName } from '../../host/panels/pageList';
import { registerReport } from '../../host/panels/registerTabs';
import type { ReportKind } from '../../host/panels/reportTabs';
import type { Services } from '../../host/services';
import type { CommandName } from '../../manifest/commands';
import type { ValueSearches } from './search/valueSearches';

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
  add('analyzeSpace', 'space', async () => (await import('./space/spaceInspection')).spaceInspection(services));
  add('checkKubernetesUpgrade', 'kubernetesUpgrade', async () =>
    (await import('./kubernetesUpgrade/kubernetesUpgradeInspection')).kubernetesUpgradeInspection(services),
  );
  add('findLeftovers', 'leftovers', async () =>
    (await import('./leftovers/leftoverInspection')).leftoverInspection(services),
  );
  add('checkEtcdUpgrade', 'etcdUpgrade', async () =>
    (await import('./etcdUpgrade/etcdUpgradeInspection')).etcdUpgradeInspection(services),
  );
  add('showAccess', 'access', async () => (await import('./access/accessInspection')).accessInspection(services));
  add('measureLoad', 'load', async () => (await import('./load/loadPage')).loadPage(services));
  let searches: Promise<ValueSearches> | undefined;
  disposables.add(
    registerCommands(services, searchCommands, async (name, target, selected) => {
      searches ??= import('./search/valueSearches').then(part => disposables.add(new part.ValueSearches(services)));
      return (await searches)[name](target, selected);
    }),
  );
  disposables.add(
    registerCommands(services, ['applyReplacements', 'discardReplacements'], async name =>
      (await import('../../host/replacements/reviewReplacements')).reviewCommands[name](),
    ),
  );
  return disposables;
}
