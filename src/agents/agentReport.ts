import type { InputField } from '#capabilities/capability';
import { optionName } from '#capabilities/commandText';
import type { AnyReport, Prose } from '#report/reportView';
import { type TextOptions, textOfReport } from '#report/writers/reportText';
import { agentFields } from './toolList';

/**
 * Returns a report for an agent, whose advice names the fields of the tool instead of the options of the command line.
 * Only our own sentences are rewritten: not the commands, the rows and the findings, which quote a cluster.
 */
export function formatForAgent(
  report: AnyReport,
  fields: Readonly<Record<string, InputField>>,
  options: TextOptions,
): string {
  const byOption = new Map(agentFields(fields).map(([name, { type }]) => [optionName(name), { name, type }]));
  const rewrite = (text: string) =>
    text.replace(/(?<=\b(?:add|use|with) )(--[a-z-]+)(?: (\d+|values|fields|''))?/gi, (all, option, value) => {
      const { name, type } = byOption.get(option) ?? {};
      if (!name) {
        return all;
      }
      if (value === undefined) {
        return type === 'flag' ? `"${name}": true` : `"${name}"`;
      }
      return `"${name}": ${type === 'count' ? value : JSON.stringify(value.replaceAll("'", ''))}`;
    });
  const rewriteProse = (prose: Prose) => prose.map(part => (typeof part === 'string' ? rewrite(part) : part));
  const { verdict, notice, sections } = report;
  const rewritten = {
    ...report,
    facts: report.facts.map(rewrite),
    verdict: { ...verdict, detail: rewrite(verdict.detail ?? '') },
    ...(notice && { notice: rewriteProse(notice) }),
    sections: sections.map(section => (section.text ? { ...section, text: rewriteProse(section.text) } : section)),
  };
  return textOfReport(rewritten, { ...options, allOption: '"all": true' });
}
