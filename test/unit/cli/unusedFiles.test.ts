import assert from 'node:assert/strict';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { runCommandLine } from '#test/support/commandLine';
import { repositoryRoot } from '#test/support/repositoryRoot';
import { temporaryFolder } from '#test/support/temporaryFolder';

const incident = (name: string): string => join(repositoryRoot, 'test/fixtures/incidents', name);

describe('a file that a command is given', function () {
  this.timeout(60_000);
  const snapshot = `--snapshot=${incident('quota-late.db.gz')}`;
  let folder: string;
  const run = (...words: readonly string[]) => runCommandLine(words, {}, folder);

  before(async () => {
    folder = temporaryFolder();
    const lines = gunzipSync(await readFile(incident('quota-late.audit.log.gz'))).toString();
    const items = lines.trim().replaceAll('\n', ',');
    const connections = [{ name: 'good', endpoints: ['http://a:1'] }, { name: 'bad' }];
    await writeFile(
      join(folder, 'list.json'),
      `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","items":[${items}]}`,
    );
    await writeFile(join(folder, 'other.json'), '{"a": 1}');
    await writeFile(join(folder, 'settings.json'), JSON.stringify({ 'etcdscope.connections': connections }));
    await mkdir(join(folder, 'empty'));
  });

  it('names the user of a deletion if it is a list of audit events, without a note', async () => {
    const { stdout, stderr } = await run('deleted', snapshot, '--audit-log=list.json');
    assert.match(stdout, /release-notes-2025 .* probably user dmitri/);
    assert.equal(stderr, '');
  });

  const get = ['get', '/registry/namespaces/default', '-o', 'name', snapshot];
  const ofOtherCluster = `--audit-log=${incident('direct-writes.audit.log.gz')}`;
  const cases: readonly (readonly [string, readonly string[], RegExp])[] = [
    [
      'no audit log',
      ['deleted', snapshot, '--audit-log=list.json', '--audit-log=other.json'],
      /^other.json has no audit/,
    ],
    ['a log without the deletions', ['deleted', snapshot, ofOtherCluster], /has no request that matches/],
    ['a log without the changes @slow', ['changes', snapshot, ofOtherCluster], /has no request that matches/],
    ['a certificate for a snapshot', [...get, '--cacert=ca.crt'], /^Not used, .*: --cacert\.\n$/],
    ['a kubeconfig for a snapshot', [...get, '--kubeconfig=other.json'], /^--kubeconfig was not used/],
    ['settings without connections', [...get, '--settings=other.json'], /^other.json has no connections/],
    ['settings that do not exist', [...get, '--settings=gone.json'], /^--settings was not used/],
    [
      'an empty folder of backups',
      ['snapshot', 'check', incident('quota-late.db.gz'), 'empty'],
      /^empty has no backups/,
    ],
    ['a wrong connection in the list', ['connections', '--settings=settings.json'], /'bad': "endpoints" is missing/],
    [
      'a wrong connection by its name',
      ['list', '-c', 'bad', '--settings=settings.json'],
      /'bad': "endpoints" is missing/,
    ],
  ];
  for (const [name, words, note] of cases) {
    it(`is named if it adds nothing: ${name}`, async () => {
      assert.match((await run(...words)).stderr, note);
    });
  }
});
