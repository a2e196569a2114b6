import { authorityShape, type CertificateShape, type Issued, issueCertificate, serverShape } from './issueCertificate';

export interface DesktopCase {
  readonly title: string;
  issue(): { readonly server: Issued; readonly ca: string };
  /** True if no option makes BoringSSL accept it. */
  readonly lacksDigitalSignature?: boolean;
}

function signedByRoot(changes: Partial<CertificateShape>) {
  const root = issueCertificate({ ...authorityShape, commonName: 'root' });
  return { server: issueCertificate({ ...serverShape, ...changes }, root), ca: root.certificate };
}

/** Server certificates that etcdctl accepts, and that BoringSSL rejects with its default options. */
export const desktopCases: readonly DesktopCase[] = [
  { title: 'a P-521 key', issue: () => signedByRoot({ key: 'P-521' }) },
  { title: 'an Ed25519 key', issue: () => signedByRoot({ key: 'Ed25519' }) },
  {
    title: 'a self-signed certificate without keyCertSign',
    issue: () => {
      const server = issueCertificate(serverShape);
      return { server, ca: server.certificate };
    },
  },
  {
    title: 'an intermediate CA as the CA file',
    issue: () => {
      const root = issueCertificate({ ...authorityShape, commonName: 'root' });
      const middle = issueCertificate({ ...authorityShape, commonName: 'middle' }, root);
      return { server: issueCertificate(serverShape, middle), ca: middle.certificate };
    },
  },
  {
    title: 'a key usage without digitalSignature',
    issue: () => signedByRoot({ key: 'RSA-2048', keyUsage: ['keyEncipherment', 'dataEncipherment'] }),
    lacksDigitalSignature: true,
  },
];
