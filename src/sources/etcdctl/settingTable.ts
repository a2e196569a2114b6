/**
 * The global flags of etcdctl 3.4 to 3.7 (etcd-io/etcd, etcdctl/ctlv3/ctl.go), and what etcdscope does with each. Every
 * flag can also be a variable. The command line, the suggestion from the environment, and pasted command lines all
 * follow this table.
 */

import * as l10n from '@vscode/l10n';

export type SettingRule = {
  /** True if the flag alone means `true`. Its value can only follow `=`. */
  readonly isSwitch?: boolean;
  /** True if the command line has no such global flag. */
  readonly isOnlyVariable?: boolean;
  /** The value that describes what etcdscope does anyway, so that it is neither refused nor worth a remark. */
  readonly neutral?: string;
} & (
  | { readonly use: 'honored'; readonly about: 'cluster' | 'password' | 'time' }
  | { readonly use: 'refused' | 'noEffect'; readonly reason: () => string }
);

const ownPings = () => l10n.t('etcdscope pings a silent member after 10 s, and waits 5 s for the answer.');
const ownLimits = () => l10n.t('etcdscope has its own limits for the size of messages.');
const ownFormats = () => l10n.t('Choose the output with -o.');

const table = {
  endpoints: { use: 'honored', about: 'cluster' },
  discoverySrv: { use: 'honored', about: 'cluster' },
  discoverySrvName: { use: 'honored', about: 'cluster' },
  insecureDiscovery: { use: 'honored', about: 'cluster', isSwitch: true, neutral: 'true' },
  insecureTransport: { use: 'honored', about: 'cluster', isSwitch: true, neutral: 'true' },
  cacert: { use: 'honored', about: 'cluster' },
  cert: { use: 'honored', about: 'cluster' },
  key: { use: 'honored', about: 'cluster' },
  user: { use: 'honored', about: 'cluster' },
  password: { use: 'honored', about: 'password' },
  dialTimeout: { use: 'honored', about: 'time' },
  commandTimeout: { use: 'honored', about: 'time' },
  insecureSkipTlsVerify: {
    use: 'refused',
    isSwitch: true,
    neutral: 'false',
    reason: () =>
      l10n.t(
        'etcdscope always verifies the server. Give its CA with --cacert (kubeadm: /etc/kubernetes/pki/etcd/ca.crt; --auto-tls: fixtures/client/cert.pem in the data directory), and a name in its certificate with --tls-server-name. Or use --ssh NODE, which finds both.',
      ),
  },
  authJwtToken: {
    use: 'refused',
    reason: () =>
      l10n.t('etcdscope must be able to renew its token. Sign in with --user, or with a client certificate.'),
  },
  keepaliveTime: { use: 'noEffect', reason: ownPings },
  keepaliveTimeout: { use: 'noEffect', reason: ownPings },
  maxRequestBytes: { use: 'noEffect', reason: ownLimits },
  maxRecvBytes: { use: 'noEffect', reason: ownLimits },
  hex: { use: 'noEffect', isOnlyVariable: true, isSwitch: true, neutral: 'false', reason: ownFormats },
  writeOut: { use: 'noEffect', isOnlyVariable: true, neutral: 'simple', reason: ownFormats },
  debug: { use: 'noEffect', isSwitch: true, neutral: 'false', reason: () => l10n.t('etcdscope has no log of gRPC.') },
  api: { use: 'noEffect', isOnlyVariable: true, neutral: '3', reason: () => l10n.t('etcdscope uses only API 3.') },
} as const satisfies Record<string, SettingRule>;

export type SettingName = keyof typeof table;

export const settingRules: Readonly<Record<SettingName, SettingRule>> = table;
export const settingNames = Object.keys(table) as readonly SettingName[];

/**
 * The variables of API 2, which guides still mention, and their successors (etcd 3.4, etcdctl/ctlv2/command/util.go).
 */
export const formerVariables: Readonly<Record<string, SettingName>> = {
  ETCDCTL_ENDPOINT: 'endpoints',
  ETCDCTL_PEERS: 'endpoints',
  ETCDCTL_CA_FILE: 'cacert',
  ETCDCTL_CERT_FILE: 'cert',
  ETCDCTL_KEY_FILE: 'key',
  ETCDCTL_USERNAME: 'user',
};

/** Returns a name such as `--discovery-srv`. */
export function flagName(name: SettingName): string {
  return `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
}

/** Returns a name such as `ETCDCTL_DISCOVERY_SRV`. */
export function variableName(name: SettingName): string {
  return `ETCDCTL_${name.replace(/[A-Z]/g, '_$&').toUpperCase()}`;
}
