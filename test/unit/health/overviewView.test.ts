import assert from 'node:assert/strict';
import { checkViews } from '#capabilities/health/checks/healthView';
import { type ClusterKnowledge, isHealthOvertaken, overviewView } from '#capabilities/health/overview/overviewView';
import { encryptionTile, recountedAudit } from '#capabilities/health/overview/savedTiles';
import { allClustersText, summaryOfCluster } from '#capabilities/health/shared/clusterSummary';
import { resultsOf, type SavedCheck, withResult } from '#capabilities/health/shared/savedResults';
import { knownFact } from '#core/health/fact';
import { knowledge } from '#test/support/overviewKnowledge';
import { sampleCheck, sampleMember, sampleResult, sampleStatus } from './samples';

const day = 86_400_000;
const quorum = { voters: 3, learners: 0, quorum: 2, reachable: 3, notAsked: 0, tolerance: 1, isProven: true };
const healthy = sampleResult([sampleCheck('quorum', 'ok')], { quorum });
const { takenAt } = healthy.facts;
const viewOf = (known: Partial<ClusterKnowledge>) => overviewView(knowledge({ health: healthy, ...known }));
const tileOf = (title: string, known: Partial<ClusterKnowledge>) =>
  viewOf(known)
    .sections.flatMap(({ tiles = [] }) => tiles)
    .find(tile => tile.title === title);
const uncheckedOf = (known: Partial<ClusterKnowledge>) =>
  viewOf(known)
    .sections.find(({ title }) => title === 'Not Checked')
    ?.tasks?.map(({ label }) => label);
const result = (level: SavedCheck['level'], days: number) => ({ level, sentence: 'Found.', at: takenAt - days * day });

describe('the Overview', () => {
  it('is green only for what was checked, and not long ago', () => {
    const levels = [undefined, result('good', 1), result('good', 8), result('warning', 8)].map(
      encryption => tileOf('Encryption', { kept: encryption ? { encryption } : {} })?.level,
    );
    assert.deepEqual(levels, [undefined, 'good', 'information', 'warning']);
    assert.equal(tileOf('Members', {})?.level, 'good');
    assert.equal(tileOf('Members', { now: takenAt + day })?.level, 'information');
    assert.equal(tileOf('Members', { state: 'disconnected' })?.level, 'information');
    assert.equal(viewOf({}).verdict.level, 'good');
    assert.equal(viewOf({ health: undefined, live: healthy.facts }).verdict.level, 'information');
    const partial = { ...healthy, report: { ...healthy.report, notChecked: ['quotaUse'] as const } };
    assert.equal(viewOf({ health: partial }).verdict.level, 'information');
  });

  it('has a link instead of an empty tile, and lists the problem of a subject without a tile', () => {
    assert.deepEqual(uncheckedOf({}), ['Encryption', 'Backups', 'Kubernetes Upgrade', 'etcd Upgrade', 'Leftovers']);
    const kept = { etcdUpgrade: result('bad', 0), leftovers: result('warning', 0), encryption: result('good', 0) };
    assert.deepEqual(uncheckedOf({ kept }), ['Backups', 'Kubernetes Upgrade']);
    const { verdict, sections } = viewOf({ kept });
    const stated = [verdict.sentence, ...sections.flatMap(({ findings = [] }) => findings.map(({ title }) => title))];
    assert.deepEqual(stated.map(text => /Upgrades|Leftovers/.exec(text)?.[0]).sort(), ['Leftovers', 'Upgrades']);
  });

  it('points out that a repeated check has not read the keys', () => {
    const noticeAfter = (age: number) => {
      const facts = { ...healthy.facts, keysReadAt: takenAt - age };
      return viewOf({ health: { ...healthy, facts }, now: takenAt }).notice?.join();
    };
    assert.equal(noticeAfter(1000), undefined);
    assert.match(noticeAfter(600_000) ?? '', /last checked 10.min/);
  });

  it('has kept results before any answer, and figures without a verdict after the first ones', () => {
    const before = { health: undefined, kept: { encryption: result('good', 1) } };
    assert.equal(tileOf('Encryption', before)?.level, 'good');
    const firstAnswers = { voters: 3, reachable: 3, size: 2048 };
    const { verdict, sections } = viewOf({ ...before, firstAnswers });
    assert.deepEqual(
      sections[0]?.tiles?.slice(0, 2).map(({ level, figure }) => `${level} ${figure.replace(/\s/g, ' ')}`),
      ['unknown 3 of 3 reachable', 'unknown 2 KiB'],
    );
    assert.equal(verdict.level, 'information');
    assert.equal(tileOf('Members', { firstAnswers })?.level, 'good');
  });

  it('warns of a single member, as the page of the members does, unless the threshold allows it', () => {
    const live = { ...healthy.facts, quorum: { ...quorum, voters: 1, quorum: 1, reachable: 1, tolerance: 0 } };
    assert.equal(tileOf('Members', { live })?.level, 'warning');
    assert.equal(tileOf('Members', { live, thresholds: { memberCount: { warning: 1 } } })?.level, 'good');
  });

  it('begins with a missing member, although plaintext Secrets are more severe, and leaves an old backup to its tile', () => {
    const health = sampleResult([sampleCheck('secretsEncryption', 'critical')], { quorum });
    const kept = { backup: result('good', 9) };
    assert.match(viewOf({ health, kept }).verdict.sentence, /plaintext/);
    const live = { ...health.facts, takenAt: takenAt + 1, quorum: { ...quorum, reachable: 2, tolerance: 0 } };
    const { level, sentence, detail } = viewOf({ health, live, kept }).verdict;
    assert.equal(level, 'warning');
    assert.match(sentence, /^2 of 3 voting members reachable/);
    assert.match(viewOf({ health, live, kept }).secondVerdict?.sentence ?? '', /plaintext/);
    assert.deepEqual([detail, tileOf('Backups', { health, live, kept })?.level], ['', 'warning']);
  });

  it('states each finding once', () => {
    const ids = ['secretsEncryption', 'authentication', 'memberCount', 'walFsync'] as const;
    const health = sampleResult(
      ids.map(id => sampleCheck(id, 'warning')),
      { quorum },
    );
    const text = JSON.stringify(viewOf({ health }));
    for (const { found } of checkViews(health, knowledge({}).wording)) {
      assert.equal(text.split(found).length - 1, 1, found);
    }
  });

  it('prefers a later count of all Secrets to an audit, but not a sample', () => {
    const figureOf = (count: number) => {
      const kubernetes = knownFact({ secrets: { count, sampled: 3, plaintext: 3 } });
      const health = { ...healthy, facts: { ...healthy.facts, kubernetes } } as typeof healthy;
      return encryptionTile({ encryption: result('bad', 1) }, health, takenAt).figure;
    };
    assert.deepEqual([3, 900].map(figureOf), ['3 in plaintext', 'Found.']);
  });

  it('replaces an audit with a later, different count of all Secrets, which outlasts the check', () => {
    const place = { id: 'a', endpoints: [] };
    const saved = (check: SavedCheck) => resultsOf(withResult([], place, 'encryption', check), place);
    const figureAfter = (plaintextSecrets: number, count = 4, at = takenAt - 5000) => {
      const kubernetes = knownFact({ secrets: { count, sampled: 4, plaintext: 4 } });
      const health = { ...healthy, facts: { ...healthy.facts, kubernetes } } as typeof healthy;
      const audit = { ...result('bad', 0), at, plaintextSecrets };
      return encryptionTile(saved(recountedAudit(saved(audit), health) ?? audit), undefined, takenAt).figure;
    };
    assert.equal(figureAfter(3), '4 Secrets in plaintext');
    assert.deepEqual([figureAfter(4), figureAfter(3, 900), figureAfter(3, 4, takenAt + 1)], Array(3).fill('Found.'));
  });

  it('does not return to an earlier good result during an outage, but keeps a bad one', () => {
    const members = [sampleMember({ linearizableRead: { problem: { code: 'cluster.noLeader', facts: {} } } })];
    const kubernetes = { problem: { code: 'cluster.noLeader', facts: {} } } as const;
    const health = { ...healthy, facts: { ...healthy.facts, members, kubernetes } };
    for (const level of ['good', 'bad'] as const) {
      const kept = { encryption: result(level, 1) };
      assert.equal(tileOf('Encryption', { health, kept })?.level, level === 'good' ? undefined : level);
    }
  });

  it('warns of a blocked upgrade, but not below an outage, which it has checked at once', () => {
    const kept = { etcdUpgrade: result('bad', 0) };
    assert.equal(viewOf({ kept }).verdict.level, 'warning');
    const members = [sampleMember({ linearizableRead: { problem: { code: 'cluster.noLeader', facts: {} } } })];
    const now = takenAt + day;
    const live = { ...healthy.facts, takenAt: now, members };
    assert.doesNotMatch(JSON.stringify(viewOf({ kept, live, now }).verdict), /Upgrades/);
    assert.ok(isHealthOvertaken(knowledge({ health: healthy, live, now })));
  });

  it('asks for a new health check if a tile has a newer result for one of its problems', () => {
    const health = sampleResult([sampleCheck('secretsEncryption', 'critical')], { quorum });
    const members = [sampleMember({ alarms: [{ memberId: 1n, type: 'NOSPACE' }] })];
    const full = sampleResult([sampleCheck('alarmNoSpace', 'critical')], { members });
    const cases = [
      { health: healthy, changes: [{ sentence: '', at: takenAt + 1, id: 1 }] },
      { health, kept: { encryption: result('good', -1) } },
      { health: full, live: { ...healthy.facts, takenAt: takenAt + day } },
      { health, kept: { encryption: result('good', 1), leftovers: result('good', -1) } },
      { health: full, live: { ...full.facts, takenAt: takenAt + day } },
    ];
    assert.deepEqual(
      cases.map(known => isHealthOvertaken(knowledge({ ...known, now: takenAt + day }))),
      [true, true, true, false, false],
    );
  });

  it('says so if nothing was ever written to the cluster', () => {
    const status = knownFact(sampleStatus({ header: { ...sampleStatus({}).header, revision: 1n } }));
    const checks = [sampleCheck('quorum', 'ok'), sampleCheck('secretsEncryption', 'critical')];
    const detailOf = (...members: ReturnType<typeof sampleMember>[]) =>
      viewOf({ health: sampleResult(checks, { quorum, members }) }).secondVerdict?.detail ?? assert.fail();
    assert.match(detailOf(sampleMember({ status })), /^No key was ever written/);
    assert.doesNotMatch(
      detailOf(
        sampleMember({ status }),
        sampleMember({ status: { problem: { code: 'connection.refused', facts: {} } } }),
      ),
      /No key/,
    );
  });

  it('offers to free space as soon as a member reports the alarm', () => {
    const live = { ...healthy.facts, members: [sampleMember({ alarms: [{ memberId: 1n, type: 'NOSPACE' }] })] };
    const { verdict, verdictActions } = viewOf({ live });
    assert.deepEqual([verdict.level, verdictActions?.[0]?.label], ['bad', 'Free Space…']);
  });

  it('has no members and no backup for kine', () => {
    const kine = { state: 'kine', health: undefined } as const;
    assert.deepEqual(uncheckedOf(kine), ['Space', 'Encryption', 'Kubernetes Upgrade', 'Leftovers']);
    assert.match(viewOf(kine).verdict.detail, /is kine/);
  });

  it('keeps the last result of each check, until the endpoints change', () => {
    const place = { id: 'a', endpoints: ['http://a:2379'] };
    const first = withResult('of an earlier version', place, 'backup', result('good', 2));
    const stored = withResult(
      withResult(first, place, 'leftovers', result('bad', 1)),
      place,
      'backup',
      result('warning', 0),
    );
    const { backup, leftovers } = resultsOf(JSON.parse(JSON.stringify(stored)), place);
    assert.deepEqual([backup?.level, leftovers?.level], ['warning', 'bad']);
    assert.deepEqual(resultsOf(stored, { id: 'a', endpoints: ['http://b:2379'] }), {});
  });
});

describe('all clusters at a glance', () => {
  it('name the one whose availability is worst, and only count those with other findings', () => {
    const open = { isClosed: false, unreachable: [] };
    const plaintext = { summary: '9 Secrets in plaintext', problems: ['…'], isOutage: false };
    const clusters = [
      { name: 'a', ...summaryOfCluster(open, [plaintext]) },
      { name: 'b', ...summaryOfCluster({ ...open, unreachable: ['etcd-2'] }, [plaintext]) },
      { name: 'c', ...summaryOfCluster({ ...open, outage: 'no quorum' }, []) },
      { name: 'd', ...summaryOfCluster({ ...open, isClosed: true }, [{ ...plaintext, isOutage: true }]) },
      { name: 'e', ...summaryOfCluster(open, []) },
      { name: 'f', ...summaryOfCluster(open, [{ ...plaintext, problems: [], isPartial: true }]) },
    ];
    assert.equal(
      allClustersText(clusters),
      'c: no quorum · 1 more down or at risk · 1 with findings · 2 not checked · 1 not connected',
    );
  });
});
