import assert from 'node:assert/strict';
import * as vscode from 'vscode';
import { bytesFromText } from '#core/base/bytes';
import { openEtcd } from '#core/etcd/openEtcd';
import { commandList } from '#manifest/commandList';
import { type CommandName, commands } from '#manifest/commands';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { closeUntilEnd } from '../connections/quickInput';
import { collectIn, scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { closeEditors } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

const bytes = bytesFromText;
const connectionId = 'limited';
const key = { connectionId, key: bytes('/shop/web/port') };
const prefix = { connectionId, prefix: bytes('/shop/') };

/** They change keys that the user can only read, so they must refuse before they ask anything. */
const writing: Partial<Record<CommandName, object>> = {
  newKey: prefix,
  renameKey: prefix,
  loadValue: key,
  setTimeToLive: key,
  deleteKey: key,
  deletePrefix: prefix,
  deleteKeys: prefix,
  restoreRevision: {
    ...key,
    kind: 'revision',
    subjectId: connectionId,
    revision: 2n,
    written: { ...key, type: 'put', modRevision: 2n, readRevision: 2n, createRevision: 2n, version: 1n, lease: 0n },
  },
};

/** They change the connections or the window, read no keys, or require the focus in a list. */
const skipped: readonly CommandName[] = [
  ...(['addConnection', 'editConnection', 'removeConnection', 'connect', 'disconnect'] as const),
  ...(['setEncryptionConfiguration', 'setKmsPlugin', 'showLog', 'openSettings'] as const),
  ...(['addFavorite', 'removeFavorite', 'openFavorite'] as const),
  ...(['dismissResult', 'groupByNamespace', 'showKeysAsStored'] as const),
  'openSample',
  // These exist only after a document was opened.
  ...(['showUsers', 'editEntry'] as const),
];

describe('every command, for a user who can read a part of the keyspace', function () {
  this.timeout(600_000);
  let etcd: RunningEtcd;

  before(async function () {
    skipIfPackaged(this);
    const permissions = [
      { prefix: '/features/', type: 'readwrite' },
      { prefix: '/shop/', type: 'read' },
    ] as const;
    const users = [{ name: 'dev', password: 'dev', permissions }];
    etcd = await startEtcd({ auth: { rootPassword: 'password', users } });
    const store = await openEtcd({ endpoints: etcd.endpoints, auth: { username: 'root', password: 'password' } });
    for (const name of ['/shop/web/port', '/shop/web/host', '/features/flag', '/secret']) {
      await store.put(bytes(name), bytes('1'));
    }
    store.close();
    await answering({ input: 'dev', accepts: true }, async () => {
      const { endpoints } = etcd;
      await setConnections([
        { id: connectionId, name: 'Limited', endpoints, username: 'dev' },
        { id: 'other', name: 'Other', endpoints, username: 'dev' },
      ]);
      await untilConnected(connectionId);
      await untilConnected('other');
    });
  });
  after(async () => {
    await closeEditors();
    await setConnections(undefined);
    await etcd?.stop();
  });

  interface Shown {
    readonly questions: string[];
    readonly errors: string[];
  }

  /** Runs a task, and answers what it asks: with a text and the first button, or by closing each question. */
  async function answering(
    { input, accepts }: { readonly input?: string; readonly accepts: boolean },
    task: () => Promise<unknown>,
  ): Promise<Shown> {
    const shown: Shown = { questions: [], errors: [] };
    const ask = (question: unknown) => {
      shown.questions.push(JSON.stringify(question) ?? '');
    };
    const close = async (question: unknown) => ask(question);
    const endScript = scriptDialogs({
      input: async (options: vscode.InputBoxOptions) => {
        ask(options.title);
        return input;
      },
      pick: async (_items: unknown, options: vscode.QuickPickOptions) => ask(options.title),
      warning: async (message: string, ...rest: readonly unknown[]) => {
        ask(message);
        return accepts ? rest.find(each => typeof each === 'string') : undefined;
      },
      open: close,
      save: close,
      error: collectIn(shown.errors),
      information: async () => undefined,
    });
    await task().finally(endScript);
    return shown;
  }

  /** Closes the lists that a command leaves open, until it has ended. */
  const run = (name: CommandName, target: object) =>
    answering({ accepts: false }, () => closeUntilEnd(vscode.commands.executeCommand(commands[name], target)));

  it('refuses to write before its first question', async () => {
    const results: Record<string, unknown> = {};
    for (const [name, target] of Object.entries(writing)) {
      const { questions, errors } = await run(name as CommandName, target);
      results[name] = errors.some(error => error.startsWith('Permission denied')) ? questions : { questions, errors };
    }
    assert.deepEqual(results, Object.fromEntries(Object.keys(writing).map(name => [name, []])));
  });

  it('asks nothing if it then has no permission', async () => {
    const wrong: string[] = [];
    for (const name of (Object.keys(commandList) as CommandName[]).filter(each => !skipped.includes(each))) {
      for (const target of name in writing ? [] : [{ connectionId }]) {
        const { questions, errors } = await run(name, target);
        const denied = errors.find(error => error.startsWith('Permission denied'));
        if (denied && questions.length > 0) {
          wrong.push(`${name}: ${questions.join()} ${denied}`);
        }
      }
      await vscode.commands.executeCommand('workbench.action.closeAllEditors');
    }
    assert.deepEqual(wrong, []);
  });
});
