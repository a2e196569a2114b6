import type { AnyCapability } from '#capabilities/capability';
import type { ChangeControl, ChangeOutcome, ClusterChange } from '#capabilities/clusterChange';
import { interruptedProgress } from '#capabilities/keys/interruptedProgress';
import { shellWord } from '#core/base/shellQuoting';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { interruptedChanges } from '#core/writes/changeJournal';
import { shortened, textLanguage } from '#report/messageText';
import { dateTimeText } from '#report/timeText';
import { levelSymbols } from '#report/verdictLevels';
import { jsonText } from '#report/writers/dataFormats';
import { markdownOfReport } from '#report/writers/reportMarkdown';
import { terminalText, textOfReport, textOfSection } from '#report/writers/reportText';
import { grantWriter } from '#sources/protection/admitChange';
import { exitCodes, type Session } from './session';
import { readEntries } from './sourceOptions';

const repeatAdvice = 'To finish the change, repeat its command. That is safe: it skips what is done.';

interface Answers {
  readonly output: string;
  readonly yes?: boolean;
  readonly all?: unknown;
}

/** Prints the consequences of a change, and makes it if the options confirm it. Returns the exit code. */
export async function applyChange(
  capability: AnyCapability,
  change: ClusterChange,
  { signal, progress, warn }: ChangeControl,
  { output, yes, all }: Answers,
  session: Session,
): Promise<number> {
  const { terminal, options, isJson } = session;
  const { mustType, apply } = change;
  const report = capability.report(change);
  const isRefused = !apply && report.verdict.level === 'bad';
  if (!isJson) {
    await terminal.print(
      output === 'markdown'
        ? markdownOfReport(report)
        : textOfReport(report, { ...terminal.text, showsAll: all === true }),
    );
  }
  const isConfirmed = yes && (mustType === undefined || options.confirm?.includes(mustType));
  let outcome: ChangeOutcome | undefined;
  if (terminal.failure) {
    terminal.warn('Nothing was changed.');
    return exitCodes.error;
  }
  if (apply && isConfirmed && !options.dryRun) {
    session.isChanging = true;
    const request = { readEntries: () => readEntries(options), isConfirmedForProduction: mustType !== undefined };
    outcome = await apply({ signal, progress, warn, writer: cluster => grantWriter(cluster, request) });
  }
  if (isJson) {
    await terminal.write(formatChangeAsJson(change, isRefused, outcome));
  }
  if (outcome) {
    return reportOutcome(outcome, session);
  }
  if (!apply) {
    return isRefused ? exitCodes.error : exitCodes.good;
  }
  const confirmation = mustType === undefined ? '' : ` --confirm=${shellWord(mustType)}`;
  const how = options.dryRun ? 'without --dry-run, and with' : 'with';
  terminal.warn(`\nNothing was changed. To make this change, run the command ${how}: --yes${confirmation}`);
  return options.dryRun ? exitCodes.good : exitCodes.error;
}

function formatChangeAsJson(
  { question, consequences, effects = [], mustType }: ClusterChange,
  isRefused: boolean,
  outcome: ChangeOutcome | undefined,
): string {
  const { level = 'information', sentence, note } = outcome ?? {};
  const notes = consequences
    .flatMap(section => textOfSection({ ...section, title: '' }))
    .flatMap(line => line.replace(/^\s*(- )?/, '') || []);
  return jsonText({
    question,
    consequences: effects,
    notes,
    mustType,
    isRefused,
    outcome: outcome ? { level, sentence, note } : null,
  });
}

/** Returns the exit code. */
async function reportOutcome(
  { level = 'information', sentence, note, resume }: ChangeOutcome,
  session: Session,
): Promise<number> {
  const { terminal, isJson } = session;
  const message = [sentence, note].join(' ').trim();
  if (!isJson) {
    await terminal.print(terminalText(`\n${levelSymbols[level]} ${message}\n`));
  }
  if (terminal.failure) {
    terminal.warn(message);
  }
  if (resume) {
    terminal.warn(repeatAdvice);
  }
  if (level === 'good') {
    return exitCodes.good;
  }
  if (session.signal.aborted) {
    return exitCodes.interrupted;
  }
  return level === 'bad' ? exitCodes.error : exitCodes.failed;
}

/**
 * Says which changes of this cluster a killed run has left incomplete.
 * @param isPreview True to say it again before the next real change.
 */
export async function reportInterrupted(store: EtcdReader, { terminal }: Session, isPreview: boolean): Promise<void> {
  for await (const change of interruptedChanges(store, ({ isRepeatable }) => isRepeatable === true)) {
    const progress = await interruptedProgress(store, change);
    if (progress !== undefined) {
      const began = dateTimeText(change.startedAt, textLanguage);
      terminal.warn(
        `${shortened(change.task)} was interrupted in an earlier run, which began at ${began}. ${progress} ${repeatAdvice}`,
      );
    }
    if (!(isPreview && progress !== undefined)) {
      await change.remove();
    }
  }
}
