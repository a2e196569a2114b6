import * as l10n from '@vscode/l10n';
import type { CertificateFlaw } from '#core/etcd/certificates';
import { type ErrorSubject, type ErrorTexts, ending, reportedReason, sentences } from './errorText';

/** Returns the texts of errors about certificates, keys and handshakes. */
export function tlsTexts(): ErrorTexts<'tls'> {
  return {
    'tls.unknownAuthority': { summary: l10n.t('unknown certificate authority'), sentence: explainUnknownAuthority },
    'tls.expired': {
      summary: l10n.t('certificate expired'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t('The server certificate of {cluster} has expired.', { cluster }),
          ending(fact('validTo'), date => l10n.t('It was valid until {date}.', { date })),
          l10n.t('Renew it on the server. If that was done, check the clock of this machine.'),
        ),
    },
    'tls.notYetValid': {
      summary: l10n.t('certificate not yet valid'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t('The server certificate of {cluster} is not valid yet.', { cluster }),
          ending(fact('validFrom'), date => l10n.t('It is valid from {date}.', { date })),
          l10n.t('Check the clocks of this machine and of the machine that issued the certificate.'),
        ),
    },
    'tls.wrongHost': {
      summary: l10n.t('certificate for a different host'),
      sentence: ({ cluster, fact }) =>
        fact('names') === undefined
          ? l10n.t(
              'The server certificate of {cluster} has no subject alternative names, so it is valid for no host. Its common name does not count. Issue it again with the names and addresses of the member.',
              { cluster },
            )
          : sentences(
              ending(fact('host'), host =>
                l10n.t('The server certificate of {cluster} is not valid for {host}.', { cluster, host }),
              ) ?? l10n.t('The server certificate of {cluster} is for a different host.', { cluster }),
              ending(fact('names'), names => l10n.t('It is valid for {names}.', { names })),
              l10n.t('Use one of these names in the endpoint, or as the server name of the connection.'),
              l10n.t('If they belong to a different member, issue a separate certificate for this one instead.'),
            ),
    },
    'tls.invalidCertificate': { summary: l10n.t('certificate not accepted'), sentence: explainInvalidCertificate },
    'tls.clientCertificateRequired': {
      summary: l10n.t('client certificate required'),
      sentence: ({ cluster, caFile }) =>
        sentences(
          l10n.t(
            '{cluster} requires a client certificate. Edit the connection and choose a client certificate and its key.',
            { cluster },
          ),
          caFile?.includes('pki/etcd')
            ? l10n.t('With kubeadm, the certificates are in /etc/kubernetes/pki/etcd on the control plane nodes.')
            : undefined,
        ),
    },
    'tls.clientCertificateRejected': {
      summary: l10n.t('client certificate rejected'),
      sentence: explainRejectedClient,
    },
    'tls.badCertificateFile': {
      summary: l10n.t('bad certificate file'),
      sentence: ({ cluster, fact }) => {
        const file = fact('path') ?? l10n.t('A certificate or key of the connection');
        switch (fact('reason')) {
          case 'noCertificate':
            return l10n.t(
              '{file} does not contain a certificate in PEM format. Edit {cluster} and choose another file.',
              { file, cluster },
            );
          case 'noKey':
            return l10n.t(
              '{file} does not contain a private key in PEM format. Edit {cluster} and choose another file.',
              { file, cluster },
            );
          case 'weak':
            return l10n.t(
              '{file} is signed with SHA-1 or has a key that is too short, so the TLS library refuses it. Issue it again with SHA-256 and a key of at least 2048 bits.',
              { file },
            );
          case 'missing':
            return l10n.t(
              '{cluster} has a client certificate without its key, or the reverse. Edit the connection and choose both.',
              { cluster },
            );
          default:
            return l10n.t(
              '{file} is corrupted, or not a valid certificate or key. Edit {cluster} and choose another file.',
              { file, cluster },
            );
        }
      },
    },
    'tls.keyMismatch': {
      summary: l10n.t('key and certificate do not match'),
      sentence: ({ cluster, fact }) =>
        fact('reason') === 'order'
          ? l10n.t(
              'The client key of {cluster} belongs to a later certificate in the file of the client certificate. That certificate must come first, before those of its CAs.',
              { cluster },
            )
          : l10n.t(
              'The client key of {cluster} does not belong to its client certificate. Edit the connection and choose a certificate and its own key.',
              { cluster },
            ),
    },
    'tls.badPassphrase': {
      summary: l10n.t('wrong passphrase'),
      sentence: ({ cluster, fact }) =>
        fact('missing') === 'true'
          ? l10n.t('The client key of {cluster} is encrypted. Connect again and enter its passphrase.', { cluster })
          : l10n.t(
              'This passphrase does not decrypt the client key of {cluster}. Connect again and enter another one.',
              { cluster },
            ),
    },
    'tls.other': { summary: l10n.t('TLS failed'), sentence: explainFailedHandshake },
  };
}

function explainUnknownAuthority({ cluster, caFile, fact }: ErrorSubject<'field' | 'issuer' | 'reason'>): string {
  // The connection is unknown for the address that a member advertises.
  const file = caFile ?? ending(fact('field'), () => l10n.t('the CA file of the connection'));
  const issuer = fact('issuer') ?? '';
  const chooseCa = l10n.t('Edit the connection and choose the CA certificate of this cluster.');
  if (fact('reason') === 'selfSigned') {
    return sentences(
      file === undefined
        ? l10n.t('The server certificate of {cluster} is self-signed.', { cluster })
        : l10n.t('The server certificate of {cluster} is self-signed, and is not in {file}.', { cluster, file }),
      l10n.t(
        'Use that certificate as the CA certificate. With --auto-tls, it is fixtures/client/cert.pem in the data directory of each member.',
      ),
      // Traefik answers a TLS handshake with a certificate of its own, even on an entry point without TLS.
      file === undefined ? l10n.t('If this is a proxy without TLS, begin the endpoint with http://.') : undefined,
    );
  }
  if (file === undefined) {
    return sentences(
      l10n.t("The certificate chain of {cluster} is signed by '{issuer}', which this machine does not trust.", {
        cluster,
        issuer,
      }),
      chooseCa,
    );
  }
  if (fact('reason') === 'sameName') {
    return sentences(
      l10n.t(
        "The certificate chain of {cluster} is signed by '{issuer}'. The CA in {file} has the same name, but a different key.",
        { file, cluster, issuer },
      ),
      l10n.t('It belongs to a different cluster, or the CA was replaced.'),
      chooseCa,
    );
  }
  return sentences(
    l10n.t("The certificate chain of {cluster} is signed by '{issuer}', which is not in {file}.", {
      cluster,
      issuer,
      file,
    }),
    l10n.t('If that is an intermediate CA, append its certificate to this file.'),
    chooseCa,
  );
}

function explainInvalidCertificate({
  cluster,
  fact,
}: ErrorSubject<'reason' | 'subject' | 'validFrom' | 'validTo' | 'limit'>): string {
  if (fact('reason') === 'noDigitalSignature') {
    return l10n.t(
      'The key usage of the server certificate of {cluster} lacks digitalSignature, which the TLS library of the desktop build of VS Code requires. Your files are not the cause. Use the command line of etcdscope or a remote window, or issue the server certificate again with that usage.',
      { cluster },
    );
  }
  if (fact('reason') === 'noDigitalSignatureWithTls12') {
    return l10n.t(
      'The key usage of the server certificate of {cluster} lacks digitalSignature, which the TLS library of etcdscope requires with TLS 1.2. This often means that the server uses the certificate of a CA as its own. Issue the server certificate again with that usage, or enable TLS 1.3 on the server.',
      { cluster },
    );
  }
  const name = fact('subject') ?? '';
  const flaws: Readonly<Record<CertificateFlaw, string>> = {
    malformed: l10n.t(
      "The certificate '{name}' is malformed: a field or an extension violates RFC 5280. Issue it again.",
      { name },
    ),
    negativeSerial: l10n.t(
      "The certificate '{name}' is invalid, because its serial number is negative. Issue it again.",
      { name },
    ),
    criticalExtension: l10n.t(
      "The certificate '{name}' has an unknown critical extension. Issue it again without that extension.",
      { name },
    ),
    weakSignature: l10n.t(
      "The certificate '{name}' is signed with SHA-1 or another insecure or unsupported algorithm. Issue it again with SHA-256.",
      { name },
    ),
    weakKey: l10n.t(
      "The key of the certificate '{name}' is too short, too long, or of an unsupported type. Issue it again with a new key.",
      { name },
    ),
    tooManyCertificates: l10n.t(
      'The server sends more than {limit} certificates. etcdscope uses only the first {limit}, and these do not lead to a trusted CA. Remove the certificates that the chain does not need from the certificate file of the server.',
      { limit: fact('limit') ?? '' },
    ),
    notForServers: l10n.t(
      "The extended key usage of the certificate '{name}' does not include serverAuth. Issue it again with that usage.",
      { name },
    ),
    notAuthority: l10n.t(
      "The certificate '{name}' has signed another one, but it is not a CA. Issue it again with the basic constraint CA:TRUE.",
      { name },
    ),
    cannotSign: l10n.t(
      "The key usage of the CA certificate '{name}' does not include keyCertSign. Issue it again with that usage.",
      { name },
    ),
    pathLength: l10n.t(
      "The CA certificate '{name}' has more intermediate CAs below it than its path length permits. Issue the server certificate from a CA further up.",
      { name },
    ),
    nameConstraints: l10n.t(
      "The name constraints of the CA certificate '{name}' do not permit all names of the server, or are of a kind that etcdscope does not evaluate: on email addresses, on URIs, or thousands of them. Issue the server certificate again with permitted names only.",
      { name },
    ),
    policyConstraints: l10n.t(
      "The certificate '{name}' has policy constraints, which etcdscope does not evaluate. If you trust this certificate, use it as the CA certificate.",
      { name },
    ),
    authorityExpired: l10n.t(
      "The CA certificate '{name}' has expired. It was valid until {date}. Renew it. If that was done, use the renewed file on both sides.",
      { name, date: fact('validTo') ?? '' },
    ),
    authorityNotYetValid: l10n.t(
      "The CA certificate '{name}' is not valid yet. It is valid from {date}. Check the clock of this machine.",
      { name, date: fact('validFrom') ?? '' },
    ),
  };
  return sentences(
    l10n.t('The certificate chain of {cluster} is not accepted.', { cluster }),
    Object.entries(flaws).find(([flaw]) => flaw === fact('reason'))?.[1],
  );
}

function explainRejectedClient({
  cluster,
  fact,
}: ErrorSubject<'alert' | 'expiredAt' | 'issuer' | 'reason' | 'validFrom'>): string {
  const expiredAt = fact('expiredAt');
  if (expiredAt !== undefined) {
    return l10n.t(
      '{cluster} rejected the client certificate because it expired on {date}. Renew it, then edit the connection if the file has a new name.',
      { cluster, date: expiredAt },
    );
  }
  if (fact('reason') === 'notForClients') {
    return l10n.t(
      '{cluster} rejected the client certificate: its extended key usage does not include client authentication (clientAuth). Choose a client certificate, or issue this one again with that usage.',
      { cluster },
    );
  }
  const rejected = l10n.t('{cluster} rejected the client certificate.', { cluster });
  const ofIssuer = explainIssuerFlaw(fact('reason'), fact('issuer') ?? '');
  if (ofIssuer !== undefined) {
    return sentences(rejected, ofIssuer);
  }
  const validFrom = fact('validFrom');
  if (validFrom !== undefined) {
    return sentences(
      rejected,
      l10n.t('It is valid only from {date}.', { date: validFrom }),
      l10n.t('Check the clocks of this machine and of the machine that issued the certificate.'),
    );
  }
  if (fact('reason') === 'weakSignature') {
    return sentences(
      rejected,
      l10n.t('It is signed with SHA-1 or another insecure algorithm. Issue it again with SHA-256.'),
    );
  }
  if (fact('alert') === 'UNKNOWN_CA') {
    return sentences(
      rejected,
      l10n.t(
        "It is signed by '{issuer}', which the member does not trust (--trusted-ca-file). If that is an intermediate CA, append its certificate to the file of the client certificate.",
        { issuer: fact('issuer') ?? '' },
      ),
    );
  }
  return sentences(
    rejected,
    l10n.t(
      'The member does not say why, but its log does. Compare the certificate with --trusted-ca-file and --client-cert-allowed-hostname of the member, and check its clock.',
    ),
  );
}

function explainIssuerFlaw(reason: string | undefined, name: string): string | undefined {
  switch (reason) {
    case 'issuerNotForClients':
      return l10n.t(
        "The extended key usage of the CA '{name}' in its chain does not include client authentication (clientAuth). Issue that CA again with this usage, or get the client certificate from a different CA.",
        { name },
      );
    case 'issuerExpired':
      return l10n.t("The CA '{name}' in its chain has expired. Replace it in the file of the client certificate.", {
        name,
      });
    case 'issuerCannotSign':
      return l10n.t(
        "The certificate '{name}' in its chain may not sign others. Issue it again with CA:TRUE and the key usage keyCertSign.",
        { name },
      );
    default:
      return undefined;
  }
}

function explainFailedHandshake({ cluster, fact }: ErrorSubject<'alert' | 'answer' | 'reason'>): string {
  if (fact('answer') === 'closedAfterHandshake') {
    return l10n.t(
      '{cluster} closed the connection after the TLS handshake, and does not say why. Check the log of the member. etcd does this if its --client-crl-file lists the client certificate or cannot be read, as a list of version 1 since etcd 3.6. So does a proxy that cannot reach etcd.',
      { cluster },
    );
  }
  return sentences(
    l10n.t('Could not establish a TLS connection to {cluster}.', { cluster }),
    reportedReason(fact('alert', 'reason')),
    fact('answer') === 'mayRequireCertificate'
      ? l10n.t(
          'etcd reports this if it requires a client certificate, or if no cipher suite matches. The log of the member says which.',
        )
      : l10n.t('The cause is unknown. Check the log of the member, and the TLS versions that it allows.'),
  );
}
