import * as l10n from '@vscode/l10n';
import { presentItems, sumOf } from '#core/base/collections';
import {
  type AuditReport,
  type ProviderCount,
  type UnreadableReason,
  unreadableEvidence,
} from '#core/encryption/auditReport';
import { giveKeysText } from '#report/encryptionAdvice';
import { firstNames, numberText, numberTexts, shortened } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { goodIfSeen } from '#report/verdict';
import { countText, type IsExpected, isEncrypted, plaintext, resourceText } from './atRestState';
import type { AuditView, FindingAction } from './auditView';

export interface VerdictContext {
  readonly hasConfiguration: boolean;
  readonly isExpected: IsExpected;
  /** True if the policy has excluded the Secrets, and they were not read. */
  readonly omitsSecrets?: boolean;
}

/** The most severe result, as a sentence and as a short text for the status bar. */
interface Headline {
  readonly sentence: string;
  readonly summary: string;
}

/** How many of the encrypted objects were decrypted as proof. */
interface Proof {
  readonly encrypted: number;
  readonly decrypted: number;
  /** Objects that require a KMS plugin that did not respond. */
  readonly unreachable: number;
  /** Objects that were not part of the sample. */
  readonly untried: number;
}

/** Returns the answer to "Is the data encrypted?", and what it is based on. */
export function verdictText(report: AuditReport, context: VerdictContext): AuditView['verdict'] {
  const proof = proofOf(report);
  const { sentence, summary } = headlineOf(report, proof, context);
  const wording = {
    sentence: presentItems([
      sentence,
      ...describeUncheckedRules(report),
      context.omitsSecrets && l10n.t('Secrets were not audited, because the policy excludes them.'),
    ]).join(' '),
    summary,
    detail: presentItems([
      report.policy?.isMet && !report.earlier?.resources.length && l10n.t('The policy is met.'),
      proofText(report, proof, context),
      ...notCheckedTexts(report),
      report.logged?.isComplete === false && l10n.t('A part of the write-ahead log could not be read.'),
    ])
      .filter(Boolean)
      .join(' '),
  };
  if (lacksKubernetes(report)) {
    const sentence = l10n.t('No Kubernetes Secrets were found, so this audit does not apply.');
    const detail = l10n.t(
      'If you expect Secrets here, check that the API servers use this etcd, and that the audit includes their prefix (--etcd-prefix).',
    );
    return { level: 'information', sentence, summary, detail, actions: [] };
  }
  const { severity } = report.verdict;
  const verdict: ReportView['verdict'] =
    severity === 'ok'
      ? goodIfSeen(isProven(report, proof, context), wording, { ...wording, level: 'information' })
      : { ...wording, level: severity === 'critical' ? 'bad' : 'warning' };
  return { ...wording, ...verdict, actions: actionsOf(proof, context) };
}

/** Returns true if the only finding is that no Secrets were found to check, as in the etcd of an application. */
export function lacksKubernetes({ total, findings, isIncomplete }: AuditReport): boolean {
  const isMissing = ({ code, resource }: AuditReport['findings'][number]) =>
    code === 'policyNotChecked' && resource === 'secrets';
  const problems = findings.filter(({ severity }) => severity === 'critical' || severity === 'warning');
  return total === 0 && !isIncomplete && problems.length > 0 && problems.every(isMissing);
}

const maxNamedRules = 3;

/** Returns a sentence about the rules that match no resource, and one about those whose objects were not all read. */
function describeUncheckedRules({ findings }: AuditReport): readonly string[] {
  const unchecked = findings.filter(({ code }) => code === 'policyNotChecked');
  const namesOf = (isKnown: boolean) => {
    const names = unchecked.filter(({ facts }) => facts?.isKnown === isKnown).map(({ resource = '' }) => resource);
    return firstNames(names, maxNamedRules, shortened);
  };
  const unknown = namesOf(false);
  const incomplete = namesOf(true);
  return presentItems([
    unknown !== '' && l10n.t('No resource was found for {0}.', unknown),
    incomplete !== '' && l10n.t('The policy could not be confirmed for {0}.', incomplete),
  ]);
}

function isProven({ verdict, earlier, logged }: AuditReport, proof: Proof, context: VerdictContext): boolean {
  const isReadWhole = !earlier?.problem && earlier?.isConfirmed !== false && logged?.isComplete !== false;
  // A label alone proves nothing.
  return (
    verdict.status !== 'empty' &&
    context.hasConfiguration &&
    proof.decrypted === proof.encrypted &&
    proof.encrypted > 0 &&
    isReadWhole
  );
}

function headlineOf(report: AuditReport, proof: Proof, { hasConfiguration, isExpected }: VerdictContext): Headline {
  const { resources, total, unreadable = 0, stale = 0, findings } = report;
  const only = resources.length === 1 ? resources[0]?.resource : undefined;
  const plain = resources
    .map(({ resource, total: all, byProvider }) => ({ resource, all, count: plaintextIn(byProvider) }))
    .filter(({ count }) => count > 0);
  // Secrets come first, even if other resources have more plaintext.
  const worst =
    plain.find(({ resource }) => resource === 'secrets') ?? plain.find(({ resource }) => isExpected(resource));
  if (worst) {
    const { resource, all, count } = worst;
    const sentence = describePlaintext(count, all, resource);
    const others = plain.filter(each => each !== worst && isExpected(each.resource));
    const inOthers = countText(
      sumOf(others, each => each.count),
      undefined,
    );
    return {
      sentence:
        others.length === 0 ? sentence : `${sentence} ${l10n.t('Other resources have {0} in plaintext.', inOthers)}`,
      summary: l10n.t('{objects} in plaintext', { objects: countText(count, resource) }),
    };
  }
  const published = findings.find(({ code, severity }) => code === 'publishedKey' && severity === 'critical');
  if (published) {
    return {
      sentence: l10n.t(
        'Anyone can decrypt what the key {key} encrypts: it is printed in the documentation of Kubernetes.',
        {
          key: shortened(published.keyName ?? ''),
        },
      ),
      summary: l10n.t('key is publicly known'),
    };
  }
  const violated = report.policy?.rules.find(({ violations }) => violations > 0);
  if (violated) {
    const objects = countText(violated.violations, violated.resource);
    return {
      sentence: l10n.t('Not as the policy requires: {objects}.', { objects }),
      summary: l10n.t('policy violated'),
    };
  }
  if (report.isIncomplete) {
    return {
      sentence: l10n.t('The snapshot or write-ahead log is incomplete: objects can be missing.'),
      summary: l10n.t('incomplete'),
    };
  }
  if (unreadable > 0) {
    const counts = { count: numberText(unreadable), objects: countText(total, only) };
    const hasInvalid = findings.some(
      ({ code, facts }) =>
        code === 'unreadableObjects' && unreadableEvidence[facts?.reason as UnreadableReason] === 'value',
    );
    return {
      sentence: hasInvalid
        ? l10n.t('The API server can probably not read {count} of {objects}.', counts)
        : l10n.t('With this EncryptionConfiguration, the API server cannot read {count} of {objects}.', counts),
      summary: l10n.t('{count} unreadable', { count: numberText(unreadable) }),
    };
  }
  const identityFirst = findings.find(({ code, severity }) => code === 'identityFirst' && severity === 'critical');
  if (identityFirst) {
    const resource = resourceText('secrets');
    return {
      sentence: l10n.t('New {resource} are stored as plaintext: the configuration has identity first.', { resource }),
      summary: l10n.t('new {resource} in plaintext', { resource }),
    };
  }
  const earlier = sumOf(report.earlier?.resources ?? [], ({ revisions, freed }) => revisions + freed);
  const current =
    total === 0 ? l10n.t('No objects were found.') : currentText(report, proof, { only, earlier }, hasConfiguration);
  if (findings.some(({ code }) => code === 'otherRegistries')) {
    const others = l10n.t('There can be objects of other API servers.');
    return { sentence: `${current} ${others}`.trim(), summary: l10n.t('incomplete') };
  }
  if (earlier > 0) {
    return {
      sentence: [
        total === 0 ? l10n.t('No objects of the audited resources are left.') : current,
        describeEarlierPlaintext(report, earlier),
      ].join(' '),
      summary: l10n.t('older revisions in plaintext'),
    };
  }
  if (total === 0) {
    return { sentence: l10n.t('The audited resources have no objects.'), summary: l10n.t('nothing to audit') };
  }
  if (proof.encrypted === 0) {
    const all = countText(total, only);
    return { sentence: l10n.t('Not encrypted: {objects}.', { objects: all }), summary: l10n.t('not encrypted') };
  }
  if (!hasConfiguration || proof.unreachable === proof.encrypted) {
    return { sentence: current, summary: l10n.t('labeled as encrypted') };
  }
  return stale === 0
    ? { sentence: current, summary: l10n.t('encrypted') }
    : {
        sentence: `${current} ${l10n.t('Not encrypted with the current key: {stale}.', { stale: numberText(stale) })}`,
        summary: l10n.t('{stale} encrypted with an old key', { stale: numberText(stale) }),
      };
}

/** Returns the sentence for `count` of `all` objects of a resource that are not encrypted. */
export function describePlaintext(count: number, all: number, resource: string): string {
  return count === all
    ? l10n.t('Not encrypted: {objects}.', { objects: countText(count, resource) })
    : l10n.t('Not encrypted: {count} of {objects}.', { count: numberText(count), objects: countText(all, resource) });
}

function describeEarlierPlaintext(report: AuditReport, earlier: number): string {
  if (report.earlier?.includesFreePages && !report.earlier.isFreshCopy) {
    return l10n.t('{earlier} older revisions in this file are plaintext.', { earlier: numberText(earlier) });
  }
  return earlier === 1
    ? l10n.t('1 older revision is still plaintext until the next compaction and defragmentation.')
    : l10n.t('{earlier} older revisions are still plaintext until the next compaction and defragmentation.', {
        earlier: numberText(earlier),
      });
}

/**
 * Returns how many objects are currently encrypted. Objects that could not be decrypted, because the configuration or
 * the KMS plugin is missing, only have a label and are counted separately.
 */
function currentText(
  { earlier: read }: AuditReport,
  { encrypted, unreachable }: Proof,
  { only, earlier }: { readonly only: string | undefined; readonly earlier: number },
  hasConfiguration: boolean,
): string {
  const labelled = hasConfiguration ? unreachable : encrypted;
  const objects = countText(encrypted - labelled, only);
  return presentItems([
    labelled !== encrypted &&
      (read?.includesFreePages && !read.isFreshCopy && earlier === 0
        ? l10n.t('Encrypted at rest: {objects}.', { objects })
        : // The database files of a live cluster cannot be read, and may still contain plaintext.
          l10n.t('Encrypted now: {objects}.', { objects })),
    labelled === 0 && encrypted > 0
      ? undefined
      : l10n.t('Labeled as encrypted, but not decrypted: {objects}.', { objects: countText(labelled, only) }),
  ]).join(' ');
}

function proofText({ total }: AuditReport, proof: Proof, { hasConfiguration }: VerdictContext): string {
  const { encrypted, decrypted, unreachable, untried } = proof;
  if (total === 0 || encrypted === 0) {
    return '';
  }
  if (!hasConfiguration) {
    return l10n.t('To check the encrypted objects and to find old keys, {0}.', giveKeysText());
  }
  if (decrypted === encrypted) {
    return l10n.t('All encrypted objects were decrypted with the configuration.');
  }
  const counts = numberTexts({ decrypted, encrypted, unreachable });
  const sentence =
    untried > 0
      ? l10n.t('{decrypted} of {encrypted} encrypted objects were decrypted as a sample.', counts)
      : l10n.t('{decrypted} of {encrypted} encrypted objects were decrypted.', counts);
  return unreachable > 0
    ? `${sentence} ${l10n.t('{unreachable} need a KMS plugin that is not reachable from here.', counts)}`
    : sentence;
}

/** Returns which data was not checked and may contain plaintext. */
function notCheckedTexts({ total, plaintext: plain, earlier }: AuditReport): readonly string[] {
  if (!earlier || (total > 0 && plain === total)) {
    return [];
  }
  if (earlier.problem) {
    return presentItems([
      l10n.t('Not checked: older revisions, free pages of the database files, write-ahead logs, backups.'),
      earlier.problem === 'revision.tooFarBack' &&
        l10n.t('The history is too long to read without slowing the cluster down. Audit a snapshot instead.'),
    ]);
  }
  return presentItems([
    !earlier.isConfirmed && l10n.t('It could not be confirmed that all older revisions were read.'),
    describeFreePageCheck(earlier),
  ]);
}

function describeFreePageCheck(earlier: NonNullable<AuditReport['earlier']>): string {
  if (earlier.isFreshCopy) {
    return l10n.t('Older revisions and free pages of one member were checked.');
  }
  if (!earlier.includesFreePages) {
    return l10n.t('Not checked: free pages of the database files, write-ahead logs, backups.');
  }
  return (earlier.fragments ?? 0) > 0
    ? l10n.t('Not checked: {fragments} free pages of this file, which may contain parts of older values.', {
        fragments: numberText(earlier.fragments ?? 0),
      })
    : l10n.t('Older revisions and free pages of this file were checked.');
}

function actionsOf({ encrypted, untried }: Proof, { hasConfiguration }: VerdictContext): readonly FindingAction[] {
  if (encrypted === 0) {
    return [];
  }
  if (hasConfiguration) {
    return untried > 0 ? ['decryptAll'] : [];
  }
  return ['chooseConfiguration'];
}

export function proofOf({ resources }: AuditReport): Proof {
  const classes = resources.flatMap(({ byProvider }) => byProvider).filter(isEncrypted);
  const openOf = ({ count, verified = 0, unreadable = 0 }: ProviderCount) => Math.max(0, count - verified - unreadable);
  const isUnreachable = ({ provider, verified = 0 }: ProviderCount) => provider === 'kms' && verified === 0;
  const unreachable = sumOf(classes.filter(isUnreachable), openOf);
  return {
    encrypted: sumOf(classes, ({ count }) => count),
    decrypted: sumOf(classes, ({ verified = 0 }) => verified),
    unreachable,
    untried: sumOf(classes, openOf) - unreachable,
  };
}

function plaintextIn(byProvider: readonly ProviderCount[]): number {
  return byProvider.find(({ provider }) => provider === plaintext)?.count ?? 0;
}
