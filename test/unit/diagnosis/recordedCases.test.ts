import assert from 'node:assert/strict';
import { listFormats } from '#capabilities/answer';
import { diagnoseCapability } from '#capabilities/diagnosis/index';
import { copyRequestLimit } from '#core/keyspace/copyKeyspace';
import { makeCertificates } from '#test/support/etcd/certificates';
import { diagnoseTexts, filesOfCase, printDiagnosis, type Texts, truths } from '#test/support/troubleCases';

const idsOf = async (texts: Texts, now?: string) => (await diagnoseTexts(texts, now)).causes.map(({ id }) => id).sort();
const reportOf = async (name: string) =>
  printDiagnosis(await diagnoseTexts(await filesOfCase(name), truths[name]?.now));
const isLog = (name: string) => /\.log$|journal/.test(name);

/** Returns the files of a case with the text of each log changed. */
async function changed(name: string, change: (log: string, file: string) => string): Promise<Texts> {
  const files = Object.entries(await filesOfCase(name));
  return Object.fromEntries(files.map(([file, text]) => [file, isLog(file) ? change(text, file) : text]));
}

describe('the diagnosis of recorded cases', () => {
  const cases = Object.entries(truths);

  it('finds exactly the causes, and blames no other member, wherever the diagnostic data suffices', async () => {
    for (const [name, { causes, memberAtFault, now }] of cases.filter(([, { suffices }]) => suffices)) {
      const { causes: found, symptoms } = await diagnoseTexts(await filesOfCase(name), now);
      assert.deepEqual([found.map(({ id }) => id).sort(), symptoms], [causes.toSorted(), []], name);
      const blamed = found.flatMap(({ members }) =>
        members.filter(({ isNamed }) => isNamed).map(member => member.name),
      );
      assert.ok(memberAtFault.length === 0 || blamed.every(member => memberAtFault.includes(member)), name);
    }
  });

  it('says what to bring if the diagnostic data does not suffice, and marks a guess', async () => {
    assert.match(
      await reportOf('case-10'),
      /▲ etcd1 is slow, and etcdscope does not recognize why\n.*Next Step.*diagnose --ssh/s,
    );
    assert.match(await reportOf('case-44'), /✕ 127\.0\.15\.23 is down, .*\n +Running, with a leader: etcd-1/);
    assert.match(await reportOf('case-08'), /✕ Probably: The whole process of cp-2 pauses/);
  });

  it('blames no client for the copy that a health check reads', async () => {
    const asCopy = (log: string) => log.replaceAll(/range_end:\S+ /g, `$&limit:${copyRequestLimit} `);
    assert.deepEqual(await idsOf(await changed('case-43', asCopy), truths['case-43']?.now), []);
  });

  it('is not green if the last calls in a log have all waited for seconds', async () => {
    const line = (seconds: number, fields: object) =>
      JSON.stringify({
        level: 'warn',
        ts: `2026-12-29T23:02:${seconds}.000000Z`,
        caller: 'v3rpc/interceptor.go:197',
        ...fields,
      });
    const symptomsAfter = async (spent: string) => {
      const calls = [30, 40, 50].map(at =>
        line(at, { msg: 'request stats', 'time spent': spent, remote: '127.0.0.1:41214' }),
      );
      const log = [line(10, { msg: 'ready to serve client requests' }), ...calls].join('\n');
      return (await diagnoseTexts({ 'etcd.log': log })).symptoms.map(({ id }) => id);
    };
    assert.deepEqual([await symptomsAfter('4.98s'), await symptomsAfter('400ms')], [['slow'], []]);
  });

  it('requires the usage clientAuth only of the certificates of clients', async () => {
    const certificate = String(makeCertificates().serverOnly.certificate);
    assert.deepEqual(
      [await idsOf({ 'apiserver.crt': certificate }), await idsOf({ 'apiserver-etcd-client.crt': certificate })],
      [[], ['cert-usage']],
    );
  });

  it('is green only if it has seen every member', async () => {
    assert.match(await reportOf('case-31'), /✓ No fault found\n.*A killed process logs nothing/);
    assert.match(
      await reportOf('case-18'),
      /No fault found in what was read\n.*Nothing shows the state of node\d, node\d/,
    );
  });

  it('is not green over a release that logs no alarm, or over a log that it cannot read', async () => {
    assert.match(await reportOf('case-57'), /• No fault found in what was read\n.*etcdctl alarm list/);
    const unread = { name: 'cp-2/1.log.xz', kind: 'unread', reason: 'binary' } as const;
    const diagnosis = await diagnoseTexts(await filesOfCase('case-31'));
    assert.equal(diagnoseCapability.report({ ...diagnosis, unread: [unread] }).verdict.level, 'information');
  });

  it('changes the unit that the journal names, and guesses none', async () => {
    const renamed = await changed('case-14', log => log.replaceAll('etcd.service', 'etcd-events.service'));
    const ofEvents = printDiagnosis(await diagnoseTexts(renamed));
    assert.match(ofEvents, /systemctl stop etcd-events /);
    assert.doesNotMatch(ofEvents, /systemctl \S+ etcd /);
    const logs = Object.entries(await filesOfCase('case-52')).filter(([file]) => file === 'node2/etcd.log');
    const report = printDiagnosis(await diagnoseTexts(Object.fromEntries(logs)));
    assert.match(report, /Replace UNIT_NAME everywhere first.*systemctl stop UNIT_NAME/s);
  });

  it('tells apart the units in one text', async () => {
    const { cluster } = await diagnoseTexts(await filesOfCase('case-54'));
    assert.deepEqual(
      cluster.members.map(({ files }) => files.filter(({ settings }) => settings).length),
      [1, 1, 1],
    );
  });

  it('takes the way back that loses nothing, and adds no member twice', async () => {
    assert.match(await reportOf('case-52'), /FIRST bring back m3/);
    assert.match(await reportOf('case-51'), /added as http:\/\/127\.0\.91\.22:2380, but starts as/);
    for (const name of ['case-51', 'case-52', 'case-54']) {
      assert.doesNotMatch(await reportOf(name), /restore-plan|member add/, name);
    }
  });

  it('removes or empties a member only where that is the verified remedy', async () => {
    const replaced =
      /^(?:member-removed|already-bootstrapped|raft-log-lost|cluster-id-mismatch|(?:db|wal)-damaged|db-not-recoverable)$/;
    for (const [name, { causes, now }] of cases) {
      const [format] = listFormats(diagnoseCapability, await diagnoseTexts(await filesOfCase(name), now));
      const data = JSON.parse(format?.write() ?? '');
      const commands = data.causes
        .flatMap((cause: { commands: string[] }) => cause.commands)
        .join('\n')
        .replaceAll(/^#.*/gm, '');
      assert.doesNotMatch(
        commands,
        /force-new-cluster(?![(:)])|(?<!-)\brm (?!-f \S+stopped\.conf)|unsafe-no-fsync|undefined/,
        name,
      );
      assert.ok(!/member remove|\.before-/.test(commands) || causes.some(id => replaced.test(id)), name);
    }
    assert.doesNotMatch(await reportOf('case-06'), /member remove|\.before-/, 'a single member');
  });

  it('shows what each member did, and what was slow', async () => {
    assert.match(await reportOf('case-32'), /cp-1 +>\?+#+\n +cp-2 +>\?+=+\|[=.]+>X\.+>X\n/);
    assert.match(
      await reportOf('case-43'),
      /Slowest Ranges.*\/registry\/pods\/ +4 +12\.5 s.*Slowest Clients.*127\.0\.59\.200/s,
    );
  });

  it('replaces all flags that a release has dropped, although etcd names only one', async () => {
    assert.match(
      await reportOf('case-21'),
      /--watch-progress-notify-interval=5s.*--feature-gates=InitialCorruptCheck=true/s,
    );
  });

  const wrappers: Readonly<Record<string, (line: string, host: string) => string>> = {
    'journalctl -o short-iso': (line, host) => `2026-12-26T13:00:00+0100 ${host} k3s[12]: ${line}`,
    'syslog in German': (line, host) => `Dez 26 13:00:00 ${host} etcd[12]: ${line}\r`,
    'journalctl -o json': (line, host) => JSON.stringify({ _HOSTNAME: host, SYSLOG_IDENTIFIER: 'etcd', MESSAGE: line }),
    'Docker Compose': (line, host) => `${host}-1  | ${line}`,
    'kubectl logs --prefix': (line, host) => `[pod/etcd-${host}/etcd] ${line}`,
    k0s: line => `time="2026-12-26 12:00:00" level=info msg=${JSON.stringify(line)} component=etcd stream=stderr`,
  };
  for (const [wrapper, wrap] of Object.entries(wrappers)) {
    it(`reads logs below ${wrapper}`, async () => {
      for (const name of ['case-15', 'case-20', 'case-27', 'case-42', 'case-45']) {
        const texts = await changed(name, (log, file) =>
          log.replaceAll(/.+/g, line => wrap(line, file.split('/')[0] ?? '')),
        );
        assert.deepEqual(await idsOf(texts, truths[name]?.now), truths[name]?.causes, name);
      }
    });
  }

  it('finds the cause in the last 40 lines of each log, or else its direct consequence', async () => {
    const missed: string[] = [];
    for (const [name, { causes, now }] of cases.filter(([, { suffices }]) => suffices)) {
      const found = await idsOf(await changed(name, log => log.trimEnd().split('\n').slice(-40).join('\n')), now);
      if (`${found}` !== `${causes.toSorted()}`) {
        missed.push(`${name}: ${found}`);
      }
    }
    // Only the start of a member shows that it was restored, or forced to be alone.
    assert.deepEqual(missed, ['case-38: cluster-id-mismatch', 'case-53: raft-log-lost', 'case-55: member-removed']);
  });

  it('finds the same in one text into which everything was pasted', async () => {
    for (const name of ['case-13', 'case-19', 'case-32', 'case-35', 'case-46', 'case-07']) {
      const pasted = Object.values(await filesOfCase(name)).join('\n');
      assert.deepEqual(await idsOf({ pasted }, truths[name]?.now), truths[name]?.causes.toSorted(), name);
    }
  });

  it('finds a cause in certificates and settings alone', async () => {
    for (const name of ['case-17', 'case-19', 'case-20', 'case-21', 'case-28', 'case-37']) {
      assert.deepEqual(await idsOf(await changed(name, () => ''), truths[name]?.now), truths[name]?.causes, name);
    }
  });
});
