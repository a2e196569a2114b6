import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { importScript } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

interface ThirdPartyNoticesModule {
  thirdPartyNotices(root: string, inputs: Iterable<string>): string;
}

describe('the notices of bundled packages', () => {
  let root: string;

  before(async () => {
    root = temporaryFolder();
    const files = {
      'with/package.json': '{ "name": "with", "version": "1.2.3", "license": "MIT" }',
      'with/LICENSE.md': 'Copyright (c) Somebody\n',
      'without/package.json': '{ "name": "without", "version": "1.0.0", "license": "MIT" }',
      'empty/package.json': '{ "name": "empty", "version": "1.0.0", "license": "MIT" }',
      'empty/LICENSE': '\n',
      '@bufbuild/protobuf/package.json':
        '{ "name": "@bufbuild/protobuf", "version": "2.0.0", "license": "Apache-2.0" }',
      '@bufbuild/protobuf/a.js': '// Copyright Buf\n// Some terms.\n\n// A comment.\nexport {};\n',
      '@bufbuild/protobuf/b.js': '// Copyright Buf\n// Some terms.\nexport {};\n',
      '@bufbuild/protobuf/c.js': '// Copyright Google\nexport {};\n',
      '@grpc/grpc-js/LICENSE': 'Apache License',
    };
    for (const [name, text] of Object.entries(files)) {
      const file = join(root, 'node_modules', name);
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
    }
  });

  const notices = async (...inputs: readonly string[]) => {
    const { thirdPartyNotices } = await importScript<ThirdPartyNoticesModule>('thirdPartyNotices.mjs');
    return thirdPartyNotices(root, inputs).split(/\n-{80}\n\n/);
  };

  it('have each package once, and the protocol files of etcd', async () => {
    const [first, last, ...rest] = await notices('src/a.ts', 'node_modules/with/a.js', 'node_modules/with/lib/b.js');
    assert.equal(first, 'with 1.2.3 (MIT)\n\nCopyright (c) Somebody\n');
    assert.match(last ?? '', /^etcd: .*\n\nCopyright The etcd Authors\n.*\n\nApache License\n$/);
    assert.deepEqual(rest, []);
  });

  it('refuse a package without the text of its licence', async () => {
    await assert.rejects(notices('node_modules/without/a.js'), /^Error: without has no text of its licence \(MIT\)/);
    await assert.rejects(notices('node_modules/empty/a.js'), /^Error: empty has no text of its licence/);
  });

  it('take what the files of a package say themselves, where it has no text', async () => {
    const files = ['a.js', 'b.js', 'c.js'].map(name => `node_modules/@bufbuild/protobuf/${name}`);
    const [notice] = await notices(...files);
    assert.equal(
      notice,
      '@bufbuild/protobuf 2.0.0 (Apache-2.0)\n\nCopyright Buf\nSome terms.\n\nCopyright Google\n\nApache License\n',
    );
  });
});
