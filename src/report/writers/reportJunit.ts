import type { AnyReport } from '../reportView';
import type { Level } from '../verdict';
import { terminalText, textOfReport } from './reportText';

/**
 * Returns a report as JUnit XML for CI systems: one test case for the verdict, and one for each finding.
 * @param isFailure Returns true for the levels at which a finding fails.
 * @param isFailed True if the verdict fails.
 */
export function junitOfReport(report: AnyReport, isFailure: (level: Level) => boolean, isFailed: boolean): string {
  const { title, verdict, sections } = report;
  const cases = [
    { group: title, name: title, message: verdict.sentence, text: textOfReport(report), isFailed },
    ...sections.flatMap(({ title: group, findings = [] }) =>
      findings.map(finding => ({
        group: `${title}.${group}`,
        name: finding.title,
        message: finding.title,
        text: textOfReport({ ...report, sections: [{ title: group, findings: [finding] }] }),
        isFailed: isFailure(finding.level),
      })),
    ),
  ];
  const counts = `tests="${cases.length}" failures="${cases.filter(each => each.isFailed).length}"`;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="etcdscope" ${counts}>`,
    `  <testsuite name="${xmlText(title)}" ${counts}>`,
    ...cases.flatMap(({ group, name, message, text, isFailed }) => [
      `    <testcase classname="${xmlText(group)}" name="${xmlText(name)}">`,
      isFailed
        ? `      <failure message="${xmlText(message)}">${xmlText(text)}</failure>`
        : `      <system-out>${xmlText(text)}</system-out>`,
      '    </testcase>',
    ]),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

/** XML 1.0 has no notation for control characters, lone surrogates and two noncharacters (section 2.2). */
function xmlText(text: string): string {
  return terminalText(text)
    .replaceAll(/[\p{Cs}\uFFFE\uFFFF]/gu, '\uFFFD')
    .replaceAll(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`);
}
