import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { commands } from '../../../manifest/commands';
import { rolloutScheme } from '../../../manifest/ids';
import { registerCommand } from '../../shared/commandRegistry';
import { registerTabs } from '../../shared/panels/registerTabs';
import type { Services } from '../../shared/services';

/**
 * Registers the creation of EncryptionConfigurations, and the pages that follow their rollout.
 * @param services `memory` stores the rollouts for the next window.
 */
export function register(services: Services & { readonly memory: vscode.Memento }): Disposable {
  const disposables = new DisposableStore();
  const create = async () => {
    const [{ KeyRollouts }, { RolloutMemory }] = await Promise.all([
      import('./keyRollouts'),
      import('./rolloutMemory'),
    ]);
    return new KeyRollouts(services, new RolloutMemory(services.memory));
  };
  disposables.add(
    registerTabs(services, 'keyRollout', create, {
      rotateEncryptionKey: (rollouts, target) => rollouts.rotate(target),
    }),
  );
  disposables.add(
    registerCommand(services, commands.createEncryptionConfiguration, async () => {
      await (await import('./createConfiguration')).createConfiguration(services);
    }),
  );
  disposables.add(
    vscode.workspace.registerTextDocumentContentProvider(rolloutScheme, {
      provideTextDocumentContent: async uri => (await import('./rolloutDocument')).textOfRollout(uri),
    }),
  );
  return disposables;
}
