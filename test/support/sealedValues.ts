import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ConnectionVaults } from '#capabilities/encryption/shared/vaultsByConnection';
import { encryptAtRest } from '#core/encryption/encryptAtRest';
import { parseEncryptionConfiguration } from '#core/encryption/parseEncryptionConfiguration';
import type { Connection } from '#vscode/shared/connections/connection';
import { temporaryFolder } from './temporaryFolder';

export interface SealedValues {
  readonly connectionId: string;
  /** The path of the EncryptionConfiguration. */
  readonly file: string;
  /** Opens what {@link SealedValues.seal} made, as the extension does. */
  readonly atRest: ConnectionVaults;
  /** Encrypts under a key, as an API server with that one first would. */
  seal(key: Uint8Array, plaintext: Uint8Array, keyName: 'one' | 'two'): Uint8Array;
  stop(): Promise<void>;
}

/** A connection with an EncryptionConfiguration of two AES-CBC keys, for everything. */
export async function sealedValues(): Promise<SealedValues> {
  const connectionId = 'sealed';
  const directory = temporaryFolder();
  const file = join(directory, 'encryption.json');
  const keys = ['one', 'two'].map((name, at) => ({ name, secret: Buffer.alloc(32, at).toString('base64') }));
  await writeFile(file, configurationText(keys));
  const connection: Connection = {
    configuration: { id: connectionId, name: connectionId, endpoints: [], encryptionConfigurationFile: file },
    state: { kind: 'disconnected' },
  };
  const nothing = { dispose: () => undefined };
  const atRest = new ConnectionVaults(
    {
      connections: {
        find: id => (id === connectionId ? connection : undefined),
        onDidChangeList: () => nothing,
        onDidChangeState: () => nothing,
      },
      log: { info: () => undefined },
      watchFile: () => nothing,
    },
    () => undefined,
  );
  return {
    connectionId,
    file,
    atRest,
    seal: (key, plaintext, keyName) => {
      const first = [...keys].sort((a, b) => Number(b.name === keyName) - Number(a.name === keyName));
      return encryptAtRest(key, plaintext, parseEncryptionConfiguration(configurationText(first))).value;
    },
    stop: async () => {
      atRest.dispose();
    },
  };
}

function configurationText(keys: readonly object[]): string {
  return JSON.stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['*.*'], providers: [{ aescbc: { keys } }, { identity: {} }] }],
  });
}
