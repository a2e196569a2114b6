import { presentItems } from '#core/base/collections';
import { visibleText } from '#core/base/visibleText';
import type { Button } from '../buttons';
import { escapedHtml } from '../messageText';
import type { AnyReport, Prose, ReportFinding, ReportSection, ReportTable } from '../reportView';
import { verdictsOf } from '../reportView';
import { levelSymbols } from '../verdictLevels';
import { lanesText, stepSymbols, treemapTable } from './reportMarkdown';

/** For paper too: dark text on white, and no finding or row that continues on the next page. */
const style = `
  body { font: 15px/1.5 system-ui, sans-serif; color: #1b1b1b; background: #fff; max-width: 60em; margin: 2em auto; padding: 0 1.5em; }
  h1 { margin-bottom: 0; } h2 { margin-top: 2em; border-bottom: 1px solid #ccc; } h3 { margin-bottom: 0.3em; }
  .facts { color: #555; margin-top: 0.2em; }
  .verdict { border-left: 5px solid; padding: 0.4em 1em; margin: 1.5em 0; }
  .good { border-color: #2e7d32; } .information { border-color: #1565c0; }
  .warning { border-color: #b26a00; } .bad { border-color: #c62828; }
  table { border-collapse: collapse; width: 100%; } th, td { text-align: left; vertical-align: top; padding: 0.3em 0.8em 0.3em 0; border-bottom: 1px solid #ddd; overflow-wrap: anywhere; }
  .number { text-align: right; }
  code, pre { font: 13px/1.45 ui-monospace, monospace; } pre { background: #f4f4f4; padding: 0.8em; white-space: pre-wrap; }
  li { overflow-wrap: anywhere; }
  @media print { body { max-width: none; margin: 0; } section.finding, tr, pre { break-inside: avoid; } h2, h3 { break-after: avoid; } }`;

/**
 * Returns a report as one HTML file without scripts and without anything to load, for auditors and printers. Text from
 * a cluster stays text.
 */
export function htmlOfReport(report: AnyReport): string {
  const { title, facts, notice, sections } = report;
  return presentItems([
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    // A second protection, should a text ever get out of its place.
    `<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
    `<title>${textHtml(title)}</title>`,
    `<style>${style}</style>`,
    '</head>',
    '<body>',
    `<h1>${textHtml(title)}</h1>`,
    `<p class="facts">${facts.map(textHtml).join(' · ')}</p>`,
    notice && `<p>${proseHtml(notice)}</p>`,
    ...verdictsOf(report).map(
      ({ level, sentence, detail }) =>
        `<div class="verdict ${level}"><strong>${levelSymbols[level]} ${textHtml(sentence)}</strong><br>${textHtml(detail)}</div>`,
    ),
    ...sections.flatMap(sectionHtml),
    '</body>',
    '</html>',
    '',
  ]).join('\n');
}

/** Reports with bars, seats and steps are for screens: their figures are in the details. */
function sectionHtml(section: ReportSection<Button>): readonly string[] {
  const { title, text, bars = [], seats = [], steps = [], findings = [], items = [], table, commands = [] } = section;
  const figures = [
    ...bars.map(({ name, detail }): Prose => [...name, `: ${detail}`]),
    ...seats.map(({ name, detail }): Prose => [`${name}: ${detail}`]),
    ...steps.map(
      ({ state, title: step, detail }): Prose => [
        `${stepSymbols[state]} `,
        ...step,
        ...(detail.length > 0 ? [': ', ...detail] : []),
      ],
    ),
  ];
  return presentItems([
    `<h2>${textHtml(title)}</h2>`,
    text && `<p>${proseHtml(text)}</p>`,
    ...listHtml(figures),
    ...findings.flatMap(findingHtml),
    ...listHtml(items),
    ...(section.treemap ? tableHtml(treemapTable(section.treemap)) : []),
    ...(table ? tableHtml(table) : []),
    ...commandsHtml([...lanesText(section.lanes), ...commands]),
  ]);
}

function findingHtml({ level, title, items, paragraphs, commands }: ReportFinding<Button>): readonly string[] {
  return [
    '<section class="finding">',
    `<h3>${levelSymbols[level]} ${textHtml(title)}</h3>`,
    ...listHtml(items),
    ...paragraphs.map(
      ({ label, text }) =>
        `<p>${label === undefined ? '' : `<strong>${textHtml(label)}:</strong> `}${proseHtml(text)}</p>`,
    ),
    ...commandsHtml(commands),
    '</section>',
  ];
}

function listHtml(items: readonly Prose[]): readonly string[] {
  return items.length === 0 ? [] : ['<ul>', ...items.map(item => `<li>${proseHtml(item)}</li>`), '</ul>'];
}

function tableHtml({ head, rows, numbers = [] }: ReportTable<Button>): readonly string[] {
  const cells = (tag: string, row: readonly Prose[]) =>
    row
      .map((cell, column) => {
        const attribute = numbers.includes(column) ? ' class="number"' : '';
        return `<${tag}${attribute}>${proseHtml(cell)}</${tag}>`;
      })
      .join('');
  return rows.length === 0
    ? []
    : presentItems([
        '<table>',
        head && `<thead><tr>${cells('th', head)}</tr></thead>`,
        '<tbody>',
        ...rows.map(row => `<tr>${cells('td', row)}</tr>`),
        '</tbody></table>',
      ]);
}

function commandsHtml(commands: readonly string[]): readonly string[] {
  return commands.map(command => `<pre>${command.split('\n').map(textHtml).join('\n')}</pre>`);
}

function proseHtml(prose: Prose): string {
  return prose
    .map(part => {
      if (typeof part === 'string') {
        return textHtml(part);
      }
      return 'code' in part ? `<code>${textHtml(part.code)}</code>` : `<strong>${textHtml(part.strong)}</strong>`;
    })
    .join('');
}

function textHtml(text: string): string {
  return escapedHtml(visibleText(text)).replaceAll("'", '&#39;');
}
