import * as l10n from '@vscode/l10n';
import { type ErrorTexts, ending, sentences } from './errorText';
import { tunnelReason } from './tunnelTexts';

/** Returns the texts of errors that prevent a connection to a cluster, or access to it. */
export function reachingTexts(): ErrorTexts<'connection' | 'auth'> {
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
        ending(fact('milliseconds'), milliseconds =>
          l10n.t(
            'Streams to {cluster} keep ending after {seconds} seconds, which is probably the time limit of a proxy.',
            { cluster, seconds: String(Math.round(Number(milliseconds) / 1000)) },
          ),
        ) ??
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
          '{cluster} answers over HTTP as etcd {version}, but gRPC does not get through. If this is the peer port, use the client port, which is usually 2379. If this is a proxy, let it forward gRPC or TCP, or connect to a member. If etcd runs with --listen-client-http-urls, use a port of --listen-client-urls.',
          { cluster, version: fact('version') ?? '3' },
        ),
    },
    'connection.apiServer': {
      summary: l10n.t('API server, not etcd'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} has a certificate that is not trusted, and answers like the API server of Kubernetes. Its etcd usually listens on port 2379 of the control plane nodes.',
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
