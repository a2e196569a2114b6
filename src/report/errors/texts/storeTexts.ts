import * as l10n from '@vscode/l10n';
import { kineSentence } from '../../kineSentence';
import { numberText, withSuggestion } from '../../messageText';
import { nameCommand } from '../../nameCommand';
import { describeDoubt, describeSameId } from '../../protectionTexts';
import { type ErrorSubject, type ErrorTexts, ending, reportedReason, sentences, withoutFullStop } from './errorText';

/** Returns the texts of errors about calls to a cluster. */
export function storeTexts(): ErrorTexts<
  'store' | 'key' | 'lease' | 'revision' | 'cluster' | 'message' | 'request' | 'call' | 'watch'
> {
  return {
    'store.notLive': {
      summary: l10n.t('no live cluster'),
      sentence: ({ cluster }) =>
        l10n.t('{cluster} is not a live cluster, so there are no members to ask. Connect to the cluster itself.', {
          cluster,
        }),
    },
    'store.readOnly': {
      summary: l10n.t('read-only'),
      sentence: ({ cluster, fact }) => {
        if (fact('reason') === 'snapshot') {
          return l10n.t('Nothing was written: {cluster} is a snapshot file, which cannot be changed.', { cluster });
        }
        if (fact('reason') === 'kine') {
          return kineSentence(cluster);
        }
        if (fact('protectedBy') !== undefined) {
          return l10n.t(
            "Nothing was written: the connection '{0}' leads to the same cluster, and is read-only.",
            fact('protectedBy') ?? '',
          );
        }
        return l10n.t(
          'Nothing was written: the connection {cluster} is read-only. To allow writes, run Edit Connection.',
          { cluster },
        );
      },
    },
    'store.protectionUnknown': {
      summary: l10n.t('cluster not identified'),
      sentence: ({ cluster, fact }) => {
        const names = [fact('protectedBy') ?? ''];
        const isReadOnly = fact('reason') === 'readOnly';
        return sentences(
          l10n.t('Nothing was changed on {cluster}.', { cluster }),
          fact('reason') === 'sameId'
            ? describeSameId(names)
            : describeDoubt({ readOnly: isReadOnly ? names : [], production: names, unresolvedHost: fact('host') }),
          isReadOnly
            ? l10n.t('Try again later, or with a user who may list the members.')
            : l10n.t('Try again, and confirm the change as you would on production.'),
        );
      },
    },
    'key.notFound': {
      summary: l10n.t('key not found'),
      sentence: ({ cluster, key, fact }) => {
        if (fact('reason') === 'createdAgain') {
          return l10n.t('Nothing was done: {0} was deleted and created again since you selected it.', key);
        }
        return fact('reason') === 'name'
          ? sentences(
              withSuggestion(l10n.t("'{0}' does not exist.", fact('key') ?? ''), fact('meant')),
              l10n.t('If it was deleted, open History and choose Deleted.'),
            )
          : l10n.t('{key} no longer exists in {cluster}. Refresh the view.', { key, cluster });
      },
    },
    'key.newHazard': {
      summary: l10n.t('no longer safe'),
      sentence: ({ cluster, key }) =>
        l10n.t(
          'Nothing was written: {cluster} has changed since the question, and writing {key} is no longer safe. Repeat the command to see why.',
          { cluster, key },
        ),
    },
    'key.conflict': {
      summary: l10n.t('changed by someone else'),
      sentence: ({ cluster, key, fact }) =>
        (fact('reason') === 'clusterReplaced'
          ? l10n.t(
              'Nothing was written: {cluster} was restored from a backup, replaced, or given a different address since you opened {key}.',
              { cluster, key },
            )
          : undefined) ??
        ending(fact('changed'), changed =>
          changed === '1'
            ? l10n.t(
                'Nothing was deleted: 1 key with this prefix was added or changed in {cluster} in the meantime. Review it before you delete.',
                { cluster },
              )
            : l10n.t(
                'Nothing was deleted: {changed} keys with this prefix were added or changed in {cluster} in the meantime. Review them before you delete.',
                { cluster, changed },
              ),
        ) ??
        sentences(
          l10n.t('Nothing was written: another client changed {key} in {cluster} in the meantime.', { key, cluster }),
          revisionsText(fact('expected'), fact('actual')),
          l10n.t('Reload it and try again.'),
        ),
    },
    'key.invalid': {
      summary: l10n.t('not a key'),
      sentence: ({ key, fact }) =>
        sentences(
          l10n.t('{key} is not a valid key.', { key }),
          fact('reason') === 'empty' ? l10n.t('A key has at least one byte.') : undefined,
          l10n.t('Enter a different one.'),
        ),
    },
    'key.tooLong': {
      summary: l10n.t('key too long'),
      sentence: ({ cluster, key, fact }) =>
        sentences(
          l10n.t('{key} in {cluster} is too long to open.', { cluster, key }),
          ending(fact('maxBytes'), limit => l10n.t('The limit is {limit} bytes.', { limit })),
          l10n.t('You can copy or delete it.'),
        ),
    },
    'lease.notFound': {
      summary: l10n.t('lease ended'),
      sentence: ({ cluster, key }) =>
        l10n.t('Nothing was written: the lease of {key} in {cluster} has expired or was revoked. Refresh the view.', {
          key,
          cluster,
        }),
    },
    'revision.compacted': {
      summary: l10n.t('compacted'),
      sentence: ({ cluster, fact }) =>
        sentences(
          ending(fact('revision'), revision =>
            l10n.t('Revision {revision} of {cluster} was compacted and can no longer be read.', { revision, cluster }),
          ) ?? l10n.t('The requested revision of {cluster} was compacted and can no longer be read.', { cluster }),
          ending(fact('compactRevision'), oldest => l10n.t('The oldest revision is {0}.', oldest)) ??
            l10n.t('Refresh to read the current revision.'),
        ),
    },
    'revision.future': {
      summary: l10n.t('revision not reached yet'),
      sentence: ({ cluster, fact }) =>
        sentences(
          ending(fact('revision'), revision =>
            l10n.t('{cluster} has not reached revision {revision}.', { cluster, revision }),
          ) ?? l10n.t('{cluster} has not reached the requested revision.', { cluster }),
          ending(fact('current'), last => l10n.t('It ends at revision {0}.', last)) ??
            l10n.t('It may have been restored from a backup. Refresh the view.'),
        ),
    },
    'revision.tooFarBack': {
      summary: l10n.t('too much history'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t(
            'The history was not read: so many revisions would block the writes of a member of {0}, and can exhaust its memory.',
            cluster,
          ),
          ending(fact('revision'), revision =>
            l10n.t('Start at revision {0} or later, or save a snapshot and read that.', revision),
          ) ?? l10n.t('Start at a later revision, or save a snapshot and read that.'),
        ),
    },
    'key.tooMany': {
      summary: l10n.t('too many keys'),
      sentence: ({ cluster, fact }) =>
        l10n.t("Nothing was copied: {cluster} has too many keys with the prefix '{key}' to list them as files.", {
          cluster,
          key: fact('key') ?? '/',
        }),
    },
    'cluster.noSpace': {
      summary: l10n.t('out of space'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} has used up its space quota and refuses to create or update keys (alarm NOSPACE). Deletions still work. Run {command}.',
          { cluster, command: nameCommand('free-space') },
        ),
    },
    'cluster.corrupt': {
      summary: l10n.t('CORRUPT alarm'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} refuses all writes because its members disagree about the data (CORRUPT alarm). Reads may be wrong. Run {command} for the repair steps.',
          { cluster, command: nameCommand('health') },
        ),
    },
    'cluster.noLeader': {
      summary: l10n.t('no leader'),
      sentence: subject => (subject.fact('isQuorumLost') ? explainLostQuorum(subject) : explainMissingLeader(subject)),
    },
    'watch.behind': {
      summary: l10n.t('behind the cluster'),
      sentence: ({ cluster }) =>
        l10n.t(
          'The watch of {cluster} has not received the latest writes. Its member lags behind the others, or a proxy has lost the watch.',
          { cluster },
        ),
    },
    'watch.slept': {
      summary: l10n.t('paused by sleep'),
      sentence: ({ cluster }) =>
        l10n.t('The watch of {cluster} was paused, probably because this computer was asleep.', { cluster }),
    },
    'cluster.tooManyRequests': {
      summary: l10n.t('overloaded'),
      sentence: ({ cluster }) =>
        l10n.t('{cluster} has too many pending requests. Wait a moment and try again.', { cluster }),
    },
    'cluster.memberDisconnected': {
      summary: l10n.t('not connected to the cluster'),
      sentence: ({ cluster }) =>
        l10n.t('{cluster} has lost its connection to this member. The member is down, or cut off.', { cluster }),
    },
    'cluster.membersNotReady': {
      summary: l10n.t('members not ready'),
      sentence: ({ cluster }) =>
        l10n.t(
          '{cluster} refused to change its members: they have not been connected to each other long enough, or a learner has not caught up. Try again in a few seconds.',
          { cluster },
        ),
    },
    'cluster.replaced': {
      summary: l10n.t('restored or replaced'),
      sentence: ({ cluster, fact }) =>
        sentences(
          fact('reason') === 'addressEdited'
            ? l10n.t('The address of {cluster} was edited, so it may lead to a different cluster now.', { cluster })
            : l10n.t('{cluster} was restored from a backup or replaced by a different cluster.', { cluster }),
          ending(fact('actual'), actual =>
            l10n.t('It was at revision {revision} and is now at revision {actual}.', {
              revision: fact('revision') ?? '?',
              actual,
            }),
          ),
          l10n.t('Nothing was written. Review the current keys, then run the command again.'),
        ),
    },
    'message.tooLarge': {
      summary: l10n.t('response too large'),
      sentence: ({ cluster, key, fact }) =>
        sentences(
          l10n.t('The response of {cluster} for {key} is too large to receive in one call.', { cluster, key }),
          ending(fact('limit'), limit => l10n.t('The limit is {limit} bytes.', { limit })),
          l10n.t('Use a longer prefix, or a smaller page size in the settings.'),
        ),
    },
    'message.notAskedFor': {
      summary: l10n.t('response refused'),
      sentence: ({ cluster, fact }) =>
        sentences(
          l10n.t('{cluster} sent a larger response than the call allows. The response was discarded.', { cluster }),
          ending(fact('maxBytes'), bytes =>
            l10n.t('The limit is {limit} KiB.', { limit: numberText(Number(bytes) / 1024) }),
          ),
          l10n.t('No etcd server does this. Check which server the endpoint leads to before you connect to it again.'),
        ),
    },
    'request.tooLarge': {
      summary: l10n.t('too large'),
      sentence: ({ cluster, key, fact }) => {
        if (fact('reason') === 'proxy') {
          return l10n.t(
            '{key} was not written: a proxy before {cluster} refused its size (HTTP 413). Raise the limit of the proxy, such as client_max_body_size of nginx, or connect to a member.',
            { key, cluster },
          );
        }
        if (fact('reason') === 'operations') {
          return l10n.t(
            'Nothing was changed: {cluster} accepts fewer operations in a transaction than this requires. Raise its --max-txn-ops.',
            { cluster },
          );
        }
        return sentences(
          l10n.t('{key} was not written: it is larger than {cluster} accepts.', { key, cluster }),
          ending(fact('size'), size => l10n.t('It has {size} bytes.', { size })),
          ending(fact('operations'), operations => l10n.t('It takes {operations} operations.', { operations })),
          ending(fact('limit'), limit => l10n.t('The limit is {limit}.', { limit })) ??
            l10n.t('The limit is 1.5 MiB unless etcd runs with another --max-request-bytes.'),
        );
      },
    },
    'call.timeout': {
      summary: l10n.t('no answer in time'),
      sentence: ({ cluster, fact }) => {
        if (fact('isDefragmenting')) {
          return l10n.t(
            '{cluster} is defragmenting its database, and serves nothing until it has finished. Wait for it.',
            { cluster },
          );
        }
        return sentences(
          ending(fact('milliseconds'), milliseconds =>
            l10n.t('{cluster} did not answer within {seconds} seconds.', {
              cluster,
              seconds: numberText(Math.round(Number(milliseconds) / 100) / 10),
            }),
          ) ?? l10n.t('{cluster} did not answer in time.', { cluster }),
          fact('outcome') === 'unknown'
            ? l10n.t('If it happens again, increase the setting etcdscope.callTimeoutSeconds.')
            : l10n.t('Try again, or increase the setting etcdscope.callTimeoutSeconds.'),
        );
      },
    },
    'call.unsupported': {
      summary: l10n.t('not supported'),
      sentence: ({ cluster, fact }) => {
        if (fact('reason') === 'kine') {
          if (fact('limit') === undefined) {
            return kineSentence(cluster);
          }
          return l10n.t('{cluster} is kine, which lists whole directories only, and this one has too many keys.', {
            cluster,
          });
        }
        if (fact('server') === 'etcdserver: rpc not supported for learner') {
          return l10n.t(
            'The endpoint of {cluster} belongs to a learner, which does not serve clients until it is promoted. Add the endpoint of a voting member to the connection.',
            { cluster },
          );
        }
        return sentences(
          l10n.t('{cluster} does not support this call.', { cluster }),
          reportedReason(fact('server')),
          l10n.t('It requires a newer version of etcd, or is blocked by a proxy.'),
        );
      },
    },
    'call.failed': {
      summary: l10n.t('etcd reports an error'),
      sentence: ({ cluster, fact }) =>
        fact('reason') === 'malformedAnswer'
          ? l10n.t('{cluster} sent an invalid response. Check whether a proxy or load balancer is in between.', {
              cluster,
            })
          : (ending(fact('server', 'reason'), reason =>
              l10n.t('A call to {cluster} failed: {reason}. See the log for details.', {
                cluster,
                reason: withoutFullStop(reason),
              }),
            ) ??
            ending(fact('status'), status =>
              l10n.t(
                'A call to {cluster} failed with gRPC status {status}. Check the log of the server, and of a proxy or load balancer in between.',
                { cluster, status },
              ),
            ) ??
            l10n.t('A call to {cluster} failed. See the log for details.', { cluster })),
    },
  };
}

/** Returns the sentence about the expected and the actual revision of a key, or undefined if one of them is unknown. */
function revisionsText(expected: string | undefined, actual: string | undefined): string | undefined {
  if (expected === undefined || actual === undefined) {
    return undefined;
  }
  if (actual === '0') {
    return l10n.t('It was read at revision {expected} and has been deleted since.', { expected });
  }
  return expected === '0'
    ? l10n.t('It did not exist before and was created at revision {actual}.', { actual })
    : l10n.t('It was read at revision {expected} and is now at revision {actual}.', { expected, actual });
}

type LeaderSubject = ErrorSubject<'isQuorumLost' | 'key' | 'reachable' | 'unreachable' | 'voters'>;

function explainLostQuorum({ cluster, key, fact }: LeaderSubject): string {
  return sentences(
    ending(fact('reachable'), reachable =>
      l10n.t('{cluster} has lost its quorum: {reachable} of {voters} voting members reachable.', {
        cluster,
        reachable,
        voters: fact('voters') ?? '?',
      }),
    ) ?? l10n.t('Quorum is lost: {cluster} has no leader.', { cluster }),
    fact('key') === undefined
      ? l10n.t('Writes and linearizable reads are blocked.')
      : l10n.t('{key} cannot be read or written.', { key }),
    ending(fact('unreachable'), endpoints =>
      l10n.t('Start the members that are not reachable: {endpoints}.', { endpoints }),
    ) ?? l10n.t('Start the members that are down, and check the network between the members.'),
    // A member can save its data without a quorum.
    fact('key') === undefined ? l10n.t('To read keys until then, save a snapshot and open it.') : undefined,
  );
}

function explainMissingLeader({ cluster, key, fact }: LeaderSubject): string {
  return sentences(
    l10n.t('The member that answered for {cluster} has no leader.', { cluster }),
    ending(fact('key'), () => l10n.t('{key} cannot be read or written there.', { key })),
    l10n.t('It is unknown whether the other members have a quorum. Run {command} to ask them.', {
      command: nameCommand('health'),
    }),
  );
}
