/** Omits the parts of a report that do not fit a screen. It omits no headline, no warning and no step of a plan. */

import * as l10n from '@vscode/l10n';
import type { Button } from '../buttons';
import { numberText } from '../messageText';
import type { AnyReport, Prose, ReportFinding, ReportSection } from '../reportView';
import { levelSymbols } from '../verdictLevels';
import { treemapTable } from './reportMarkdown';

type Section = ReportSection<Button>;

export interface ShortenedReport {
  readonly report: AnyReport;
  /** What is missing, in words that complete "To see …". */
  readonly omitted: readonly string[];
  /** The titles of the missing sections that have no such words. */
  readonly omittedTitles: readonly string[];
}

/** A section, and what was omitted from it. */
interface Part {
  readonly section: Section | undefined;
  readonly omitted?: string | undefined;
  readonly omittedTitle?: string | undefined;
}

/** Returns a shorter form of a part; undefined if this way does not apply to it. */
type Shortening = (section: Section, isFirstTable: boolean) => Part | undefined;

const maxRows = 10;
const minRows = 5;

/** Returns the longest form of a report that fits, or else the shortest one. Optional sections are always omitted. */
export function shortenReport(report: AnyReport, fits: (shortened: ShortenedReport) => boolean): ShortenedReport {
  const parts = report.sections.map(section => (section.isOptional ? omitSection(section) : { section }));
  const current = (): ShortenedReport => ({
    report: { ...report, sections: parts.flatMap(({ section }) => section ?? []) },
    omitted: parts.flatMap(({ omitted }) => omitted ?? []),
    omittedTitles: parts.flatMap(({ omittedTitle }) => omittedTitle ?? []),
  });
  const firstTable = report.sections.findIndex(section => !section.isOptional && findTable(section));
  for (const shorten of [omitFolded, keepRows(maxRows), omitLaterTable, omitAdvice, keepRows(minRows)]) {
    // The sections are in the order of their importance.
    for (let index = parts.length - 1; index >= 0; index--) {
      const section = report.sections[index];
      const shorter = section && !section.isOptional && parts[index]?.section && shorten(section, index === firstTable);
      if (shorter && fits(current())) {
        return current();
      }
      if (shorter) {
        parts[index] = shorter;
      }
    }
  }
  return current();
}

function findTable({ table, treemap }: Section) {
  return table ?? (treemap && treemapTable(treemap));
}

/** A table marks a problem with the symbol of its level. */
function hasWarnings({ findings = [], table }: Section): boolean {
  const isMarked = (part: Prose[number]) =>
    typeof part === 'string' && [levelSymbols.warning, levelSymbols.bad].some(symbol => part.startsWith(symbol));
  return (
    findings.some(({ level }) => level === 'warning' || level === 'bad') ||
    table?.rows.some(row => row.flat().some(isMarked)) === true
  );
}

/** The text of an optional section is its summary, and stays. */
function omitSection({ title, text, isOptional, contentName }: Section): Part {
  const section = isOptional && text ? { title, text } : undefined;
  return contentName ? { section, omitted: contentName } : { section, omittedTitle: title };
}

const omitFolded: Shortening = section =>
  (section.isFolded || section.isBackground) && !hasWarnings(section) && !section.steps
    ? omitSection(section)
    : undefined;

function keepRows(count: number): Shortening {
  return section => {
    const table = findTable(section);
    // The hint takes a line too.
    if (!table || table.rows.length <= count + 2 || table.keepsRows || hasWarnings(section)) {
      return undefined;
    }
    const { treemap: _, ...rest } = section;
    const title = l10n.t('{0} ({1} of {2} rows)', section.title, numberText(count), numberText(table.rows.length));
    return {
      section: { ...rest, title, table: { ...table, rows: table.rows.slice(0, count) } },
      omitted: l10n.t('all rows'),
    };
  };
}

const omitLaterTable: Shortening = (section, isFirstTable) => {
  const { findings, items, steps, commands, table } = section;
  const isOnlyTable = findTable(section) && !findings?.length && !items?.length && !steps && !commands?.length;
  return isOnlyTable && !isFirstTable && !table?.keepsRows && !hasWarnings(section) ? omitSection(section) : undefined;
};

/** Keeps what each finding says and whom it concerns, as a tab does at first. An error also keeps its advice. */
const omitAdvice: Shortening = section => {
  const { isBrief, findings = [] } = section;
  const isWhole = ({ isUrgent, level }: ReportFinding<Button>) => isUrgent || level === 'bad';
  if (!isBrief || findings.every(isWhole)) {
    return undefined;
  }
  const brief = findings.map(finding => {
    const { level, title, items } = finding;
    const paragraphs = finding.paragraphs.filter(({ isEssential }) => isEssential);
    return isWhole(finding) ? finding : { level, title, items, paragraphs, commands: [] };
  });
  return { section: { ...section, findings: brief }, omitted: l10n.t('the explanations') };
};
