import * as l10n from '@vscode/l10n';
import { presentItems } from '#core/base/collections';
import type { Button } from '../buttons';
import { firstNames } from '../messageText';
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
import { terminalCommand, terminalName } from './terminalCommands';
import { padToWidth, terminalWidth } from './terminalWidth';

export interface TextOptions {
  /**
   * The width in columns; by default, unlimited. Sentences are wrapped, but keys and commands are not, so that they can
   * be copied.
   */
  readonly columns?: number;
  readonly hasColors?: boolean;
  /** Also prints the content of optional sections. */
  readonly showsAll?: boolean;
}

/** Select Graphic Rendition (ECMA-48, 8.3.117). */
const styles = { good: '1;32', information: '1', warning: '1;33', bad: '1;31', strong: '1', faint: '2' } as const;

const maxOmittedTitles = 4;

/** Replaces the characters with which a text could control a terminal or reorder a line. Tabs and line feeds stay. */
export function terminalText(text: string): string {
  return text.replaceAll(/(?![\t\n])[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu, '\uFFFD');
}

/** Returns a report as plain text, for a terminal or an agent. Line breaks in text from a cluster are removed. */
export function textOfReport(report: AnyReport, options: TextOptions = {}): string {
  const { title, facts, notice, sections } = report;
  const page = new Page(options);
  page.add([[title, ...facts].join(' · ')], { style: 'faint' });
  page.gap();
  for (const { level, sentence, detail } of verdictsOf(report)) {
    page.headline(level, sentence);
    page.add([detail], { first: '  ' });
  }
  if (notice) {
    page.add(notice, { first: `${levelSymbols.warning} `, style: 'warning' });
  }
  let omitted: string[] = [];
  for (const [index, section] of sections.entries()) {
    const isOmitted = (each: AnyReport['sections'][number] | undefined) => each?.isOptional && !options.showsAll;
    if (!isOmitted(section)) {
      page.section(section);
      continue;
    }
    omitted.push(section.title);
    const next = sections[index + 1];
    // Sections that follow each other share a line, unless one has a summary.
    if (section.text || next?.text || !isOmitted(next)) {
      page.section({
        title: l10n.t('{0}. To list them, add --all.', firstNames(omitted, maxOmittedTitles)),
        text: section.text,
      });
      omitted = [];
    }
  }
  return `${page.lines.join('\n')}\n`;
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

  constructor(private readonly options: TextOptions) {
    this.columns = options.columns ?? Number.POSITIVE_INFINITY;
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
    this.commands([...lanesText(section.lanes), ...commands], '  ');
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
    for (const line of commands.flatMap(command =>
      terminalText(isBlock(command) ? `\n${command}` : command).split('\n'),
    )) {
      this.lines.push(`${indent}${line}`);
    }
  }

  /**
   * Adds a table whose last column is wrapped. If the other columns leave no room for it, each row becomes a paragraph.
   */
  private table({ head, rows, numbers = [] }: ReportTable<Button>): void {
    const all = presentItems([head, ...rows]);
    const widths = (all[0] ?? []).map((_, column) =>
      all.reduce((max, row) => Math.max(max, terminalWidth(plain(row[column] ?? []))), 0),
    );
    const start = widths.slice(0, -1).reduce((sum, width) => sum + width + 2, 2);
    if (start + Math.min(widths.at(-1) ?? 0, minLastColumn) > this.columns) {
      const labeled = (cell: Prose, column: number): Prose =>
        plain(cell) === ''
          ? []
          : [column === 0 ? '' : ' · ', ...(head?.[column] && column > 0 ? [...head[column], ': '] : []), ...cell];
      this.items(rows.map(row => row.flatMap(labeled)));
      return;
    }
    for (const row of all) {
      const cells = row.map((cell, column) =>
        padToWidth(plain(cell), widths[column] ?? 0, numbers.includes(column) ? 'right' : 'left'),
      );
      const style = row === head ? 'faint' : undefined;
      const line = `  ${cells.join('  ')}`.trimEnd();
      if (terminalWidth(line) <= this.columns) {
        this.lines.push(this.styled(line, style));
      } else {
        this.add(row.at(-1) ?? [], { first: ['', ...cells.slice(0, -1), ''].join('  '), style });
      }
    }
  }

  private styled(line: string, style: Paragraph['style']): string {
    return style && this.options.hasColors ? `\x1b[${styles[style]}m${line}\x1b[0m` : line;
  }
}

/** The minimum width of the last column of a table, in characters. */
const minLastColumn = 40;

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
