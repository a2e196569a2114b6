/** The changes of many keys. Each front end starts from the same keys. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import * as vscode from 'vscode';
import type { CapabilityName } from '#capabilities/index';
import { bytesFromText } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { commands } from '#manifest/commands';
import type { Question } from '#test/host/askFrontEnds';
import { scriptDialogs } from '#test/host/scriptedDialogs';
import { replaceInValues } from '#test/host/search/replaceInValues';
import { untilHistoryRead, writeFromLine } from '#test/host/shownHistory';
import { runCommandLine } from '#test/support/commandLine';
import type { Put } from '#test/support/putTogether';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { putEntries } from '../bulk/dataSets';
import { directory } from './views';

/** The keys that a change is about. */
export interface Scene {
  readonly store: EtcdStore;
  readonly endpoint: string;
  readonly connectionId: string;
  readonly prefix: string;
  readonly entries: readonly Put[];
}

export interface PreparedChange {
  readonly input: NonNullable<Question['input']>;
  /** Absent if only a terminal can make the change. */
  inWindow?(): Promise<unknown>;
}

const target = '/target/';
const run = async (command: string, ...args: readonly unknown[]) => vscode.commands.executeCommand(command, ...args);
const rowOf = ({ connectionId, prefix }: Scene) => directory(connectionId, prefix);

/** Returns the revision of the deletion. */
async function deleteKeys({ store, prefix }: Scene): Promise<bigint> {
  return (await store.deletePrefix(bytesFromText(prefix))).revision;
}

async function saveOutput({ endpoint }: Scene, ...words: readonly string[]): Promise<string> {
  const file = join(temporaryFolder(), 'keys.jsonl');
  const { code, stderr } = await runCommandLine([...words, file, `--endpoints=${endpoint}`]);
  assert.notEqual(code, 2, stderr);
  return file;
}

async function exportAndDelete(scene: Scene): Promise<string> {
  const file = await saveOutput(scene, 'export', scene.prefix, '--out');
  await deleteKeys(scene);
  return file;
}

export async function resetScene({ store, endpoint, entries }: Scene): Promise<void> {
  await store.deletePrefix(bytesFromText(target));
  await putEntries(endpoint, entries);
}

/** Says yes to each question, and types what confirms it. */
export function confirmChanges(): void {
  const firstButton = async (_message: string, options?: vscode.MessageOptions, button?: string) =>
    options?.modal ? button : undefined;
  scriptDialogs({ warning: firstButton, input: async ({ placeHolder }: vscode.InputBoxOptions) => placeHolder });
}

/** A Kubernetes object cannot get a different key, and has no text in common with the values of the application. */
export const onlyForApplications: readonly CapabilityName[] = ['copy', 'move', 'replace'];

export const changes: { readonly [Name in CapabilityName]?: (scene: Scene) => Promise<PreparedChange> } = {
  delete: async scene => ({
    input: { key: scene.prefix, prefix: true },
    inWindow: () => run(commands.deleteKeys, rowOf(scene)),
  }),
  copy: async scene => {
    const mapping = { from: bytesFromText(scene.prefix), to: bytesFromText(target) };
    return {
      input: { key: scene.prefix, to: target, prefix: true },
      inWindow: () => run(commands.copyToConnection, { rows: [rowOf(scene)], to: scene.connectionId, mapping }),
    };
  },
  move: async scene => ({
    input: { key: scene.prefix, to: target, prefix: true },
    inWindow: () => run(commands.renameKey, rowOf(scene), bytesFromText(target)),
  }),
  replace: async scene => ({
    input: { text: 'blue', replacement: 'red', prefix: scene.prefix },
    inWindow: () => replaceInValues(rowOf(scene), 'blue', 'red'),
  }),
  import: async scene => {
    const file = await exportAndDelete(scene);
    const inWindow = () => {
      scriptDialogs({ open: file });
      return run(commands.importKeys, { connectionId: scene.connectionId });
    };
    return { input: { file }, inWindow };
  },
  apply: async scene => {
    const words = ['import', await exportAndDelete(scene), '--include-secrets', '--save-plan'];
    return { input: { file: await saveOutput(scene, ...words) } };
  },
  revert: async scene => ({
    input: { revisions: String(await deleteKeys(scene)) },
    inWindow: async () => {
      await run(commands.showHistory, rowOf(scene));
      await untilHistoryRead();
      await writeFromLine(/./, 'restore');
    },
  }),
  restore: async scene => {
    const { connectionId, prefix } = scene;
    const revision = Number(await deleteKeys(scene)) - 1;
    const inWindow = async () => {
      const endScript = scriptDialogs({ input: String(revision) });
      await run(commands.browseAtRevision, { connectionId }).finally(endScript);
      try {
        await run(commands.restoreFrom, rowOf(scene));
      } finally {
        await run(commands.browseNow, { connectionId });
      }
    };
    return { input: { key: prefix, prefix: true, revision, wait: 0 }, inWindow };
  },
};
