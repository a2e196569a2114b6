import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isEtcdscopeError } from '#core/base/errors';
import { openEtcd } from '#core/etcd/openEtcd';
import { plainEnvironment } from '#test/support/commandLine';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { seededRandom } from '#test/support/seededRandom';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { makeRandomChain } from './randomChains';
import { joinCertificates } from './serverCertificates';

const chains = 150;

describe('Random certificate chains @slow', () => {
  let etcd: RunningEtcd;
  let folder: string;
  before(async () => {
    etcd = await startEtcd({ tls: 'server' });
    folder = temporaryFolder();
  });
  after(async () => {
    await etcd.stop();
  });

  /** Returns Go's error, or undefined if etcdctl connects. The log of gRPC has it long before etcdctl gives up. */
  async function askEtcdctl(ca: string): Promise<string | undefined> {
    await writeFile(join(folder, 'ca.crt'), ca);
    const args = ['get', '/a', '--debug', `--endpoints=${etcd.endpoints[0]}`, `--cacert=${join(folder, 'ca.crt')}`];
    const child = spawn(etcd.binaries.etcdctl, [...args, '--command-timeout=30s'], { env: plainEnvironment() });
    let log = '';
    const findRefusal = () => /x509: .*\n/.exec(log)?.[0];
    child.stderr.on('data', chunk => {
      log += chunk;
      if (findRefusal()) {
        child.kill('SIGKILL');
      }
    });
    const [code] = await once(child, 'close');
    assert.ok(code === 0 || findRefusal(), log);
    return findRefusal();
  }

  async function askEtcdscope(ca: string): Promise<string | undefined> {
    try {
      (await openEtcd({ endpoints: etcd.endpoints, tls: { ca } })).close();
      return undefined;
    } catch (error) {
      assert.ok(isEtcdscopeError(error) && error.code.startsWith('tls.') && error.code !== 'tls.other', String(error));
      return `${error.code} ${error.facts.reason}`;
    }
  }

  it('are trusted exactly if etcdctl trusts them', async function () {
    this.timeout(300_000);
    const random = seededRandom(121);
    let trustedCount = 0;
    for (let number = 0; number < chains; number++) {
      const { sent, trusted } = makeRandomChain(random);
      await etcd.useServerCertificate({ certificate: joinCertificates(sent), key: sent[0].key });
      const theirs = await askEtcdctl(joinCertificates(trusted));
      const ours = await askEtcdscope(joinCertificates(trusted));
      assert.equal(ours === undefined, theirs === undefined, `Chain ${number}: ${ours}, but ${theirs}`);
      trustedCount += Number(ours === undefined);
    }
    assert.ok(trustedCount > chains / 4 && trustedCount < (chains * 3) / 4, `${trustedCount} are trusted.`);
  });
});
