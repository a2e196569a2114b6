import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import {
  type AuditFinding,
  type AuditFindingCode,
  type AuditReport,
  type UnreadableEvidence,
  type UnreadableReason,
  unreadableEvidence,
} from '#core/encryption/auditReport';
import { keyText } from '#core/keyspace/keyText';
import { objectCommands } from '#core/kubernetes/kubectlCommands';
import { giveKeysText } from '#report/encryptionAdvice';
import { patient } from '#report/etcdctlCommand';
import { describeLastResort } from '#report/lastResort';
import { firstNames, numberText, shortened } from '#report/messageText';
import { rewriteCommands } from '#report/rewriteCommands';
import { levelOfStatus } from '#report/verdictLevels';
import { countText, type IsExpected, isEncrypted, resourceText } from './atRestState';
import type { AtRestState, FindingAction, FindingView } from './auditView';

interface FindingText {
  readonly title: string;
  /** What the finding means, and what to do. */
  readonly explanation: string;
  readonly commands?: readonly string[];
  readonly actions?: readonly FindingAction[];
}

/** The values that the texts of a finding can use. */
interface Subject extends AuditedSource {
  /** `12 Secrets`. */
  readonly objects: string;
  /** `Secrets`. */
  readonly resource: string;
  readonly isSecrets: boolean;
  readonly count: number;
  /** `aescbc v1`. */
  readonly provider: string;
  readonly key: string;
  readonly fact: (name: string) => string;
  /** True if the cluster has encrypted objects: then its API servers already have an EncryptionConfiguration. */
  readonly isEncrypting: boolean;
  /** True if the resource currently has plaintext objects. */
  readonly hasPlaintext: boolean;
  /**
   * Commands that rewrite every object of the resource through the API server. Empty if the resource name is not safe
   * to use in a shell.
   */
  readonly rewrite: readonly string[];
  /**
   * The command that reads the first object through the API server; empty if its name is not safe to use in a shell.
   */
  readonly get: readonly string[];
  readonly etcdctl: Etcdctl;
  readonly members: readonly string[];
}

/** The maximum number of objects that a finding names. The table lists all of them. */
const maxNamed = 3;

/** Returns a command for the audited cluster, or for one member of it. */
type Etcdctl = (args: readonly string[], member?: string) => string;

/** What decides whether advice can be followed, and how. `isFile` and `isKine` are false for a running etcd. */
export interface AuditedSource {
  readonly isFile?: boolean;
  readonly isKine?: boolean;
  readonly etcdctl?: Etcdctl | undefined;
  /** An address of each member, the leader last; empty if unknown. */
  readonly members?: readonly string[];
}

interface FindingContext extends AuditedSource {
  readonly isExpected: IsExpected;
  /** The complete report, because the text of a finding can depend on other findings. */
  readonly report: AuditReport;
}

export function findingView(
  finding: AuditFinding,
  { isExpected, report, isFile, isKine, members = [], etcdctl = args => `etcdctl ${args.join(' ')}` }: FindingContext,
): FindingView {
  const subject = { ...subjectOf(finding, report), etcdctl, members, isFile };
  const usual = texts()[finding.code](subject);
  // kine has no members to defragment, and saves no snapshots.
  const text =
    isKine && ['earlierPlaintext', 'filesNotChecked'].includes(finding.code) ? kineText(finding.code, usual) : usual;
  const { title, actions = [] } = text;
  // The rewrite starts by listing the resource, which fails if one object is unreadable.
  const isBlocked = text.commands === subject.rewrite && hasFinding(report, 'unreadableObjects', finding.resource);
  const commands = isBlocked ? [] : (text.commands ?? []);
  const explanation = isBlocked
    ? `${text.explanation} ${l10n.t('Resolve the unreadable objects first: the rewrite fails if the API server cannot read one of them.')}`
    : text.explanation;
  const state = finding.examples.length > 0 ? stateOfFinding(finding, isExpected) : undefined;
  return {
    level: levelOfStatus(finding.severity),
    title,
    explanation,
    commands,
    actions,
    ...(finding.examples.length > 0 && { objects: namesOf(finding) }),
    ...(state && { state }),
  };
}

function kineText(code: AuditFindingCode, { title }: FindingText): FindingText {
  return {
    title: code === 'filesNotChecked' ? l10n.t('The files of the SQL database were not checked') : title,
    explanation: l10n.t(
      'kine keeps replaced values until it compacts them, and its SQL database and the backups of that can keep them longer. If plaintext values may have been read, change them.',
    ),
  };
}

function hasFinding({ findings }: AuditReport, code: AuditFindingCode, resource: string | undefined): boolean {
  return findings.some(finding => finding.code === code && finding.resource === resource);
}

function stateOfFinding({ code, resource = '' }: AuditFinding, isExpected: IsExpected): AtRestState | undefined {
  switch (code) {
    case 'plaintextObjects':
      return isExpected(resource) ? 'plaintext' : 'plain';
    case 'unreadableObjects':
      return 'unreadable';
    case 'staleObjects':
    case 'earlierKeyId':
      return 'stale';
    default:
      return undefined;
  }
}

/** Returns a text such as `shop/db, shop/web, default/token and 4 more`. */
function namesOf({ examples, count = examples.length }: AuditFinding): string {
  return firstNames(
    examples,
    maxNamed,
    ({ key, namespace, name }) => shortened([namespace, name].filter(Boolean).join('/') || keyText(key)),
    count,
  );
}

function subjectOf(finding: AuditFinding, report: AuditReport): Omit<Subject, 'etcdctl' | 'members'> {
  const { resource, provider, version, keyName, count = 0, facts, examples } = finding;
  const get = objectCommands({ keys: examples.slice(0, 1).map(({ key }) => key), count: 1 }, 'get');
  return {
    objects: countText(count, resource),
    resource: resourceText(resource),
    isSecrets: resource === 'secrets',
    count,
    provider: shortened([provider, version].filter(part => part !== undefined && part !== '').join(' ')),
    key: shortened(keyName ?? ''),
    fact: name => String(facts?.[name] ?? ''),
    isEncrypting: report.resources.some(({ byProvider }) => byProvider.some(each => isEncrypted(each))),
    hasPlaintext: hasFinding(report, 'plaintextObjects', resource),
    rewrite: rewriteCommands(resource),
    get: get === undefined ? [] : [get],
  };
}

type Texts = Readonly<Record<AuditFindingCode, (subject: Subject) => FindingText>>;

/** Returns the texts of each finding. A finding without texts does not compile. */
function texts(): Texts {
  const reasons: Readonly<Record<UnreadableReason, string>> = {
    notEncrypted: l10n.t('They are labeled as encrypted, but the data behind the label is readable.'),
    corrupted: l10n.t(
      'Their values cannot be decoded as Kubernetes objects: they are truncated, or not in a known format.',
    ),
    malformed: l10n.t('Their length or structure does not match their encryption provider.'),
    noKey: l10n.t('The configuration has no key of that name for this resource.'),
    wrongKey: l10n.t(
      'The configuration has a key of that name, but it does not decrypt them: the secret is a different one, the value was changed, or it was copied from a different key in etcd.',
    ),
    refused: l10n.t('The KMS plugin refused to decrypt their data encryption keys.'),
    notCovered: l10n.t('They are encrypted, but the configuration does not name this resource.'),
    noIdentity: l10n.t('They are plaintext, but the providers of this resource do not include identity.'),
  };
  const unreadable: Readonly<Record<UnreadableEvidence, (subject: Subject, reason: string) => FindingText>> = {
    value: ({ objects, resource, get }, reason) => ({
      title: l10n.t('{objects} probably unreadable for the API server', { objects }),
      explanation: [
        reason,
        l10n.t(
          'Check with `kubectl get` before you change anything. If the API server cannot read one of them, it cannot list {resource}. In that case, open the object and restore an earlier revision from its history, or from a snapshot.',
          { resource },
        ),
        describeLastResort(),
        l10n.t('With an older release, delete its key.'),
        l10n.t('After that, controllers can take up to 30 seconds to see changes to this resource again.'),
      ].join(' '),
      commands: get,
    }),
    configuration: ({ objects, resource, fact }, reason) => ({
      title: l10n.t('{objects} not readable with this EncryptionConfiguration', { objects }),
      explanation: [
        reason,
        l10n.t(
          'If the API servers use this configuration, they cannot list {resource}. Otherwise, choose the file that they use, and audit again.',
          { resource },
        ),
        adviseOnUnreadable(fact('reason') as UnreadableReason),
      ].join(' '),
      actions: ['chooseConfiguration'],
    }),
    plugin: ({ objects, resource }, reason) => ({
      title: l10n.t('{objects} not readable with this KMS plugin', { objects }),
      explanation: [
        reason,
        l10n.t('If the API servers use the same plugin and key, they cannot list {resource}.', { resource }),
      ].join(' '),
    }),
  };
  const nextWrites: Readonly<Record<string, string>> = {
    encrypted: l10n.t('The configuration encrypts new writes. Rewrite these objects so that they are encrypted too.'),
    plaintext: l10n.t(
      'First put an encrypting provider before identity in the EncryptionConfiguration of every API server. Then rewrite these objects.',
    ),
    notCovered: l10n.t(
      'First add the resource to the EncryptionConfiguration of every API server, with an encrypting provider first. Then rewrite these objects.',
    ),
    notSet: l10n.t(
      'Other objects are encrypted, so the API servers already have an EncryptionConfiguration. Do not write a new one: without the existing keys, the encrypted objects would be unreadable. To see the next steps, {0}.',
      giveKeysText(),
    ),
    unknown: l10n.t(
      'Give every API server an EncryptionConfiguration that has an encrypting provider first. Then rewrite these objects.',
    ),
  };
  return {
    policyViolated: ({ objects, fact }) => ({
      title: l10n.t('Not as the policy requires: {objects}', { objects }),
      explanation:
        fact('providers') === ''
          ? l10n.t(
              'The policy requires encryption with any provider. By default, it applies to Secrets. It always includes what the EncryptionConfiguration encrypts.',
            )
          : l10n.t('The policy of this connection permits only: {providers}.', {
              providers: shortened(fact('providers')),
            }),
    }),
    policyNotChecked: ({ resource, fact }) => {
      if (fact('isKnown') === 'false') {
        return {
          title:
            fact('isFromConfiguration') === 'true'
              ? l10n.t('The EncryptionConfiguration names an unknown resource: {resource}', { resource })
              : l10n.t('The policy names an unknown resource: {resource}', { resource }),
          explanation: l10n.t(
            'No built-in resource, stored object or CustomResourceDefinition was found for this name. Use the plural with the API group, such as deployments.apps.',
          ),
        };
      }
      return fact('isFound') === 'false'
        ? {
            title: l10n.t('No {resource} were found to check with the policy', { resource }),
            explanation: l10n.t(
              'If there are some, check that the API servers use this etcd, and that the audit includes their prefix (--etcd-prefix) and all resources of the policy.',
            ),
          }
        : {
            title: l10n.t('The policy was not checked for all {resource}', { resource }),
            explanation: l10n.t('The audit did not include all of them. Choose all resources that the policy names.'),
          };
    },
    plaintextObjects: ({ objects, fact, isEncrypting, rewrite }) => {
      const isSet = fact('nextWrite') !== 'unknown' || !isEncrypting;
      const nextWrite = isSet ? fact('nextWrite') : 'notSet';
      return {
        title: l10n.t('{objects} in plaintext', { objects }),
        explanation: [
          l10n.t('Anyone who can read etcd, its data directory or a backup can read them.'),
          nextWrites[nextWrite] ?? '',
        ].join(' '),
        // Until the configuration encrypts the resource, a rewrite stores plaintext again.
        commands: nextWrite === 'encrypted' ? rewrite : [],
        actions: offerConfiguration(nextWrite),
      };
    },
    earlierPlaintext: ({ resource, count, fact, hasPlaintext, etcdctl, members }) => {
      const freed = Number(fact('freed'));
      const isFile = fact('isFile') === 'true';
      return {
        title:
          count === 1
            ? l10n.t('1 older revision of {resource} is still plaintext', { resource })
            : l10n.t('{count} older revisions of {resource} are still plaintext', {
                count: numberText(count),
                resource,
              }),
        explanation: presentItems([
          l10n.t(
            'etcd keeps replaced and deleted values until they are compacted, and the database file keeps them until it is defragmented.',
          ),
          freed > 0 &&
            l10n.t('{freed} of them are only in free pages of the file, where tools for etcd do not show them.', {
              freed: numberText(freed),
            }),
          adviseOnEarlierPlaintext({ isFile, hasPlaintext, fact }),
        ]).join(' '),
        // Without --physical, etcd deletes the old values after the command has returned, and the defragmentation would
        // keep them.
        commands:
          isFile || hasPlaintext
            ? []
            : [
                etcdctl([patient, 'compaction', '--physical', fact('revision')]),
                ...(members.length > 0
                  ? members.map(member => etcdctl([patient, 'defrag'], member))
                  : [etcdctl([patient, 'defrag', '--cluster'])]),
              ],
      };
    },
    incompleteSource: () => ({
      title: l10n.t('The snapshot or write-ahead log is incomplete'),
      explanation: l10n.t(
        'Part of it is missing or unreadable, so there can be objects that were not audited. Copy it again, or save a new snapshot.',
      ),
    }),
    otherRegistries: () => ({
      title: l10n.t('There can be objects of other API servers'),
      explanation: l10n.t(
        'This etcd has too many keys outside the known prefixes of API servers to search all of them for further ones (--etcd-prefix).',
      ),
    }),
    otherFilesNotChecked: ({ fact }) => ({
      title:
        fact('hasLog') === 'true'
          ? l10n.t('The files of the other members were not checked')
          : l10n.t('Write-ahead logs were not checked'),
      explanation: l10n.t(
        'The audit read a snapshot of one member. Each member has its own free pages and write-ahead log. To check a log, copy the folder member/wal of its data directory to the machine where the extension runs.',
      ),
      actions: ['includeLog'],
    }),
    loggedPlaintext: ({ resource, count }) => ({
      title: l10n.t('{count} values of {resource} are plaintext in the write-ahead log', {
        count: numberText(count),
        resource,
      }),
      explanation: l10n.t(
        'Everyone with access to the data directory can read them, until newer writes replace the files of the log. etcd keeps the five newest by default, 64 MB each. If the values may have been read, change them.',
      ),
    }),
    filesNotChecked: () => ({
      title: l10n.t('The files of the members were not checked'),
      explanation: l10n.t(
        'If objects were plaintext before, parts of them can remain in free pages of the database until each member is defragmented, in the write-ahead log until newer writes replace its files (etcd keeps five by default), and in backups. To clear the free pages, defragment the members one after the other: each blocks requests until it is done. To check them, audit a snapshot that is saved for that, and deleted afterwards.',
      ),
      actions: ['auditFiles'],
    }),
    staleObjects: ({ objects, rewrite }) => ({
      title: l10n.t('{objects} not encrypted with the current key', { objects }),
      explanation: l10n.t(
        'They were last written before this key or provider became the first one, so the old key is still needed. Rewrite them and audit again. Only then remove the old key.',
      ),
      commands: rewrite,
    }),
    becomePlaintext: ({ objects }) => ({
      title: l10n.t('{objects} would become plaintext with the next write', { objects }),
      explanation: l10n.t(
        'They are encrypted, but the configuration has identity first. Put an encrypting provider first before anything rewrites them, unless you mean to decrypt them.',
      ),
    }),
    earlierKeyId: ({ objects, key, fact, rewrite }) => ({
      title: l10n.t('{objects} encrypted with an earlier key of the KMS plugin {key}', { objects, key }),
      explanation: l10n.t(
        'The plugin now encrypts with its key {keyId}. Rewrite them and audit again. Only then retire the earlier key in the key management service.',
        { keyId: shortened(fact('keyId')) },
      ),
      commands: rewrite,
    }),
    unreadableObjects: subject => {
      const reason = subject.fact('reason') as UnreadableReason;
      return unreadable[unreadableEvidence[reason]](subject, reasons[reason]);
    },
    unknownProvider: ({ provider, objects }) => ({
      title:
        provider === ''
          ? l10n.t('{objects} encrypted with a provider without a name', { objects })
          : l10n.t('{objects} encrypted with an unknown provider, {provider}', { objects, provider }),
      explanation: l10n.t('etcdscope does not know this provider. A newer or modified API server wrote them.'),
    }),
    identityFirst: ({ resource }) => ({
      title: l10n.t('New {resource} are stored as plaintext', { resource }),
      explanation: l10n.t(
        'The configuration has identity first for them. Put an encrypting provider first, keep identity last until everything is rewritten, and restart every API server.',
      ),
    }),
    notCovered: ({ resource, isSecrets }) => ({
      title: l10n.t('The configuration does not cover {resource}', { resource }),
      explanation: isSecrets
        ? l10n.t('New ones are stored as plaintext. Add secrets to the configuration.')
        : l10n.t('These objects often contain secrets. If yours do, add the resource to the configuration.'),
    }),
    unusedKey: ({ resource, provider, key, fact, isFile }) => ({
      title:
        fact('isProven') === 'true'
          ? l10n.t('No object of {resource} uses the key {key} of {provider}', { resource, key, provider })
          : l10n.t('{resource} may still use the key {key} of {provider}: not all of them were audited', {
              resource,
              key,
              provider,
            }),
      explanation: adviseOnUnusedKey({ isFile, fact }),
    }),
    missingKey: ({ provider, key, objects }) => ({
      title: l10n.t('Missing key {key} of {provider}, used by {objects}', { objects, key, provider }),
      explanation: l10n.t('Put the key back into the configuration and rewrite the objects. Only then remove it.'),
    }),
    severalKeyIds: ({ key, resource, rewrite }) => ({
      title: l10n.t('Several key IDs of the KMS plugin {key} are in use', { key }),
      explanation: l10n.t(
        'Objects that are encrypted with an earlier one were not rewritten since the plugin changed its key. Keep the earlier key in the key management service until {resource} are rewritten.',
        { resource },
      ),
      commands: rewrite,
    }),
    aescbcUnauthenticated: ({ key, objects }) => ({
      title: l10n.t('{objects} encrypted with AES-CBC and the key {key}', { objects, key }),
      explanation: l10n.t(
        'AES-CBC does not detect modified values and is open to padding oracle attacks. Prefer secretbox or KMS v2 for a new key.',
      ),
    }),
    aesgcmRotation: ({ key, objects }) => ({
      title: l10n.t('{objects} encrypted with AES-GCM and the key {key}', { objects, key }),
      explanation: l10n.t(
        'AES-GCM with random nonces requires a new key every 200,000 writes. Automate the rotation, or use secretbox or KMS v2.',
      ),
    }),
    publishedKey: ({ provider, key, fact }) => ({
      title: l10n.t('The key {key} of {provider} is publicly known', { key, provider }),
      explanation:
        fact('isInUse') === 'true'
          ? l10n.t(
              'It is an example from the documentation of Kubernetes, so anyone with a backup or the data directory can read the objects. Rotate to a new random key, and then change the credentials that they contain.',
            )
          : l10n.t(
              'It is an example from the documentation of Kubernetes. No audited object uses it now, but anyone can read the older revisions and backups that it has encrypted. Change the credentials in those, and remove the key when no resource needs it.',
            ),
    }),
    shortKey: ({ provider, key, fact }) => ({
      title: l10n.t('The key {key} of {provider} has {bits} bits', { key, provider, bits: fact('bits') }),
      explanation: l10n.t('Use 256 bits for the next key.'),
    }),
    kmsV1: ({ key, objects }) => ({
      title: l10n.t('{objects} encrypted with KMS v1 and the plugin {key}', { objects, key }),
      explanation: l10n.t(
        'KMS v1 is deprecated since Kubernetes 1.28 and disabled by default since 1.29: a newer API server needs the feature gate KMSv1 to read them. Add the plugin as v2 in first place, then rewrite them.',
      ),
    }),
  };
}

/** Returns what to do about objects that a configuration cannot read. */
function adviseOnUnreadable(reason: UnreadableReason): string {
  if (reason === 'noIdentity') {
    // No key is missing, so nothing is lost.
    return l10n.t(
      'The objects are intact. Add identity as the last provider of this resource, restart every API server, and rewrite the objects.',
    );
  }
  const restore = l10n.t(
    'Only if the key is lost for good, restore the objects from a backup that a different key has encrypted.',
  );
  return `${restore} ${describeLastResort()}`;
}

function offerConfiguration(nextWrite: string): readonly FindingAction[] {
  if (nextWrite === 'unknown') {
    return ['createConfiguration'];
  }
  return nextWrite === 'notSet' ? ['chooseConfiguration'] : [];
}

function adviseOnEarlierPlaintext({
  isFile,
  hasPlaintext,
  fact,
}: Pick<Subject, 'isFile' | 'hasPlaintext' | 'fact'>): string {
  if (hasPlaintext) {
    return l10n.t(
      'First encrypt the objects that are plaintext now: each rewrite adds an older revision. Then audit again, to get the commands that remove all of them.',
    );
  }
  return isFile
    ? l10n.t(
        'A file does not change. Compact the cluster, defragment every member, save a new snapshot, and delete this file.',
      )
    : l10n.t(
        'Compact at revision {revision} or later, defragment every member, and replace older backups. Then audit again. Defragmenting blocks the requests of one member after the other. If the values may have been read, change them.',
        { revision: numberText(Number(fact('revision'))) },
      );
}

function adviseOnUnusedKey({ isFile, fact }: Pick<Subject, 'isFile' | 'fact'>): string {
  if (isFile) {
    return l10n.t(
      'The cluster can have used the key since this file was saved. Audit the cluster before you remove it.',
    );
  }
  return fact('isProven') === 'true'
    ? l10n.t('You can remove it from the configuration, unless you need it to restore a backup.')
    : l10n.t('No audited object uses this key. Audit all objects of this resource before you remove the key.');
}
