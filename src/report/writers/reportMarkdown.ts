import { presentItems } from '#core/base/collections';
import { buildTable } from '../buildTable';
import type { Button } from '../buttons';
import { textLanguage } from '../messageText';
import { quantityText } from '../quantityText';
import {
  type AnyReport,
  isBlock,
  laneSymbols,
  type Prose,
  type ReportArea,
  type ReportFinding,
  type ReportLanes,
  type ReportSection,
  type ReportStep,
  type ReportTable,
  type ReportTreemap,
  verdictsOf,
} from '../reportView';
import { levelSymbols } from '../verdictLevels';
import { markdownCode, markdownCodeBlock, markdownTable, markdownText } from './markdownText';
import { padToWidth, terminalWidth } from './terminalWidth';

/** Returns a report as Markdown, for files, tickets and chats. Text from a cluster stays text. */
export function markdownOfReport(report: AnyReport): string {
  const { title, facts, notice, sections } = report;
  return presentItems([
    `# ${markdownText(title)}`,
    facts.map(markdownText).join(' · '),
    notice && proseMarkdown(notice),
    ...verdictsOf(report).flatMap(({ level, sentence, detail }) =>
      presentItems([`**${levelSymbols[level]} ${markdownText(sentence)}**`, detail !== '' && markdownText(detail)]),
    ),
    ...sections.flatMap(sectionMarkdown),
    '',
  ]).join('\n\n');
}

function sectionMarkdown(section: ReportSection<Button>): string[] {
  const { title, text, bars = [], seats = [], steps = [], findings = [], items = [], table, commands = [] } = section;
  const { treemap } = section;
  return presentItems([
    `## ${markdownText(title)}`,
    text && proseMarkdown(text),
    ...itemsMarkdown(bars.map(({ name, detail }) => [...name, `: ${detail}`])),
    ...itemsMarkdown(seats.map(({ name, detail }) => [`${name}: ${detail}`])),
    steps.length !== 0 && steps.map(stepMarkdown).join('\n'),
    ...findings.flatMap(findingMarkdown),
    ...itemsMarkdown(items),
    treemap && tableMarkdown(treemapTable(treemap)),
    table && tableMarkdown(table),
    ...commandsMarkdown([...lanesText(section.lanes), ...commands]),
  ]);
}

/** Returns lanes as one text for a fixed-width font; none without lanes. */
export function lanesText(view: ReportLanes | undefined): readonly string[] {
  if (!view) {
    return [];
  }
  const { lanes, times, legend } = view;
  const width = Math.max(...lanes.map(({ name }) => terminalWidth(name.slice(-maxLaneName))));
  const row = (name: string, text: string) => `${padToWidth(name.slice(-maxLaneName), width)}  ${text}`.trimEnd();
  const first = times[0] ?? '';
  const last = times.at(-1) ?? '';
  const lines = [
    ...lanes.map(({ name, cells }) => row(name, cells.map(state => laneSymbols[state]).join(''))),
    row('', `${first} ${last.padStart(times.length - first.length - 2)}`),
    legend.flatMap(([state, label]) => (state === 'unknown' ? [] : `${laneSymbols[state]} ${label}`)).join('  '),
  ];
  return [lines.join('\n')];
}

/** Characters. With them, a lane fits into 80 columns. */
const maxLaneName = 16;

/** The largest areas of a map, with those in them. */
const maxAreas = 40;

/** Returns a treemap as a table, for reports that have no canvas. */
export function treemapTable({ measures, root }: ReportTreemap<Button>): ReportTable<Button> {
  const areas = listAreas(root, '')
    .filter(({ isRest }) => isRest !== true)
    .sort((a, b) => (b.values[0] ?? 0) - (a.values[0] ?? 0))
    .slice(0, maxAreas);
  return buildTable(areas, [
    { title: 'Name', cell: ({ name }) => [{ code: name }] },
    ...measures.map(({ name, unit }, index) => ({
      title: name,
      cell: ({ values }: ReportArea<Button>) => quantityText(values[index] ?? 0, unit, textLanguage),
      isNumber: true,
    })),
  ]);
}

/** Returns all areas below one, each with its whole path as its name. */
function listAreas({ parts = [] }: ReportArea<Button>, path: string): readonly ReportArea<Button>[] {
  return parts.flatMap(part => [
    { ...part, name: `${path}${part.name}` },
    ...listAreas(part, `${path}${part.name} › `),
  ]);
}

export const stepSymbols: Readonly<Record<ReportStep['state'], string>> = {
  planned: '○',
  running: '…',
  done: '✓',
  failed: '✕',
};

export function tableMarkdown({ head, rows, numbers }: ReportTable<Button>): string {
  return markdownTable(
    (head ?? (rows[0] ?? []).map(() => [])).map(proseMarkdown),
    rows.map(row => row.map(proseMarkdown)),
    numbers,
  ).join('\n');
}

function stepMarkdown({ state, title, detail }: ReportStep, index: number): string {
  return `${index + 1}. ${stepSymbols[state]} ${proseMarkdown(title)}${detail.length > 0 ? ` (${proseMarkdown(detail)})` : ''}`;
}

function findingMarkdown({ level, title, items, paragraphs, commands }: ReportFinding<Button>): string[] {
  return [
    `### ${levelSymbols[level]} ${markdownText(title)}`,
    ...itemsMarkdown(items),
    ...paragraphs.map(
      ({ label, text }) => `${label === undefined ? '' : `**${markdownText(label)}:** `}${proseMarkdown(text)}`,
    ),
    ...commandsMarkdown(commands),
  ];
}

function itemsMarkdown(items: readonly Prose[]): string[] {
  return items.length === 0 ? [] : [items.map(item => `- ${proseMarkdown(item)}`).join('\n')];
}

function commandsMarkdown(commands: readonly string[]): string[] {
  if (commands.some(isBlock)) {
    return commands.flatMap(block => [markdownCodeBlock([block]), '']).slice(0, -1);
  }
  return commands.length === 0 ? [] : [markdownCodeBlock(commands)];
}

function proseMarkdown(prose: Prose): string {
  const parts = prose
    .map(part => {
      if (typeof part === 'string') {
        return markdownText(part);
      }
      return 'code' in part ? markdownCode(part.code) : `**${markdownText(part.strong)}**`;
    })
    .filter(part => part !== '');
  // Adjacent backticks are a single, longer delimiter. Without a space, the code would end elsewhere, and what follows
  // could be a link.
  return parts
    .map((part, index) => (part.startsWith('`') && parts[index - 1]?.endsWith('`') ? ` ${part}` : part))
    .join('');
}
