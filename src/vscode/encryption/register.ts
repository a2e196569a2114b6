import * as vscode from 'vscode';
import type { Disposable } from '#core/base/disposable';
import { commands } from '#manifest/commands';
import { rawBytesScheme, rolloutScheme } from '#manifest/ids';
import { onFirstUse, registerCommand } from '../shared/commandRegistry';
import { registerTabs } from '../shared/panels/registerTabs';
import type { Services } from '../shared/services';

const load = () => import('.');

/**
 * Registers the audit of encryption at rest, the raw bytes of a key, and the creation and rollout of
 * EncryptionConfigurations.
 */
export function register(services: Services): Disposable {
  const createAudits = async () => {
    const [{ Audits }, facts] = await Promise.all([load(), services.facts()]);
    return new Audits(services, facts);
  };
  const createRollouts = async () => {
    const { KeyRollouts, RolloutMemory } = await load();
    return new KeyRollouts(services, new RolloutMemory(services.storage));
  };
  const audits = registerTabs(services, 'encryptionAudit', createAudits, {
    auditEncryption: (tabs, target) => tabs.audit(target),
  });
  const rawBytesChanges = new vscode.EventEmitter<vscode.Uri>();
  const rawBytes = onFirstUse(async () => new (await load()).RawBytes(services, uri => rawBytesChanges.fire(uri)));
  return vscode.Disposable.from(
    audits,
    rawBytes,
    rawBytesChanges,
    vscode.workspace.registerTextDocumentContentProvider(rawBytesScheme, {
      onDidChange: rawBytesChanges.event,
      provideTextDocumentContent: async (uri, token) => (await rawBytes.get()).provide(uri, token),
    }),
    registerCommand(services, commands.showRawBytes, async target => (await rawBytes.get()).show(target)),
    registerTabs(services, 'keyRollout', createRollouts, {
      rotateEncryptionKey: (tabs, target) => tabs.rotate(target),
    }),
    registerCommand(services, commands.createEncryptionConfiguration, async () => {
      await (await load()).createConfiguration(services);
    }),
    vscode.workspace.registerTextDocumentContentProvider(rolloutScheme, {
      provideTextDocumentContent: async uri => (await load()).textOfRollout(uri),
    }),
  );
}
