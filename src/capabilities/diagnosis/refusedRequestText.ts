/** Causes in what a client asks of a working etcd. */

import * as l10n from '@vscode/l10n';
import type { StartRefusal } from '#core/diagnosis/startRefusals';
import type { CauseText, Words } from './causeText';

export function refusedRequestText({ subject }: Words): CauseText {
  const texts: Readonly<Record<StartRefusal, CauseText>> = {
    tooManyOperations: {
      title: l10n.t('A client sends more operations in one transaction than etcd permits'),
      remedy: l10n.t('Make its batches smaller, or raise --max-txn-ops on every member. The default is 128.'),
    },
    duplicateKey: {
      title: l10n.t('A client writes the same key twice in one transaction'),
      remedy: l10n.t('No setting permits that. The client must remove the duplicate, or use two transactions.'),
    },
    requestTooLarge: {
      title: l10n.t('A client writes a value that is too large'),
      remedy: l10n.t(
        'Make the value smaller. Otherwise raise --max-request-bytes on every member (default: 1.5 MiB), and the send limit of the client (default: 2 MiB).',
      ),
    },
    responseTooLarge: {
      title: l10n.t('A client reads more than 2 GiB in one request'),
      remedy: l10n.t(
        'No setting raises that limit. The client must read in pages, or only keys. etcdscope space shows the largest prefixes.',
      ),
    },
    proxyTimeout: {
      title: l10n.t('A proxy ends watches that have no events'),
      remedy: l10n.t(
        'Raise its read timeout, such as proxy_read_timeout or grpc_read_timeout of nginx, or connect directly to the members.',
      ),
    },
    proxyBodySize: {
      title: l10n.t('A proxy refuses large requests and long streams'),
      remedy: l10n.t('Turn off its limit for bodies, such as client_max_body_size of nginx.'),
    },
    messageTooLarge: {
      title: l10n.t('A message is larger than its receiver accepts'),
      remedy: l10n.t(
        'If the limit in the error is 4194304, it is usually that of the client: raise its receive limit, or read fewer keys at once. If it is 2097152, raise --max-request-bytes on every member.',
      ),
    },
    tooManyRequests: {
      title: l10n.t('Clients write faster than a member can apply'),
      remedy: l10n.t('Find the client with etcdscope load, and check the disks with etcdscope health.'),
    },
    commonName: {
      title: l10n.t('The HTTP gateway refuses a client certificate that has a common name'),
      remedy: l10n.t(
        'With authentication, its clients need a certificate without a common name, and a user with a password.',
      ),
    },
    listsWithoutUser: {
      title: l10n.t('A client lists the members before it signs in, which newer patch releases of etcd refuse'),
      remedy: l10n.t('Update the client. Patroni 4.1.0 has this problem, and 4.1.5 does not.'),
    },
    noUser: {
      title: l10n.t('A client sends no user, but authentication is enabled'),
      remedy: l10n.t(
        'Give it a user and a password. The common name of a certificate counts only with --client-cert-auth, and not through a proxy or the HTTP gateway.',
      ),
    },
    wrongPassword: {
      title: l10n.t('A client has a wrong user name or password'),
      remedy: l10n.t(
        'Correct them in the client. Passwords are part of the data: a restore or a reused volume brings back the old ones.',
      ),
    },
    noAuthentication: {
      title: l10n.t('A client sends a password, but authentication is not enabled'),
      remedy: l10n.t('Remove the user from the settings of the client, or enable authentication.'),
    },
    staleToken: {
      title: l10n.t('A client keeps using a token that is no longer valid'),
      remedy: l10n.t(
        'Restart the client, and update it so that it signs in again. Tokens end after --auth-token-ttl, and can end with a restart or a change of users and roles.',
      ),
    },
    permission: {
      title: l10n.t('The user of a client lacks a permission'),
      remedy: l10n.t(
        'Compare its keys with the output of etcdscope access show. A range requires a permission for its whole prefix, and maintenance requires the role root.',
      ),
    },
    futureRevision: {
      title: l10n.t('A client asks for a revision that the cluster has not reached'),
      remedy: l10n.t(
        'If the cluster was restored or replaced, restart the client. Otherwise, compare the members with etcdscope health.',
      ),
    },
    compacted: {
      title: l10n.t('A client asks for a revision that was compacted'),
      remedy: l10n.t(
        'The client must read the current keys again: restart it if it does not. If it only lags behind, raise --auto-compaction-retention.',
      ),
    },
    leaseGone: {
      title: l10n.t('The lease of a client has expired or was revoked'),
      remedy: l10n.t(
        'The client must get a new lease: restart it if it does not. If it happens again, raise its TTL, and check whether the client or etcd pauses.',
      ),
    },
    learnerEndpoint: {
      title: l10n.t('A client sends requests to a learner'),
      remedy: l10n.t('Promote the learner, or remove it from the endpoints of the client and from its load balancer.'),
    },
    tooManyLearners: {
      title: l10n.t('No member can join, because an earlier learner is still in the member list'),
      remedy: l10n.t('Find it with etcdscope members. Promote it if it runs, and remove it otherwise.'),
    },
    unsafeMemberChange: {
      title: l10n.t('etcd refuses a change of members while a member is missing'),
      remedy: l10n.t(
        'Find that member with etcdscope members. Start it or remove it first. After a start, wait five seconds.',
      ),
    },
    memberExists: {
      title: l10n.t('A member that is to be added is already in the member list'),
      remedy: l10n.t('If it still has its data, start it without adding it. Otherwise remove the old member first.'),
    },
    tooManyPings: {
      title: l10n.t('etcd closes the connections of a client that sends too many pings'),
      remedy: l10n.t(
        'Set the keepalive time of the client above --grpc-keepalive-min-time (default: 5 s), and turn off its pings without calls.',
      ),
    },
    v2: {
      title: l10n.t('A client uses the v2 API, which is off'),
      remedy: l10n.t(
        'Set the client to the v3 API, such as etcd3 in Patroni. The two APIs have separate keys. --enable-v2 exists only up to etcd 3.5.',
      ),
    },
    gatewayPath: {
      title: l10n.t('A client does not find the HTTP gateway'),
      remedy: l10n.t('Set the client to the path /v3, and check with etcdscope health that the gateway is on.'),
    },
    httpProxy: {
      title: l10n.t('A client tries to reach etcd through an HTTP proxy'),
      remedy: l10n.t('Add the addresses of all members to NO_PROXY of the client.'),
    },
    notGrpc: {
      title: l10n.t('Something other than gRPC answers at the endpoint of a client'),
      remedy: l10n.t('Check the port. A proxy must forward gRPC or TCP, and permit large requests and long calls.'),
    },
  };
  return texts[subject as StartRefusal];
}
