import assert from 'node:assert/strict';
import { statusSymbols } from '#capabilities/health/checks/healthVerdict';
import { checkViews } from '#capabilities/health/checks/healthView';
import { advisoryTexts } from '#capabilities/health/checks/texts/consistencyTexts';
import { advisories, advisoriesCheckedOn } from '#core/health/advisories';
import { evaluateHealth } from '#core/health/evaluateHealth';
import { knownFact } from '#core/health/fact';
import type { HealthFacts, MemberFacts } from '#core/health/healthFacts';
import type { CheckMeasures } from '#core/health/healthReport';
import { healthFacts, memberFacts, statusFacts, three, timeout, unreachable } from '#test/support/healthFacts';
import { reportText, wording } from './reportText';
import { checkIds, sampleCheck, sampleResult } from './samples';

const statuses = ['ok', 'warning', 'critical', 'unknown'] as const;

describe('the texts of the health checks', () => {
  for (const status of statuses) {
    it(`has a sentence for every check that is ${status}`, () => {
      const views = checkViews(sampleResult(checkIds.map(id => sampleCheck(id, status))), wording);
      assert.deepEqual(new Set(views.map(({ id }) => id)), new Set(checkIds));
      for (const { id, name, found, why, advice } of views) {
        for (const text of [name, found, why, advice.text]) {
          assert.match(text, /^\S.+\S$/s, id);
          // A placeholder that nothing was put in, or what is no text.
          assert.doesNotMatch(text, /\{\w+\}|undefined|NaN|\[object/, id);
        }
        assert.match(why, /[.:]$/, id);
        assert.match(advice.text, /[.:]$/, id);
      }
    });
  }

  it('says of a release that is newer than its list neither that it is good, nor that it is bad', () => {
    const foundFor = (version: string) => {
      const facts = three(memberFacts(2n, { status: statusFacts(2n, { version }) }));
      return checkViews({ ...sampleResult([]), facts, report: evaluateHealth(facts) }, wording)
        .filter(({ id }) => id === 'versionSupported' || id === 'versionKnownBad')
        .map(({ status, found }) => `${status}: ${found}`);
    };
    assert.deepEqual(
      foundFor('3.99.0'),
      Array(2).fill('unknown: etcdscope does not know etcd 3.99.0, only releases up to 3.7.5'),
    );
    assert.equal(foundFor('3.6.99')[0], 'unknown: etcdscope does not know etcd 3.6.99, only releases up to 3.6.18');
    assert.match(foundFor('3.6.99')[1] ?? '', /^ok: .* is maintained$/);
    assert.deepEqual(foundFor('3.99.0-alpha.0'), [
      'warning: etcd 3.99.0-alpha.0 is a pre-release',
      'unknown: etcdscope does not know etcd 3.99.0-alpha.0, only releases up to 3.7.5',
    ]);
    assert.match(foundFor('3.5.36-k3s1').join(), /^ok: .*,ok: /);
  });

  it('tells each check by a name of its own', () => {
    const names = checkViews(sampleResult(checkIds.map(id => sampleCheck(id, 'ok'))), wording).map(({ name }) => name);
    assert.equal(new Set(names).size, names.length);
  });

  it('puts the gravest first, and loss of data before all', () => {
    const checks = [
      sampleCheck('walFsync', 'ok'),
      sampleCheck('quorum', 'unknown'),
      sampleCheck('readLatency', 'warning'),
      sampleCheck('quotaUse', 'critical'),
      sampleCheck('alarmCorrupt', 'critical'),
    ];
    assert.deepEqual(
      checkViews(sampleResult(checks), wording).map(({ id }) => id),
      ['alarmCorrupt', 'quotaUse', 'readLatency', 'quorum', 'walFsync'],
    );
  });

  it('names the member, what it measured, and the limits', () => {
    const members = [
      { memberId: '1', name: 'etcd-1', endpoint: 'https://10.0.0.1:2379', status: 'ok', value: 4 },
      { memberId: '2', name: 'etcd-2', endpoint: 'https://10.0.0.2:2379', status: 'critical', value: 64 },
    ] as const;
    const text = reportText(sampleResult([sampleCheck('walFsync', 'critical', members)]));
    assert.match(text, /`etcd-2` · `https:\/\/10\.0\.0\.2:2379` · 64 ms/);
    assert.match(text, /Limits:\*\* warning above 10 ms, critical above 50 ms/);
    assert.doesNotMatch(text, /- `etcd-1`/);
  });

  it('gives commands that reach the cluster, one defragmentation a member, the leader last', () => {
    const leader = 0x8e9e05c52164694dn.toString(16);
    const members = [
      { memberId: leader, name: 'etcd-1', endpoint: 'https://10.0.0.1:2379', status: 'warning', value: 0.7 },
      { memberId: '2', name: 'etcd-2', endpoint: 'https://10.0.0.2:2379', status: 'warning', value: 0.6 },
      { memberId: '3', name: 'etcd-3', endpoint: 'https://10.0.0.3:2379', status: 'ok', value: 0.1 },
    ] as const;
    const result = sampleResult([sampleCheck('reclaimableSpace', 'warning', members)]);
    const [view] = checkViews(
      {
        ...result,
        configuration: {
          ...result.configuration,
          tls: { caFile: '/etc/my certs/ca.crt', certificateFile: '/c.crt', keyFile: '/c.key' },
          username: 'root',
        },
      },
      wording,
    );
    const flags =
      "--cacert='/etc/my certs/ca.crt' --cert=/c.crt --key=/c.key --user=root \\\n  --command-timeout=10m defrag";
    assert.deepEqual(view?.advice.commands, [
      `etcdctl --endpoints=https://10.0.0.2:2379 ${flags}`,
      `etcdctl --endpoints=https://10.0.0.1:2379 ${flags}`,
    ]);
  });

  it('compacts to the current revision before it disarms NOSPACE', () => {
    const [view] = checkViews(sampleResult([sampleCheck('alarmNoSpace', 'critical')]), wording);
    const [read = '', ...others] = view?.advice.commands?.map(command => command.replace(/ --endpoints=\S+/, '')) ?? [];
    assert.match(read, /^revision=\$\(etcdctl endpoint status -w json \| grep /);
    assert.deepEqual(others, [
      'etcdctl --command-timeout=10m compact --physical "$revision"',
      'etcdctl --command-timeout=10m defrag',
      'etcdctl alarm disarm',
      'etcdctl alarm list',
    ]);
  });

  it('has no command to copy that disarms CORRUPT before the repair', () => {
    const [view] = checkViews(sampleResult([sampleCheck('alarmCorrupt', 'critical')]), wording);
    const { commands = [], text = '' } = view?.advice ?? {};
    assert.deepEqual(
      commands.map(command => /(snapshot save|alarm) .+/.exec(command)?.[0]),
      ['snapshot save etcd-8e9e05c52164694d.db', 'alarm list'],
    );
    assert.match(text, /When all members agree again, run `etcdctl alarm disarm`; until then, writes stay blocked\./);
  });

  it('says that the members hold equal data while the CORRUPT alarm is active, if all of them do', () => {
    const viewOf = (...changes: readonly MemberFacts[]) => {
      const facts = { ...three(...changes), alarmList: knownFact([{ memberId: 0n, type: 'CORRUPT' as const }]) };
      const views = checkViews({ ...sampleResult([]), facts, report: evaluateHealth(facts) }, wording);
      return views.find(({ id }) => id === 'alarmCorrupt');
    };
    assert.match(viewOf()?.found ?? '', /active, although all members now hold equal data at revision 5000/);
    assert.match(viewOf()?.advice.text ?? '', /^If the corrupted member has been replaced, run `etcdctl alarm disarm`/);
    const different = memberFacts(2n, { hash: { value: { hash: 54321, compactRevision: 1000n } } });
    assert.equal(viewOf(different)?.found, 'CORRUPT alarm: member2 has different data than the other members');
    assert.match(viewOf(different)?.advice.text ?? '', /Repair disarms the alarm/);
    assert.match(
      viewOf(memberFacts(2n, { hash: { problem: timeout } }))?.found ?? '',
      /the members have disagreed about the data/,
    );
  });

  it('gives the reason of a member that answered for what nobody told', () => {
    const members = [
      { memberId: '1', name: 'etcd-1', status: 'unknown', problem: { code: 'connection.refused', facts: {} } },
      {
        memberId: '2',
        name: 'etcd-2',
        endpoint: 'https://10.0.0.2:2379',
        status: 'unknown',
        problem: { code: 'notAsked', facts: { reason: 'fewObservations' } },
      },
    ] as const;
    const [view] = checkViews(sampleResult([sampleCheck('walFsync', 'unknown', members)]), wording);
    assert.match(view?.found ?? '', /too few operations/);
  });

  it('suggests commands for all members, and names the last known ones if none responded', () => {
    const resultOf = (facts: HealthFacts) => {
      const sample = sampleResult([]);
      const configuration = { ...sample.configuration, endpoints: ['https://10.0.0.1:2379'] };
      return { ...sample, configuration, facts, report: evaluateHealth(facts) };
    };
    const facts = three(unreachable(1n), unreachable(2n), memberFacts(3n, { linearizableRead: { problem: timeout } }));
    const view = checkViews(resultOf(facts), wording).find(({ id }) => id === 'endpointHealth');
    assert.match(view?.advice.commands?.[0] ?? '', /--endpoints=(https:\/\/10\.0\.0\.[123]:2379,?){3} /);
    const lastMemberList = facts.memberList.value ?? [];
    const nobody = healthFacts({ members: [], memberList: { problem: timeout }, lastMemberList });
    const text = reportText(resultOf(nobody));
    assert.match(text, /these were the members:\n\n- `member1`, `https:\/\/10\.0\.0\.1:2379`/);
  });

  it('recommends a new EncryptionConfiguration only if nothing is encrypted', () => {
    const adviceFor = (hasEncrypted: boolean) => {
      const { value } = healthFacts().kubernetes ?? {};
      assert.ok(value);
      const secrets = { count: 25, sampled: 25, plaintext: 9 };
      const facts = healthFacts({ kubernetes: knownFact({ ...value, secrets, hasEncrypted }) });
      const result = { ...sampleResult([]), facts, report: evaluateHealth(facts) };
      return checkViews(result, wording).find(({ id }) => id === 'secretsEncryption')?.advice.text ?? '';
    };
    assert.match(adviceFor(false), /Create EncryptionConfiguration/);
    assert.doesNotMatch(adviceFor(true), /Create EncryptionConfiguration/);
    assert.match(
      adviceFor(true),
      /already have an EncryptionConfiguration.* would make the encrypted objects unreadable/,
    );
  });

  it('says up to which amount a share is ignored', () => {
    const share: CheckMeasures['largestResource'] = { resource: 'pods', count: 1, estimatedBytes: 274, share: 1 };
    const facts = healthFacts({
      kubernetes: {
        value: {
          prefixes: ['/registry/'],
          resources: [{ ...share, sampled: 1, sampledBytes: 274 }],
          isComplete: true,
          secrets: { count: 0, sampled: 0, plaintext: 0 },
          hasEncrypted: false,
          largestObjects: [],
        },
      },
    });
    const text = reportText({ ...sampleResult([]), facts, report: evaluateHealth(facts) });
    const row = (name: string) => text.split('\n').find(line => line.includes(name)) ?? '';
    assert.match(row('Largest resource'), /100% of the data .*\| warning above 80%, ignored up to 100 MiB \|$/);
    assert.match(row('Compaction'), /ignored up to 10,000 revisions \|$/);
  });

  it('says how old the list of known issues is', () => {
    const foundAfter = (days: number) => {
      const facts = healthFacts({ takenAt: Date.parse(advisoriesCheckedOn) + days * 24 * 60 * 60 * 1000 });
      const views = checkViews({ ...sampleResult([]), facts, report: evaluateHealth(facts) }, wording);
      const { found = '', advice } = views.find(({ id }) => id === 'versionKnownBad') ?? {};
      return found.includes(advisoriesCheckedOn) ? found : advice?.text;
    };
    assert.match(foundAfter(10) ?? '', new RegExp(`${advisoriesCheckedOn}\\W*$`));
    assert.match(foundAfter(200) ?? '', /200 days old: update etcdscope/);
  });

  it('lists issues that only affect rare operations as notes, below a healthy verdict', () => {
    const members = [1n, 2n, 3n].map(id => memberFacts(id, { status: statusFacts(id, { version: '3.7.3' }) }));
    const facts = healthFacts({ members });
    const text = reportText({ ...sampleResult([]), facts, report: evaluateHealth(facts) });
    assert.match(text, /^\*\*✓ etcd works: All completed checks passed\*\*$/m);
    assert.match(text, /## 1 note\n\n.* 1 known issue in the versions in use, not urgent\n\n- .*force\S*new\S*cluster/);
  });

  it('explains every known issue of a release', () => {
    const texts = advisoryTexts();
    assert.deepEqual(
      Object.keys(texts),
      advisories.map(({ id }) => id),
    );
  });

  it('shows a shape of its own for each status', () => {
    assert.equal(new Set(Object.values(statusSymbols)).size, statuses.length);
  });
});
