import type { AnyCapability } from '#capabilities/capability';
import type { ChangeControl, ChangeOutcome, ClusterChange } from '#capabilities/clusterChange';
import { interruptedProgress } from '#capabilities/keys/interruptedProgress';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { interruptedChanges } from '#core/writes/changeJournal';
import { shortened, textLanguage } from '#report/messageText';
import type { AnyReport, Prose, ReportSection } from '#report/reportView';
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
  /** Prints the keys of the change as they were at a revision. */
  readonly printPrevious?: ((revision: bigint) => Promise<void>) | undefined;
}

/** Makes a change if the options or the person at the terminal confirm it. Returns the exit code. */
export async function applyChange(
  capability: AnyCapability,
  change: ClusterChange,
  { signal, progress, warn }: ChangeControl,
  answers: Answers,
  session: Session,
): Promise<number> {
  const { terminal, options, isJson } = session;
  const { mustType, apply } = change;
  const report = capability.report(change);
  const isRefused = !apply && report.verdict.level === 'bad';
  const approval = await obtainApproval(change, report, answers, session);
  let outcome: ChangeOutcome | undefined;
  if (terminal.failure) {
    terminal.warn('Nothing was changed.');
    return exitCodes.error;
  }
  if (apply && approval === 'given') {
    session.isChanging = true;
    const request = { readEntries: () => readEntries(options), isConfirmedForProduction: mustType !== undefined };
    outcome = await apply({ signal, progress, warn, writer: cluster => grantWriter(cluster, request) });
  }
  if (isJson) {
    await terminal.write(formatChangeAsJson(change, isRefused, outcome));
  }
  if (outcome) {
    const code = await reportOutcome(outcome, isSimple(change), session);
    if (outcome.undo) {
      await answers.printPrevious?.(outcome.undo.revision - 1n);
    }
    return code;
  }
  if (!apply) {
    return isRefused ? exitCodes.error : exitCodes.good;
  }
  if (approval === 'declined') {
    terminal.warn('Nothing was changed.');
    return exitCodes.error;
  }
  const confirmation = mustType === undefined ? '' : ` --confirm=${shellWord(mustType)}`;
  const added = session.hasRest ? 'with this before the --' : 'with';
  const how = options.dryRun ? `without --dry-run, and ${added}` : added;
  terminal.warn(`\nNothing was changed. To make this change, run the command ${how}: --yes${confirmation}`);
  return options.dryRun ? exitCodes.good : exitCodes.error;
}

/** Prints what must be read before a change, and asks if that is necessary and possible. */
async function obtainApproval(
  change: ClusterChange,
  report: AnyReport,
  { output, yes, all }: Answers,
  { terminal, options, isJson, signal }: Session,
): Promise<'given' | 'declined' | 'missing'> {
  const { mustType, apply } = change;
  const lacksText = mustType !== undefined && !options.confirm?.includes(mustType);
  const isPossible = apply !== undefined && !options.dryRun;
  const isGiven = isPossible && yes === true && !lacksText;
  // `--yes` says that nobody is there to answer, as in a script that runs with a terminal.
  const asks = isPossible && !yes && terminal.canAsk;
  const textOptions = { ...terminal.text, showsAll: all === true, keepsColumns: true, hasFacts: false };
  const plan = isGiven ? withoutQuestion(report) : report;

  if (isGiven && isSimple(change) && output === 'table') {
    listWarnings(change).forEach(terminal.warn);
  } else if (!isJson && (!asks || process.stdout.isTTY)) {
    // A plan that is asked about goes where the person sees it, and not into `id=$(etcdscope lease grant 60)`.
    await terminal.print(output === 'markdown' ? markdownOfReport(report) : textOfReport(plan, textOptions));
  }
  if (!asks || terminal.failure) {
    return isGiven ? 'given' : 'missing';
  }
  const isPlanOnScreen = !isJson && process.stdout.isTTY;
  const paragraphs = isPlanOnScreen ? [] : [textOfReport(report, { ...textOptions, hasColors: false }).trimEnd()];
  if (isPlanOnScreen) {
    await terminal.print('\n');
  }
  const isConfirmed = lacksText
    ? await terminal.confirmByTyping(paragraphs, mustType, signal)
    : await terminal.confirm(paragraphs, change.question, signal);
  return isConfirmed ? 'given' : 'declined';
}

/** A plan that is already confirmed must not look as if it waited for an answer. */
function withoutQuestion(report: AnyReport): AnyReport {
  const { verdict } = report;
  return { ...report, verdict: { ...verdict, sentence: `Plan: ${verdict.sentence.replace(/\?$/, '.')}` } };
}

function isSimple({ routineLines, hasHazards }: ClusterChange): boolean {
  return routineLines !== undefined && !hasHazards;
}

function listWarnings({ consequences, override, routineLines }: ClusterChange): readonly string[] {
  const isWarning = ([first]: Prose) => typeof first !== 'string' || !routineLines?.has(first);
  const sections = consequences.map(section => ({ ...section, items: section.items?.filter(isWarning) ?? [] }));
  return presentItems([...listLines(sections), override?.advice]);
}

function listLines(sections: readonly ReportSection[]): readonly string[] {
  return sections
    .flatMap(section => textOfSection({ ...section, title: '' }))
    .flatMap(line => line.replace(/^\s*(- )?/, '') || []);
}

function formatChangeAsJson(
  { question, consequences, effects = [], mustType }: ClusterChange,
  isRefused: boolean,
  outcome: ChangeOutcome | undefined,
): string {
  const { level = 'information', sentence, note, lease, undo } = outcome ?? {};
  return jsonText({
    question,
    consequences: effects,
    notes: listLines(consequences),
    mustType,
    isRefused,
    outcome: outcome ? { level, sentence, note, lease, revision: undo?.revision } : null,
  });
}

/**
 * Returns the exit code.
 * @param isBrief True for a simple change, whose success is one line.
 */
async function reportOutcome(
  { level = 'information', sentence, summary, note, resume }: ChangeOutcome,
  isBrief: boolean,
  session: Session,
): Promise<number> {
  const { terminal, isJson } = session;
  const message = [sentence, note].join(' ').trim();
  if (!isJson && isBrief && level === 'good') {
    await terminal.print(terminalText(`${summary ?? sentence}\n`));
    if (note) {
      terminal.warn(note);
    }
  } else if (!isJson) {
    await terminal.print(terminalText(`${isBrief ? '' : '\n'}${levelSymbols[level]} ${message}\n`));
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
