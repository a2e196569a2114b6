/** What a real etcd cannot judge on loopback addresses: the forms of files, the sentences, and real installations. */

import assert from 'node:assert/strict';
import { listGaps } from '#capabilities/diagnosis/diagnosisVerdict';
import { diagnoseCapability } from '#capabilities/diagnosis/index';
import { textOfReport } from '#report/writers/reportText';
import { diagnoseTexts, filesOfCase, printDiagnosis, type Texts, truths } from '#test/support/troubleCases';

const reportOf = async (texts: Texts) => printDiagnosis(await diagnoseTexts(texts));
const verdictOf = async (texts: Texts) => diagnoseCapability.report(await diagnoseTexts(texts)).verdict;
const unit = (...lines: readonly string[]) => ['[Unit]', 'Description=etcd', '[Service]', ...lines, ''].join('\n');
const version = (release: string) => ({
  version: `etcd Version: ${release}\nGit SHA: 1\nGo Version: go1.24\nGo OS/Arch: linux/amd64\n`,
});
const json = (level: string, msg: string, fields: object = {}) =>
  JSON.stringify({ level, ts: '2026-12-26T12:00:00Z', caller: 'etcdmain/etcd.go:1', msg, ...fields });

/** Returns each cause and symptom with its first line. */
async function findingsOf(texts: Texts): Promise<readonly string[]> {
  const { causes, symptoms } = await diagnoseTexts(texts);
  return [...causes, ...symptoms].map(({ id, problem, evidence }) => `${problem?.id ?? id} ${evidence[0]?.line}`);
}

const withTwoMistakes = `name: alpha
data-dir: /var/lib/etcd
initial-advertise-peer-urls: http://127.0.0.1:42380
initial-cluster: node-1=http://127.0.0.1:42380
init-cluster-state: new
`;
const faultless = withTwoMistakes.replace('node-1', 'alpha').replace('init-', 'initial-');

describe('the diagnosis of settings', () => {
  it('names a first start that fails and a key that is ignored, with their lines', async () => {
    const texts = { 'etcd.conf.yml': withTwoMistakes };
    assert.deepEqual(await findingsOf(texts), ['nameNotListed 4', 'unknownKey 5']);
    const report = await reportOf(texts);
    assert.match(report, /✕ alpha cannot start for the first time: alpha is not in initial-cluster/);
    assert.match(report, /only if its data directory is empty/);
    assert.match(
      report,
      /etcd has no setting init-cluster-state, and ignores it.*Did you mean initial-cluster-state\?/s,
    );
  });

  it('names both beside the log of that start, and only the key beside a member that runs', async () => {
    const start = json('info', 'starting an etcd server', { 'etcd-version': '3.5.30', name: 'alpha' });
    const error = `couldn't find local name "alpha" in the initial cluster configuration`;
    const texts = (last: string) => ({ 'etcd.conf.yml': withTwoMistakes, 'etcd.log': `${start}\n${last}\n` });
    assert.deepEqual(await findingsOf(texts(json('fatal', 'discovery failed', { error }))), [
      'nameNotListed 4',
      'unknownKey 5',
    ]);
    assert.deepEqual(await findingsOf(texts(json('info', 'ready to serve client requests'))), ['unknownKey 5']);
  });

  it('warns about the next start of a member that runs, and does not call that a cause', async () => {
    const log = [
      json('info', 'starting an etcd server', { name: 'alpha' }),
      json('info', 'ready to serve client requests'),
    ];
    const verdict = await verdictOf({ 'etcd.conf.yml': `${faultless}max-wals: five\n`, 'etcd.log': log.join('\n') });
    assert.equal(verdict.level, 'warning');
    assert.match(verdict.sentence, /^alpha would not start again with these settings/);
  });

  it('names the flags and variables beside a configuration file, unless the file has the same value', async () => {
    const service = unit(
      'Environment=ETCD_SNAPSHOT_COUNT=5000',
      'ExecStart=/usr/bin/etcd --config-file /etc/etcd/etcd.conf.yml \\',
      '  --data-dir=/var/lib/etcd \\',
      '  --quota-backend-bytes=6442450944',
    );
    assert.deepEqual(await findingsOf({ 'etcd.service': service, 'etcd.conf.yml': faultless }), [
      'besideFile 7',
      'besideFile 4',
    ]);
  });

  it('says what it has checked, and what it could not', async () => {
    assert.match(
      await reportOf({ 'etcd.conf.yml': faultless }),
      /• No mistake found in the settings.*Checked in etcd\.conf\.yml.*release is unknown.*Only the machine can show/s,
    );
    const service = unit('ExecStart=/usr/bin/etcd --config-file=/etc/etcd.yml');
    assert.match(await reportOf({ 'etcd.service': service }), /the part of the settings.*not given: \/etc\/etcd\.yml/s);
    const shell = unit('ExecStart=/bin/sh -c "etcd --data-dir=/data --max-wals=five"');
    assert.match(await reportOf({ 'etcd.service': shell }), /• These settings could not be checked/);
    assert.match(
      await reportOf({ 'etcd.conf.yml': faultless, ...version('3.3.25') }),
      /does not know the settings of etcd 3\.3\.25/,
    );
  });

  it('gives no all-clear for a release that is newer than its tables, and names the newest one', async () => {
    assert.match(
      await reportOf({ 'etcd.conf.yml': faultless, ...version('3.9.0') }),
      /could not be checked.*settings of etcd 3\.9\.0\.\s+The\s+newest\s+release.*3\.7\.5/s,
    );
    const answerFor = async (release: string) => {
      const start = json('info', 'starting an etcd server', { 'etcd-version': release, name: 'alpha' });
      const diagnosis = await diagnoseTexts({
        'etcd.log': `${start}\n${json('info', 'ready to serve client requests')}\n`,
      });
      const { level, sentence, detail } = diagnoseCapability.report(diagnosis).verdict;
      return { text: `${level}: ${sentence}. ${detail}`, isIncomplete: listGaps(diagnosis).length > 0 };
    };
    assert.match((await answerFor('3.7.5')).text, /: No fault found/);
    const patch = await answerFor('3.6.99');
    const minor = await answerFor('3.9.0');
    assert.match(patch.text, /^information: .* does not know etcd 3\.6\.99 yet\. .* knows is 3\.6\.18\./);
    assert.match(minor.text, /^warning: .* does not know etcd 3\.9\.0 yet\. .* knows is 3\.7\.5\./);
    assert.deepEqual([patch.isIncomplete, minor.isIncomplete], [false, true]);
  });

  it('judges by the release if it is known, and otherwise says for which releases a problem holds', async () => {
    const texts = { 'etcd.service': unit('ExecStart=/usr/bin/etcd --name=a --enable-v2 --tls-min-version=TLS1.3') };
    const verdict = await verdictOf(texts);
    assert.deepEqual(
      [verdict.level, verdict.sentence],
      ['information', 'With etcd 3.6 and 3.7, a cannot start: etcd has no flag --enable-v2'],
    );
    const findings = (release: string) => findingsOf({ ...texts, ...version(release) });
    assert.deepEqual(await Promise.all(['3.5.7', '3.5.8', '3.6.0'].map(findings)), [
      ['unknownFlag 4'],
      [],
      ['unknownFlag 4'],
    ]);
    assert.match((await verdictOf({ ...texts, ...version('3.6.99') })).sentence, /^Probably: /);
  });

  it('reads the forms of YAML that only the parser of etcd accepts', async () => {
    const forms = [
      withTwoMistakes.replace('/var/lib/etcd', '"/var/lib/etcd"# moved'),
      `${withTwoMistakes}log-outputs: [\nstderr\n]\n`,
      `${withTwoMistakes}initial-cluster-token: "a\\\nb"\n`,
    ];
    for (const text of forms) {
      assert.deepEqual(await findingsOf({ 'etcd.conf.yml': text }), ['nameNotListed 4', 'unknownKey 5']);
    }
  });

  it('names the line at which a manifest or a configuration file is not valid YAML', async () => {
    const pod =
      'apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n    - --name=a\n   - --data-dir=/d\n';
    assert.deepEqual(await findingsOf({ 'etcd.yaml': pod }), ['manifestSyntax 8']);
    assert.deepEqual(await findingsOf({ 'etcd.yaml': pod.replace('=a', '={{ name }}') }), []);
    assert.deepEqual(await findingsOf({ 'manifests/etcd.yaml': pod }), ['manifest-invalid 8']);

    const texts = { 'etcd.conf.yml': `${faultless}initial-cluster-token: *TOPSECRET1\n` };
    assert.deepEqual(await findingsOf(texts), ['syntax 6']);
    assert.doesNotMatch(await reportOf(texts), /TOPSECRET|Checked in etcd/);
    const withAnchor = `${faultless.replace('name: alpha', 'name: &own alpha')}initial-cluster-token: *own\n`;
    assert.deepEqual(await findingsOf({ 'etcd.conf.yml': withAnchor }), []);
  });

  it('names a second mistake beside a misspelled flag, unless the spelling is its cause', async () => {
    const withFlags = (flags: string) => findingsOf({ 'etcd.service': unit(`ExecStart=/usr/bin/etcd ${flags}`) });
    assert.deepEqual(await withFlags('--snapshot-cout=1 --heartbeat-interval=500'), [
      'unknownFlag 4',
      'electionTooShort 4',
    ]);
    assert.deepEqual(await withFlags('--election-timout=5000 --heartbeat-interval=500'), ['unknownFlag 4']);
  });

  it('is incomplete if it could judge nothing', async () => {
    const gapsOf = async (command: string) =>
      listGaps(await diagnoseTexts({ 'etcd.service': unit(`ExecStart=${command}`) }));
    assert.match(String(await gapsOf('/bin/sh -c "etcd --data-dir=/data"')), /^Not checked as etcd would read it/);
    assert.deepEqual(await gapsOf('/usr/bin/etcd --data-dir=/data'), []);
  });

  it('names what systemd ignores', async () => {
    const broken = unit('ExecStart=/usr/bin/etcd --name=a', '  --data-dir=/data', 'ETCD_MAX_WALS=3');
    assert.deepEqual(await findingsOf({ 'etcd.service': broken }), ['detachedLine 5', 'detachedLine 6']);
    const spaced = unit('ExecStart=/usr/bin/etcd --name=a \\ ', '  --data-dir=/data');
    assert.deepEqual(await findingsOf({ 'etcd.service': spaced }), ['strayWord 4', 'detachedLine 5']);
    const service = unit('EnvironmentFile=/etc/etcd.env', 'ExecStart=/usr/bin/etcd');
    assert.deepEqual(await findingsOf({ 'etcd.service': service, 'etcd.env': 'export ETCD_DATA_DIR=/data\n' }), [
      'exported 1',
    ]);
  });

  it('applies drop-in files, and variables in the command', async () => {
    const texts = {
      'etcd.service': unit('ExecStart=/usr/bin/etcd --max-wals=five'),
      'etcd.service.d/override.conf': `[Service]\nEnvironment="ETCD_OPTIONS=--data-dir /data --max-wals 3"\nExecStart=\nExecStart=/usr/bin/etcd $ETCD_OPTIONS\n`,
    };
    assert.equal((await verdictOf(texts)).sentence, 'No mistake found in the settings');
  });

  it('knows the mistakes that require names or a discovery service', async () => {
    const findings = (...lines: readonly string[]) => findingsOf({ 'etcd.yml': [...lines, 'name: a'].join('\n') });
    assert.deepEqual(await findings('listen-client-urls: http://etcd.example:2379'), ['listensAtName 1']);
    assert.deepEqual(await findings('initial-cluster: a=http://localhost:2380', 'discovery-srv: example.com'), [
      'excludes 1',
    ]);
    assert.deepEqual(await findings('listen-peer-urls: http://0.0.0.0:2380,http://127.0.0.1:2380'), ['portShared 1']);
    assert.deepEqual(
      await findings('initial-cluster: a=http://a.example:2380', 'initial-advertise-peer-urls: http://10.0.0.1:2380'),
      [],
    );
  });

  it('says where a key belongs, and quotes no value of a setting that it does not know', async () => {
    const report = await reportOf({
      'etcd.conf.yml': `${faultless}peer-cert-file: /peer.crt\ninitial-cluster-tokn: hunter2\n`,
      'other/etcd.env': 'ETCD_NAME=beta\nETCD_INITIAL_CLUSTER_TOKN=hunter2\n',
    });
    assert.match(report, /Write it as cert-file below peer-transport-security/);
    assert.match(report, /Did you mean ETCD_INITIAL_CLUSTER_TOKEN\?/);
    assert.doesNotMatch(report, /hunter2/);
  });

  it('reads a file with the line ends and the mark of Windows, and one in JSON', async () => {
    const ofWindows = `\uFEFF${withTwoMistakes.replaceAll('\n', '\r\n')}`;
    assert.deepEqual(await findingsOf({ 'etcd.conf.yml': ofWindows }), ['nameNotListed 4', 'unknownKey 5']);
    const fields = { name: 'a', 'listen-client-urls': 'http://127.0.0.1:2379', 'max-wals': '5' };
    assert.deepEqual(await findingsOf({ 'etcd.json': JSON.stringify(fields, null, 2) }), ['wrongType 4']);
  });

  it('keeps the warning about force-new-cluster in the short report beside a cause', async () => {
    const log = [
      json('info', 'starting an etcd server', { 'etcd-version': '3.5.30', name: 'alpha' }),
      json('info', 'ready to serve client requests'),
      json('info', 'received signal; shutting down', { signal: 'terminated' }),
    ];
    const diagnosis = await diagnoseTexts({
      'etcd.conf.yml': `${faultless}force-new-cluster: yes\n`,
      'etcd.log': log.join('\n'),
    });
    assert.match(
      textOfReport(diagnoseCapability.report(diagnosis), { showsAll: false }),
      /has stopped alpha.*force-new-cluster: yes/s,
    );
  });
});

describe('the settings of installations that work', () => {
  const ofRancher = `advertise-client-urls: https://10.0.0.1:2379
client-transport-security:
  cert-file: /var/lib/rancher/rke2/server/tls/etcd/server-client.crt
  client-cert-auth: true
  key-file: /var/lib/rancher/rke2/server/tls/etcd/server-client.key
data-dir: /var/lib/rancher/rke2/server/db/etcd
election-timeout: 5000
experimental-initial-corrupt-check: true
experimental-watch-progress-notify-interval: 5000000000
heartbeat-interval: 500
listen-client-http-urls: https://127.0.0.1:2382
listen-client-urls: https://127.0.0.1:2379,https://10.0.0.1:2379
listen-metrics-urls: http://127.0.0.1:2381
listen-peer-urls: https://127.0.0.1:2380,https://10.0.0.1:2380
log-outputs:
- stderr
logger: zap
name: cp-1-68d594cf
peer-transport-security:
  cert-file: /var/lib/rancher/rke2/server/tls/etcd/peer-server-client.crt
  key-file: /var/lib/rancher/rke2/server/tls/etcd/peer-server-client.key
snapshot-count: 10000
socket-options:
  reuse-address: true
  reuse-port: true
`;
  const podOfRke2 = `apiVersion: v1
kind: Pod
spec:
  containers:
  - args:
    - --config-file=/var/lib/rancher/rke2/server/db/etcd/config
    command:
    - etcd
    env:
    - name: NO_PROXY
      value: .svc
    image: index.docker.io/rancher/hardened-etcd:v3.5.21-k3s1-build20250411
`;
  const ofKubespray = `ETCD_NAME=etcd1
ETCD_INITIAL_CLUSTER_STATE=existing
ETCD_INITIAL_CLUSTER=etcd1=https://10.0.0.1:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=https://10.0.0.1:2380
ETCD_ADVERTISE_CLIENT_URLS=https://10.0.0.1:2379
ETCD_LISTEN_CLIENT_URLS=https://10.0.0.1:2379,https://127.0.0.1:2379
ETCD_LISTEN_PEER_URLS=https://10.0.0.1:2380
ETCD_PROXY=off
ETCD_AUTO_COMPACTION_RETENTION=8
# TLS
ETCD_CERT_FILE=/etc/ssl/etcd/ssl/member.pem
ETCD_KEY_FILE=/etc/ssl/etcd/ssl/member-key.pem
ETCD_PEER_CERT_FILE=/etc/ssl/etcd/ssl/member.pem
ETCD_PEER_KEY_FILE=/etc/ssl/etcd/ssl/member-key.pem
ETCD_PEER_CLIENT_CERT_AUTH=True
ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=True
ETCD_UNSUPPORTED_ARCH=arm64
ETCDCTL_ENDPOINTS=https://127.0.0.1:2379
`;
  const ofDebian = unit(
    'Environment=DAEMON_ARGS=',
    'Environment=ETCD_NAME=%H',
    'Environment=ETCD_DATA_DIR=/var/lib/etcd/default',
    'EnvironmentFile=-/etc/default/%p',
    'ExecStart=/usr/bin/etcd $DAEMON_ARGS',
  );
  const installations: Readonly<Record<string, Texts>> = {
    k3s: { config: ofRancher },
    RKE2: { config: ofRancher, 'etcd.yaml': podOfRke2 },
    kubespray: {
      'etcd.env': ofKubespray,
      'etcd.service': unit('EnvironmentFile=/etc/etcd.env', 'ExecStart=/usr/local/bin/etcd'),
      ...version('3.6.4'),
    },
    Debian: { 'etcd.service': ofDebian },
    'Debian with a configuration file': {
      'etcd.service': ofDebian,
      etcd: 'ETCD_CONFIG_FILE=/etc/etcd.yml\n',
      'etcd.yml': faultless,
    },
    'a redacted file': { config: ofRancher.replaceAll('10.0.0.1', '<NODE_IP>') },
    'the settings of k3s itself': { 'config.yaml': 'data-dir: /data\ntoken: a\ncluster-init: true\ndebug: true\n' },
    'the variables of a client': { 'calico.env': 'ETCD_ENDPOINTS=https://10.0.0.1:2379\nETCD_CA_CERT_FILE=/ca.crt\n' },
    'a template': { 'etcd.yml': 'name: {{ name }}\nlisten-client-urls: http://{{ address }}:2379\n' },
    'a paste': { 'paste.txt': `$ cat etcd.conf.yml\n${faultless}$ systemctl start etcd\n` },
  };
  for (const [name, texts] of Object.entries(installations)) {
    it(`have no finding: ${name}`, async () => {
      const { causes, symptoms } = await diagnoseTexts(texts);
      assert.deepEqual(
        [...causes, ...symptoms].map(({ id }) => id),
        [],
      );
    });
  }

  it('have no finding in the recorded cases, unless the settings were the fault', async () => {
    let judged = 0;
    for (const [name, truth] of Object.entries(truths)) {
      const files = Object.entries(await filesOfCase(name)).filter(([file]) => /\.(?:service|env|yaml)$/.test(file));
      const { causes, symptoms, cluster } = await diagnoseTexts(Object.fromEntries(files));
      judged += [...cluster.settings.values()].flat().filter(judgement => judgement.files.length > 0).length;
      const unexpected = [...causes, ...symptoms].filter(({ id, problem }) => problem && !truth.causes.includes(id));
      assert.deepEqual(
        unexpected.map(({ problem }) => problem),
        [],
        name,
      );
    }
    assert.equal(judged, 78);
  });
});
