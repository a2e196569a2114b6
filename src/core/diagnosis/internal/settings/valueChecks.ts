/**
 * What etcd refuses in settings other than addresses (etcd-io/etcd, `Validate` in server/embed/config.go, and
 * server/embed/config_logging.go).
 */

import { presentItems } from '../../../base/collections';
import { isGoDuration, parseGoBool, parseGoInteger } from './goValues';
import {
  type Check,
  effectiveValue,
  findActive,
  isOff,
  refuse,
  refuseBoth,
  refuseWithout,
  writtenName,
} from './settingQuestions';
import { gatesOfFlags, gateTable } from './settingTables';
import type { GivenSettings } from './takeSettings';

/** An empty string among the choices means that the setting can be empty. */
function checkChoices(given: GivenSettings, choices: Readonly<Record<string, readonly string[]>>): ReturnType<Check> {
  return Object.entries(choices).map(([name, valid]) => {
    const setting = given.values.get(name);
    const isValid = setting?.value === undefined || valid.includes(setting.value);
    return setting && !isValid && refuse('notAChoice', setting, valid.filter(Boolean).join(', '));
  });
}

/** The flag parser checks these, also beside a configuration file. */
export const parsedChoices: Check = given => {
  const { form, release } = given;
  const empty = form === 'file' ? [''] : [];
  const stages = ['write-only', 'write-only-skip-check', 'write-only-drop-data', 'gone'];
  return checkChoices(given, {
    'initial-cluster-state': ['new', 'existing', ...empty],
    'discovery-fallback': ['exit', 'proxy', ...empty],
    proxy: ['off', 'on', 'readonly', ...empty],
    ...(form !== 'file' && { 'v2-deprecation': release.minor === 5 ? ['not-yet', ...stages] : stages }),
  });
};

export const otherChoices: Check = given => {
  const { minor } = given.release;
  const levels = ['debug', 'info', 'warn', 'error', 'dpanic', 'panic', 'fatal'];
  const level = given.values.get('log-level')?.value;
  // Since 3.5, the logging library reads the level, and it also takes capital letters.
  const isLibraryLevel = minor >= 5 && level !== undefined && ['', 'warning', ...levels].includes(level.toLowerCase());
  const tlsVersions = ['', 'TLS1.2', 'TLS1.3'];
  const token = given.values.get('auth-token');
  return [
    ...checkChoices(given, {
      'auto-compaction-mode': presentItems(['periodic', 'revision', minor <= 5 && '']),
      logger: minor === 4 ? ['capnslog', 'zap'] : ['zap'],
      'log-format': ['', 'json', 'console'],
      'tls-min-version': tlsVersions,
      'tls-max-version': tlsVersions,
      ...(!isLibraryLevel && { 'log-level': levels }),
      ...(minor >= 6 &&
        given.values.get('discovery-fallback')?.value === 'proxy' && { 'discovery-fallback': ['exit'] }),
    }),
    token && !/^(?:simple|jwt,.*|simple,.*|)$/.test(token.value ?? '') && refuse('notAChoice', token, 'simple, jwt,…'),
  ];
};

/** Milliseconds. */
const maxElectionTimeout = 50_000n;

export const timeouts: Check = given => {
  const [heartbeat, election] = ['heartbeat-interval', 'election-timeout'].map(name => given.values.get(name));
  const tick = parseGoInteger(effectiveValue(given, 'heartbeat-interval', '100') ?? '');
  const timeout = parseGoInteger(effectiveValue(given, 'election-timeout', '1000') ?? '');
  const blamed = election ?? heartbeat;
  const isTooShort = tick !== undefined && timeout !== undefined && 5n * tick > timeout;
  const hashChecks = ['compact-hash-check-time', 'experimental-compact-hash-check-time'].map(name =>
    given.values.get(name),
  );
  return [
    heartbeat && tick === 0n && refuse('notPositive', heartbeat),
    blamed && isTooShort && refuse('electionTooShort', blamed, `${timeout} ${tick}`, heartbeat),
    election && timeout !== undefined && timeout > maxElectionTimeout && refuse('electionTooLong', election),
    ...hashChecks.map(
      each => each?.value !== undefined && /^-|^[^1-9]*$/.test(each.value) && refuse('notPositive', each),
    ),
  ];
};

export const compaction: Check = given => {
  const retention = given.values.get('auto-compaction-retention');
  if (!retention?.value) {
    return [];
  }
  const isNumber = /^\+?\d+$/.test(retention.value);
  if (!isNumber && !isGoDuration(retention.value)) {
    return [refuse('wrongType', retention, 'retention')];
  }
  // Before 3.6, only the flag has a default mode. Without a mode, a number of hours becomes 0.
  const mode = effectiveValue(given, 'auto-compaction-mode', given.form === 'file' ? '' : 'periodic');
  const isLost = given.release.minor <= 5 && mode === '' && isNumber && Number(retention.value) > 0;
  const detail = writtenName(given, 'auto-compaction-mode');
  return [isLost && { ...refuse('retentionUnused', retention, detail), effect: 'ignored' }];
};

export const logOutputs: Check = given => {
  const setting = given.values.get('log-outputs');
  const outputs = [...new Set(setting?.value?.split(',').filter(Boolean))];
  const streams = ['default', 'stderr', 'stdout'];
  const usesOldLogger = given.release.minor === 4 && effectiveValue(given, 'logger', 'capnslog') === 'capnslog';
  if (setting && usesOldLogger && (outputs.length > 1 || outputs.some(each => !streams.includes(each)))) {
    return [refuse('requires', setting, `${writtenName(given, 'logger')}=zap`)];
  }
  const standsAlone = outputs.find(each => each === 'default' || each === 'systemd/journal');
  const rotation = findActive(given, 'enable-log-rotation');
  const isKnown = effectiveValue(given, 'log-outputs') !== undefined;
  const files = outputs.filter(each => !streams.includes(each));
  return [
    setting && standsAlone !== undefined && outputs.length > 1 && refuse('logOutputs', setting, standsAlone),
    rotation &&
      isKnown &&
      files.length !== 1 &&
      refuse('requires', rotation, `${writtenName(given, 'log-outputs')}=FILE`, setting),
  ];
};

function listGates({ values }: GivenSettings): readonly (readonly [name: string, isOn: boolean | undefined])[] {
  const entries = values.get('feature-gates')?.value?.split(',').filter(Boolean) ?? [];
  return entries.map(entry => {
    const [name = '', ...value] = entry.split('=');
    return [name.trim(), parseGoBool(value.join('=').trim())];
  });
}

/** The flag parser checks these, also beside a configuration file. */
export const featureGates: Check = given => {
  const setting = given.values.get('feature-gates');
  return listGates(given).map(([name, isOn]) => {
    if (setting && !gateTable.typeIn(given.release, name)) {
      return refuse('unknownGate', setting, name);
    }
    return setting && isOn === undefined && refuse('wrongType', setting, 'gates');
  });
};

export const experiments: Check = given => {
  const { values, release } = given;
  const setting = values.get('feature-gates');
  const gates = new Map(listGates(given));
  const checkpoint = 'experimental-enable-lease-checkpoint';
  const lacksCheckpoint =
    effectiveValue(given, 'feature-gates') !== undefined &&
    !(gates.get('LeaseCheckpoint') ?? gates.get('AllAlpha')) &&
    isOff(given, checkpoint);
  // 3.6 has most experimental flags a second time, without the prefix or as a feature gate.
  const doubled = [...(release.minor === 6 ? values : [])].map(([name, old]) => {
    const hasGate = gates.has(gatesOfFlags.get(name) ?? '');
    const successor = name.startsWith('experimental-') ? values.get(name.replace('experimental-', '')) : undefined;
    return refuseBoth(old, hasGate ? setting : successor);
  });
  return [
    ...doubled,
    lacksCheckpoint && refuseWithout(given, `${checkpoint}-persist`, checkpoint),
    setting &&
      lacksCheckpoint &&
      gates.get('LeaseCheckpointPersist') &&
      refuse('requires', setting, 'LeaseCheckpoint=true'),
    values.get('v2-deprecation')?.value !== 'not-yet' &&
      refuseBoth(findActive(given, 'enable-v2'), findActive(given, 'v2-deprecation')),
  ];
};

/** The names in Go's package crypto/tls, and the two older names that etcd adds. */
const cipherSuites = new RegExp(
  `^TLS_(?:${[
    'AES_128_GCM_SHA256|AES_256_GCM_SHA384|CHACHA20_POLY1305_SHA256',
    '(?:RSA|ECDHE_RSA|ECDHE_ECDSA)_WITH_(?:RC4_128_SHA|AES_128_CBC_SHA(?:256)?|AES_256_CBC_SHA|AES_128_GCM_SHA256|AES_256_GCM_SHA384)',
    '(?:RSA|ECDHE_RSA)_WITH_3DES_EDE_CBC_SHA',
    'ECDHE_(?:RSA|ECDSA)_WITH_CHACHA20_POLY1305(?:_SHA256)?',
  ].join('|')})$`,
);

export const tlsVersionsAndCiphers: Check = given => {
  // An empty flag is a list with one empty name.
  const suites = given.form === 'file' ? findActive(given, 'cipher-suites') : given.values.get('cipher-suites');
  const unknown = suites?.value?.split(',').find(name => !cipherSuites.test(name));
  const [min, max] = ['tls-min-version', 'tls-max-version'].map(name => given.values.get(name));
  return [
    suites && unknown !== undefined && refuse('unknownCipher', suites, unknown),
    min?.value === 'TLS1.3' && refuseBoth(min, max?.value === 'TLS1.2' ? max : suites),
  ];
};
