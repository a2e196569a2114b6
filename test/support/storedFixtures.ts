/** The data that etcdscope has stored (`test/fixtures/stored`), and the tests that every state of VS Code passes. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord } from '#core/base/collections';
import type { FormatName } from '#core/base/storedFormats';
import { EditorStorage } from '#vscode/shared/editorStorage';
import { memoryStorage } from './memoryStorage';
import { repositoryRoot } from './repositoryRoot';

const folder = join(repositoryRoot, 'test/fixtures/stored');

/** The connection that the fixtures are about. */
export const prod = {
  id: 'prod',
  name: 'Production',
  endpoints: ['https://10.0.0.1:2379', 'https://10.0.0.2:2379'],
  username: 'root',
  production: true,
  tls: { caFile: '/pki/ca.crt', certificateFile: '/pki/client.crt', keyFile: '/pki/client.key' },
};

/** Returns the files `NAME.vVERSION.ENDING`. */
export function listFixtures(name: FormatName, version = 1): readonly { ending: string; text: string }[] {
  const start = `${name}.v${version}.`;
  return readdirSync(folder)
    .filter(file => file.startsWith(start))
    .map(file => ({ ending: file.slice(start.length), text: readFileSync(join(folder, file), 'utf8') }));
}

export function fixtureText(name: FormatName, version = 1): string {
  return listFixtures(name, version)[0]?.text ?? assert.fail(`${name} has no fixture of version ${version}.`);
}

export function fixtureJson(name: FormatName) {
  return JSON.parse(fixtureText(name));
}

interface StateCase {
  /** Where the fixture was written. It is not taken from the catalog, because a different place would lose the data. */
  readonly place: 'globalState' | 'workspaceState';
  readonly key?: string;
  /** Asserts that the product reads everything in the fixture. */
  assertWhole(storage: EditorStorage): unknown;
  /** Makes the product write. If it can, it changes the first entry of the fixture. */
  write(storage: EditorStorage): unknown;
  /** Asserts that the product reads what it has written. */
  assertWritten?(storage: EditorStorage): unknown;
  /** Set if the value is neither a list of entries nor an object with entries by their ids. */
  readonly isSingle?: boolean;
}

export function describeState(name: FormatName<'global' | 'workspace'>, each: StateCase): void {
  const { place, key = name, isSingle } = each;
  const open = async (value: unknown) => {
    const stores = { globalState: memoryStorage(), workspaceState: memoryStorage(), secrets: memoryStorage() };
    await stores[place].update(key, value);
    return { storage: new EditorStorage(stores), stored: () => stores[place].get(key) };
  };

  describe(name, () => {
    it('opens whole', async () => {
      await each.assertWhole((await open(fixtureJson(name))).storage);
    });

    it('keeps a value of a later version, and still saves', async () => {
      const later = { version: 99, entries: [{ invented: true }] };
      const { storage, stored } = await open(later);
      await each.write(storage);
      assert.deepEqual(stored(), later);
      await each.assertWritten?.(storage);
    });

    const fixture = fixtureJson(name);
    if (!isSingle) {
      it('keeps unknown entries, and reads the others', async () => {
        const [first] = Object.values(fixture);
        const unknown = [{ invented: true }, { ...(isRecord(first) && first), version: 99 }];
        const mixed = Array.isArray(fixture) ? [...unknown, ...fixture] : { ...unknown, ...fixture };
        const { storage, stored } = await open(mixed);
        await each.assertWhole(storage);
        await each.write(storage);
        assert.deepEqual(
          Object.values(stored()).filter(entry => isRecord(entry) && (entry.invented || entry.version === 99)),
          unknown,
        );
        await each.assertWritten?.(storage);
      });
    }

    const findFirst = (value: object): unknown => (isSingle ? value : Object.values(value)[0]);
    if (isRecord(findFirst(fixture))) {
      it('keeps an unknown field', async () => {
        const extended = fixtureJson(name);
        Object.assign(findFirst(extended) as object, { invented: true });
        const { storage, stored } = await open(extended);
        await each.write(storage);
        assert.notDeepEqual(stored(), extended);
        assert.equal(JSON.stringify(stored() ?? {}).match(/"invented":true/g)?.length, 1);
      });
    }
  });
}
