import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import { usesPowerShell } from '#core/base/localShell';
import type { CheckMeasures } from '#core/health/healthReport';
import { counted, undecodableText } from '#report/foundObjects';
import { frontEnd } from '#report/frontEnd';
import { andMore, bytesText, firstNames, nameText, numberText, numberTexts, shortened } from '#report/messageText';
import { nameCommand } from '#report/nameCommand';
import { unavailableApiAdvice, unavailableApiText } from '#report/unavailableApiText';
import { undecryptableAdvice, undecryptableText } from '../../../values/undecryptable';
import type { Advice, CheckItem, CheckTexts } from './checkText';
import { quantityText, shareText } from './measureText';

const maxNamedKeys = 3;
const maxNamedWebhooks = 3;

/** Returns the texts about the objects of Kubernetes. */
export function kubernetesTexts() {
  return {
    secretsEncryption: {
      name: l10n.t('Encryption at rest'),
      found: secretsText,
      fullCheck: 'audit',
      why: l10n.t('Anyone with access to the data directory, a snapshot or a backup can read them.'),
      advice: ({ measured }) => ({
        text: measured?.hasEncrypted
          ? l10n.t(
              'Other objects are encrypted, so the API servers already have an EncryptionConfiguration. Run **etcd: Audit Encryption at Rest…** with that file to see the next steps. A new one without its keys would make the encrypted objects unreadable.',
            )
          : adviseOnFirstEncryption(),
      }),
      usualRemedies: [],
      alerts: {},
    },
    publishedKeys: {
      name: l10n.t('Encryption keys'),
      found: ({ names }) =>
        names.length === 0
          ? l10n.t('No key of the EncryptionConfiguration is an example from the documentation of Kubernetes')
          : l10n.t(
              'The EncryptionConfiguration has a publicly known key: {0}',
              firstNames(names, maxNamedKeys, nameText),
            ),
      why: l10n.t(
        'Anyone with a backup can read what an example key from the documentation of Kubernetes has encrypted.',
      ),
      advice: () => ({
        text: l10n.t(
          'Run {0} to see which objects use it. Rotate to a new random key, and then change their credentials.',
          nameCommand('audit'),
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    memberNodes: {
      name: l10n.t('Members and nodes'),
      found: ({ missing }) => {
        if (missing === 0) {
          return l10n.t('Every member runs on a node of the cluster');
        }
        return missing === 1
          ? l10n.t('1 member has no Kubernetes node of its name')
          : l10n.t('{missing} members have no Kubernetes nodes of their names', { missing: numberText(missing) });
      },
      why: l10n.t(
        'The other members have the names of nodes, so this node was probably deleted. That does not remove its etcd member, which still counts towards the quorum. While it is down, `kubeadm join` fails.',
      ),
      advice: () => ({ text: l10n.t('If the machine does not return, remove the member.') }),
      usualRemedies: ['removeMember'],
      alerts: {},
    },
    apiServices: {
      name: l10n.t('Aggregated APIs'),
      found: ({ unavailable: [first, ...others] }) => {
        if (!first) {
          return l10n.t('There are too many APIServices to check them all.');
        }
        return others.length === 0
          ? l10n.t('The APIService {name} is unavailable', { name: nameText(first.name) })
          : l10n.t('{count} APIServices are unavailable', { count: numberText(others.length + 1) });
      },
      items: ({ unavailable }) => unavailable.map(api => ({ name: api.name, text: unavailableApiText(api) })),
      why: l10n.t('While an aggregated API is unavailable, the deletion of a namespace does not end.'),
      // Without the commands: those of a finding are copied together, and these are only for what was uninstalled.
      advice: () => ({ text: unavailableApiAdvice([]).text, commands: ['kubectl get apiservices'] }),
      usualRemedies: [],
      alerts: {},
    },
    webhooks: {
      name: l10n.t('Webhooks'),
      found: ({ dead: [first, ...others], byUrl }) => {
        if (!first) {
          return byUrl.length > 0
            ? l10n.t(
                'Only the API server can try the webhook URLs of {0}. If one is down, kubectl reports "failed calling webhook".',
                firstNames(byUrl, maxNamedWebhooks, nameText),
              )
            : l10n.t('There are too many webhooks and definitions to check them all.');
        }
        return others.length === 0
          ? l10n.t('The API server cannot call the webhook of {name}', { name: nameText(first.name) })
          : l10n.t('The API server cannot call {count} webhooks', { count: numberText(others.length + 1) });
      },
      items: ({ dead }) =>
        dead.map(hook => ({ name: `${hook.resource}/${hook.name}`, text: unavailableApiText(hook) })),
      why: l10n.t(
        'Every request that requires such a webhook fails: the writes that an admission webhook selects, and the lists of a custom resource that must be converted.',
      ),
      advice: () => ({
        text: l10n.t(
          'Start the server behind the Service. If it was uninstalled for good, delete its webhook configuration. Do not delete a CustomResourceDefinition, which would delete its objects: set its conversion to `strategy: None` with `webhook: null` instead.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    undecodableObjects: {
      name: l10n.t('Stored objects'),
      fullCheck: 'leftovers',
      found: ({ count, isWhole }) => (count > 0 ? undecodableText(count) : noProblemText(isWhole)),
      items: measured => blockedItems(measured, version => l10n.t('its definition lacks the version {0}', version)),
      why: l10n.t('If the API server cannot read them either, every list that contains them fails.'),
      advice: leftoversAdvice,
      usualRemedies: ['findLeftovers'],
      alerts: {},
    },
    undecryptableObjects: {
      name: l10n.t('Encrypted objects'),
      found: ({ count }) => undecryptableText(count),
      items: measured =>
        blockedItems(measured, name =>
          name === 'identity'
            ? l10n.t('plaintext, without the provider identity')
            : l10n.t('encrypted with the key {0}', name),
        ),
      why: l10n.t(
        'An API server with this configuration cannot list their resource in any namespace, and does not become ready after a restart.',
      ),
      advice: () => ({ text: undecryptableAdvice() }),
      usualRemedies: ['findLeftovers'],
      alerts: {},
    },
    sharedAddresses: {
      name: l10n.t('Addresses of Services'),
      found: () => l10n.t('Several Services have the same address or node port'),
      items: measured => blockedItems(measured, String),
      why: l10n.t('Their traffic can reach the wrong Service.'),
      advice: leftoversAdvice,
      usualRemedies: ['findLeftovers'],
      alerts: {},
    },
    missingNamespaces: {
      name: l10n.t('Namespaces'),
      found: ({ objects }) =>
        l10n.t(
          'Objects are in a namespace that does not exist: {0}',
          firstNames(objects, 3, ({ cause }) => nameText(cause)),
        ),
      why: l10n.t('Nothing can be created there. Updates, evictions and token requests fail too.'),
      advice: () => ({ text: l10n.t('Restore the namespace, or create it again with `kubectl create namespace`.') }),
      usualRemedies: ['findLeftovers'],
      alerts: {},
    },
    stuckDeletions: {
      name: l10n.t('Deletions'),
      fullCheck: 'leftovers',
      found: ({ count, isWhole }) =>
        count > 0
          ? counted(count, l10n.t('The deletion of 1 object does not end'), count =>
              l10n.t('The deletion of {0} objects does not end', count),
            )
          : noProblemText(isWhole),
      items: measured => blockedItems(measured),
      why: l10n.t('Until an object is gone, none of the same name can be created.'),
      advice: leftoversAdvice,
      usualRemedies: ['findLeftovers'],
      alerts: {},
    },
    restoredRevision: {
      name: l10n.t('Revision after a restore'),
      found: ({ revision, isProven }) =>
        isProven
          ? l10n.t(
              'This cluster was restored from a snapshot at about revision {revision}, and its revision was not raised',
              { revision },
            )
          : l10n.t(
              'This cluster was restored, probably without raising its revision, and nothing shows a restart of the API servers since',
            ),
      why: l10n.t(
        'Clients that kept running wait for revisions that are higher than the current one. They show objects that no longer exist, and miss changes.',
      ),
      advice: () => ({
        text: l10n.t(
          'If you have not done so since the restore, restart all API servers, then the controllers and the kubelets. Next time, restore with `--bump-revision` and `--mark-compacted`.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    eventsShare: {
      name: l10n.t('Events'),
      fullCheck: 'space',
      found: ({ share, count, estimatedBytes }) => {
        if (count === 0) {
          return l10n.t('There are no Events');
        }
        const amounts = { count: quantityText(count, 'count'), size: bytesText(estimatedBytes) };
        return share === undefined
          ? l10n.t('Events use at least {size} ({count} in total), and their share of the data is unknown', amounts)
          : l10n.t('Events use about {size}, {share} of the data ({count} in total)', {
              ...amounts,
              share: shareText(share),
            });
      },
      why: l10n.t(
        'Events are written constantly and expire after an hour. A large number indicates that something keeps failing.',
      ),
      advice: () => ({
        text: l10n.t(
          'Check who writes them. A large cluster can store them in a separate etcd, with `--etcd-servers-overrides=/events#…` of the API server.',
        ),
        commands: [countEventsCommand()],
      }),
      usualRemedies: [],
      alerts: {},
    },
    largestResource: {
      name: l10n.t('Largest resource or prefix'),
      fullCheck: 'space',
      found: ({ resource, count, estimatedBytes, share }) => {
        if (count === 0) {
          return l10n.t('There are no objects');
        }
        return share === undefined
          ? l10n.t('Unknown: the sizes of the checked values differ too much to estimate the rest')
          : l10n.t('{resource}: about {size}, {share} of the data ({count} in total)', {
              resource: resource === '' ? l10n.t('keys without a prefix') : nameText(resource),
              count: quantityText(count, 'count'),
              size: bytesText(estimatedBytes),
              share: shareText(share),
            });
      },
      why: l10n.t(
        'If one resource uses most of the space, a controller may be creating objects without ever deleting them.',
      ),
      advice: () => ({
        text: l10n.t(
          'Check whether the number is expected and who owns the objects. Common causes are old ReplicaSets, Jobs and Helm releases.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}

export function secretsText({
  count,
  sampled,
  plaintext,
  hasOtherRegistries,
}: CheckMeasures['secretsEncryption']): string {
  const counts = numberTexts({ count, sampled, plaintext });
  if (plaintext > 0) {
    return sampled === count && !hasOtherRegistries
      ? l10n.t('{plaintext} of {count} Secrets are stored in plaintext', counts)
      : l10n.t('At least {plaintext} of {count} Secrets are stored in plaintext ({sampled} were checked)', counts);
  }
  if (hasOtherRegistries) {
    return count === 0
      ? l10n.t('Not all keys were searched for Secrets of Kubernetes')
      : l10n.t('There can be Secrets of API servers that were not found');
  }
  if (count === 0) {
    return l10n.t('There are no Secrets');
  }
  if (sampled === count) {
    return count === 1 ? l10n.t('The only Secret is encrypted') : l10n.t('All {count} Secrets are encrypted', counts);
  }
  return sampled === 0
    ? l10n.t('None of the {count} Secrets could be read in time', counts)
    : l10n.t('Only {sampled} of {count} Secrets were checked for encryption', counts);
}

function noProblemText(isWhole: boolean): string {
  return isWhole
    ? l10n.t('This check found no problem')
    : l10n.t('Not all objects could be read and decrypted. No problem was found in the others');
}

function blockedItems(
  { objects }: CheckMeasures['stuckDeletions'],
  describe = (cause: string) => l10n.t('waits for {0}', cause),
): readonly CheckItem[] {
  return objects.map(({ key, count, cause }) => {
    const text = presentItems([...andMore(count - 1), cause ? describe(shortened(cause)) : undefined]).join(' · ');
    return { name: shortened(key), ...(text && { text }) };
  });
}

function leftoversAdvice(): Advice {
  return { text: l10n.t('**Find Leftovers** has the steps for each of them.') };
}

/** Returns the command that prints the most frequent kinds of Events. */
function countEventsCommand(): string {
  const count = usesPowerShell()
    ? 'Group-Object | Sort-Object Count -Descending | Select-Object Count, Name -First 20'
    : 'sort | uniq -c | sort -rn | head -n 20';
  return `kubectl get events --all-namespaces --no-headers -o custom-columns=REASON:.reason,KIND:.involvedObject.kind | ${count}`;
}

/** Only VS Code can create an EncryptionConfiguration. */
function adviseOnFirstEncryption(): string {
  return frontEnd.isTerminal
    ? l10n.t(
        'Give every API server an EncryptionConfiguration, and then rewrite the Secrets. Run {0} to check all of them.',
        nameCommand('audit'),
      )
    : l10n.t(
        'Run **etcd: Audit Encryption at Rest…** to check all of them, and **etcd: All Tasks…** › **Create EncryptionConfiguration…** to create a configuration with the steps to roll it out.',
      );
}
