/**
 * Finds or builds a release of etcd before the tests that need it: `node prepareEtcd.js 3.7 [--cached]`. With `--cached`, it builds none.
 * Where there is none, the report says why.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory } from '../cache';
import { writeSuiteReport } from '../suiteReport';
import { unavailableExitCode } from '../unavailableError';
import { builtEtcd } from './buildEtcd';
import { etcdVersionUnderTest, findEtcd } from './findEtcd';

async function main([version = '', option]: readonly string[]): Promise<void> {
  process.env.ETCDSCOPE_ETCD = version;
  const series = etcdVersionUnderTest();
  const mustExist = option === '--cached' && !process.env.ETCD_BIN;
  if (mustExist && !existsSync(join(cacheDirectory(), await builtEtcd(series)))) {
    throw new Error(`etcd ${version} is not in the cache: "npm test -- integration-${version}" builds it`);
  }
  const binaries = await findEtcd(series);
  console.log(`etcd ${binaries.version}: ${binaries.etcd}`);
  writeSuiteReport({ passed: 1, failed: 0, failures: [], skipped: [], version: binaries.version });
}

main(process.argv.slice(2)).catch(error => {
  const reason = error instanceof Error ? error.message : String(error);
  console.error(reason);
  writeSuiteReport({ passed: 0, failed: 0, failures: [], skipped: [], unavailable: reason });
  process.exitCode = unavailableExitCode;
});
