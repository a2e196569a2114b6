import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { assumeSetup } from '#core/nodes/distributions';
import { writeScript, writeStepCommands } from '#core/nodes/nodeScript';
import type { NodeSetup } from '#core/nodes/nodeSetup';
import type { NodeStep } from '#core/nodes/nodeStep';
import { relocateBlock } from '#test/support/relocateBlock';
import { skip } from '#test/support/skip';
import { temporaryFolder } from '#test/support/temporaryFolder';

describe('the steps on a node whose data belongs to a different user', () => {
  let folder: string;
  let node: NodeSetup;

  beforeEach(function () {
    if (process.platform !== 'linux' || process.getuid?.() !== 0) {
      skip(this, 'it requires root on Linux');
    }
    folder = temporaryFolder();
    node = assumeSetup('other', { name: 'm', peerUrl: 'http://m:2380', dataDirectory: join(folder, 'data') });
    shell('chmod 755 .; install -d -o nobody data; mkdir -p private/member bin; echo kept >private/member/file');
  });

  /** Returns the output, the errors and the exit code. */
  function shell(script: string): string {
    const env = { PATH: `${folder}/bin:/usr/bin:/bin`, ETCDCTL_USER: 'root:madeup' };
    const { stdout, stderr, status } = spawnSync('sh', ['-c', script], { cwd: folder, env, encoding: 'utf8' });
    return `${stdout}${stderr}exit ${status}`;
  }

  function carryOut(...steps: readonly NodeStep[]): string {
    const script = writeScript(
      node,
      'run',
      steps.flatMap(step => writeStepCommands(step, 'run') ?? []),
    );
    return shell(relocateBlock(script, folder).replaceAll('/usr/local/bin', '/nowhere'));
  }

  const install = (name: string, line: string) =>
    shell(`echo '#!/bin/sh\n${line}' >bin/${name}; chmod 755 bin/${name}`);
  const withTools = () => carryOut({ kind: 'prepare', node }, { kind: 'provideTools', node });

  it('restore as that user, who gets neither a password nor the work folder', () => {
    install('etcdctl', 'true');
    install(
      'etcdutl',
      `{ id -un; cat "$3"; env | grep madeup; ls ${folder}/var/lib/etcdscope/*; } >${folder}/data/seen; true`,
    );
    withTools();
    shell('umask 077; echo snapshot >var/lib/etcdscope/run-m/snapshot.db');
    assert.equal(carryOut({ kind: 'stageData', node, initialCluster: 'm=http://m:2380', bump: undefined }), 'exit 0');
    assert.equal(shell('cat data/seen'), 'nobody\nsnapshot\nexit 0');
  });

  it('do not follow a link to the files of root', () => {
    shell('ln -s ../private data/staged-run');
    assert.match(carryOut({ kind: 'swapData', node }), /Permission denied.*exit 1$/s);
    shell('rm -r data; install -d -o nobody home; ln -s ../private home/data');
    node = { ...node, dataDirectory: join(folder, 'home/data') };
    assert.match(carryOut({ kind: 'checkNode', node }), /other than its owner/);
    assert.match(carryOut({ kind: 'setAside', node }), /Permission denied.*exit 1$/s);
    assert.ok(existsSync(join(folder, 'private/member/file')));
  });

  it('refuse a data directory that several users can change', () => {
    assert.equal(carryOut({ kind: 'checkNode', node }), 'exit 0');
    for (const change of ['chown root:daemon data; chmod 770 data', 'chown root:root data', 'chmod 707 data']) {
      shell(change);
      assert.match(carryOut({ kind: 'checkNode', node }), /other than its owner/, change);
    }
  });

  it('run no tool that a different user can replace', () => {
    const changes = [
      'chown nobody bin/etcdctl',
      'chown nobody bin',
      'chmod o+w bin/etcdctl',
      'mv bin/etcdctl data; ln -s ../data/etcdctl bin',
    ];
    for (const change of changes) {
      shell('rm -r bin; mkdir bin');
      install('etcdctl', 'echo has run');
      shell(change);
      assert.equal(withTools(), 'Install etcdctl where only root can change it.\nexit 1', change);
      assert.doesNotMatch(carryOut({ kind: 'disarmAlarms', node }), /has run/);
    }
  });
});
