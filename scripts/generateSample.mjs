/**
 * Writes test/fixtures/sample/snapshot.db.gz, which Explore a Sample Cluster opens: the state of kubernetes-a in a real
 * etcd, with the keys of test/support/demo/applicationKeys.ts.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { node, runToEnd } from './commands.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
await runToEnd(node('scripts/build.mjs', '--tests'), { cwd: root });
const load = path => createRequire(import.meta.url)(join(root, 'dist/tests', path));
const folder = mkdtempSync(join(tmpdir(), 'etcdscope-sample-'));
const etcd = await load('test/support/demo/demoEtcd').startDemoEtcd(folder);
const store = await load('src/core/etcd/openEtcd').openEtcd({ endpoints: etcd.endpoints });
try {
  await load('test/support/demo/applicationKeys').writeApplicationKeys(store);
  const saved = join(folder, 'sample.db');
  await etcd.etcdctl(['snapshot', 'save', saved]);
  writeFileSync(join(root, 'test/fixtures/sample/snapshot.db.gz'), gzipSync(readFileSync(saved), { level: 9 }));
} finally {
  store.close();
  await etcd.stop();
  rmSync(folder, { recursive: true });
}
