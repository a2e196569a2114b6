/** What is kept of an audit, and how its page shows that the Secrets have changed since. */

import * as l10n from '@vscode/l10n';
import { startsWithBytes, textFromBytes } from '#core/base/bytes';
import { presentItems } from '#core/base/collections';
import { shortenedKey } from '#report/keyInput';
import { andMore, firstNames, numberText } from '#report/messageText';
import type { ReportSection, ReportView } from '#report/reportView';
import { unconfirmed, type Verdict } from '#report/verdict';
import { findAuditChange } from '../shared/auditChange';
import type { SecretsReading } from '../shared/secretsReading';
import { countText, plaintext, resourceText } from './atRestState';
import type { CheckedAudit } from './auditCapability';
import { figuresOf } from './auditDocument';
import { type AuditButton, resourceBars } from './auditTabView';
import { describePlaintext } from './auditVerdict';
import type { SavedVerdict, Segment } from './auditView';

type View = ReportView<AuditButton>;

const maxNamedResources = 3;
const maxNamedSecrets = 10;

/** @param verdict That of the answer, which knows the gaps of the source. */
export function summarizeAudit(audit: CheckedAudit, { level, sentence }: Verdict): SavedVerdict {
  const { report, record, view, plaintextSecrets } = audit;
  const others = report.findings.flatMap(({ resource = 'secrets', severity }) =>
    resource !== 'secrets' && (severity === 'critical' || severity === 'warning') ? [resource] : [],
  );
  return {
    level,
    sentence,
    summary: view.verdict.summary,
    at: record.startedAt.getTime(),
    revision: String(report.revision),
    plaintextSecrets: plaintextSecrets?.length,
    registries: listRegistries(audit),
    otherProblems: firstNames([...new Set(others)], maxNamedResources, resourceText) || undefined,
    figures: figuresOf(report),
    configurationDigest: record.configuration?.digest,
  };
}

/** Returns undefined if the audit has not included the Secrets. */
export function readingOfAudit(audit: CheckedAudit): SecretsReading | undefined {
  const { report, record, plaintextSecrets } = audit;
  const count = report.resources.find(({ resource }) => resource === 'secrets')?.total ?? 0;
  return (
    plaintextSecrets && {
      source: 'audit',
      revision: report.revision,
      at: record.startedAt.getTime(),
      isLive: false,
      registries: listRegistries(audit),
      count,
      sampled: count,
      plaintext: plaintextSecrets.length,
      plaintextKeys: plaintextSecrets,
    }
  );
}

/** Returns the prefixes of the API servers in which an audit has read Secrets. */
function listRegistries({ record, rows }: CheckedAudit): readonly string[] {
  const secrets = rows.filter(({ resource }) => resource === 'secrets');
  const used = record.prefixes.filter(prefix => secrets.some(({ key }) => startsWithBytes(key, prefix)));
  // For a wildcard, the prefix is that of the whole API server.
  return used.flatMap(prefix => textFromBytes(prefix)?.replace(/\/(secrets\/)?$/, '') ?? []);
}

/**
 * Returns the page of an audit with what is known about the Secrets now.
 * @param reading Undefined if the Secrets have not been read on this connection.
 * @param audit Undefined for the page of an earlier window.
 */
export function withCurrentSecrets(
  view: View,
  saved: SavedVerdict,
  reading: SecretsReading | undefined,
  audit: CheckedAudit | undefined,
): View {
  const notice = [l10n.t('The Secrets have changed since this audit. Refresh to audit them again.')];
  if (!reading || reading.source === 'audit') {
    return saved.isOutdated ? { ...view, verdict: unconfirmed(view.verdict), notice } : view;
  }
  // The Secrets can look as they did at the audit again, while the history keeps what was written in between.
  const found = findAuditChange(saved, reading);
  const change = saved.isOutdated && reading.plaintext === 0 ? 'verdict' : found;
  if (change === 'none') {
    return view;
  }
  const secrets = countText(reading.count, 'secrets');
  if (change === 'written' && reading.plaintext === 0) {
    const text = l10n.t(
      'Secrets have changed since this audit. The cluster now has {secrets}, none in plaintext. Refresh to audit them all.',
      { secrets },
    );
    return { ...view, verdict: unconfirmed(view.verdict), notice: reading.sampled < reading.count ? notice : [text] };
  }
  const isReplaced = change === 'verdict';
  const sections = view.sections.flatMap(section => {
    if (section.shares || (isReplaced && section.list)) {
      return [];
    }
    return isReplaced && !section.isFolded
      ? [{ ...section, title: l10n.t('Findings of the Last Audit'), isFolded: true }]
      : [section];
  });
  const others = audit?.view.resources.filter(({ name }) => name !== 'secrets') ?? [];
  return {
    ...view,
    verdict: judgeReading(reading, saved),
    verdictActions: [],
    notice,
    sections: presentItems([
      ...resourceBars({ resources: [{ name: 'secrets', segments: listSegments(reading) }, ...others] }),
      listNewPlaintext(reading, audit),
      ...sections,
    ]),
  };
}

function judgeReading(reading: SecretsReading, { level, otherProblems }: SavedVerdict): Verdict {
  const { count, sampled } = reading;
  const detail = presentItems([
    sampled < count && l10n.t('{0} Secrets were not read.', numberText(count - sampled)),
    reading.plaintext === 0 && l10n.t('Older revisions can still be in plaintext: only a new audit reads them.'),
    otherProblems !== undefined && describeOtherProblems(otherProblems),
  ]).join(' ');
  if (reading.plaintext > 0) {
    return { level: 'bad', sentence: describePlaintext(reading.plaintext, count, 'secrets'), detail };
  }
  const sentence =
    sampled < count
      ? l10n.t('No plaintext was found in the Secrets that were read.')
      : l10n.t('No Secret is in plaintext now.');
  return unconfirmed({
    level: otherProblems !== undefined && level !== 'good' ? level : 'information',
    sentence,
    detail,
  });
}

/** @param resources See `SavedVerdict.otherProblems`. */
export function describeOtherProblems(resources: string): string {
  return l10n.t('The last audit has found problems with {resources}.', { resources });
}

function listSegments({ byEncryption, plaintext: plain, sampled }: SecretsReading): readonly Segment[] {
  const labels = byEncryption ?? new Map([['', sampled - plain]]);
  const encrypted = [...labels].filter(([label]) => label !== plaintext);
  const segments: readonly Segment[] = [
    { label: '', provider: plaintext, state: 'plaintext', count: plain },
    ...encrypted.map(([label, count]): Segment => ({ label, provider: '', state: 'labelled', count })),
  ];
  return segments.filter(({ count }) => count > 0);
}

function listNewPlaintext(reading: SecretsReading, audit: CheckedAudit | undefined): ReportSection | undefined {
  const audited = new Set(audit?.plaintextSecrets);
  const keys = (reading.plaintextKeys ?? []).filter(key => !audited.has(key));
  if (!audit || keys.length === 0) {
    return undefined;
  }
  const named = keys.slice(0, maxNamedSecrets).map(key => [{ code: shortenedKey(Buffer.from(key, 'latin1')) }]);
  return {
    title: l10n.t('In Plaintext Since the Audit'),
    items: [...named, ...andMore(keys.length - named.length).map(text => [text])],
  };
}
