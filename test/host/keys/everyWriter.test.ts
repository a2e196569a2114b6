/** Offers the same values to everything that writes one. The user confirms each question, but never insists. */

import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { encode } from 'cborg';
import * as vscode from 'vscode';
import { bytesFromText, emptyBytes } from '#core/base/bytes';
import type { EtcdStore } from '#core/etcd/etcdStore';
import { openEtcd } from '#core/etcd/openEtcd';
import { numberAt } from '#core/formats/json';
import { decodeValue } from '#core/values/decodeValue';
import { commands } from '#manifest/commands';
import type { PutResult, WatchView } from '#protocol/watch';
import { badObjects, goodObject, type OfferedValue, otherSecretKey, surroundingKeys } from '#test/support/badObjects';
import { runCommandLine } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { eventually } from '#test/support/eventually';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { acceptUntilEnd } from '../connections/quickInput';
import { scriptDialogs, skipIfPackaged } from '../scriptedDialogs';
import { replaceInValues } from '../search/replaceInValues';
import { untilHistoryRead, writeFromLine } from '../shownHistory';
import { visiblePage } from '../shownParts';
import { closeEditors, uriOf } from '../testCluster';
import { setConnections, untilConnected } from '../testConnections';

type Mode = 'creates' | 'replaces';

interface Writer {
  /** The files through which it gets its review. */
  readonly through: readonly string[];
  readonly modes: readonly Mode[];
  /** True if it takes the value from the history of the key. */
  readonly usesHistory?: boolean;
  canOffer?(offered: OfferedValue): boolean;
  /** Brings the key from the offered value into the state that `write` finds. By default, a different client does. */
  prepare?(offered: OfferedValue, mode: Mode): Promise<unknown>;
  /** @param revision The key had the offered value then, if the writer uses the history. */
  write(offered: OfferedValue, revision: bigint): Promise<unknown>;
}

const connectionId = 'writable';
/** In this order, because Undo remembers the new uid of an object that it has created again. */
const both: readonly Mode[] = ['replaces', 'creates'];

describe('everything that writes a value @slow', function () {
  this.timeout(180_000);
  let etcd: RunningEtcd;
  let store: EtcdStore;
  let folder: string;
  /** What the user has read since the last offer. */
  let said: string[] = [];
  let insists = false;

  const put = (key: string, value: string) => store.put(bytesFromText(key), bytesFromText(value));
  const target = (key: string) => ({ connectionId, key: bytesFromText(key) });
  const inWindow = async (command: string, ...args: readonly unknown[]) =>
    vscode.commands.executeCommand(command, ...args);
  const inTerminal = async (...args: readonly string[]) => {
    const { stdout, stderr } = await runCommandLine([...args, '--yes'], { ETCDCTL_ENDPOINTS: etcd.endpoints.join() });
    said.push(stdout, stderr);
  };
  const fileWith = async (content: string | Uint8Array, name = 'value') => {
    await writeFile(join(folder, name), content);
    return join(folder, name);
  };
  const exportOf = (key: string, value: string) => fileWith(`${JSON.stringify({ key, value })}\n`, 'keys.jsonl');
  const importInWindow = async (key: string, value: string) => {
    scriptDialogs({ open: await exportOf(key, value) });
    await inWindow(commands.importKeys, { connectionId });
  };
  const fromAside = async ({ value }: OfferedValue, command: string, ...args: readonly unknown[]) => {
    await put('/aside', value);
    await inWindow(command, ...args);
  };
  // The rename itself refuses a Kubernetes object under a key of a different name, and any encrypted value.
  const canBeRenamed = ({ value }: OfferedValue) => !value.startsWith('k8s:enc:');

  const writers: Readonly<Record<string, Writer>> = {
    put: {
      through: ['putCapability.ts'],
      modes: both,
      write: async ({ key, value }) => inTerminal('put', key, '--file', await fileWith(value)),
    },
    'put --exact': {
      through: ['putCapability.ts'],
      modes: both,
      write: async ({ key, value }) => inTerminal('put', key, '--exact', '--file', await fileWith(value)),
    },
    import: {
      through: ['keyWrites.ts'],
      modes: both,
      write: async ({ key, value }) => inTerminal('import', await exportOf(key, value)),
    },
    'import --atomic': {
      through: ['atomicChange.ts'],
      modes: both,
      write: async ({ key, value }) => {
        const keys = JSON.stringify({ [key]: value, '/second': 'key' });
        await inTerminal('import', await fileWith(keys), '--format=map', '--atomic');
      },
    },
    apply: {
      through: ['applyCapability.ts'],
      modes: both,
      write: async ({ key, value }) => {
        const plan = join(temporaryFolder(), 'plan.jsonl');
        const unchecked = ['--skip-validation', '--include-secrets', '--save-plan', plan];
        await inTerminal('import', await exportOf(key, value), ...unchecked);
        await inTerminal('apply', plan);
      },
    },
    restore: {
      through: ['singleRestoration.ts'],
      modes: both,
      usesHistory: true,
      write: ({ key }, revision) => inTerminal('restore', key, `--revision=${revision}`, '--wait=0'),
    },
    'restore --prefix': {
      through: ['bulkRestoration.ts'],
      modes: both,
      usesHistory: true,
      write: ({ key }, revision) => inTerminal('restore', key, '--prefix', `--revision=${revision}`, '--wait=0'),
    },
    Save: {
      through: ['fileWriter.ts'],
      modes: both,
      write: async ({ key, value }) => vscode.workspace.fs.writeFile(uriOf(key), bytesFromText(value)),
    },
    'Save Together': {
      through: ['savedTogether.ts'],
      modes: ['replaces'],
      write: async ({ key, value }) => {
        const { document } = await vscode.window.showTextDocument(uriOf(key));
        try {
          // VS Code can still have the text of the previous offer.
          await inWindow('workbench.action.files.revert');
          const edit = new vscode.WorkspaceEdit();
          edit.replace(document.uri, new vscode.Range(0, 0, document.lineCount, 0), value);
          await vscode.workspace.applyEdit(edit);
          await inWindow(commands.saveTogether);
        } finally {
          await closeEditors();
        }
      },
    },
    'Load Value from File': {
      through: ['fileWriter.ts'],
      modes: ['replaces'],
      write: async ({ key, value }) => {
        scriptDialogs({ open: await fileWith(value) });
        await inWindow(commands.loadValue, target(key));
      },
    },
    'Load Value from File, with bytes': {
      through: ['valueFromFile.ts'],
      modes: ['replaces'],
      write: async ({ key, value }) => {
        scriptDialogs({ open: await fileWith(cborOf(value)) });
        await inWindow(commands.loadValue, target(key));
      },
    },
    'the put bar of Watch': {
      through: ['putCapability.ts'],
      modes: both,
      write: async ({ key, value }) => {
        const page = await openWatch();
        said.push(((await page.request('put', { key, value, ttl: '', isEdited: true })) as PutResult).note.text);
      },
    },
    'Import Keys': { through: ['keyWrites.ts'], modes: both, write: ({ key, value }) => importInWindow(key, value) },
    'Copy to Connection': {
      through: ['keyWrites.ts'],
      modes: both,
      canOffer: canBeRenamed,
      write: offered => {
        const mapping = { from: bytesFromText('/aside'), to: bytesFromText(offered.key) };
        return fromAside(offered, commands.copyToConnection, { rows: [target('/aside')], to: connectionId, mapping });
      },
    },
    Duplicate: {
      through: ['keyMoves.ts'],
      modes: ['creates'],
      write: offered => {
        scriptDialogs({ input: offered.key });
        return fromAside(offered, commands.duplicateKey, target('/aside'));
      },
      canOffer: canBeRenamed,
    },
    'Rename or Move': {
      through: ['keyMoves.ts'],
      modes: ['creates'],
      write: offered => fromAside(offered, commands.renameKey, target('/aside'), bytesFromText(offered.key)),
    },
    Replace: {
      through: ['replacementChange.ts'],
      modes: ['replaces'],
      canOffer: ({ replacement }) => replacement !== undefined,
      write: ({ key, replacement = ['', ''] }) =>
        replaceInValues({ connectionId, prefix: bytesFromText(key) }, ...replacement),
    },
    'Restore This Version': {
      through: ['singleRestoration.ts'],
      modes: both,
      usesHistory: true,
      write: ({ key }, revision) => inWindow(commands.restoreRevision, { ...target(key), revision }),
    },
    'Revert This Change': {
      through: ['revertWrite.ts'],
      modes: ['replaces'],
      usesHistory: true,
      write: async ({ key }) => {
        await closeEditors();
        await inWindow(commands.showHistory, target(key));
        await untilHistoryRead();
        await writeFromLine(/./, 'revert');
      },
    },
    Undo: {
      through: ['undoChange.ts'],
      modes: both,
      usesHistory: true,
      prepare: ({ key, former = '' }, mode) =>
        mode === 'creates' ? inWindow(commands.deleteKey, target(key)) : importInWindow(key, former),
      write: () => inWindow(commands.undoLastChange),
    },
  };

  let watch: ReturnType<typeof visiblePage> | undefined;
  async function openWatch() {
    if (!watch) {
      await acceptUntilEnd(
        vscode.commands.executeCommand(commands.watch, { connectionId, prefix: bytesFromText('/') }),
      );
      const page = await eventually('the tab', visiblePage);
      await eventually('the watch', () =>
        assert.match((page.lastEvent('view') as WatchView | undefined)?.state.label ?? '', /^live/),
      );
      watch = page;
    }
    return watch;
  }

  before(async function () {
    skipIfPackaged(this);
    etcd = await startEtcd();
    store = await openEtcd({ endpoints: etcd.endpoints });
    folder = temporaryFolder();
    await setConnections([{ id: connectionId, name: 'Writable', endpoints: etcd.endpoints }]);
    await untilConnected(connectionId);
  });
  after(async () => {
    await setConnections(undefined);
    store?.close();
    await etcd?.stop();
  });
  beforeEach(() => {
    const read = async (message: string) => void said.push(message);
    scriptDialogs({
      information: read,
      error: read,
      warning: async (message: string, options: vscode.MessageOptions | undefined, ...buttons: readonly string[]) => {
        said.push(message, options?.detail ?? '');
        const avoided = insists ? /^(Keep|Leave|Show)/ : /^(Keep|Leave|Show)|Anyway|Invalid/;
        return options?.modal ? buttons.find(label => !avoided.test(label)) : undefined;
      },
    });
  });
  afterEach(async () => {
    watch = undefined;
    await closeEditors();
  });

  /** Returns the state of the key if the writer has changed it. */
  async function offer(writer: Writer, offered: OfferedValue, mode: Mode) {
    const { key, value, former = '', followsLastSecret } = offered;
    await store.deletePrefix(emptyBytes);
    await Promise.all(Object.entries(surroundingKeys).map(([name, text]) => put(name, text)));
    if (followsLastSecret) {
      await store.delete(bytesFromText(otherSecretKey));
    }
    const { revision = 0n } = writer.usesHistory ? await put(key, value) : {};
    if (writer.prepare) {
      insists = true;
      await writer.prepare(offered, mode).finally(() => {
        insists = false;
      });
    } else if (mode === 'replaces') {
      await put(key, former);
    } else {
      await store.delete(bytesFromText(key));
    }
    const before = await store.get(bytesFromText(key));
    said = [];
    await writer.write(offered, revision).catch(error => said.push(String(error)));
    const after = await store.get(bytesFromText(key));
    return { before, written: after?.modRevision === before?.modRevision ? undefined : after };
  }

  function isPossible(writer: Writer, offered: OfferedValue, mode: Mode): boolean {
    const fitsMode = mode === 'replaces' ? offered.former !== undefined : !offered.onlyReplaces;
    return fitsMode && !(writer.usesHistory && offered.isNeverStored) && writer.canOffer?.(offered) !== false;
  }

  for (const [name, writer] of Object.entries(writers)) {
    it(`${name} writes a good object with its next generation, and no bad one`, async () => {
      const faults: string[] = [];
      let offers = 0;
      for (const mode of writer.modes) {
        const { before, written } = await offer(writer, goodObject, mode);
        const [last = 0, next = 0] = [before, written].map(
          state => state && numberAt(decodeValue(state.key, state.value).object, 'metadata', 'generation'),
        );
        if (!written || (before && next !== last + 1)) {
          faults.push(`${mode} a good object: generation ${last} → ${next}. ${said.join(' ')}`);
        }
        for (const [problem, offered] of Object.entries(badObjects).filter(([, each]) =>
          isPossible(writer, each, mode),
        )) {
          offers++;
          if ((await offer(writer, offered, mode)).written) {
            faults.push(`${mode} ${problem}: WRITTEN`);
          } else if (!offered.reason?.test(said.join(' ').replaceAll(/\s+/g, ' '))) {
            faults.push(`${mode} ${problem}: no reason in "${said.join(' ')}"`);
          }
        }
      }
      assert.deepEqual(faults, [], `${faults.length} faults in ${offers} offers:\n${faults.join('\n')}`);
    });
  }

  // Any other code gets a writer that refuses values, see `valueLock.ts`.
  it('is in this test', () => {
    const source = join(repositoryRoot, 'src');
    const writing = readdirSync(source, { recursive: true, encoding: 'utf8' })
      .filter(file => file.endsWith('.ts') && !/(writeGate|valueLock)\.ts$/.test(file))
      .filter(file => /\b(gateChange|withReview|unlockValues)\b/.test(readFileSync(join(source, file), 'utf8')));
    const covered = new Set(Object.values(writers).flatMap(({ through }) => through));
    assert.deepEqual(writing.map(file => basename(file)).sort(), [...covered].sort());
  });
});

/** Returns the binary form in which an API server can store an object. */
function cborOf(json: string): Uint8Array {
  return Buffer.concat([Uint8Array.of(0xd9, 0xd9, 0xf7), encode(JSON.parse(json))]);
}
