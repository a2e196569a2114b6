import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { openEtcd } from '#core/etcd/openEtcd';
import { desktopCases } from '#test/support/etcd/desktopCertificates';
import { type RunningEtcd, rejectsWith, startEtcd } from '#test/support/etcd/index';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { connectSoon, setConnections } from '../testConnections';

describe('the TLS library of the extension host @packaged', () => {
  let etcd: RunningEtcd;
  let folder: string;
  before(async () => {
    etcd = await startEtcd({ tls: 'server' });
    folder = temporaryFolder();
  });
  after(async () => {
    await setConnections(undefined);
    await etcd.stop();
  });

  for (const [number, { title, issue, lacksDigitalSignature }] of desktopCases.entries()) {
    const isRefused = lacksDigitalSignature && process.versions.electron !== undefined;
    it(`${isRefused ? 'refuses' : 'accepts'} ${title}`, async () => {
      const { server, ca } = issue();
      await etcd.useServerCertificate(server);
      if (isRefused) {
        const opening = openEtcd({ endpoints: etcd.endpoints, tls: { ca } });
        await rejectsWith(opening, 'tls.invalidCertificate', { reason: 'noDigitalSignature' });
        return;
      }
      const id = `tls-library-${number}`;
      const caFile = join(folder, `${id}.crt`);
      await writeFile(caFile, ca);
      await setConnections([{ id, name: id, endpoints: etcd.endpoints, tls: { caFile } }]);
      assert.equal(await connectSoon(id), true);
    });
  }
});
