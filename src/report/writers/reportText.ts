import { stripVTControlCharacters } from 'node:util';
import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Button } from '../buttons';
import {
  type AnyReport,
  isBlock,
  type Prose,
  type ReportFinding,
  type ReportSection,
  type ReportStep,
  type ReportTable,
  verdictsOf,
} from '../reportView';
import type { Level } from '../verdict';
import { levelSymbols } from '../verdictLevels';
import { lanesText, stepSymbols, treemapTable } from './reportMarkdown';
import { type ShortenedReport, shortenReport } from './shortenReport';
import { terminalCommand, terminalName } from './terminalCommands';
import { padToWidth, terminalWidth } from './terminalWidth';

export interface TextOptions {
  /**
   * The width in columns; by default, unlimited. Sentences are wrapped, but keys and commands are not, so that they can
   * be copied.
   */
  readonly columns?: number;
  readonly hasColors?: boolean;
  /** Also prints the content of optional sections, and all columns of tables. */
  readonly showsAll?: boolean;
  /** The height to which a report is shortened, as far as that omits no warning. By default, unlimited. */
  readonly maxLines?: number | undefined;
  /** True if tables keep all their columns, as those of a plan must. */
  readonly keepsColumns?: boolean;
  /** False omits the last line, which says what was read and when. */
  readonly hasFacts?: boolean;
  /** How the reader asks for what is omitted. Default: `--all`. */
  readonly allOption?: string;
}

/** Select Graphic Rendition (ECMA-48, 8.3.117). */
const styles = { good: '1;32', information: '1', warning: '1;33', bad: '1;31', strong: '1', faint: '2' } as const;

/** Replaces the characters with which a text could control a terminal or reorder a line. Tabs and line feeds stay. */
export function terminalText(text: string): string {
  return text.replaceAll(/(?![\t\n])[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, '\uFFFD');
}

/** Returns a report as plain text, for a terminal or an agent. Line breaks in text from a cluster are removed. */
export function textOfReport(report: AnyReport, options: TextOptions = {}): string {
  const { showsAll, maxLines = Number.POSITIVE_INFINITY } = options;
  if (showsAll) {
    return `${formatReport({ report, omitted: [], omittedTitles: [] }, options).join('\n')}\n`;
  }
  const shortened = shortenReport(
    report,
    each => maxLines === Number.POSITIVE_INFINITY || countScreenLines(formatReport(each, options), options) <= maxLines,
  );
  return `${formatReport(shortened, options).join('\n')}\n`;
}

/** Returns the height of lines in a terminal, which wraps those that are too long. */
export function countScreenLines(
  lines: readonly string[],
  { columns = Number.POSITIVE_INFINITY }: TextOptions,
): number {
  const heightOf = (line: string) => Math.max(1, Math.ceil(terminalWidth(stripVTControlCharacters(line)) / columns));
  return lines.reduce((sum, line) => sum + heightOf(line), 0);
}

function formatReport({ report, omitted, omittedTitles }: ShortenedReport, options: TextOptions): readonly string[] {
  const { title, facts, notice, sections } = report;
  const page = new Page(options);
  for (const { level, sentence, detail } of verdictsOf(report)) {
    page.headline(level, sentence);
    page.add([detail], { first: '  ' });
  }
  if (notice) {
    page.add(notice, { first: `${levelSymbols.warning} `, style: 'warning' });
  }
  for (const section of sections) {
    page.section(section);
  }
  const hidden = nameOmitted([...new Set([...omitted, ...page.describeDroppedColumns()])], omittedTitles);
  if (hidden.length > 0 || options.hasFacts !== false) {
    page.gap();
  }
  if (hidden.length > 0) {
    page.add([l10n.t('To see {0}, add {1}.', joinWithAnd(hidden), options.allOption ?? '--all')]);
  }
  if (options.hasFacts !== false) {
    page.add([[title, ...facts].join(' · ')], { style: 'faint' });
  }
  return page.lines;
}

/** The hint must not take the lines that were saved. */
const maxNamedParts = 3;

function nameOmitted(omitted: readonly string[], titles: readonly string[]): readonly string[] {
  const all = [...omitted, ...titles.map(title => `"${title}"`)];
  if (all.length <= maxNamedParts) {
    return all;
  }
  return [...(omitted.length > 0 ? omitted : all).slice(0, maxNamedParts - 1), l10n.t('further details')];
}

function joinWithAnd(parts: readonly string[]): string {
  return parts.length > 1 ? l10n.t('{0} and {1}', parts.slice(0, -1).join(', '), parts.at(-1) ?? '') : parts.join();
}

/** Returns the lines of one section, as in {@link textOfReport}. */
export function textOfSection(section: ReportSection<Button>): readonly string[] {
  const page = new Page({});
  page.section(section);
  return page.lines;
}

interface Paragraph {
  /** The prefix of the first line. The other lines are indented by its width. */
  readonly first?: string;
  readonly style?: keyof typeof styles;
}

/**
 * A placeholder for spaces at which a line must not break. It cannot occur in a text, because `oneLine` replaces
 * control characters.
 */
const glue = '\0';

class Page {
  readonly lines: string[] = [];
  private readonly columns: number;
  private hasDroppedColumns = false;

  constructor(private readonly options: TextOptions) {
    this.columns = options.columns ?? Number.POSITIVE_INFINITY;
  }

  describeDroppedColumns(): readonly string[] {
    return this.hasDroppedColumns ? [l10n.t('all columns')] : [];
  }

  gap(): void {
    if (this.lines.at(-1) !== '') {
      this.lines.push('');
    }
  }

  add(prose: Prose, { first = '', style }: Paragraph = {}): void {
    const text = prose
      .map(part =>
        typeof part === 'object' && 'code' in part ? oneLine(part.code).replaceAll(' ', glue) : plain([part]),
      )
      .join('');
    const words = text.trim() === '' ? [] : text.split(' ').map(word => word.replaceAll(glue, ' '));
    const indent = ' '.repeat(terminalWidth(first));
    for (const [index, line] of wrapWords(words, this.columns - indent.length).entries()) {
      this.lines.push(this.styled(`${index === 0 ? first : indent}${line}`, style));
    }
  }

  headline(level: Level, sentence: string): void {
    this.add([sentence], { first: `${levelSymbols[level]} `, style: level });
  }

  section(section: ReportSection<Button>): void {
    const { title, text = [], bars = [], seats = [], steps = [], findings = [], items = [], commands = [] } = section;
    this.gap();
    this.add([title], { style: 'strong' });
    this.add(text, { first: '  ' });
    this.items([
      ...bars.map(({ name, detail }) => [...name, `: ${detail}`]),
      ...seats.map(({ name, detail }) => [`${name}: ${detail}`]),
    ]);
    steps.forEach(this.step, this);
    findings.forEach(this.finding, this);
    this.items(items);
    for (const table of [section.treemap && treemapTable(section.treemap), section.table]) {
      if (table) {
        this.table(table);
      }
    }
    this.commands([...lanesText(section.lanes), ...commands], section.isFile ? '' : '  ');
  }

  private step({ state, title, detail }: ReportStep, index: number): void {
    this.add([...title, ...(detail.length > 0 ? [' (', ...detail, ')'] : [])], {
      first: `  ${index + 1}. ${stepSymbols[state]} `,
    });
  }

  private finding({
    level,
    title,
    items,
    paragraphs,
    commands,
    action,
    nextActions = [],
  }: ReportFinding<Button>): void {
    this.add([title], { first: `  ${levelSymbols[level]} `, style: level });
    this.items(items, '    ');
    for (const { label, text } of paragraphs) {
      this.add(presentItems([label !== undefined && `${label}: `, ...text]), { first: '    ' });
    }
    this.commands(commands, '      ');
    const next = [action, ...nextActions].flatMap(each => (each && terminalCommand(each.label)) ?? []);
    this.add(next.length > 0 ? [l10n.t('See also: {0}', next.join(', '))] : [], { first: '    ' });
  }

  private items(items: readonly Prose[], indent = '  '): void {
    for (const item of items) {
      this.add(item, { first: `${indent}- ` });
    }
  }

  private commands(commands: readonly string[], indent: string): void {
    for (const command of commands) {
      // A shell does not recognize the last line of a here-document if it is indented.
      const prefix = command.endsWith('\nEOF') ? '' : indent;
      for (const line of terminalText(isBlock(command) ? `\n${command}` : command).split('\n')) {
        this.lines.push(`${prefix}${line}`);
      }
    }
  }

  /** Adds a table whose last column is wrapped. If the other columns leave no room for that one, some are dropped. */
  private table({ head, rows, numbers = [], details = [] }: ReportTable<Button>): void {
    const all = presentItems([head, ...rows]);
    const widths = (all[0] ?? []).map((_, column) =>
      all.reduce((max, row) => Math.max(max, terminalWidth(plain(row[column] ?? []))), 0),
    );
    const { showsAll, keepsColumns } = this.options;
    const kept = showsAll || keepsColumns ? [...widths.keys()] : chooseColumns(widths, details, this.columns);
    const isEmpty = (column: number) => rows.every(row => plain(row[column] ?? []) === '');
    this.hasDroppedColumns ||= widths.some((_, column) => !kept.includes(column) && !isEmpty(column));
    for (const row of all) {
      const cells = kept.map(column =>
        padToWidth(plain(row[column] ?? []), widths[column] ?? 0, numbers.includes(column) ? 'right' : 'left'),
      );
      const style = row === head ? 'faint' : undefined;
      const line = `  ${cells.join('  ')}`.trimEnd();
      const start = ['', ...cells.slice(0, -1), ''].join('  ');
      const last = row[kept.at(-1) ?? 0] ?? [];
      const room = this.columns - terminalWidth(start);
      if (terminalWidth(line) <= this.columns || plain(last) === '' || kept.length === 1) {
        this.lines.push(this.styled(line, style));
      } else if (room >= minLastColumn && terminalWidth(plain(last)) <= maxWrappedLines * room) {
        this.add(last, { first: start, style });
      } else if (keepsColumns || row === head || numbers.includes(kept.at(-1) ?? 0)) {
        this.lines.push(this.styled(line, style));
      } else {
        // A key is never broken or cut, so that it can be copied. The text beside a long one continues below it.
        this.lines.push(start.trimEnd());
        this.add(last, { first: '      ' });
      }
    }
  }

  private styled(line: string, style: Paragraph['style']): string {
    return style && this.options.hasColors ? `\x1b[${styles[style]}m${line}\x1b[0m` : line;
  }
}

/** The minimum width of the last column of a table, if that is wrapped, in characters. */
const minLastColumn = 24;
const maxWrappedLines = 3;

/**
 * Returns the columns of a table that fit a width.
 * @param details The columns that can be dropped, in that order. By default, all but the first and the last, from the
 * right.
 */
function chooseColumns(widths: readonly number[], details: readonly number[], maxWidth: number): readonly number[] {
  const all = [...widths.keys()];
  const fits = (columns: readonly number[]) => {
    const start = columns.slice(0, -1).reduce((sum, column) => sum + (widths[column] ?? 0) + 2, 2);
    return start + Math.min(widths[columns.at(-1) ?? 0] ?? 0, minLastColumn) <= maxWidth;
  };
  let kept: readonly number[] = all;
  for (const dropped of details.length > 0 ? details : all.slice(1, -1).toReversed()) {
    if (!fits(kept)) {
      kept = kept.filter(column => column !== dropped);
    }
  }
  return kept;
}

/** Joins words to lines of at most `columns`. A longer word gets its own line. */
function wrapWords(words: readonly string[], columns: number): readonly string[] {
  const lines: string[] = [];
  let used = 0;
  for (const word of words) {
    const width = terminalWidth(word);
    if (lines.length > 0 && used + 1 + width <= columns) {
      lines[lines.length - 1] += ` ${word}`;
      used += 1 + width;
    } else {
      lines.push(word);
      used = width;
    }
  }
  return lines;
}

function plain(prose: Prose): string {
  return prose.map(part => oneLine(formatProsePart(part))).join('');
}

function formatProsePart(part: Prose[number]): string {
  if (typeof part === 'string') {
    return part;
  }
  return 'code' in part ? part.code : terminalName(part.strong);
}

function oneLine(text: string): string {
  return terminalText(text).replaceAll(/[\t\n]/g, ' ');
}
