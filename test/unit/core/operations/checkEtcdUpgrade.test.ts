import assert from 'node:assert/strict';
import { etcdUpgradeView } from '#capabilities/maintenance/etcdUpgrade/etcdUpgradeView';
import type { MemberFacts } from '#core/health/healthFacts';
import type { EtcdUpgradeOptions } from '#core/operations/checkEtcdUpgrade';
import { checkEtcdUpgrade, upgradeTargets } from '#core/operations/checkEtcdUpgrade';
import { refusedFlags } from '#core/operations/etcdFlags';
import { healthFacts, memberFacts, statusFacts, unreachable } from '#test/support/healthFacts';

/** What the view shows in addition to a report. */
const viewed = {
  configuration: { id: 'a', name: 'production', endpoints: ['http://127.0.0.1:2379'] },
  time: 'today',
  checkedOn: '2026-12-17',
};

const running = (version: string, changes: Partial<MemberFacts> = {}) =>
  [1n, 2n, 3n].map(id => memberFacts(id, { status: statusFacts(id, { version }), ...changes }));

const check = (members: readonly MemberFacts[], options: EtcdUpgradeOptions) =>
  checkEtcdUpgrade(healthFacts({ members }), options);

const obstaclesOf = (...args: Parameters<typeof check>) => check(...args).obstacles.map(({ id }) => id);

describe('the check before an upgrade of etcd', () => {
  it('offers one minor release at a time, and downgrades since 3.6', () => {
    const releases = ['3.4.36', '3.5.36', '3.6.17', '3.7.4'];
    assert.deepEqual(
      releases.map(version => upgradeTargets(healthFacts({ members: running(version) }))),
      [['3.5'], ['3.6'], ['3.7', '3.5'], ['3.6']],
    );
  });

  it('refuses to skip a release', () => {
    const refused = ['3.4', '3.5', '3.6', '3.7'].filter(to =>
      obstaclesOf(running('3.5.36'), { to }).includes('noTarget'),
    );
    assert.deepEqual(refused, ['3.4', '3.7']);
  });

  it('has no verdict on a release that it does not know, and no steps for what it refuses or what is done', () => {
    const answerOf = (members: readonly MemberFacts[], to: string) => {
      const { verdict, sections } = etcdUpgradeView({ ...viewed, report: check(members, { to }) });
      assert.ok(sections.every(({ steps }) => !steps));
      return `${verdict.level}: ${verdict.sentence}. ${verdict.detail}`;
    };
    const unknown = (to: string) =>
      `warning: It is unknown whether the cluster can change to etcd ${to}. The newest release of etcd that etcdscope knows is 3.7.5.`;
    const halfway = [...running('3.7.5').slice(0, 2), ...running('3.8.0').slice(2)];
    for (const members of [running('3.7.5'), halfway]) {
      assert.equal(answerOf(members, '3.8'), unknown('3.8'));
    }
    assert.equal(answerOf(running('3.7.5'), '3.9'), unknown('3.9'));
    assert.equal(answerOf(running('3.8.0'), '3.7'), unknown('3.7'));
    assert.equal(answerOf(running('3.8.0'), '3.6'), unknown('3.6'));
    assert.match(answerOf(running('3.5.37'), '3.7'), /^bad: There is no known direct way/);
    assert.equal(answerOf(running('3.7.5'), '3.7'), 'information: All members already run etcd 3.7. ');
  });

  it('does not claim to have checked flags for a release that it does not know', () => {
    const configurations = [{ source: 'etcd.yaml', text: 'etcd --name=a --data-dir=/var/lib/etcd' }];
    assert.deepEqual(check(running('3.6.18'), { to: '3.7', configurations }).checkedFlags, ['etcd.yaml']);
    assert.deepEqual(check(running('3.7.5'), { to: '3.8', configurations }).checkedFlags, []);
  });

  it('has steps, but no verdict, for members with a patch release that it does not know', () => {
    const { verdict, sections } = etcdUpgradeView({ ...viewed, report: check(running('3.6.99'), { to: '3.7' }) });
    assert.deepEqual(verdict, {
      level: 'warning',
      sentence: 'It is unknown whether the cluster can change to etcd 3.7',
      detail: 'The newest release of etcd 3.6 that etcdscope knows is 3.6.18.',
    });
    assert.ok(sections.some(({ steps }) => steps));
  });

  it('offers only to complete a change that is under way', () => {
    const [first, second] = running('3.7.4');
    const [, , third] = running('3.6.17');
    const upgrading = [first, second, third] as MemberFacts[];
    assert.deepEqual(upgradeTargets(healthFacts({ members: upgrading })), ['3.7']);
    const downgrade = { isEnabled: true, targetVersion: '3.6.0' };
    const downgrading = ['3.7.1', '3.7.1', '3.6.14'].map((version, index) =>
      memberFacts(BigInt(index + 1), { status: statusFacts(BigInt(index + 1), { version, downgrade }) }),
    );
    assert.deepEqual(upgradeTargets(healthFacts({ members: downgrading })), ['3.6']);
    const report = check(downgrading, { to: '3.6' });
    assert.deepEqual([report.from, report.isDowngrade], ['3.7', true]);
    assert.deepEqual(
      report.order.map(({ isDone }) => isDone),
      [false, true, false],
    );
    const { sections, verdict } = etcdUpgradeView({ ...viewed, report });
    const commands = sections.flatMap(section => section.commands ?? []).join();
    assert.ok(commands.includes('endpoint status') && !commands.includes('downgrade enable'), commands);
    assert.notEqual(verdict?.level, 'bad');
  });

  it('never calls a cluster ready for 3.6 before the v2 store of every member was checked', () => {
    const configurations = [1, 2, 3].map(id => ({ source: `${id}.yaml`, text: '- --data-dir=/var/lib/etcd' }));
    const members = [1n, 2n, 3n].map(id => ({
      id,
      name: `member${id}`,
      peerUrls: [],
      clientUrls: [],
      isLearner: false,
    }));
    const records = [1, 2, 3].map(id => ({ source: `member${id}`, members }));
    const report = check(running('3.5.36'), { to: '3.6', configurations, records });
    const { sections, verdict } = etcdUpgradeView({ ...viewed, report });
    assert.deepEqual([report.obstacles, verdict?.level], [[], 'information']);
    const commands = sections.flatMap(({ findings = [] }) => findings.flatMap(finding => finding.commands));
    assert.deepEqual(commands, ['etcdutl check v2store --data-dir=/var/lib/etcd']);
  });

  it('finds nothing in a healthy cluster with the latest fixes, and replaces the leader last', () => {
    const { obstacles, order, recommended } = check(running('3.5.36'), { to: '3.6' });
    assert.deepEqual([obstacles, recommended], [[], '3.6.18']);
    assert.deepEqual(
      order.map(({ name }) => name),
      ['member2', 'member3', 'member1'],
    );
  });

  it('requires the releases that fix the bugs of each upgrade', () => {
    assert.deepEqual(obstaclesOf(running('3.5.31'), { to: '3.6' }), ['outdated']);
    assert.deepEqual(obstaclesOf(running('3.6.10'), { to: '3.7' }), ['outdated', 'firstReleases']);
    assert.deepEqual(obstaclesOf(running('3.6.11'), { to: '3.7' }), ['firstReleases']);
    // The way back does not have them.
    assert.deepEqual(obstaclesOf(running('3.6.10'), { to: '3.5' }), []);
  });

  it('refuses a cluster that is not well', () => {
    const [first, second, third] = running('3.5.36');
    const alarm = memberFacts(1n, { alarms: [{ memberId: 2n, type: 'NOSPACE' }] });
    const learner = memberFacts(3n, { isLearner: true, role: 'learner' });
    assert.deepEqual(obstaclesOf([first, second, unreachable(3n)] as MemberFacts[], { to: '3.6' }), ['unreachable']);
    assert.deepEqual(obstaclesOf([alarm, second, third] as MemberFacts[], { to: '3.6' }), ['alarm']);
    assert.deepEqual(obstaclesOf([first, second, learner] as MemberFacts[], { to: '3.6' }), ['learners']);
    assert.deepEqual(obstaclesOf([first] as MemberFacts[], { to: '3.6' }), ['singleMember']);
    const downgrade = { isEnabled: true, targetVersion: '3.5.0' };
    const going = [1n, 2n, 3n].map(id =>
      memberFacts(id, { status: statusFacts(id, { version: '3.6.17', downgrade }) }),
    );
    assert.deepEqual(obstaclesOf(going, { to: '3.7' }), ['downgradeRunning', 'firstReleases']);
  });

  it('does not count a file without settings as checked', () => {
    const configurations = [
      { source: 'etcd.yaml', text: 'command: [etcd, --data-dir=/var/lib/etcd]' },
      { source: 'notes.txt', text: 'upgrade on Monday' },
    ];
    const { obstacles, checkedFlags } = check(running('3.5.36'), { to: '3.6', configurations });
    assert.deepEqual([obstacles, checkedFlags], [[{ id: 'noSettings', source: 'notes.txt' }], ['etcd.yaml']]);
  });

  it('compares the members with those in each database', () => {
    const members = running('3.5.36');
    const record = (id: bigint, isLearner = false) => ({
      id,
      name: `member${id}`,
      peerUrls: [],
      clientUrls: [],
      isLearner,
    });
    const records = [
      { source: 'member1', members: [record(1n), record(2n), record(3n)] },
      { source: 'member2', members: [record(1n), record(2n, true), record(9n)] },
    ];
    const { obstacles } = check(members, { to: '3.6', records });
    assert.equal(obstacles.length, 1);
    const [found] = obstacles;
    assert.ok(found?.id === 'records' && found.source === 'member2');
    assert.deepEqual(
      [found.removed, found.missing, found.learners].map(list => list.map(({ id }) => id)),
      [[9n], [3n], [2n]],
    );
  });
});

describe('the flags that a release of etcd refuses', () => {
  const upgrade = { from: '3.6', to: '3.7', isDowngrade: false };

  it('are found in a manifest, with their replacements', () => {
    const manifest = `spec:
  containers:
  - command:
    - etcd
    - --name=member1
    - --experimental-initial-corrupt-check=true
    # - --experimental-memory-mlock
    - --experimental-watch-progress-notify-interval=5s`;
    assert.deepEqual(refusedFlags(manifest, upgrade), [
      {
        name: 'experimental-initial-corrupt-check',
        replacement: 'feature-gates=InitialCorruptCheck',
        isFatal: true,
        isOff: false,
      },
      {
        name: 'experimental-watch-progress-notify-interval',
        replacement: 'watch-progress-notify-interval',
        isFatal: true,
        isOff: false,
      },
    ]);
  });

  it('do not prevent a start as variables or in a configuration file, which etcd only ignores', () => {
    const unit = 'Environment=ETCD_EXPERIMENTAL_MEMORY_MLOCK=true\nExecStart=/usr/bin/etcd --name a';
    const file = 'name: a\nexperimental-corrupt-check-time: 1m\n';
    for (const text of [unit, file]) {
      assert.deepEqual(
        refusedFlags(text, upgrade).map(({ isFatal }) => isFatal),
        [false],
      );
    }
  });

  it('are found among a million line breaks', () => {
    const text = `${'\n'.repeat(500_000)}${'\u2028'.repeat(500_000)}${' '.repeat(500_000)}\n"experimental-memory-mlock" : true`;
    assert.equal(refusedFlags(text, upgrade).length, 1);
  });

  it('are not those in comments', () => {
    assert.deepEqual(refusedFlags('name: a # not --experimental-memory-mlock\n', upgrade), []);
  });

  it('are whole names only', () => {
    const change = { from: '3.5', to: '3.6', isDowngrade: false };
    assert.deepEqual(refusedFlags('etcd --proxy-protocol --my-proxy=a proxy', change), []);
    assert.equal(refusedFlags('etcd -proxy off', change).length, 1);
  });

  it('are those of the newer release for a downgrade', () => {
    const flags = refusedFlags('etcd --feature-gates=InitialCorruptCheck=true --memory-mlock', {
      from: '3.6',
      to: '3.5',
      isDowngrade: true,
    });
    assert.deepEqual(
      flags.map(({ name, replacement }) => [name, replacement]),
      [
        ['feature-gates', undefined],
        ['memory-mlock', 'experimental-memory-mlock'],
      ],
    );
  });
});
