import { stripVTControlCharacters } from 'node:util';
import type { AnyCapability } from '#capabilities/capability';
import type { ChangeControl, ChangeOutcome, ClusterChange } from '#capabilities/clusterChange';
import { interruptedProgress } from '#capabilities/keys/interruptedProgress';
import { asSavedPlan, atomicChange } from '#capabilities/keys/plans/atomicChange';
import { planOf } from '#capabilities/keys/plans/keyPlan';
import { savePlan } from '#capabilities/keys/plans/savePlan';
import { writableCluster } from '#capabilities/keys/shared/changedCluster';
import type { OutputFile } from '#capabilities/outputFile';
import type { ClusterSource, Source } from '#capabilities/source';
import { presentItems } from '#core/base/collections';
import { shellWord } from '#core/base/shellQuoting';
import type { EtcdReader } from '#core/etcd/etcdReader';
import { interruptedChanges } from '#core/writes/changeJournal';
import { formatRevisions } from '#core/writes/revisionList';
import { shortened, textLanguage } from '#report/messageText';
import type { AnyReport, Prose, ReportSection } from '#report/reportView';
import { dateTimeText } from '#report/timeText';
import { levelSymbols } from '#report/verdictLevels';
import { jsonText } from '#report/writers/dataFormats';
import { terminalText, textOfSection } from '#report/writers/reportText';
import { grantWriter } from '#sources/protection/admitChange';
import { planData, printPlan } from './printPlan';
import { commandOnSameCluster } from './sameCluster';
import { exitCodes, type Session } from './session';
import { readEntries } from './sourceOptions';
import { UsageError } from './terminal';

const repeatAdvice = 'To finish the change, repeat its command. That is safe: it skips what is done.';

interface Answers {
  readonly output: string;
  readonly yes?: boolean;
  readonly all?: unknown;
  readonly atomic?: boolean;
  readonly includeSecrets?: boolean;
  /** The file of `--save-plan`. */
  readonly planFile?: OutputFile | undefined;
  /** What the command has opened. */
  readonly source: Source;
  /** Prints the keys of the change as they were at a revision. */
  readonly printPrevious?: ((revision: bigint) => Promise<void>) | undefined;
}

/** Makes a change if the options or the person at the terminal confirm it. Returns the exit code. */
export async function applyChange(
  capability: AnyCapability,
  planned: ClusterChange,
  { signal, progress, warn }: ChangeControl,
  answers: Answers,
  session: Session,
): Promise<number> {
  const { terminal, options, isJson } = session;
  const change = answers.atomic ? await atomicChange(planned, { signal }) : planned;
  const { mustType, apply } = change;
  const report = capability.report(change);
  const isRefused = !apply && report.verdict.level === 'bad';
  if (answers.planFile && !isRefused) {
    return saveInTerminal(change, report, { ...answers, planFile: answers.planFile }, session);
  }
  const approval = await obtainApproval(change, report, answers, session);
  let outcome: ChangeOutcome | undefined;
  if (terminal.failure) {
    terminal.warn('Nothing was changed.');
    return exitCodes.error;
  }
  // With --yes, nobody reviews the rows, which can be a million.
  const rows = isJson && (approval !== 'given' || answers.all) ? await planData(change, session.signal) : undefined;
  if (apply && approval === 'given') {
    session.isChanging = true;
    const request = { readEntries: () => readEntries(options), isConfirmedForProduction: mustType !== undefined };
    outcome = await apply({ signal, progress, warn, writer: cluster => grantWriter(cluster, request) });
  }
  if (isJson) {
    await terminal.write(formatChangeAsJson(change, { isRefused, rows, outcome }));
  }
  if (outcome) {
    const code = await reportOutcome(outcome, isSimple(change), session);
    const revisions = formatRevisions(outcome.revisions ?? []);
    if (revisions !== '' && ((change.plan?.count ?? 0) > 1 || !isSimple(change)) && !isJson) {
      terminal.warn(`To take this back: ${commandOnSameCluster(`revert ${revisions}`, session)}`);
    }
    if (outcome.undo) {
      await answers.printPrevious?.(outcome.undo.revision - 1n);
    }
    return code;
  }
  if (!apply) {
    const ofRefusal = change.isUnmet ? exitCodes.failed : exitCodes.error;
    return isRefused ? ofRefusal : exitCodes.good;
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

/** Prints a plan, and writes it to its file. One without rows replaces an earlier plan too. Returns the exit code. */
async function saveInTerminal(
  change: ClusterChange,
  report: AnyReport,
  answers: Answers & { readonly planFile: OutputFile },
  session: Session,
): Promise<number> {
  const { terminal, options, isJson, signal } = session;
  const { planFile, source, atomic: isAtomic = false, includeSecrets = false } = answers;
  const plan = change.apply ? change.plan : planOf(await writableCluster(source as ClusterSource, { signal }), []);
  if (!plan || plan.inexactReason) {
    throw new UsageError(`This change cannot be saved as a plan. ${plan?.inexactReason ?? ''}`.trim());
  }
  if (!options.dryRun) {
    await savePlan(plan, planFile, { title: change.question, isAtomic, includeSecrets, signal });
  }
  const saved = { ...change, plan: await asSavedPlan(plan, { signal }) };
  if (isJson) {
    await terminal.write(formatChangeAsJson(saved, { isRefused: false, rows: await planData(saved, signal) }));
  } else {
    await printPlan(saved, withoutQuestion(report), answers, session, text => terminal.print(text));
  }
  const command = commandOnSameCluster(`apply ${shellWord(planFile.path)}`, session);
  terminal.warn(
    options.dryRun
      ? '\nNo plan was saved, because of --dry-run.'
      : `\nNothing was changed. To apply the plan: ${command}`,
  );
  return change.omissions?.length ? exitCodes.failed : exitCodes.good;
}

/** Prints what must be read before a change, and asks if that is necessary and possible. */
async function obtainApproval(
  change: ClusterChange,
  report: AnyReport,
  answers: Answers,
  session: Session,
): Promise<'given' | 'declined' | 'missing'> {
  const { output, yes } = answers;
  const { terminal, options, isJson, signal } = session;
  const { mustType, apply } = change;
  const lacksText = mustType !== undefined && !options.confirm?.includes(mustType);
  const isPossible = apply !== undefined && !options.dryRun;
  const isGiven = isPossible && yes === true && !lacksText;
  // `--yes` says that nobody is there to answer, as in a script that runs with a terminal.
  const asks = isPossible && !yes && terminal.canAsk;
  if (isGiven && isSimple(change) && output === 'table' && !answers.all) {
    listWarnings(change).forEach(terminal.warn);
  } else if (!isJson && (!asks || process.stdout.isTTY)) {
    // A plan that is asked about goes where the person sees it, and not into `id=$(etcdscope lease grant 60)`.
    const isPlain = isGiven && output !== 'markdown';
    await printPlan(change, isPlain ? withoutQuestion(report) : report, answers, session, text => terminal.print(text));
  }
  if (!asks || terminal.failure) {
    return isGiven ? 'given' : 'missing';
  }
  const isPlanOnScreen = !isJson && process.stdout.isTTY;
  let text = '';
  if (isPlanOnScreen) {
    await terminal.print('\n');
  } else {
    const collect = async (part: string) => {
      text += stripVTControlCharacters(part);
    };
    await printPlan(change, report, { ...answers, output: 'table' }, session, collect);
  }
  const paragraphs = isPlanOnScreen ? [] : [text.trimEnd()];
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
  {
    isRefused,
    rows,
    outcome,
  }: { readonly isRefused: boolean; readonly rows: object | undefined; readonly outcome?: ChangeOutcome },
): string {
  const { level = 'information', sentence, note, lease, undo, revisions } = outcome ?? {};
  const written = formatRevisions(revisions ?? []) || undefined;
  return jsonText({
    question,
    consequences: effects,
    plan: rows,
    notes: listLines(consequences),
    mustType,
    isRefused,
    outcome: outcome ? { level, sentence, note, lease, revision: undo?.revision, revisions: written } : null,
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
