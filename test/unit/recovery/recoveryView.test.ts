import assert from 'node:assert/strict';
import type { ExistingKeys, SearchedSource } from '../../../src/capabilities/recovery/deleted/locateDeleted';
import { bytesFromText } from '../../../src/core/base/bytes';
import { recoveryView } from '../../../src/vscode/recovery/wal/recoveryView';

const source = (kind: SearchedSource['kind'], found: number, outdated = 0): SearchedSource => ({
  connectionId: kind,
  name: `the ${kind}`,
  kind,
  found,
  firstKeys: ['/a', '/b'].slice(0, found),
  outdated,
  deletedLater: 0,
  remnants: 0,
  hasDiverged: false,
  isPartial: false,
  relation: 'same',
  withoutValue: 0,
  expired: 0,
});

describe('the report of where deleted keys are', () => {
  const viewOf = (...sources: readonly SearchedSource[]) => viewFor('', sources);
  const viewFor = (text: string, sources: readonly SearchedSource[], existing?: ExistingKeys) => {
    const copy = { home: 'other', command: 'tar' } as const;
    return recoveryView({ name: 'production', text, sources, copy, ...(existing && { existing }) });
  };

  it('names the source with the latest values, and warns of the others', () => {
    const { verdict, verdictActions, sections } = viewOf(
      source('history', 0),
      source('snapshot', 4, 3),
      source('log', 3),
    );
    assert.deepEqual(verdictActions, [{ id: 'show 2', label: 'Show 3 Deleted Keys', isPrimary: true }]);
    assert.equal(verdict.sentence, "3 deleted keys can be read in 'the log'");
    assert.deepEqual(
      sections[0]?.findings?.map(({ level }) => level),
      ['information', 'warning', 'good'],
    );
  });

  it('recommends a file that may be from a different cluster only with this doubt', () => {
    const old = { ...source('snapshot', 700), relation: 'different' } as const;
    const alone = viewOf(source('history', 0), old);
    assert.equal(alone.verdict.level, 'warning');
    assert.match(alone.verdict.sentence, /'the snapshot' has 700 keys that this cluster does not have/);
    assert.match(alone.verdict.detail, /before this cluster was set up anew, or it is from a different cluster/);
    const { verdict, sections } = viewOf(source('history', 3), { ...old, relation: 'unknown' });
    assert.equal(verdict.sentence, "3 deleted keys can be read in 'the history'");
    assert.match(verdict.detail, /'the snapshot' has 700, but it may be from a different cluster/);
    assert.equal(sections[0]?.findings?.[1]?.level, 'warning');
  });

  it('does not raise an alarm over what exists, or over a typing error', () => {
    const nothing = [source('history', 0)];
    const first = bytesFromText('/registry/configmaps/shop/app-config');
    const one = viewFor('app-config', nothing, { count: 1, isMore: false, first });
    assert.deepEqual(
      [one.verdict.level, one.verdict.sentence],
      ['information', "'/registry/configmaps/shop/app-config' exists"],
    );
    assert.deepEqual(
      [...one.actions, ...(one.verdictActions ?? [])].filter(({ isPrimary }) => isPrimary).map(({ label }) => label),
      ['Open Existing Key'],
    );
    const many = viewFor('kube-system', nothing, { count: 100, isMore: true, first });
    assert.equal(many.verdict.sentence, "More than 100 existing keys contain 'kube-system'");
    const wrong = viewFor('dta-platfrom', nothing).verdict;
    assert.equal(wrong.sentence, "Nothing that was deleted since the last compaction matches 'dta-platfrom'");
    assert.match(wrong.detail, /^No existing key matches either\. Check the spelling\./);
  });

  it('does not say that nothing was deleted if only the names are known, or the search is incomplete', () => {
    const named = viewFor('shop', [source('history', 0), { ...source('log', 0), withoutValue: 3 }]).verdict;
    assert.equal(named.sentence, '3 deleted keys were found, but not their values');
    const partial = viewFor('shop', [{ ...source('history', 0), isPartial: true }]).verdict;
    assert.deepEqual([partial.level, /incomplete/.test(partial.sentence)], ['warning', true]);
  });

  it('names the first keys, and speaks of one key in the singular', () => {
    const [many] = viewOf(source('history', 7)).sections[0]?.findings ?? [];
    assert.deepEqual(many?.items, [[{ code: '/a' }], [{ code: '/b' }], ['and 5 more']]);
    const none = source('snapshot', 0);
    const all = { ...source('snapshot', 1, 1), deletedLater: 1, remnants: 1, withoutValue: 1, expired: 1 };
    for (const one of [
      all,
      { ...all, relation: 'unknown' as const },
      { ...none, remnants: 1 },
      { ...none, withoutValue: 1 },
    ]) {
      assert.doesNotMatch(JSON.stringify(viewOf(one)), /\b1 (\w+ )?(keys|Events|others)/);
    }
  });

  it('never says that everything is there', () => {
    for (const kind of ['history', 'snapshot', 'log'] as const) {
      assert.equal(viewOf(source(kind, 2)).verdict.level, 'information');
    }
    assert.match(viewOf(source('history', 2)).verdict.detail, /What was deleted before the last compaction/);
  });
});
