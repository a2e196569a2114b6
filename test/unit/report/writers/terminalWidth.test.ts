import assert from 'node:assert/strict';
import type { ReportSection } from '#report/reportView';
import { textOfReport } from '#report/writers/reportText';
import { terminalWidth } from '#report/writers/terminalWidth';

function printSection(section: Omit<ReportSection, 'title'>, columns?: number): readonly string[] {
  const verdict = { level: 'information', sentence: 'Done.', detail: '' } as const;
  const report = { title: 'Keys', facts: [], actions: [], verdict, sections: [{ ...section, title: 'Section' }] };
  const lines = textOfReport(report, { columns, hasFacts: false }).trimEnd().split('\n');
  return lines.slice(lines.indexOf('Section') + 1);
}

describe('widths in a terminal', () => {
  it('align the columns of a table with wide and combining characters', () => {
    const rows = ['/設定', '/cafe\u0301', '/config'].map(key => [[key], ['1']]);
    assert.deepEqual(printSection({ table: { rows } }), ['  /設定    1', '  /cafe\u0301    1', '  /config  1']);
  });

  it('wrap the last column below itself', () => {
    const word = '値'.repeat(15);
    const rows = [[['/設定'], [`${word} ${word}`]]];
    assert.deepEqual(printSection({ table: { rows } }, 50), [`  /設定  ${word}`, `         ${word}`]);
  });

  it('add up over a long line, without splitting a character', () => {
    assert.equal(terminalWidth(`a${'𠮷'.repeat(600)}`), 1201);
  });
});
