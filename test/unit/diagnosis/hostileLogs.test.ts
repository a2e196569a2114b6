import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { listFormats } from '#capabilities/answer';
import { diagnoseCapability } from '#capabilities/diagnosis/index';
import { presentItems } from '#core/base/collections';
import { LogReader } from '#core/diagnosis/internal/logs/logReader';
import { diagnoseTexts, filesOfCase, printDiagnosis } from '#test/support/troubleCases';
import { skipOnWindows } from '#test/support/windows';

const line = (level: string, msg: string, fields: object = {}) =>
  JSON.stringify({ level, ts: '2026-12-26T12:00:00Z', msg, ...fields });

describe('the diagnosis of hostile logs', () => {
  it('takes no cause from the name of a key, from a client, or from a different program', async () => {
    const forged = 'walpb: crc mismatch","error":"no space left on device';
    const log = [
      line('info', 'ready to serve client requests'),
      line('warn', 'apply request took too long', { took: '200ms', request: `key:"${forged}"` }),
      line('warn', 'rejected connection', { 'server-name': forged, error: 'EOF' }),
      `2026-12-26 12:00:01.000000 W | etcdserver: request "key:\\"${forged}\\"" with result "size:4" took too long (1s) to execute`,
      'Dec 26 12:00:02 cp-1 nginx[1]: panic: bind: address already in use',
    ];
    assert.deepEqual((await diagnoseTexts({ log: log.join('\n') })).causes, []);
  });

  it('takes no alarm from a write that was refused before a defragmentation', async () => {
    const ready = line('info', 'ready to serve client requests');
    const refused = line('warn', 'failed to apply request', { error: 'etcdserver: no space' });
    const defragmented = line('info', 'finished defragmenting directory');
    const count = async (...lines: string[]) => (await diagnoseTexts({ log: lines.join('\n') })).causes.length;
    assert.deepEqual([await count(ready, refused, defragmented), await count(ready, defragmented, refused)], [0, 1]);
  });

  it('takes no cause from the rest of a line that a runtime has split, or from the protocols of a caller', async () => {
    const whole = line('warn', 'rejected connection', { 'server-name': `${'a'.repeat(20_000)} walpb: crc mismatch` });
    const pieces = [`P ${whole.slice(0, 16_384)}`, `F ${whole.slice(16_384)}`];
    const protocols = line('warn', 'rejected connection', {
      error: 'tls: unsupported protocols ([certificate has expired])',
    });
    const log = [...pieces.map(piece => `2026-12-26T12:00:00Z stderr ${piece}`), protocols];
    assert.deepEqual((await diagnoseTexts({ log: log.join('\n') })).causes, []);
  });

  it('takes no cause from the name of a user in the text format', async () => {
    const start = '2026-12-26 12:00:00.0';
    for (const name of ['walpb: crc mismatch', `a was issued\n${start} C | etcdmain: walpb: crc mismatch\n`]) {
      const log = `${start} W | etcdserver: invalid authentication request to user ${name} was issued`;
      assert.deepEqual((await diagnoseTexts({ log })).causes, []);
    }
  });

  it('takes no cause from a line after which the process keeps working', async () => {
    const log = [
      '2026-12-26 12:00:00.0 C | etcdmain: walpb: crc mismatch',
      '2026-12-26 12:05:00.0 I | mvcc: finished scheduled compaction at 9',
    ];
    assert.deepEqual((await diagnoseTexts({ log: log.join('\n') })).causes, []);
  });

  it('prints commands without the passwords of URLs, and without names that are options', async () => {
    const files = Object.entries(await filesOfCase('case-32'));
    const hostile = files.map(([file, text]) => [
      file,
      text.replaceAll('https://', 'https://bob:swordfish@').replaceAll('"name":"cp-2"', '"name":"--learner"'),
    ]);
    const report = printDiagnosis(await diagnoseTexts(Object.fromEntries(hostile)));
    assert.deepEqual([/member add MEMBER_NAME /.test(report), report.includes('swordfish')], [true, false]);
  });

  it('shows neither credentials nor values in its evidence', async () => {
    const log = [
      '2026-12-26 12:00:01.000000 W | etcdserver: request "Method:\\"PUT\\" Val:\\"swordfish\\"" with result "" took too long (9s) to execute',
      line('panic', 'cannot apply put:<key:"a" value:"swordfish">'),
      line('fatal', 'bad variable ETCDCTL_USER=root:swordfish'),
      line('fatal', 'discovery failed', { error: 'Get "https://root:swordfish@discovery.example": EOF' }),
    ];
    for (const text of log) {
      const diagnosis = await diagnoseTexts({ text });
      assert.equal([...diagnosis.causes, ...diagnosis.symptoms].length, 1);
      assert.doesNotMatch(printDiagnosis(diagnosis), /swordfish/);
    }
  });

  it('prints commands in which no name or path of the diagnostic data runs', async function () {
    skipOnWindows(this, 'the commands are for a POSIX shell');
    for (const name of ['case-32', 'case-14', 'case-40', 'case-46', 'case-49', 'case-13']) {
      const files = Object.entries(await filesOfCase(name));
      const hostile = (text: string) =>
        text.replaceAll(/(cp-2|etcd-[12]|master\d|infra\d|\/var\/lib\/etcd|:25380)\b/g, '$1`marker`;marker|marker');
      const diagnosis = await diagnoseTexts(Object.fromEntries(files.map(([file, text]) => [file, hostile(text)])));
      const [format] = listFormats(diagnoseCapability, diagnosis);
      const { causes } = JSON.parse(format?.write() ?? '');
      const commands = causes
        .flatMap((cause: { commands: string[] }) => cause.commands)
        .join('\n')
        .replaceAll(/\bgrep -q \./g, 'false');
      const harmless =
        'PATH=/nonexistent; marker() { echo ran >&3; }; command_not_found_handle() { :; }; exec 3>&1 >/dev/null 2>&1';
      assert.ok(commands.length > 0, name);
      assert.equal(
        execFileSync('bash', ['-c', `${harmless}\n${commands.replaceAll(/>> \S+| &&$/gm, '')}\ntrue`]).toString(),
        '',
        name,
      );
    }
  });

  it('keeps a bounded amount of any number of hosts, starts, peers and ranges', () => {
    const reader = new LogReader('log');
    for (let number = 0; number < 20_000; number++) {
      const peer = number.toString(16);
      const lines = presentItems([
        line('warn', 'prober detected unhealthy status', {
          'remote-peer-id': peer,
          error: `dial tcp h${peer}:1: connection refused`,
        }),
        line('warn', 'apply request took too long', {
          took: '1s',
          request: `key:"/${peer}/a"`,
          response: 'range_response_count:1 size:1',
        }),
        number % 100 === 0 && line('info', 'Running: '),
        `host-${peer} | ${line('info', 'ready to serve client requests')}`,
      ]);
      reader.add(Buffer.from(`${lines.join('\n')}\n`));
    }
    const { runs, isCut } = reader.finish();
    assert.ok(isCut && runs.length < 120);
    assert.ok(runs.reduce((sum, run) => sum + run.signals.size + run.ranges.size, 0) < 3000);
  });
});

describe('the diagnosis of the log of a client', () => {
  it('takes no cause from a server that only has etcd in its name', async () => {
    const log =
      'failed calling webhook "etcd.example.com": Post "https://etcd-hook.svc:443/": x509: certificate has expired';
    assert.deepEqual((await diagnoseTexts({ log })).causes, []);
  });

  it('shows no password of a command', async () => {
    for (const command of ["['etcdctl', '--user', 'root:madeup']", 'etcdctl --password "my madeup word" put']) {
      const { causes } = await diagnoseTexts({ log: `Error: etcdserver: mvcc: database space exceeded in ${command}` });
      assert.match(causes[0]?.evidence[0]?.text ?? '', /^(?!.*madeup).*hidden/);
    }
  });
});
