/** Asks a reading capability a question in a terminal, as an agent, and in a tab. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as vscode from 'vscode';
import { maxBytes, tools } from '#agents/toolList';
import type { AnyCapability } from '#capabilities/capability';
import { optionName } from '#capabilities/commandText';
import type { CapabilityName } from '#capabilities/index';
import { commandList } from '#manifest/commandList';
import { type CommandName, commands } from '#manifest/commands';
import type { AnyReport } from '#report/reportView';
import { textOfReport } from '#report/writers/reportText';
import { runCommandLine } from '#test/support/commandLine';
import { eventually } from '#test/support/eventually';
import { temporaryFolder } from '#test/support/temporaryFolder';
import { scriptDialogs } from './scriptedDialogs';
import { shownListRows, shownReport } from './shownParts';

export interface Question {
  readonly input?: Readonly<Record<string, string | number | true | object>>;
  /** The command of VS Code. By default, the one with the title of the capability. */
  readonly command?: CommandName;
  /** What the command is called on, besides the connection. */
  readonly target?: object;
  /** The labels or descriptions that are chosen in its lists. */
  readonly picks?: readonly string[];
  /**
   * What differs between two answers about a live cluster: the `numbers` that it measures, or also its `rows`. Those of
   * a history depend on the times of writes, which only a window has observed.
   */
  readonly varies?: 'numbers' | 'rows' | undefined;
  /** The title of a section that only the tab adds. */
  readonly extraSection?: string;
  /** True if a terminal prints two headlines, of which a tab makes one. Only the first one is compared. */
  readonly hasTwoHeadlines?: boolean;
}

/** What VS Code shows in a separate view, in an editor or in a file, instead of a report. */
const withoutReport: readonly CapabilityName[] = [
  'members',
  // sameAnswers.test.ts compares its rows.
  'diff',
  // integration/browse/liveTable.test.ts compares its table.
  'get',
  'list',
  // history/historyPage.test.ts compares the lines of these two.
  'history',
  'deleted',
  'locks',
  'search',
  'blame',
  'wal',
  'watch',
  'export',
  'manifests',
  'snapshot schedule',
  'lease list',
];

/** One source, as each front end names it. */
export interface Subject {
  readonly connectionId: string;
  readonly options: readonly string[];
  /** The argument of a command of VS Code, if that is not the connection. */
  readonly target?: vscode.Uri;
  /** A revision that is not compacted. */
  readonly earlierRevision?: string;
  readonly isLive?: boolean;
  readonly isCorrupted?: boolean;
  /** The path of a truncated audit log that belongs to it. */
  readonly auditLog?: string;
}

/** Returns a question as the words of the command line. */
export function listWords(name: CapabilityName, { input: { fields } }: AnyCapability, input: object): string[] {
  const words = Object.entries(input).map(([field, value]) => {
    if (fields[field]?.isArgument) {
      return String(value);
    }
    const text = typeof value === 'object' ? JSON.stringify(value) : value;
    return value === true ? optionName(field) : `${optionName(field)}=${text}`;
  });
  return [...name.split(' '), ...words];
}

export async function askTerminal(
  name: CapabilityName,
  capability: AnyCapability,
  { input = {} }: Question,
  { options, auditLog }: Subject,
): Promise<{ readonly text: string; readonly gaps: readonly string[] }> {
  const args = [
    ...listWords(name, capability, input),
    ...options,
    ...(capability.usesAuditLog && auditLog ? ['--audit-log', auditLog] : []),
  ];
  // With a file for its output, a command prints the gaps on the error stream, one in each line.
  const out = join(temporaryFolder(), 'answer.txt');
  const { code, stderr } = await runCommandLine([...args, '-o', 'table', '--out', out]);
  assert.notEqual(code, 2, stderr);
  const text = await readFile(out, 'utf8');
  return { text, gaps: stderr.split('\n').filter(line => line !== '' && text.includes(line)) };
}

/** Returns undefined if agents cannot ask it. */
export async function askAgent(
  name: CapabilityName,
  { input }: Question,
  { connectionId }: Subject,
): Promise<string | undefined> {
  const tool = Object.keys(tools).find(each => tools[each]?.choices.includes(name));
  if (tool === undefined || connectionId === '') {
    return undefined;
  }
  const { content } = await vscode.lm.invokeTool(tool, {
    input: { ...input, connection: connectionId, what: name, maxBytes },
    toolInvocationToken: undefined,
  });
  const answer = content.map(part => (part as vscode.LanguageModelTextPart).value).join('');
  return /\n<data-\w+>\n(.*)\n<\/data-/s.exec(answer)?.[1] ?? assert.fail(answer);
}

/** Returns the text of the tab; undefined if VS Code has no report for it. */
export async function askWindow(
  name: CapabilityName,
  { title }: AnyCapability,
  { command = findCommand(title), target, picks = [] }: Question,
  subject: Subject,
): Promise<string | undefined> {
  if (withoutReport.includes(name)) {
    return undefined;
  }
  scriptDialogs({
    pick: async (items: readonly vscode.QuickPickItem[]) =>
      items.find(({ label, description = '' }) => picks.includes(label) || picks.includes(description)) ??
      assert.fail(items.map(({ label }) => label).join(', ')),
    input: async () => undefined,
  });
  const id = commands[command ?? assert.fail(`No command has the title ${title}.`)];
  await vscode.commands.executeCommand(id, subject.target ?? { connectionId: subject.connectionId, ...target });
  const view = await eventually(`the tab of ${name}`, () => {
    const shown = shownReport() ?? assert.fail('No report is shown.');
    assert.equal(shown.progress, undefined);
    return shown;
  });
  return textOfReport(await withListAsTable(withWholeDetail(view)));
}

/** A tab shows the later sentences of a verdict at the end of the page. A terminal prints them below the headline. */
function withWholeDetail(view: AnyReport): AnyReport {
  const last = view.sections.at(-1);
  if (last?.title !== 'About This Result') {
    return view;
  }
  const detail = [view.verdict.detail, ...(last.text ?? [])].join(' ');
  return { ...view, verdict: { ...view.verdict, detail }, sections: view.sections.slice(0, -1) };
}

function findCommand(title: string): CommandName | undefined {
  const names = Object.keys(commandList) as (keyof typeof commandList)[];
  return names.find(name => commandList[name].title.replace(/…$/, '') === title);
}

/** A page asks for the rows of a list that are on the screen. */
async function withListAsTable(view: AnyReport): Promise<AnyReport> {
  const { list } = view.sections.find(section => section.list) ?? {};
  if (!list) {
    return view;
  }
  const rows = (await shownListRows()).map(row => list.columns.map(({ id }) => [String(row[id])]));
  const table = { head: list.columns.map(({ label }) => [label]), rows };
  return { ...view, sections: view.sections.map(section => (section.list ? { ...section, table } : section)) };
}
