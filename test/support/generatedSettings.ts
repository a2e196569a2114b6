/**
 * Generates the settings of a member with at most one change that can be a mistake. Nothing here says whether it is one:
 * a real etcd decides. No change removes or renames a URL, so etcd never uses a default port or a different host.
 */

import { join } from 'node:path';
import { presentItems } from '#core/base/collections';
import { flagRows } from '#core/diagnosis/internal/settings/etcdSettings.generated';
import type { SeededRandom } from './seededRandom';
import type { Texts } from './troubleCases';

export const settingsForms = [
  'file',
  'unit',
  'unitVariables',
  'environmentFile',
  'manifest',
  'manifestVariables',
] as const;
type Form = (typeof settingsForms)[number];

export interface Surroundings {
  /** An empty folder. */
  readonly folder: string;
  /** Five free ports of 127.0.0.1. */
  readonly ports: readonly number[];
  readonly certificateFile: string;
  readonly keyFile: string;
  /** For the tag of the image. */
  readonly version: string;
}

export interface GeneratedSettings {
  readonly title: string;
  /** What a person gives to Diagnose. */
  readonly texts: Texts;
  /** What systemd or the kubelet makes of these texts. */
  readonly words: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** The URLs that all answer only if etcd has accepted the settings. */
  readonly readyUrls: readonly string[];
  /** The name that was misspelled, as it is written. */
  readonly misspelled: string | undefined;
}

interface Draft {
  readonly form: Form;
  readonly settings: Map<string, string>;
  /** Added to the command, and to the environment, whatever the form. */
  readonly words: string[];
  readonly variables: Record<string, string>;
  /** Added to a configuration file. */
  readonly lines: string[];
  misspelled?: string;
  hasPeers?: boolean;
}

type Change = (draft: Draft, random: SeededRandom, around: Surroundings) => void;

/** Settings with values that people write, whether etcd takes them or not. Alternatives are separated by spaces. */
const values: Readonly<Record<string, string>> = {
  'quota-backend-bytes': '8589934592 8GB 8Gi 8e9 -1 0x10000000 8_000_000_000 1.5 99999999999999999999',
  'snapshot-count': '10000 -1 10k 010 09 1e4 +5',
  'heartbeat-interval': '50 0 100ms 200 201 500',
  'election-timeout': '500 499 0 1s 50000 50001',
  'max-request-bytes': '10485760 10M -5',
  'max-concurrent-streams': '1000 4294967295 4294967296',
  'max-wals': '0 five',
  'max-learners': '2 two',
  'auto-compaction-mode': 'periodic revision Periodic hourly',
  'auto-compaction-retention': '1 1h 30m 1d 1.5h 1.5 1h30m one -1',
  'initial-cluster-state': 'new existing New exist join',
  'initial-cluster-token': 'etcd-cluster 12345 yes',
  'log-level': 'debug info warn warning error INFO Info trace',
  logger: 'zap capnslog json',
  'log-format': 'json console text',
  'log-outputs': 'stderr stdout default stderr,stdout default,stderr',
  'enable-log-rotation': 'false true',
  metrics: 'basic extensive all',
  'enable-pprof': 'true false True 1 yes on enabled',
  'strict-reconfig-check': 'true FALSE 0 no',
  'enable-v2': 'true false',
  'enable-grpc-gateway': 'true off',
  debug: 'true false',
  proxy: 'off none',
  'discovery-fallback': 'exit proxy none',
  'v2-deprecation': 'not-yet write-only gone never',
  'grpc-keepalive-timeout': '20s 20 20000000000 0 20sec 1m30s',
  'backend-batch-interval': '100ms 100 .5s',
  'experimental-initial-corrupt-check': 'true false maybe',
  'experimental-watch-progress-notify-interval': '5s 5000000000',
  'watch-progress-notify-interval': '5s 5000000000',
  'experimental-compact-hash-check-time': '1m 0 60000000000',
  'compact-hash-check-time': '1m 0',
  'experimental-enable-lease-checkpoint-persist': 'true false',
  'feature-gates':
    'InitialCorruptCheck=true InitialCorruptCheck InitialCorruptChek=true CompactHashCheck=yes LeaseCheckpointPersist=true LeaseCheckpoint=true,LeaseCheckpointPersist=true FastLeaseKeepAlive=false',
  'tls-min-version': 'TLS1.2 TLS1.3 TLS1.1 1.2 VersionTLS12',
  'tls-max-version': 'TLS1.3 tls1.3',
  'cipher-suites':
    'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 ECDHE-RSA-AES128-GCM-SHA256 TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,TLS_DHE_RSA_WITH_AES_128_GCM_SHA256',
  'auth-token': 'simple token jwt',
  'bcrypt-cost': '10 100',
  cors: 'http://localhost:8080 http://localhost localhost',
};

/** What a member can have beside the change. Every release takes these in every form. */
const usualSettings = [
  ['snapshot-count', '10000'],
  ['quota-backend-bytes', '2147483648'],
  ['initial-cluster-state', 'new'],
  ['initial-cluster-token', 'shop'],
  ['max-snapshots', '5'],
  ['log-level', 'info'],
  ['pre-vote', 'true'],
] as const;

const urlSettings = [
  'listen-client-urls',
  'listen-peer-urls',
  'listen-metrics-urls',
  'advertise-client-urls',
  'initial-advertise-peer-urls',
  'initial-cluster',
];

const urlChanges: readonly ((url: string) => string)[] = [
  url => `${url}/`,
  url => url.replace('http://', ''),
  url => url.replace('http://', 'tcp://'),
  url => url.replace('http://', 'HTTP://'),
  url => url.replace('http://', 'http:/'),
  url => url.replace('http://', 'https://'),
  url => url.replace(/:\d+$/, ''),
  url => url.replace(/:\d+$/, ':port'),
  url => url.replace('127.0.0.1', 'localhost'),
  url => url.replace('127.0.0.1', '127.0.0.2'),
  url => `${url},`,
  url => `${url};${url}`,
];

const at = (port: number | undefined, scheme = 'http') => `${scheme}://127.0.0.1:${port}`;
const variableFor = (name: string) => `ETCD_${name.replaceAll('-', '_').toUpperCase()}`;

function setAll(...pairs: readonly string[]): Change {
  return ({ settings }) => {
    for (const pair of pairs) {
      settings.set(pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1));
    }
  };
}

const setValue: Change = ({ settings }, random) => {
  const [name, choices] = random.pick(Object.entries(values));
  settings.set(name, random.pick(choices.split(' ')));
};

/** All flags of all releases, except those that name an address or a file, or with which it can run and never serve. */
const otherFlags = flagRows
  .split('\n')
  .map(row => row.split(' ')[0] ?? '')
  .filter(
    name =>
      !/urls|file$|dir$|discovery|tracing|proxy|log-output|mlock|request-bytes|^version|^initial-cluster$|\./.test(
        name,
      ),
  );

const setAnyFlag: Change = ({ settings }, random) => {
  settings.set(random.pick(otherFlags), random.pick(['true', 'false', '0', '-1', '5000', '5s', '-5s', 'abc', '']));
};

const changeUrl: Change = ({ settings }, random) => {
  const name = random.pick(urlSettings);
  settings.set(name, random.pick(urlChanges)(settings.get(name) ?? ''));
};

const misspell: Change = (draft, random) => {
  const [name, value] = random.pick(usualSettings);
  const place = 1 + random.below(name.length - 2);
  draft.misspelled = random.pick([name.slice(0, place) + name.slice(place + 1), `${name}x`, `etcd-${name}`]);
  draft.settings.delete(name);
  draft.settings.set(draft.misspelled, value);
};

const changeMembers: Change = (draft, random, { ports: [, peer, , second, third] }) => {
  const lists = [
    `other=${at(peer)}`,
    `Alpha=${at(peer)}`,
    `alpha=${at(second)}`,
    `alpha=${at(peer)},alpha=${at(second)}`,
    `alpha=${at(peer)},beta=${at(peer)}`,
    `alpha=${at(peer)},beta=${at(second)},gamma=${at(second)}`,
    `alpha=${at(peer)},beta=${at(second)},gamma=${at(third)}`,
    `alpha=${at(peer)},beta`,
    `alpha:${at(peer)}`,
    at(peer),
  ];
  draft.settings.set('initial-cluster', random.pick(lists));
  draft.hasPeers = true;
};

const changeTls: Change = (draft, random, around) => {
  const { form, settings } = draft;
  const { certificateFile, keyFile } = around;
  const [client, peer] = around.ports;
  const side = random.pick(['', 'peer-']);
  if (random.below(4) > 0 && side === '') {
    settings.set('listen-client-urls', at(client, 'https')).set('advertise-client-urls', at(client, 'https'));
  } else if (random.below(4) > 0 && side !== '') {
    settings.set('listen-peer-urls', at(peer, 'https')).set('initial-advertise-peer-urls', at(peer, 'https'));
    settings.set('initial-cluster', `alpha=${at(peer, 'https')}`);
  }
  const given = { 'cert-file': certificateFile, 'key-file': keyFile, 'auto-tls': 'true' };
  const choices = [['cert-file', 'key-file'], ['cert-file'], ['key-file'], ['auto-tls'], []] as const;
  for (const name of random.pick(choices)) {
    settings.set(side + name, given[name]);
  }
  if (form !== 'file' && side !== '' && random.below(3) === 0) {
    setAll('peer-cert-allowed-cn=server', 'peer-cert-allowed-hostname=localhost')(draft, random, around);
  }
};

const sharePort: Change = ({ settings }, random, { ports: [client, peer] }) => {
  const [name, port] = random.pick([
    ['listen-client-urls', peer],
    ['listen-metrics-urls', client],
    ['listen-metrics-urls', peer],
    ['listen-client-http-urls', client],
  ] as const);
  settings.set(name, at(port));
};

const changeForm: Change = (draft, random, around) => {
  const { form, settings, words, variables, lines } = draft;
  if (form === 'file') {
    const added = [
      '\tmax-wals: 5',
      'max-wals: "5',
      'max-wals:5',
      'max-wals: "5"',
      'max-wals:',
      'Max-Wals: five',
      'max-wals: 5\nmax-wals: 6',
      'log-outputs: stderr',
      'cipher-suites: []',
      'client-transport-security: true',
      'client-transport-security:',
      'peer-transport-security:',
      'peer-transport-security:\n  client-cert-auth: "true"',
      'peer-transport-security:\n  allowed-cn: etcd',
      'host-whitelist: [localhost]',
      'auto-compaction-mode: ""',
      `cert-file: ${around.certificateFile}`,
    ];
    lines.push(random.pick(added));
    return;
  }
  random.pick([
    () => words.push('--enable-pprof', 'true'),
    () => words.push('--max-wals', '5'),
    () => words.push('-max-wals=5'),
    () => words.push('---max-wals=5'),
    () => words.push('--max-wals'),
    () => words.push('max-wals=5'),
    () => words.push('--max_wals=5'),
    () => words.push('--max-wals='),
    () => words.push('--peer-heartbeat-interval=100'),
    () => Object.assign(variables, { ETCD_MAX_WALS: '' }),
    () => Object.assign(variables, { ETCD_MAX_WALS: random.pick(['5', '']) }) && words.push('--max-wals=5'),
    () => settings.delete('advertise-client-urls'),
    () => settings.delete('initial-cluster'),
  ])();
};

const combinations: readonly Change[] = [
  setAll('tls-min-version=TLS1.3', 'tls-max-version=TLS1.2'),
  setAll('tls-min-version=TLS1.3', 'cipher-suites=TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256'),
  setAll('heartbeat-interval=250', 'election-timeout=1250'),
  setAll('experimental-initial-corrupt-check=true', 'feature-gates=InitialCorruptCheck=true'),
  setAll('experimental-compaction-batch-limit=500', 'compaction-batch-limit=500'),
  setAll('experimental-enable-lease-checkpoint=true', 'experimental-enable-lease-checkpoint-persist=true'),
  setAll('enable-v2=true', 'v2-deprecation=write-only'),
  setAll('auto-tls=true', 'self-signed-cert-validity=0'),
  setAll('logger=zap', 'log-outputs=stderr,stdout'),
  setAll('auto-compaction-mode=revision', 'auto-compaction-retention=1000'),
];

const changes: readonly Change[] = [
  () => undefined,
  ...[setValue, setValue, setValue, setValue, setValue, changeUrl, changeUrl, changeForm, changeForm],
  ...[setAnyFlag, setAnyFlag, setAnyFlag],
  ...[misspell, changeMembers, changeTls, sharePort],
  (draft, random, around) => random.pick(combinations)(draft, random, around),
];

export function generateSettings(form: Form, random: SeededRandom, around: Surroundings): GeneratedSettings {
  const [client, peer, metrics] = around.ports;
  const settings = new Map([
    ['name', 'alpha'],
    ['data-dir', join(around.folder, 'data')],
    ['listen-client-urls', at(client)],
    ['advertise-client-urls', at(client)],
    ['listen-peer-urls', at(peer)],
    ['initial-advertise-peer-urls', at(peer)],
    ['listen-metrics-urls', at(metrics)],
    ['initial-cluster', `alpha=${at(peer)}`],
    ...usualSettings.filter(() => random.below(3) === 0),
  ]);
  const before = new Map(settings);
  const draft: Draft = { form, settings, words: [], variables: {}, lines: [] };
  random.pick(changes)(draft, random, around);
  const changed = [...settings].filter(([name, value]) => before.get(name) !== value).map(pair => pair.join('='));
  const removed = [...before.keys()].filter(name => !settings.has(name)).map(name => `no ${name}`);
  const usesVariables = form.endsWith('Variables') || form === 'environmentFile';
  const ofMetrics = `${settings.get('listen-metrics-urls')}/metrics`.toLowerCase();
  const ofClients = `${settings.get('listen-client-urls')}/version`.toLowerCase();
  return {
    title: [form, ...changed, ...removed, ...draft.words, ...Object.keys(draft.variables), ...draft.lines].join(' '),
    // Without a quorum, etcd serves no clients.
    readyUrls: draft.hasPeers ? [ofMetrics] : [ofMetrics, ofClients],
    misspelled: draft.misspelled && usesVariables ? variableFor(draft.misspelled) : draft.misspelled,
    ...(form === 'file' ? writeFile(draft, random, around) : writeCommand(draft, usesVariables, random, around)),
  };
}

type Written = Pick<GeneratedSettings, 'texts' | 'words' | 'variables'>;

function writeFile({ settings, lines }: Draft, random: SeededRandom, { folder }: Surroundings): Written {
  const top: string[] = [];
  const sections: Record<string, string[]> = { client: [], peer: [] };
  for (const [name, value] of settings) {
    const [, side = 'client', key] = /^(?:(peer)-)?(cert-file|key-file|auto-tls)$/.exec(name) ?? [];
    const isQuoted = /[a-z]/.test(value) && value !== 'true' && random.below(3) === 0;
    const text = isQuoted ? `'${value}'` : value;
    if (key) {
      sections[side]?.push(`  ${key}: ${text}`);
    } else {
      top.push(`${name}: ${name === 'log-outputs' || name === 'cipher-suites' ? `[${value}]` : text}`);
    }
  }
  const nested = Object.entries(sections).flatMap(([side, own]) =>
    own.length > 0 ? [`${side}-transport-security:`, ...own] : [],
  );
  return {
    texts: { 'etcd.conf.yml': ['# The member alpha', ...top, ...nested, ...lines, ''].join('\n') },
    words: [`--config-file=${join(folder, 'etcd.conf.yml')}`],
    variables: {},
  };
}

function writeCommand(draft: Draft, usesVariables: boolean, random: SeededRandom, around: Surroundings): Written {
  const pairs = [...draft.settings];
  const ofSettings = Object.fromEntries(pairs.map(([name, value]) => [variableFor(name), value]));
  const variables = { ...(usesVariables && ofSettings), ...draft.variables };
  const words = [...(usesVariables ? [] : pairs.map(([name, value]) => `--${name}=${value}`)), ...draft.words];
  const assignments = Object.entries(variables);
  if (draft.form.startsWith('manifest')) {
    const manifest = [
      ...['apiVersion: v1', 'kind: Pod', 'metadata:', '  name: etcd', 'spec:', '  containers:', '  - name: etcd'],
      `    image: registry.k8s.io/etcd:${around.version}-0`,
      ...presentItems(['    command:', '    - etcd', random.below(2) === 0 && '    args:']),
      ...words.map(word => `    - ${word.startsWith('--') && word.includes('=') ? word : `"${word}"`}`),
      '    env:',
      ...assignments.flatMap(([name, value]) => [`    - name: ${name}`, `      value: "${value}"`]),
    ];
    return { texts: { 'etcd.yaml': `${manifest.join('\n')}\n` }, words, variables };
  }
  const hasFile = draft.form === 'environmentFile';
  const quote = random.pick(['', '"']);
  const unit = [
    ...['[Unit]', 'Description=etcd', '', '[Service]', 'Type=notify'],
    ...(hasFile
      ? ['EnvironmentFile=/etc/etcd.env']
      : assignments.map(([name, value]) => `Environment=${quote}${name}=${value}${quote}`)),
    ['ExecStart=/usr/local/bin/etcd', ...words].join(random.pick([' ', ' \\\n  '])),
    'Restart=always',
  ];
  const file = assignments.map(([name, value]) => `${name}=${quote}${value}${quote}\n`).join('');
  return { texts: { 'etcd.service': `${unit.join('\n')}\n`, ...(hasFile && { 'etcd.env': file }) }, words, variables };
}
