import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import {
  bySeverity,
  byUrgency,
  type CheckResult,
  type ClusterSummary,
  isAboutAvailability,
  summaryOfCluster,
} from '#capabilities/health/shared/clusterSummary';
import {
  type ResultsOfCluster,
  resultsOf,
  type SavedCheck,
  type SavedSubject,
  withResult,
} from '#capabilities/health/shared/savedResults';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { commands } from '#manifest/commands';
import { type ConnectionConfiguration, isCluster } from '#report/connectionConfiguration';
import { errorSummary } from '#report/errors/errorSentences';
import { ageText, firstTexts, numberText, shortened, textLanguage } from '#report/messageText';
import { timeText } from '#report/timeText';
import { commandLink } from '../dialogs/commandLink';
import { StatusBarEntry } from '../dialogs/dialogs';
import { appendPlainText } from '../dialogs/inertText';
import type { Connection, Connections } from './connection';

export interface ClusterVerdict extends CheckResult {
  /** What was checked, for example "Health". */
  readonly subject: string;
  readonly icon: string;
  /** Milliseconds since 1970. */
  readonly checkedAt: number;
  /** Shows the details. `arguments` must be serializable. */
  readonly command: vscode.Command;
}

/** How a cluster is doing, by its connection and by the checks that were run. */
export interface RankedCluster extends ClusterSummary {
  readonly connection: Connection;
  readonly name: string;
  /** The most severe first. */
  readonly verdicts: readonly ClusterVerdict[];
}

/** To the left of the items for the active document. */
const priority = 90;
/** The maximum number of problems per verdict, and of clusters, in a tooltip. */
const maxNamed = 5;
/** Milliseconds between two updates of the ages in tooltips. */
const ageInterval = 60_000;
/** Its name in the data that VS Code stores between windows. */
const memoryKey = 'keptResults';

/**
 * What checks have found out about the clusters, and one status bar entry for all of them, which names the one that
 * needs somebody first. It never connects.
 */
export class ClusterStatus extends DisposableOwner {
  private readonly changes = this.disposables.add(new Emitter<void>());
  private readonly entry = this.disposables.add(
    new StatusBarEntry('etcdscope.clusters', l10n.t('etcd Clusters'), vscode.StatusBarAlignment.Left, priority),
  );
  /** By connection, then by subject. */
  private readonly verdicts = new Map<string, Map<string, ClusterVerdict>>();

  readonly onDidChange = this.changes.event;

  constructor(
    private readonly connections: Connections,
    private readonly memory?: Pick<vscode.Memento, 'get' | 'update'>,
  ) {
    super();
    const timer = setInterval(() => this.refresh(), ageInterval);
    this.disposables.add({ dispose: () => clearInterval(timer) });
    this.disposables.add(connections.onDidChangeList(() => this.refresh()));
    this.disposables.add(connections.onDidChangeState(() => this.refresh()));
    this.disposables.add(connections.onDidChangeCondition(() => this.refresh()));
  }

  /** All clusters, the most urgent first. */
  get clusters(): readonly RankedCluster[] {
    return byUrgency(this.connections.all.filter(isCluster).map(connection => this.summaryOfCluster(connection)));
  }

  has(connectionId: string, subject: string): boolean {
    return this.verdicts.get(connectionId)?.has(subject) ?? false;
  }

  set(connectionId: string, verdict: ClusterVerdict): void {
    const ofConnection = this.verdicts.get(connectionId) ?? new Map<string, ClusterVerdict>();
    this.verdicts.set(connectionId, ofConnection.set(verdict.subject, verdict));
    this.refresh();
  }

  delete(connectionId: string, subject: string): void {
    this.verdicts.get(connectionId)?.delete(subject);
    this.refresh();
  }

  /** Returns the results for the Overview of a connection, also those of earlier windows. */
  kept(configuration: ConnectionConfiguration): ResultsOfCluster {
    return resultsOf(this.memory?.get(memoryKey), configuration);
  }

  /** Keeps a result for the Overview. `at` is its time in milliseconds since 1970. */
  keep(
    configuration: ConnectionConfiguration,
    subject: SavedSubject,
    result: Omit<SavedCheck, 'at'>,
    at = Date.now(),
  ): void {
    const stored = withResult(this.memory?.get(memoryKey), configuration, subject, { ...result, at });
    // If it cannot be written, the next window says that this was not checked.
    this.memory?.update(memoryKey, stored).then(undefined, () => undefined);
    this.changes.fire();
  }

  private summaryOfCluster(connection: Connection): RankedCluster {
    const { configuration, state, condition } = connection;
    // A later count of the Secrets replaces an audit, see `recountedAudit`.
    const isCurrent = ({ isPartial, checkedAt }: ClusterVerdict) =>
      !isPartial || checkedAt >= (this.kept(configuration).encryption?.at ?? 0);
    const verdicts = bySeverity([...(this.verdicts.get(configuration.id)?.values() ?? [])].filter(isCurrent));
    const outage = condition?.outage ?? condition?.alarm;
    const signs = {
      isClosed: state.kind === 'disconnected',
      outage: outage && errorSummary(outage),
      failure: state.kind === 'failed' ? errorSummary(state.error) : undefined,
      unreachable: condition?.unreachable ?? [],
    };
    return { ...summaryOfCluster(signs, verdicts), connection, name: configuration.name, verdicts };
  }

  private refresh(): void {
    for (const id of [...this.verdicts.keys()].filter(each => !this.connections.find(each))) {
      this.verdicts.delete(id);
    }
    // Files are audited, too.
    const all = this.connections.all.map(connection => this.summaryOfCluster(connection));
    const known = all.filter(
      each => each.verdicts.length > 0 || (isCluster(each.connection) && isAboutAvailability(each)),
    );
    this.show(byUrgency(known));
    this.changes.fire();
  }

  private show(standings: readonly RankedCluster[]): void {
    const [first, ...others] = standings;
    if (!first) {
      this.entry.hide();
      return;
    }
    const { name, summary, urgency, verdicts, connection } = first;
    const [worst] = verdicts;
    const more = others.filter(each => isAboutAvailability(each) || each.urgency === 'findings').length;
    // An audit is not repeated, and a good check only if the user has set an interval.
    const shown = verdicts.filter(each => each === worst || each.problems.length > 0);
    const checkedAt = Math.max(...shown.map(each => each.checkedAt));
    const isOld = !isAboutAvailability(first) && Date.now() - checkedAt > 2 * ageInterval;
    const text = presentItems([
      `${shortened(name)}: ${summary}`,
      (urgency === 'closed' || isOld) && worst && `(${ageText(checkedAt)})`,
      more > 0 && `· ${more === 1 ? l10n.t('1 more connection') : l10n.t('{0} more connections', numberText(more))}`,
    ]).join(' ');
    const overview = {
      command: commands.showOverview,
      title: l10n.t('Open Overview'),
      arguments: [{ connectionId: connection.configuration.id }],
    };
    const details = isAboutAvailability(first) || verdicts.length > 1 ? overview : (worst?.command ?? overview);
    this.entry.show({
      icon: chooseIcon(first),
      text,
      tooltip: others.length > 0 ? listTooltip(standings) : tooltipOf(verdicts),
      label: l10n.t('etcd cluster {0}', text),
      command:
        more > 0 ? { command: commands.showOverview, arguments: ['all'], title: l10n.t('All Clusters') } : details,
      background: chooseBackground(first),
    });
  }
}

function chooseIcon(cluster: RankedCluster): string {
  const {
    urgency,
    verdicts: [worst],
  } = cluster;
  if (chooseBackground(cluster) === 'error') {
    return 'error';
  }
  return urgency === 'threat' ? 'warning' : (worst?.icon ?? 'question');
}

function chooseBackground({ urgency, verdicts }: RankedCluster): 'error' | 'warning' | undefined {
  // The result of a closed connection is outdated, so it has no color.
  if (!['outage', 'threat', 'findings'].includes(urgency)) {
    return undefined;
  }
  return urgency === 'outage' || verdicts.some(({ isCritical }) => isCritical) ? 'error' : 'warning';
}

function listTooltip(standings: readonly RankedCluster[]): vscode.MarkdownString {
  const tooltip = new vscode.MarkdownString('', true);
  tooltip.isTrusted = { enabledCommands: [commands.showOverview] };
  for (const line of firstTexts(standings, maxNamed, ({ name, summary }) => `${shortened(name)}: ${summary}`)) {
    appendPlainText(tooltip.appendMarkdown('- '), line).appendMarkdown('\n');
  }
  return tooltip.appendMarkdown(
    `\n${commandLink({ command: commands.showOverview, arguments: ['all'], title: l10n.t('All Clusters') })}`,
  );
}

function tooltipOf(verdicts: readonly ClusterVerdict[]): vscode.MarkdownString {
  const tooltip = new vscode.MarkdownString('', true);
  tooltip.isTrusted = { enabledCommands: verdicts.map(({ command }) => command.command) };
  for (const { subject, summary, problems, checkedAt, command } of verdicts) {
    appendPlainText(tooltip.appendMarkdown('**'), `${subject}: ${shortened(summary)}`).appendMarkdown('**\n\n');
    for (const problem of problems.slice(0, maxNamed)) {
      appendPlainText(tooltip.appendMarkdown('- '), shortened(problem)).appendMarkdown('\n');
    }
    if (problems.length > maxNamed) {
      appendPlainText(tooltip.appendMarkdown('- '), l10n.t('{0} more', numberText(problems.length - maxNamed)));
    }
    const time = timeText(checkedAt, textLanguage);
    const checked = l10n.t('Checked {0}, at {1}', ageText(checkedAt), time);
    appendPlainText(tooltip.appendMarkdown('\n\n'), checked).appendMarkdown(` · ${commandLink(command)}\n\n`);
  }
  return tooltip;
}
