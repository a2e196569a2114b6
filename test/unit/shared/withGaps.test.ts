import assert from 'node:assert/strict';
import { withGaps } from '#capabilities/completeness';
import type { ReportSection } from '#report/reportView';

describe('the gaps of a report', () => {
  const gap = 'The log lacks its beginning.';
  const findNotice = (section: ReportSection) => {
    const verdict = { level: 'information', sentence: '3 keys', detail: '' } as const;
    return withGaps({ title: 'Keys', facts: [], verdict, sections: [section], actions: [] }, [gap]).notice;
  };

  it('are not repeated if the report shows them', () => {
    assert.equal(findNotice({ title: 'Sources', text: [gap] }), undefined);
  });

  it('are repeated at the top if they are only in a section that is folded or not printed', () => {
    assert.deepEqual(findNotice({ title: 'Sources', text: [gap], isFolded: true }), [gap]);
    assert.deepEqual(findNotice({ title: 'Sources', text: [gap], isOptional: true }), [gap]);
  });
});
