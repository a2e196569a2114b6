import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { byUrgency, type ClusterSummary, isAboutAvailability } from '#capabilities/health/shared/clusterSummary';
import { summarizeCluster } from '#capabilities/health/shared/summarizeCluster';
import { presentItems } from '#core/base/collections';
import { DisposableOwner } from '#core/base/disposable';
import { Emitter } from '#core/base/emitter';
import { isCluster } from '#core/connections/connectionConfiguration';
import { commands } from '#manifest/commands';
import { ageText, firstTexts, shortened } from '#report/messageText';
import type { Connection, Connections } from '../connections/connection';
import { commandLink } from '../dialogs/commandLink';
import { StatusBarEntry } from '../dialogs/dialogs';
import { appendPlainText } from '../dialogs/inertText';
import type { Selection } from '../selection';
import type { FactStore } from './factStore';
import { isFollowed } from './shownClusters';

/** How a connection is doing, in a few words. */
export interface RankedCluster extends ClusterSummary {
  readonly connection: Connection;
  readonly name: string;
  /** True if the cluster is connected, but nothing reads it, because none of its views is visible. */
  readonly isPaused: boolean;
}

/** To the left of the items for the active document. */
const priority = 90;

/** The maximum number of problems, and of clusters, in a tooltip. */
const maxNamed = 5;

/** Milliseconds between two updates of the ages. */
const ageInterval = 60_000;

/**
 * The summaries of the clusters, and the status bar entry. That names the selected cluster, and a different one only if
 * its availability is in danger.
 */
export class ClusterStatus extends DisposableOwner {
  private readonly changes = this.disposables.add(new Emitter<void>());
  private readonly entry = this.disposables.add(
    new StatusBarEntry('etcdscope.clusters', l10n.t('etcd Clusters'), vscode.StatusBarAlignment.Left, priority),
  );
  /** A summary is made again only when the facts of its cluster have changed. */
  private readonly summaries = new Map<string, ClusterSummary>();
  private shown = '';

  readonly onDidChange = this.changes.event;

  constructor(
    private readonly services: { readonly connections: Connections; readonly selection: Selection },
    private readonly facts: FactStore,
  ) {
    super();
    const refreshAll = () => {
      this.summaries.clear();
      this.refresh();
    };
    const timer = setInterval(refreshAll, ageInterval);
    this.disposables.addAll(
      { dispose: () => clearInterval(timer) },
      services.connections.onDidChangeList(refreshAll),
      services.selection.onDidChange(() => this.refresh()),
      facts.onDidChange(id => {
        this.summaries.delete(id);
        this.refresh();
      }),
    );
    this.refresh();
  }

  /** All clusters, the most urgent first. */
  get clusters(): readonly RankedCluster[] {
    return byUrgency(this.services.connections.all.filter(isCluster).map(connection => this.summarize(connection)));
  }

  private summarize(connection: Connection): RankedCluster {
    const { id, name } = connection.configuration;
    const summary = this.summaries.get(id) ?? summarizeCluster(this.facts.knowledge(connection));
    this.summaries.set(id, summary);
    const isPaused =
      isCluster(connection) &&
      connection.state.kind === 'connected' &&
      !isFollowed(connection, this.services.selection, this.facts);
    return { ...summary, connection, name, isPaused };
  }

  private refresh(): void {
    const { connections, selection } = this.services;
    const { clusters } = this;
    const connection = connections.find(selection.connectionId ?? '');
    const selected = connection && this.summarize(connection);
    // A file has a status only after a check has found something in it.
    const isWorthShowing = selected && (isCluster(selected.connection) || selected.urgency === 'findings');
    const first = isWorthShowing ? selected : clusters.find(({ urgency }) => urgency !== 'closed');
    if (first) {
      this.show(
        first,
        clusters.filter(each => each.connection !== first.connection),
      );
    } else {
      this.shown = '';
      this.entry.hide();
    }
    this.changes.fire();
  }

  /** @param others The most urgent first. */
  private show(first: RankedCluster, others: readonly RankedCluster[]): void {
    const endangered = others.find(isAboutAvailability);
    const text = presentItems([describe(first), endangered && describe(endangered)]).join(' · ');
    const worst = endangered && byUrgency([first, endangered])[0];
    const overview = {
      command: commands.showOverview,
      title: l10n.t('Open Overview'),
      arguments: [{ connectionId: first.connection.configuration.id }],
    };
    const content = {
      icon: chooseIcon(worst ?? first),
      text,
      tooltip: writeTooltip(first, others, overview),
      label: l10n.t('etcd cluster {0}', text),
      command: endangered ? allClusters() : overview,
      background: chooseBackground(worst ?? first),
    };
    // An update closes the tooltip, and the members are read every few seconds.
    const json = JSON.stringify({ ...content, tooltip: content.tooltip.value });
    if (json !== this.shown) {
      this.shown = json;
      this.entry.show(content);
    }
  }
}

function describe({ name, summary, readAt, isPaused }: RankedCluster): string {
  const isOld = readAt !== undefined && Date.now() - readAt > 2 * ageInterval;
  const caveats = presentItems([isOld && ageText(readAt), isPaused && l10n.t('not live')]).join(', ');
  return presentItems([`${shortened(name)}: ${shortened(summary)}`, caveats !== '' && `(${caveats})`]).join(' ');
}

function allClusters(): vscode.Command {
  return { command: commands.showOverview, arguments: ['all'], title: l10n.t('All Clusters') };
}

function chooseIcon(cluster: RankedCluster): string {
  const icons = { fine: 'pass', unchecked: 'database', closed: 'debug-disconnect' };
  return chooseBackground(cluster) ?? icons[cluster.urgency as keyof typeof icons];
}

function chooseBackground({ urgency, isCritical }: RankedCluster): 'error' | 'warning' | undefined {
  if (urgency === 'outage' || isCritical) {
    return 'error';
  }
  return urgency === 'threat' || urgency === 'findings' ? 'warning' : undefined;
}

function writeTooltip(
  first: RankedCluster,
  others: readonly RankedCluster[],
  overview: vscode.Command,
): vscode.MarkdownString {
  const tooltip = new vscode.MarkdownString('', true);
  tooltip.isTrusted = { enabledCommands: [commands.showOverview] };
  const appendList = (lines: readonly string[]) => {
    for (const line of firstTexts(lines, maxNamed, shortened)) {
      appendPlainText(tooltip.appendMarkdown('- '), line).appendMarkdown('\n');
    }
  };
  appendPlainText(tooltip.appendMarkdown('**'), describe(first)).appendMarkdown('**\n\n');
  appendList(first.problems);
  if (first.isPaused) {
    tooltip.appendMarkdown(
      `\n${l10n.t('The status is updated only while the etcd view or the tab of the cluster is visible.')}\n`,
    );
  }
  tooltip.appendMarkdown(`\n${commandLink(overview)}\n\n`);
  const open = others.filter(({ urgency }) => urgency !== 'closed');
  if (open.length > 0) {
    appendList(open.map(describe));
    tooltip.appendMarkdown(`\n${commandLink(allClusters())}`);
  }
  return tooltip;
}
