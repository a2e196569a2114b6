import { basename, dirname, join } from 'node:path';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import { usesTls } from '#sources/settings/endpointInput';

/** A connection before it is saved in the settings. */
export type ConnectionDraft = Omit<
  ConnectionConfiguration,
  'id' | 'file' | 'protectedBy' | 'protectionDoubt' | 'spelledEndpoints'
>;

export type TlsDraft = NonNullable<ConnectionDraft['tls']>;

/**
 * Returns the fields to save: without options that are off or empty, and without certificates that no endpoint would
 * use.
 */
export function fieldsOf(draft: ConnectionDraft): ConnectionDraft {
  const tls = usesTls(draft.endpoints) ? withoutEmpty(draft.tls ?? {}) : {};
  const fields = withoutEmpty({ ...draft, tls: Object.keys(tls).length > 0 ? tls : undefined });
  // An empty delimiter means a flat list. Without a delimiter, the global setting applies.
  return draft.delimiter === '' ? { ...fields, delimiter: '' } : fields;
}

function withoutEmpty<T extends object>(record: T): T {
  const isKept = ([, value]: [string, unknown]) => value !== undefined && value !== '' && value !== false;
  return Object.fromEntries(Object.entries(record).filter(isKept)) as T;
}

/** Returns the suggested name: the first ssh host, the context, or the host of the first endpoint. */
export function suggestedName({ endpoints, ssh, kubectl }: Omit<ConnectionDraft, 'name'>): string {
  const way = sshHosts({ ssh })[0]?.replace(/^.*@|:\d+$/g, '') ?? kubectl?.context;
  if (way !== undefined) {
    return way;
  }
  const host = /^https?:\/\/(\[[^\]]*\]|[^:/]*)/.exec(endpoints[0] ?? '')?.[1] ?? '';
  return host === '127.0.0.1' || host === '[::1]' ? 'localhost' : host;
}

/** Returns the usual paths of the key that belongs to a certificate, the most likely first. */
export function usualKeyFiles(certificateFile: string): readonly string[] {
  const folder = dirname(certificateFile);
  const name = basename(certificateFile);
  const names = [
    // kubeadm, OpenSSL: x.crt and x.key.
    name.replace(/\.(crt|cer|cert|pem)$/i, '.key'),
    // cfssl: x.pem and x-key.pem.
    name.replace(/\.pem$/i, '-key.pem'),
    // certbot and others: cert.pem and key.pem.
    name.replace(/cert(?=\.pem$)/i, 'key'),
  ];
  return [...new Set(names)].filter(candidate => candidate !== name).map(candidate => join(folder, candidate));
}
