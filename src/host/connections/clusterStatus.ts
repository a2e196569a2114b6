import * as l10n from '@vscode/l10n';
import * as vscode from 'vscode';
import { type Disposable, DisposableStore } from '../../core/base/disposable';
import { shortened } from '../../report/messageText';
import { numberText, textLanguage } from '../../report/numberText';
import { StatusBarEntry } from '../dialogs/dialogs';
import { appendPlainText } from '../dialogs/inertText';
import type { Connections } from './connection';

/** The last result of one kind of check of a cluster. All texts can come from the cluster. */
export interface ClusterVerdict {
  /** What was checked, for example "Health". */
  readonly subject: string;
  /** A few words, for example "9 Secrets in plaintext". */
  readonly summary: string;
  /** A problem that can become an outage, in a few words. It is named, also if there are others that can wait. */
  readonly threat?: string | undefined;
  /** One sentence each, the most severe first. */
  readonly problems: readonly string[];
  /** Lost quorum or an alarm: etcd does not accept writes, or must not be trusted. Nothing else is red. */
  readonly isOutage: boolean;
  readonly icon: string;
  /** Milliseconds since 1970. */
  readonly checkedAt: number;
  /** Shows the details. `arguments` must be serializable. */
  readonly command: vscode.Command;
}

/** To the left of the items for the active document. */
const priority = 90;
/** The maximum number of problems per verdict in a tooltip. */
const maxNamed = 5;
/** Characters. A longer summary is replaced with the number of problems. */
const maxSummary = 30;
/** Milliseconds between two updates of the ages in tooltips. */
const ageInterval = 60_000;

/**
 * One status bar entry for each checked cluster, with the results of all kinds of checks. A click opens the details of the
 * most severe one.
 */
export class ClusterStatus implements Disposable {
  private readonly disposables = new DisposableStore();
  private readonly entries = new Map<string, StatusBarEntry>();
  /** By connection, then by subject. */
  private readonly verdicts = new Map<string, Map<string, ClusterVerdict>>();

  constructor(private readonly connections: Connections) {
    const timer = setInterval(() => this.refresh(), ageInterval);
    this.disposables.add({ dispose: () => clearInterval(timer) });
    this.disposables.add(connections.onDidChangeList(() => this.refresh()));
    this.disposables.add(connections.onDidChangeState(() => this.refresh()));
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

  dispose(): void {
    this.disposables.dispose();
  }

  private refresh(): void {
    for (const [connectionId, ofConnection] of this.verdicts) {
      const connection = this.connections.find(connectionId);
      const verdicts = [...ofConnection.values()].sort((a, b) => severity(b) - severity(a));
      const [worst] = verdicts;
      if (connection === undefined || worst === undefined) {
        this.verdicts.delete(connectionId);
        this.removeEntry(connectionId);
        continue;
      }
      const name = shortened(connection.configuration.name);
      const isCurrent = connection.state.kind !== 'disconnected';
      const summary = summaryOf(verdicts, worst);
      const text = isCurrent ? `${name}: ${summary}` : `${name}: ${summary} (${ageText(worst.checkedAt)})`;
      // The result of a closed connection is outdated, so it has no color.
      const background = worst.isOutage ? 'error' : worst.problems.length > 0 ? 'warning' : undefined;
      this.entryOf(connectionId).show({
        icon: worst.icon,
        text,
        tooltip: tooltipOf(verdicts),
        label: l10n.t('etcd cluster {0}', text),
        command: worst.command,
        background: isCurrent ? background : undefined,
      });
    }
  }

  private entryOf(connectionId: string): StatusBarEntry {
    const existing = this.entries.get(connectionId);
    if (existing) {
      return existing;
    }
    const id = `etcdscope.cluster.${connectionId}`;
    const name = l10n.t('etcd Cluster');
    const entry = this.disposables.add(new StatusBarEntry(id, name, vscode.StatusBarAlignment.Left, priority));
    this.entries.set(connectionId, entry);
    return entry;
  }

  private removeEntry(connectionId: string): void {
    const entry = this.entries.get(connectionId);
    if (entry) {
      this.entries.delete(connectionId);
      this.disposables.delete(entry);
    }
  }
}

function severity({ isOutage, problems }: ClusterVerdict): number {
  return isOutage ? 2 : problems.length > 0 ? 1 : 0;
}

function summaryOf(verdicts: readonly ClusterVerdict[], worst: ClusterVerdict): string {
  const count = verdicts.reduce((sum, { problems }) => sum + problems.length, 0);
  if (worst.isOutage || count === 0 || (count === 1 && !worst.threat && worst.summary.length <= maxSummary)) {
    return shortened(worst.summary);
  }
  const threat = verdicts.find(verdict => verdict.threat)?.threat;
  if (threat) {
    return count === 1 ? threat : l10n.t('{0}, {1} more', threat, numberText(count - 1));
  }
  return count === 1 ? l10n.t('1 problem') : l10n.t('{0} problems', numberText(count));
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
    const time = new Date(checkedAt).toLocaleTimeString(textLanguage);
    const checked = l10n.t('Checked {0}, at {1}', ageText(checkedAt), time);
    appendPlainText(tooltip.appendMarkdown('\n\n'), checked).appendMarkdown(` · ${commandLink(command)}\n\n`);
  }
  return tooltip;
}

/** Returns a Markdown link that runs a command. Its title must be a text of etcdscope. */
function commandLink({ title, command, arguments: values = [] }: vscode.Command): string {
  // Parentheses would end the address of the link.
  const query = encodeURIComponent(JSON.stringify(values)).replace(/[()]/g, character =>
    character === '(' ? '%28' : '%29',
  );
  return `[${title}](command:${command}?${query})`;
}

/** Returns how long ago something was checked, in the largest fitting unit. */
function ageText(checkedAt: number): string {
  const minutes = Math.floor((Date.now() - checkedAt) / 60_000);
  if (minutes < 1) {
    return l10n.t('just now');
  }
  const [amount, unit] =
    minutes < 60
      ? ([minutes, 'minute'] as const)
      : minutes < 24 * 60
        ? ([Math.floor(minutes / 60), 'hour'] as const)
        : ([Math.floor(minutes / (24 * 60)), 'day'] as const);
  return new Intl.RelativeTimeFormat(textLanguage, { style: 'short' }).format(-amount, unit);
}
