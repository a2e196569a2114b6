import assert from 'node:assert/strict';
import type { SecretsReading } from '#capabilities/encryption/shared/secretsReading';
import { checkViews } from '#capabilities/health/checks/healthView';
import { type OverviewKnowledge, overviewView } from '#capabilities/health/overview/overviewView';
import { allClustersText } from '#capabilities/health/shared/clusterSummary';
import { resultsOf, type SavedCheck, withResult } from '#capabilities/health/shared/savedResults';
import { summarizeCluster } from '#capabilities/health/shared/summarizeCluster';
import { EtcdscopeError } from '#core/base/errors';
import { knownFact } from '#core/health/fact';
import { knowledge } from '#test/support/overviewKnowledge';
import { sampleCheck, sampleMember, sampleResult, sampleStatus } from './samples';

const day = 86_400_000;
const quorum = { voters: 3, learners: 0, quorum: 2, reachable: 3, notAsked: 0, tolerance: 1, isProven: true };
const healthy = sampleResult([sampleCheck('quorum', 'ok')], { quorum });
const { takenAt } = healthy.facts;
const viewOf = (known: Partial<OverviewKnowledge>) => overviewView(knowledge({ health: healthy, ...known }));
const tileOf = (title: string, known: Partial<OverviewKnowledge>) =>
  viewOf(known)
    .sections.flatMap(({ tiles = [] }) => tiles)
    .find(tile => tile.title === title);
const uncheckedOf = (known: Partial<OverviewKnowledge>) =>
  viewOf(known)
    .sections.find(({ title }) => title === 'Not Checked')
    ?.tasks?.map(({ label }) => label);
const result = (level: SavedCheck['level'], days: number) => ({ level, sentence: 'Found.', at: takenAt - days * day });
const secretsWith = (plaintext: number): SecretsReading => ({
  source: 'watch',
  revision: 9n,
  at: takenAt,
  isLive: true,
  registries: ['/registry'],
  count: 9,
  sampled: 9,
  plaintext,
});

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

  it('points out that only a part of it is live', () => {
    const noticeAfter = (age: number) => viewOf({ now: takenAt + age }).notice?.join();
    assert.equal(noticeAfter(1000), undefined);
    assert.match(noticeAfter(600_000) ?? '', /other checks ran 10.min/);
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
    assert.match(viewOf({ health, live, kept }).sections[0]?.findings?.[0]?.title ?? '', /plaintext/);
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

  it('shows the Secrets in plaintext instead of an audit, and never an audit that they have outdated', () => {
    const figureOf = (plaintext: number, encryption: SavedCheck) =>
      tileOf('Encryption', { kept: { encryption }, secrets: secretsWith(plaintext) })?.figure;
    assert.equal(figureOf(3, result('good', 0)), '3 in plaintext');
    assert.equal(figureOf(0, result('warning', 0)), 'Found.');
    assert.equal(figureOf(0, { ...result('bad', 0), isOutdated: true }), 'No plaintext found');
    const withOthers = { ...result('bad', 0), isOutdated: true, otherProblems: 'ConfigMaps' };
    assert.match(viewOf({ kept: { encryption: withOthers }, secrets: secretsWith(0) }).verdict.sentence, /ConfigMaps/);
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

  it('warns of a blocked upgrade, but not below an outage', () => {
    const kept = { etcdUpgrade: result('bad', 0) };
    assert.equal(viewOf({ kept }).verdict.level, 'warning');
    const members = [sampleMember({ linearizableRead: { problem: { code: 'cluster.noLeader', facts: {} } } })];
    const now = takenAt + day;
    const live = { ...healthy.facts, takenAt: now, members };
    assert.doesNotMatch(JSON.stringify(viewOf({ kept, live, now }).verdict), /Upgrades/);
  });

  it('says so if nothing was ever written to the cluster', () => {
    const status = knownFact(sampleStatus({ header: { ...sampleStatus({}).header, revision: 1n } }));
    const checks = [sampleCheck('quorum', 'ok'), sampleCheck('secretsEncryption', 'critical')];
    const detailOf = (...members: ReturnType<typeof sampleMember>[]) =>
      viewOf({ health: sampleResult(checks, { quorum, members }) }).verdict.detail;
    assert.match(detailOf(sampleMember({ status })), /No key was ever written/);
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
    const first = withResult([], place, 'backup', result('good', 2));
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
    const secrets = secretsWith(9);
    const outage = new EtcdscopeError('cluster.noLeader', { isQuorumLost: true });
    const known: Readonly<Record<string, Partial<OverviewKnowledge>>> = {
      a: { secrets },
      b: { secrets, condition: { unreachable: ['etcd-2'] } },
      c: { condition: { unreachable: [], outage } },
      d: { secrets, state: 'disconnected' },
      e: {},
      f: { secrets: secretsWith(0) },
    };
    const clusters = Object.entries(known).map(([name, each]) => ({ name, ...summarizeCluster(knowledge(each)) }));
    assert.equal(
      allClustersText(clusters),
      'c: no quorum · 1 more down or at risk · 1 with findings · 2 not checked · 1 not connected',
    );
  });
});
