/**
 * The command line on 200,000 real objects and on their snapshot, beside etcdctl and etcdutl. See docs/reference/performance.md.
 *
 *   npm run bench -- large [--objects N] [--rounds N] [--only PATTERN] [--more] [--yaml] [--window] [--beside FOLDER]
 *
 * The aims `toBeside` are for a FOLDER with commit 4139c269. `--more` adds searches, exports, backups and short
 * commands.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { link, mkdir, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { commandLinePath } from '#test/support/commandLine';
import { startEtcd } from '#test/support/etcd/startEtcd';
import { fillLargeCluster } from '#test/support/largeCluster';
import { compare, type Work } from '#test/support/sideBySide';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { measureNode, measureProgram } from './measureProgram';

const why = 'why deploy/web -n shop';
const key = '/registry/deployments/shop/web';
/** Few objects match, so that both searches read all of them. */
const inValues = 'search postgres --in values';
const inFields = 'search spec.replicas>50 --in fields';

export async function run(args: string[]): Promise<void> {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  const { values } = parseArgs({
    args,
    options: { objects: text, rounds: text, only: text, more: flag, yaml: flag, window: flag },
  });
  const { objects = 200_000, rounds = 3, only = '', yaml = false } = values;
  const folder = temporaryFolder();
  const etcd = await startEtcd({ quota: 16e9 });
  const [endpoint = ''] = etcd.endpoints;
  const file = join(folder, 'large.db');
  const saved = join(folder, 'saved.db');
  const cluster = [`--endpoints=${endpoint}`, '--command-timeout=600s'];
  const etcdctl = (...words: string[]) => measureProgram(etcd.binaries.etcdctl, ...cluster, ...words);
  const own = (name: string, aim: Work['aim'], source = cluster): Work => ({
    name,
    aim,
    run: build => measureNode(join(build, 'dist/etcdscope.mjs'), ...name.split(' '), ...source),
  });
  const ofFile = (name: string, aim: Work['aim']) => own(`${name} --snapshot`, aim, [file]);
  const beside = async (name: string, run: () => Promise<unknown>, all: readonly Work[], times = Number(rounds)) => {
    const works = all.filter(work => new RegExp(only).test(work.name));
    if (works.length > 0) {
      await compare({ bench: 'large', rounds: times, rival: { name, run }, works });
    }
  };
  try {
    await fillLargeCluster(endpoint, Number(objects), yaml);
    await etcdctl('snapshot', 'save', file);
    const inWindow = async (name: string) => {
      const env = { ...process.env, ETCDSCOPE_LARGE: JSON.stringify({ endpoint, file, saved, rounds }) };
      const host = join(__dirname, '../../support/vscode/runHostTests.js');
      await once(spawn(process.execPath, [host, name], { env, stdio: 'inherit' }), 'close');
    };
    if (values.window) {
      await inWindow('largeClusterBench.js');
      return;
    }
    const hash = () => measureProgram('openssl', 'dgst', '-sha256', file);
    await beside('openssl dgst', hash, [own(why, { toBeside: 0.1 }), ofFile(why, { toBeside: 0.1 })]);
    await beside('etcdctl get --prefix of the Pods', () => etcdctl('get', '--prefix', '/registry/pods/'), [
      own('get pods -A', { ratio: 1.5 }),
    ]);
    await beside('openssl dgst', hash, [
      ...['get pods -A', 'leftovers', 'audit', 'space'].map(name => ofFile(name, { toBeside: 0.5 })),
      own('snapshot status', { ratio: 1.5 }, [file]),
    ]);
    await beside('etcdctl get --prefix', () => etcdctl('get', '--prefix', '/'), [
      ...['leftovers', 'space'].map(name => own(name, { toBeside: 0.6 })),
    ]);
    if (new RegExp(only).test('table, first rows')) {
      await inWindow('largeTableBench.js');
    }
    if (!values.more) {
      return;
    }
    await beside(
      'etcdutl snapshot status',
      () => measureProgram(etcd.binaries.etcdutl ?? 'etcdutl', 'snapshot', 'status', file),
      [
        ...[`get ${key}`, 'list /registry/'].map(name => ofFile(name, { ratio: 3 })),
        ...[inValues, 'export'].map(name => ofFile(name, undefined)),
      ],
    );
    const backups = join(folder, 'backups');
    await mkdir(backups);
    // If a file is much newer than its content, as a copy is, up to five are read.
    await utimes(file, new Date('2020-01-01'), new Date('2020-01-01'));
    await Promise.all(Array.from({ length: 50 }, (_, index) => link(file, join(backups, `${index}.db`))));
    await beside('our snapshot status', () => measureNode(commandLinePath, 'snapshot', 'status', file), [
      own('snapshot check', { ratio: 1.5 }, [backups, '--max-age=9999d']),
    ]);
    await beside('etcdctl get --prefix', () => etcdctl('get', '--prefix', '/'), [
      ...[inFields, 'export'].map(name => own(name, { ratio: 1 })),
      ...[inValues, 'upgrade-check kubernetes 1.37'].map(name => own(name, { ratio: 0.8 })),
      own('changes --since 1', undefined),
    ]);
    await beside('etcdctl snapshot save', () => etcdctl('snapshot', 'save', saved), [
      own('snapshot save', { ratio: 1.1 }, [saved, '--overwrite', ...cluster]),
    ]);
    const short = [
      own('--version', { ratio: 2 }, []),
      own('--help', { ratio: 2 }, []),
      own(`get ${key}`, { ratio: 3.5 }),
    ];
    await beside('an empty Node.js', () => measureNode('-e', ''), short, 11);
  } finally {
    await etcd.stop();
  }
}
