import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { registerCommand } from '../../host/commandRegistry';
import { type CommandId, commands, memoryKeys, rawBytesScheme } from '../../host/ids';
import { restorePanels } from '../../host/panels/restorePanels';
import type { Services } from '../../host/services';
import type { ConnectionConfiguration } from '../../report/connectionConfiguration';
import type { Audits } from './audits';
import type { RawBytes } from './rawBytes';
import type { Memory } from './verdictMemory';

/**
 * Registers the audit of encryption at rest, and the raw bytes of a key.
 * @param services `memory` stores the audit results in the status bar for the next window.
 */
export function register(services: Services & { readonly memory?: Memory }): Disposable {
  const disposables = new DisposableStore();
  let auditing: Promise<Auditing> | undefined;
  const loadAuditing = () => {
    auditing ??= createAuditing(services, disposables);
    return auditing;
  };
  const loadAudits = async () => (await loadAuditing()).audits;
  disposables.add(
    services.connections.onDidChangeState(({ configuration, state }) => {
      if (state.kind === 'connected' && services.memory?.get(memoryKeys.encryptionVerdicts) !== undefined) {
        loadAuditing().then(
          ({ showKept }) => showKept(configuration),
          error => services.log.error('Showing the verdict of an earlier audit', error),
        );
      }
    }),
  );
  const add = (id: CommandId, handler: (target: unknown) => unknown) =>
    disposables.add(registerCommand(services, id, handler));

  add(commands.auditEncryption, async target => (await loadAudits()).audit(target));
  add(commands.showEncryptionAudit, async target => (await loadAudits()).show(target));
  disposables.add(
    restorePanels(services, 'encryptionAudit', async (tab, kept) => (await loadAudits()).restore(tab, kept)),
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
  add(commands.showRawBytes, async target => (await loadRawBytes()).show(target));
  return disposables;
}

interface Auditing {
  readonly audits: Audits;
  /** Shows the result of an earlier window in the status bar. */
  showKept(connection: ConnectionConfiguration): void;
}

async function createAuditing(
  services: Services & { readonly memory?: Memory },
  disposables: DisposableStore,
): Promise<Auditing> {
  const [{ Audits }, { auditStatus, auditSubject }, { VerdictMemory }, status] = await Promise.all([
    import('./audits'),
    import('./auditStatus'),
    import('./verdictMemory'),
    services.clusterStatus(),
  ]);
  const verdicts = services.memory && new VerdictMemory(services.memory);
  const audits = disposables.add(new Audits(services, status, verdicts));
  return {
    audits,
    showKept: connection => {
      const kept = verdicts?.get(connection);
      if (kept && !status.has(connection.id, auditSubject())) {
        status.set(connection.id, auditStatus(connection.id, kept));
        if (kept.plaintextSecrets !== undefined) {
          services.plaintextSecrets.set(connection.id, kept.plaintextSecrets);
        }
      }
    },
  };
}
