import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../../core/base/disposable';
import { commands } from '../../../manifest/commands';
import { memoryKeys, rawBytesScheme } from '../../../manifest/ids';
import { registerCommand } from '../../shared/commandRegistry';
import { registerTabs } from '../../shared/panels/registerTabs';
import type { Services } from '../../shared/services';
import type { RawBytes } from './rawBytes';
import type { Memory } from './verdictMemory';

/**
 * Registers the audit of encryption at rest, and the raw bytes of a key.
 * @param services `memory` stores the audit results in the status bar for the next window.
 */
export function register(services: Services & { readonly memory?: Memory }): Disposable {
  const disposables = new DisposableStore();
  const create = async () => {
    const [{ Audits }, { VerdictMemory }, status] = await Promise.all([
      import('./audits'),
      import('./verdictMemory'),
      services.clusterStatus(),
    ]);
    return new Audits(services, status, services.memory && new VerdictMemory(services.memory));
  };
  const { load } = disposables.add(
    registerTabs(services, 'encryptionAudit', create, {
      auditEncryption: (audits, target) => audits.audit(target),
      showEncryptionAudit: (audits, target) => audits.show(target),
    }),
  );
  disposables.add(
    services.connections.onDidChangeState(({ configuration, state }) => {
      if (state.kind === 'connected' && services.memory?.get(memoryKeys.encryptionVerdicts) !== undefined) {
        load().then(
          audits => audits.showSaved(configuration),
          error => services.log.error('Showing the verdict of an earlier audit', error),
        );
      }
    }),
  );

  const rawBytesChanges = disposables.add(new vscode.EventEmitter<vscode.Uri>());
  let rawBytes: Promise<RawBytes> | undefined;
  const loadRawBytes = () => {
    rawBytes ??= import('./rawBytes').then(({ RawBytes }) =>
      disposables.add(new RawBytes(services, uri => rawBytesChanges.fire(uri))),
    );
    return rawBytes;
  };
  disposables.add(
    vscode.workspace.registerTextDocumentContentProvider(rawBytesScheme, {
      onDidChange: rawBytesChanges.event,
      provideTextDocumentContent: async (uri, token) => (await loadRawBytes()).provide(uri, token),
    }),
  );
  disposables.add(
    registerCommand(services, commands.showRawBytes, async target => (await loadRawBytes()).show(target)),
  );
  return disposables;
}
