import { parseEndpoints } from '#core/etcd/endpoint';
import { HttpReader } from '#core/etcd/internal/members/httpGet';
import { openEtcd } from '#core/etcd/openEtcd';
import { authorityShape, issueCertificate, serverShape } from '#test/support/etcd/issueCertificate';
import { rejectsWith } from '#test/support/etcd/rejectsWith';
import { withEtcd } from '#test/support/etcd/withEtcd';

describe('a server with TLS 1.2 whose certificate is that of a CA', () => {
  it('is refused for its key usage, over gRPC and over HTTP', () =>
    withEtcd({ tls: 'server', arguments: ['--tls-max-version=TLS1.2'] }, async ({ etcd }) => {
      const authority = issueCertificate({ ...serverShape, ...authorityShape });
      await etcd.useServerCertificate(authority);
      const tls = { ca: Buffer.from(authority.certificate) };
      const facts = { reason: 'noDigitalSignatureWithTls12' };
      await rejectsWith(openEtcd({ endpoints: etcd.endpoints, tls }), 'tls.invalidCertificate', facts);
      const reader = new HttpReader(tls);
      for (const endpoint of parseEndpoints(etcd.endpoints, true)) {
        const answer = reader.get(endpoint, '/version', { maxBytes: 1024, signal: new AbortController().signal });
        await rejectsWith(answer, 'tls.invalidCertificate', facts);
      }
    }));
});
