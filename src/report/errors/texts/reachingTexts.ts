import * as l10n from '@vscode/l10n';
import { type ErrorTexts, ending, reportedReason, sentences } from './errorText';
import { tunnelReason } from './tunnelTexts';

/** Returns the texts of errors that prevent a connection to a cluster, or access to it. */
export function reachingTexts(): ErrorTexts<'connection' | 'tls' | 'auth'> {
  return {
    'connection.refused': {
      summary: l10n.t('connection refused'),
      sentence: ({ cluster }) =>
        l10n.t('{cluster} refused the connection. Check that etcd is running, and the host and port of the endpoint.', {
          cluster,
        }),
    },
    'connection.hostNotFound': {
      summary: l10n.t('host not found'),
      sentence: ({ cluster }) =>
        l10n.t('The host name of {cluster} has no address. Check its spelling and the DNS of this machine.', {
          cluster,
        }),
    },
    'connection.unreachable': {
      summary: l10n.t('not reachable'),
      sentence: ({ cluster, fact }) =>
        fact('endpoint')?.startsWith('unix:')
          ? l10n.t(
              'Could not open the socket of {cluster}. Check that it exists, and that you have permission: that of k3s belongs to root.',
              { cluster },
            )
          : l10n.t('{cluster} cannot be reached from {machine}. Check the network, the firewall and the endpoint.', {
              cluster,
              machine: fact('target') ?? l10n.t('this machine'),
            }),
    },
    'connection.timeout': {
      summary: l10n.t('no answer in time'),
      sentence: ({ cluster, fact }) =>
        fact('isAccepted') === 'true'
          ? l10n.t(
              '{cluster} accepted the connection but did not answer in time. Check the network, and any VPN, tunnel or proxy in between. The member may also be hung or overloaded. After its start, it does not answer until it has joined a quorum.',
              { cluster },
            )
          : l10n.t('Connecting to {cluster} timed out. Check the endpoint, the firewall and the load of the member.', {
              cluster,
            }),
    },
    'connection.lost': {
      summary: l10n.t('connection lost'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t('The connection to {cluster} was lost during the call.', { cluster }),
          fact('outcome') === 'unknown' ? undefined : l10n.t('Try again.'),
          l10n.t('If it happens again, check that the member is running.'),
        ),
    },
    'connection.edited': {
      summary: l10n.t('settings changed'),
      sentence: ({ cluster }) =>
        l10n.t(
          'Nothing was written: the settings of {cluster} were changed after this was planned. Run the command again.',
          { cluster },
        ),
    },
    'connection.closed': {
      summary: l10n.t('disconnected'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t('{cluster} was disconnected during the call.', { cluster }),
          fact('outcome') === 'unknown' ? undefined : l10n.t('Connect and try again.'),
        ),
    },
    'connection.notEtcd': {
      summary: l10n.t('not an etcd server'),
      sentence: ({ cluster, fact }) =>
        fact('answer') === 'closed'
          ? l10n.t(
              '{cluster} closed the connection without an answer. The member may be stopping, a proxy in between may not reach it, or the port may not be that of etcd.',
              { cluster },
            )
          : l10n.t(
              '{cluster} responds, but not like an etcd server. Check the port: etcd serves clients on 2379 unless configured otherwise.',
              { cluster },
            ),
    },
    'connection.noGrpc': {
      summary: l10n.t('gRPC does not get through'),
      sentence: ({ cluster, fact }) =>
        l10n.t(
          '{cluster} answers over HTTP as etcd {version}, but gRPC does not get through. If this is a proxy, let it forward gRPC or TCP, or connect to a member. If etcd runs with --listen-client-http-urls, use a port of --listen-client-urls.',
          { cluster, version: fact('version') ?? '3' },
        ),
    },
    'connection.apiServer': {
      summary: l10n.t('API server, not etcd'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} is the API server of Kubernetes. Its etcd usually listens on port 2379 of the control plane nodes.',
          { cluster },
        ),
    },
    'connection.plaintextToTls': {
      summary: l10n.t('requires TLS'),
      sentence: ({ cluster }) =>
        l10n.t('{cluster} requires TLS. Edit the connection and change the endpoint to https://.', { cluster }),
    },
    'connection.tlsToPlaintext': {
      summary: l10n.t('does not use TLS'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} does not use TLS. Check the port. If the cluster is meant to be unencrypted, edit the connection and change the endpoint to http://.',
          { cluster },
        ),
    },
    'connection.tunnelDown': {
      summary: l10n.t('tunnel is down'),
      sentence: ({ cluster, fact }) =>
        sentences(l10n.t('{cluster} cannot be reached.', { cluster }), tunnelReason(fact)),
    },
    'connection.tunnelRefused': {
      summary: l10n.t('no access'),
      sentence: ({ cluster, fact }) =>
        sentences(l10n.t('{cluster} cannot be accessed.', { cluster }), tunnelReason(fact)),
    },
    'tls.unknownAuthority': {
      summary: l10n.t('unknown certificate authority'),
      sentence: ({ cluster, caFile }) =>
        caFile === undefined
          ? l10n.t(
              'This machine does not trust the CA that signed the certificate of {cluster}. Edit the connection and choose the CA certificate of this cluster.',
              { cluster },
            )
          : l10n.t(
              "{file} did not sign this server's certificate. Edit {cluster} and choose the CA certificate of this cluster.",
              { file: caFile, cluster },
            ),
    },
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
        sentences(
          ending(fact('host'), host =>
            l10n.t('The server certificate of {cluster} is not valid for {host}.', { cluster, host }),
          ) ?? l10n.t('The server certificate of {cluster} is for a different host.', { cluster }),
          ending(fact('names'), names => l10n.t('It is valid for {names}.', { names })),
          l10n.t('Use one of these names in the endpoint, or as the server name of the connection.'),
          l10n.t('If they belong to a different member, issue a separate certificate for this one instead.'),
        ),
    },
    'tls.clientCertificateRequired': {
      summary: l10n.t('client certificate required'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} requires a client certificate. Edit the connection and choose a client certificate and its key. With kubeadm, the certificates are in /etc/kubernetes/pki/etcd on the control plane nodes.',
          { cluster },
        ),
    },
    'tls.clientCertificateRejected': {
      summary: l10n.t('client certificate rejected'),
      sentence: ({ cluster, fact }) =>
        ending(fact('expiredAt'), date =>
          l10n.t(
            '{cluster} rejected the client certificate because it expired on {date}. Renew it, then edit the connection if the file has a new name.',
            { cluster, date },
          ),
        ) ??
        (fact('usage') === 'notClient'
          ? l10n.t(
              '{cluster} rejected the client certificate: its extended key usage does not include client authentication (clientAuth). Choose a client certificate, or issue this one again with that usage.',
              { cluster },
            )
          : l10n.t(
              '{cluster} rejected the client certificate. Either the CA of the cluster did not sign it, or it is revoked, or --trusted-ca-file of the member names a different CA.',
              { cluster },
            )),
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
      sentence: ({ cluster }) =>
        l10n.t(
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
    'tls.other': {
      summary: l10n.t('TLS failed'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t('Could not establish a TLS connection to {cluster}.', { cluster }),
          reportedReason(fact('alert', 'reason')),
          l10n.t('Check the certificates of the connection and the TLS versions that the server allows.'),
        ),
    },
    'auth.failed': {
      summary: l10n.t('wrong user or password'),
      sentence: ({ cluster, fact }) =>
        l10n.t(
          '{cluster} does not accept this password for user {user}. Connect again and enter another one, or edit the connection.',
          { cluster, user: fact('username') ?? l10n.t('of the connection') },
        ),
    },
    'auth.tokenExpired': {
      summary: l10n.t('sign-in expired'),
      sentence: ({ cluster }) =>
        l10n.t('The login to {cluster} has expired. Disconnect and connect again.', { cluster }),
    },
    'auth.required': {
      summary: l10n.t('login required'),
      sentence: ({ cluster }) =>
        l10n.t('{cluster} requires a user name. Edit the connection and enter one.', { cluster }),
    },
    'auth.unknownUser': {
      summary: l10n.t('unknown user'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} does not know the user of this connection. Without a user name, etcd uses the common name (CN) of the client certificate. Add a user of that name with a role, or edit the connection and enter a user name.',
          { cluster },
        ),
    },
    'auth.notEnabled': {
      summary: l10n.t('no login here'),
      sentence: ({ cluster }) =>
        l10n.t(
          'Authentication is off in {cluster}, but the connection has a user name. Edit the connection and remove it.',
          { cluster },
        ),
    },
    'auth.permissionDenied': {
      summary: l10n.t('permission denied'),
      sentence: ({ cluster, fact }) =>
        sentences(
          ending(fact('key', 'prefix'), key =>
            l10n.t("Permission denied for '{key}' on {cluster}.", { cluster, key }),
          ) ?? l10n.t('Permission denied on {cluster}.', { cluster }),
          ending(fact('username'), user => l10n.t('The user is {user}.', { user })),
          ending(fact('readable'), readable => l10n.t('Keys that this user can read: {readable}.', { readable })),
          ending(fact('writable'), writable => l10n.t('Keys that this user can write: {writable}.', { writable })),
          ending(fact('role'), role =>
            l10n.t('This requires the role {role}. Connect as a user who has it.', { role }),
          ) ?? l10n.t('Ask for a role with that permission, or connect as a different user.'),
        ),
    },
  };
}
