/**
 * The desktop build of VS Code has BoringSSL. Debian packages its client, which takes the same options of a handshake.
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createHandshakeOptions } from '#core/etcd/connectTls';
import { ended } from '#test/support/commandLine';
import { desktopCases } from '#test/support/etcd/desktopCertificates';
import { type RunningEtcd, startEtcd } from '#test/support/etcd/index';
import { debianFolders, orSkip } from '#test/support/reach/debianPrograms';

describe('A handshake with BoringSSL', () => {
  let client: string;
  let libraries: string;
  let etcd: RunningEtcd;

  async function findFile(folder: string, name: RegExp): Promise<string> {
    const paths = await readdir(folder, { recursive: true });
    return join(folder, paths.find(path => name.test(path)) ?? assert.fail(`${folder} lacks ${name}.`));
  }

  before(async function () {
    const packages = debianFolders('bookworm', ['android-boringssl', 'android-libboringssl']);
    const [programs = '', shared = ''] = await orSkip(this, packages);
    client = await findFile(programs, /bin\/bssl[\w-]*$/);
    libraries = dirname(await findFile(shared, /libssl\.so/));
    etcd = await startEtcd({ tls: 'server' });
  });
  after(() => etcd?.stop());

  /**
   * Like etcdscope, it leaves the chain unverified: `verifyServerCertificate` judges that, and does not depend on the
   * library.
   */
  async function shakeHands(version: string, options: readonly string[]): Promise<string> {
    const args = ['client', '-connect', `127.0.0.1:${etcd.members[0]?.port}`, '-max-version', version, ...options];
    const child = spawn(client, args, { env: { LD_LIBRARY_PATH: libraries }, timeout: 20_000 });
    child.stdin.on('error', () => undefined).end();
    return (await ended(child)).stderr;
  }

  const { sigalgs = '', ecdhCurve = '' } = createHandshakeOptions('BoringSSL');
  const ourOptions = ['-sigalgs', sigalgs, '-curves', ecdhCurve];

  for (const { title, issue, lacksDigitalSignature } of desktopCases) {
    it(`${lacksDigitalSignature ? 'fails with the code that we explain' : 'succeeds'} for ${title}`, async () => {
      await etcd.useServerCertificate(issue().server);
      const expected = lacksDigitalSignature ? /KEY_USAGE_BIT_INCORRECT/ : /^Connected\./m;
      assert.match(await shakeHands('tls1.3', ourOptions), expected);
      // In this release, TLS 1.2 does not check the usage of an RSA key yet.
      if (!lacksDigitalSignature) {
        assert.match(await shakeHands('tls1.2', ourOptions), expected);
      }
    });
  }

  it('requires both of our options for a P-521 key', async () => {
    await etcd.useServerCertificate(desktopCases[0]?.issue().server ?? assert.fail());
    assert.doesNotMatch(await shakeHands('tls1.3', ['-curves', ecdhCurve]), /^Connected\./m);
    assert.doesNotMatch(await shakeHands('tls1.2', ['-sigalgs', sigalgs]), /^Connected\./m);
  });
});
