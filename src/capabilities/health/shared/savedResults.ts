import { count, flag, list, oneOf, optional, record, type ShapeType, text } from '#core/base/shape';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import type { AuditFigure } from '../../encryption/audit/auditView';

const subjects = ['backup', 'backupCheck', 'encryption', 'etcdUpgrade', 'kubernetesUpgrade', 'leftovers'] as const;
export type SavedSubject = (typeof subjects)[number];

/** The maximum number of results of all connections. The oldest is dropped first. */
const maxKept = 500;
/** The maximum length of a saved text, in characters. */
const maxText = 500;

/** Clusters have about a hundred resources. */
const maxFigures = 500;
const maxRegistries = 100;

function digits(value: unknown): value is string {
  return typeof value === 'string' && /^\d{1,19}$/.test(value);
}

function isFigure(value: unknown): value is AuditFigure {
  return Array.isArray(value) && typeof value[0] === 'string' && typeof value[1] === 'string' && count(value[2]);
}

export const storedResult = record({
  connection: text(100_000),
  subject: oneOf(...subjects),
  level: oneOf('good', 'information', 'warning', 'bad'),
  sentence: text(maxText),
  /** The sentence in a few words. */
  summary: optional(text(maxText)),
  /** Only for an audit: see `SavedVerdict`. */
  revision: optional(digits),
  plaintextSecrets: optional(count),
  registries: optional(list(text(), maxRegistries)),
  otherProblems: optional(text(maxText)),
  figures: optional(list(isFigure, maxFigures)),
  configurationDigest: optional(text(maxText)),
  /** True if a newer reading has shown that it no longer applies. */
  isOutdated: optional(flag),
  /** Milliseconds since 1970. */
  at: count,
});
export type StoredResult = ShapeType<typeof storedResult>;

/**
 * The saved verdict of a backup, or of a check that is too expensive to repeat automatically. It never contains a
 * value.
 */
export type SavedCheck = Omit<StoredResult, 'connection' | 'subject'>;
export type ResultsOfCluster = { readonly [Subject in SavedSubject]?: SavedCheck };

type Place = Pick<ConnectionConfiguration, 'id' | 'endpoints'>;

/** Returns the results of a connection. It has none after its endpoints have changed. */
export function resultsOf(stored: readonly StoredResult[], place: Place): ResultsOfCluster {
  const own = stored.filter(({ connection }) => connection === storageNameOf(place));
  return Object.fromEntries(own.map(result => [result.subject, result]));
}

/** Returns the saved results with a new one, which replaces the earlier result of its connection and subject. */
export function withResult(
  stored: readonly StoredResult[],
  place: Place,
  subject: SavedSubject,
  result: SavedCheck,
): readonly StoredResult[] {
  const { level, sentence, summary, at, revision, plaintextSecrets, configurationDigest, isOutdated } = result;
  const connection = storageNameOf(place);
  const others = stored.filter(other => other.connection !== connection || other.subject !== subject);
  const texts = { sentence: sentence.slice(0, maxText), ...(summary && { summary: summary.slice(0, maxText) }) };
  const ofAudit = {
    revision,
    plaintextSecrets,
    registries: result.registries?.slice(0, maxRegistries),
    otherProblems: result.otherProblems?.slice(0, maxText),
    figures: result.figures?.slice(0, maxFigures),
    configurationDigest,
    isOutdated,
  };
  return [{ connection, subject, level, at, ...texts, ...ofAudit }, ...others].slice(0, maxKept);
}

export function storageNameOf({ id, endpoints }: Place): string {
  return [id, ...endpoints].join(' ');
}
