/** Derives findings from the counts, with one pure function per question. */

import {
  type AuditFinding,
  type AuditScope,
  type AuditSeverity,
  type EarlierPlaintext,
  type PolicyResult,
  type UnreadableReason,
  unreadableEvidence,
  wasFullyAudited,
} from '../../auditReport';
import {
  type EncryptionConfiguration,
  type EncryptionProvider,
  groupResourceFrom,
  groupResourceText,
  isLocalProvider,
  providersOf,
} from '../../encryptionConfiguration';
import { candidateId } from '../../keyCandidates';
import { findLocalProvider } from '../../localProviders';
import { findPublishedKeys } from '../../publishedKeys';
import type { ClassTally } from './classTally';
import type { LoggedPlaintext } from './loggedPlaintext';
import type { ExampleKind, ResourceTally } from './resourceTally';

export interface Audited {
  readonly tallies: readonly ResourceTally[];
  readonly configuration?: EncryptionConfiguration;
  readonly scope: AuditScope;
  readonly earlier?: EarlierPlaintext;
  readonly isIncomplete?: boolean;
  /** True if the search for API servers ended early. */
  readonly hasOtherRegistries?: boolean;
  readonly omitsSecrets?: boolean | undefined;
  readonly logged?: LoggedPlaintext;
  readonly policy?: PolicyResult;
}

/**
 * Resources that contain secrets by design, followed by those that often do. They include the OpenShift resources that
 * OpenShift's own encryption covers.
 */
const secretResources: readonly string[] = [
  'secrets',
  'oauthaccesstokens.oauth.openshift.io',
  'oauthauthorizetokens.oauth.openshift.io',
];
const sensitiveResources: readonly string[] = ['configmaps', 'routes.route.openshift.io'];

/** As recommended by Kubernetes (page "Encrypting Confidential Data at Rest", table of providers). */
const wantedBits = 256;

const gravity: Readonly<Record<AuditSeverity, number>> = { critical: 0, warning: 1, notice: 2 };

/**
 * Returns the findings, highest severity first. Within a severity, the most urgent ones are first: one unreadable
 * object makes every rewrite of its resource fail, and rewriting with the wrong configuration stores plaintext again.
 */
export function findingsOf(audited: Audited): readonly AuditFinding[] {
  const questions = [
    incompleteSource,
    otherRegistries,
    publishedKeys,
    policyFindings,
    unreadableObjects,
    missingKeys,
    identityFirst,
    notCovered,
    becomePlaintext,
    plaintextObjects,
    staleObjects,
    earlierKeyIds,
    severalKeyIds,
    earlierPlaintext,
    loggedPlaintext,
    notChecked,
    unknownProviders,
    weakChoices,
    unusedKeys,
  ];
  return questions
    .flatMap(question => question(audited))
    .filter(({ resource }) => !audited.omitsSecrets || resource !== 'secrets')
    .toSorted((a, b) => gravity[a.severity] - gravity[b.severity]);
}

function incompleteSource({ isIncomplete }: Audited): readonly AuditFinding[] {
  return isIncomplete ? [{ code: 'incompleteSource', severity: 'critical', examples: [] }] : [];
}

function otherRegistries({ hasOtherRegistries }: Audited): readonly AuditFinding[] {
  return hasOtherRegistries ? [{ code: 'otherRegistries', severity: 'warning', examples: [] }] : [];
}

function publishedKeys({ configuration, tallies }: Audited): readonly AuditFinding[] {
  return findPublishedKeys(configuration, tallies).map(({ isInUse, ...key }) => ({
    code: 'publishedKey',
    severity: isInUse ? 'critical' : 'warning',
    ...key,
    facts: { isInUse },
    examples: [],
  }));
}

function policyFindings({ policy, scope }: Audited): readonly AuditFinding[] {
  const findings: AuditFinding[] = [];
  for (const { resource, providers, total, violations, isComplete, isKnown, isFromConfiguration } of policy?.rules ??
    []) {
    const origin = isFromConfiguration && { isFromConfiguration };
    if (violations !== 0) {
      const facts = { providers: providers.join(', '), ...origin };
      findings.push({ code: 'policyViolated', severity: 'critical', resource, count: violations, facts, examples: [] });
    }
    // If objects can be anywhere, other findings say so.
    if (!isComplete && (!isKnown || scope.isComplete)) {
      const facts = { isKnown, isFound: total > 0, ...origin };
      findings.push({ code: 'policyNotChecked', severity: 'warning', resource, facts, examples: [] });
    }
  }
  return findings;
}

function plaintextObjects({ tallies }: Audited): readonly AuditFinding[] {
  return tallies.flatMap(tally => {
    const severity = ratePlaintext(tally);
    const nextWrite = nextWriteOf(tally.keys);
    return findingFrom(tally, 'plaintext', { code: 'plaintextObjects', severity, facts: { nextWrite } });
  });
}

function ratePlaintext(tally: ResourceTally): AuditSeverity {
  if (isSecret(tally)) {
    return 'critical';
  }
  const isMeantEncrypted = tally.keys !== undefined && !tally.keys.writesPlain;
  return isMeantEncrypted ? 'warning' : 'notice';
}

function nextWriteOf(keys: ResourceTally['keys']): string {
  if (keys === undefined) {
    return 'unknown';
  }
  if (!keys.isCovered) {
    return 'notCovered';
  }
  return keys.writesPlain ? 'plaintext' : 'encrypted';
}

function earlierPlaintext({ earlier }: Audited): readonly AuditFinding[] {
  return (earlier?.resources ?? []).map(({ resource, revisions, freed }) => ({
    code: 'earlierPlaintext',
    severity: 'warning',
    resource,
    count: revisions + freed,
    facts: {
      freed,
      revision: String(earlier?.revision ?? ''),
      isFile: earlier?.includesFreePages === true && !earlier.isFreshCopy,
    },
    examples: [],
  }));
}

/** The API of a live cluster gives no access to data that remains in its files. */
function notChecked({ earlier, logged }: Audited): readonly AuditFinding[] {
  if (earlier?.isFreshCopy) {
    const facts = { hasLog: logged !== undefined };
    return [{ code: 'otherFilesNotChecked', severity: 'notice', facts, examples: [] }];
  }
  return earlier?.includesFreePages === false ? [{ code: 'filesNotChecked', severity: 'notice', examples: [] }] : [];
}

function loggedPlaintext({ logged }: Audited): readonly AuditFinding[] {
  return (logged?.resources ?? []).map(({ resource, count }) => ({
    code: 'loggedPlaintext',
    severity: 'warning',
    resource,
    count,
    examples: [],
  }));
}

const unreadableReasons = Object.keys(unreadableEvidence) as readonly UnreadableReason[];

function unreadableObjects({ tallies }: Audited): readonly AuditFinding[] {
  return tallies.flatMap(tally =>
    unreadableReasons.flatMap(reason =>
      findingFrom(tally, reason, { code: 'unreadableObjects', severity: 'critical', facts: { reason } }),
    ),
  );
}

function staleObjects({ tallies }: Audited): readonly AuditFinding[] {
  return tallies.flatMap(tally => findingFrom(tally, 'stale', { code: 'staleObjects', severity: 'warning' }));
}

function becomePlaintext({ tallies }: Audited): readonly AuditFinding[] {
  return tallies
    .filter(({ keys }) => keys?.writesPlain)
    .flatMap((tally): readonly AuditFinding[] => {
      const encrypted = tally.tallies().filter(({ candidates }) => candidates.length > 0);
      const count = encrypted.reduce((sum, each) => sum + each.count - each.unreadable, 0);
      return count === 0
        ? []
        : [{ code: 'becomePlaintext', severity: 'warning', resource: tally.name, count, examples: [] }];
    });
}

function earlierKeyIds({ tallies }: Audited): readonly AuditFinding[] {
  return tallies.flatMap(tally => {
    const plugin = tally
      .tallies()
      .find(({ currentKeyId, candidates }) => currentKeyId !== undefined && candidates.some(({ isFirst }) => isFirst));
    const facts = { keyId: plugin?.currentKeyId ?? '' };
    const findings = findingFrom(tally, 'earlierKeyId', { code: 'earlierKeyId', severity: 'warning', facts });
    return findings.map(finding => ({ ...finding, ...plugin?.names }));
  });
}

function unknownProviders({ tallies }: Audited): readonly AuditFinding[] {
  return tallies.flatMap(tally =>
    findingFrom(tally, 'unknownProvider', { code: 'unknownProvider', severity: 'warning' }),
  );
}

/** Reports keys that are named in values but missing from the configuration for their resource. */
function missingKeys({ tallies }: Audited): readonly AuditFinding[] {
  return tallies.flatMap(tally =>
    tally
      .tallies()
      .filter(({ names, candidates }) => tally.keys?.isCovered && names.keyName && candidates.length === 0)
      .map(
        ({ names, count }): AuditFinding => ({
          code: 'missingKey',
          severity: 'critical',
          resource: tally.name,
          ...names,
          count,
          examples: [],
        }),
      ),
  );
}

function identityFirst({ configuration }: Audited): readonly AuditFinding[] {
  const named = new Set((configuration?.entries ?? []).flatMap(({ resources }) => resources));
  return [...named]
    .filter(
      // If several entries name a resource, the providers of the first entry are tried first.
      resource =>
        configuration && providersOf(configuration, groupResourceFrom(resource))?.providers[0]?.kind === 'identity',
    )
    .map(resource => ({
      code: 'identityFirst',
      severity: secretResources.some(secret => covers(resource, secret)) ? 'critical' : 'warning',
      resource,
      examples: [],
    }));
}

/** Reports uncovered secrets even if there are none yet, other sensitive resources only if they exist. */
function notCovered({ configuration, tallies }: Audited): readonly AuditFinding[] {
  if (!configuration) {
    return [];
  }
  return [...secretResources, ...sensitiveResources].flatMap((resource): readonly AuditFinding[] => {
    const count = tallies.find(({ name }) => name === resource)?.total ?? 0;
    const isCovered = providersOf(configuration, groupResourceFrom(resource)) !== undefined;
    const severity = secretResources.includes(resource) ? 'critical' : 'notice';
    const matters = count > 0 || resource === 'secrets';
    return isCovered || !matters ? [] : [{ code: 'notCovered', severity, resource, count, examples: [] }];
  });
}

/**
 * Reports keys that no object uses, except the first key of each entry, which encrypts new writes. Keys of different
 * entries are distinct even if they have the same name.
 */
function unusedKeys({ configuration, tallies, scope, omitsSecrets }: Audited): readonly AuditFinding[] {
  const used = new Set(
    tallies.flatMap(tally => tally.tallies().flatMap(({ candidates }) => candidates.map(candidateId))),
  );
  return (configuration?.entries ?? []).flatMap(({ resources, providers }) => {
    const isProven = resources.every(
      resource => wasFullyAudited(resource, scope) && !(omitsSecrets && covers(resource, 'secrets')),
    );
    return providers
      .flatMap((provider, place) => (place === 0 ? keysOf(provider).slice(1) : keysOf(provider)))
      .filter(({ id }) => !used.has(id))
      .map(
        ({ provider, version, keyName }): AuditFinding => ({
          code: 'unusedKey',
          severity: 'notice',
          resource: resources.join(', '),
          provider,
          version,
          keyName,
          facts: { isProven },
          examples: [],
        }),
      );
  });
}

function severalKeyIds({ tallies }: Audited): readonly AuditFinding[] {
  return tallies.flatMap(tally =>
    tally.tallies().flatMap(({ names, keyIds, currentKeyId }): readonly AuditFinding[] => {
      const all = keyIds.values();
      if (all.length < 2 || currentKeyId !== undefined) {
        return [];
      }
      const newest = all.reduce((a, b) => (b.newestModRevision > a.newestModRevision ? b : a));
      const count = all.reduce((sum, each) => sum + (each === newest ? 0 : each.count), 0);
      const facts = { keyIds: all.length, newest: newest.keyId };
      return [
        { code: 'severalKeyIds', severity: 'notice', resource: tally.name, ...names, count, facts, examples: [] },
      ];
    }),
  );
}

interface UsedKey {
  readonly provider: string;
  readonly version: string;
  readonly keyName: string;
  /** Known only if there is a configuration. */
  readonly bits?: number;
  readonly count: number;
}

/** Checks every key in the configuration or, without one, every key that is named in values. */
function weakChoices({ configuration, tallies }: Audited): readonly AuditFinding[] {
  const classes = tallies.flatMap(tally => tally.tallies());
  const keys = configuration ? configuredKeys(configuration, classes) : namedKeys(classes);
  return keys.flatMap(({ provider, version, keyName, bits, count }) => {
    const about = { provider, version, keyName, count, examples: [] };
    const findings: AuditFinding[] = [];
    const { weakness, maxWrites } = findLocalProvider(provider) ?? {};
    if (count === 0) {
      // The weakness does not affect any object yet.
    } else if (weakness) {
      // The number of objects is a lower bound for the number of writes, which is unknown.
      const severity = maxWrites !== undefined && count >= maxWrites ? 'warning' : 'notice';
      const facts = maxWrites !== undefined && { facts: { maxWrites } };
      findings.push({ code: weakness, severity, ...about, ...facts });
    } else if (provider === 'kms' && version === 'v1') {
      findings.push({ code: 'kmsV1', severity: 'warning', ...about });
    }
    if (bits !== undefined && bits < wantedBits) {
      findings.push({ code: 'shortKey', severity: 'notice', ...about, facts: { bits } });
    }
    return findings;
  });
}

function configuredKeys({ entries }: EncryptionConfiguration, classes: readonly ClassTally[]): readonly UsedKey[] {
  const counts = new Map<unknown, number>();
  for (const { candidates, count } of classes) {
    for (const candidate of candidates) {
      const id = candidateId(candidate);
      counts.set(id, (counts.get(id) ?? 0) + count);
    }
  }
  const keys = new Map<string, UsedKey>();
  for (const { id, ...key } of entries.flatMap(({ providers }) => providers.flatMap(keysOf))) {
    // A key that several entries use results in one finding.
    const name = `${key.provider} ${key.version} ${key.keyName} ${key.bits}`;
    const count = (keys.get(name)?.count ?? 0) + (counts.get(id) ?? 0);
    keys.set(name, { ...key, count });
  }
  return [...keys.values()];
}

function namedKeys(classes: readonly ClassTally[]): readonly UsedKey[] {
  const keys = new Map<string, UsedKey>();
  for (const { names, count } of classes) {
    const { provider, version, keyName } = names;
    if (version !== undefined && keyName !== undefined) {
      const name = `${provider} ${version} ${keyName}`;
      keys.set(name, { provider, version, keyName, count: count + (keys.get(name)?.count ?? 0) });
    }
  }
  return [...keys.values()];
}

interface ConfiguredKey extends Omit<UsedKey, 'count'> {
  readonly id: unknown;
}

function keysOf(provider: EncryptionProvider): readonly ConfiguredKey[] {
  if (isLocalProvider(provider)) {
    return provider.keys.map(key => ({
      provider: provider.kind,
      version: 'v1',
      keyName: key.name,
      bits: key.strength,
      id: key,
    }));
  }
  return provider.kind === 'kms'
    ? [{ provider: 'kms', version: provider.version, keyName: provider.name, id: provider }]
    : [];
}

function findingFrom(
  tally: ResourceTally,
  kind: ExampleKind,
  finding: Pick<AuditFinding, 'code' | 'severity' | 'facts'>,
): readonly AuditFinding[] {
  const count = tally.counts.get(kind) ?? 0;
  const examples = tally.examples.get(kind) ?? [];
  return count === 0 ? [] : [{ ...finding, resource: tally.name, count, examples }];
}

function isSecret({ resource }: ResourceTally): boolean {
  return resource !== undefined && secretResources.includes(groupResourceText(resource));
}

function covers(named: string, resource: string): boolean {
  const { resource: name, group } = groupResourceFrom(named);
  const wanted = groupResourceFrom(resource);
  return named === resource || (name === '*' && (group === '*' || group === wanted.group));
}
