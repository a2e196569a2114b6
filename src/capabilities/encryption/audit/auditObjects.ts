import { latin1FromBytes } from '#core/base/bytes';
import { type AuditOptions, auditEncryption } from '#core/encryption/auditEncryption';
import type { AuditedObject, AuditReport } from '#core/encryption/auditReport';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { describeRegistryKey, type EtcdPrefixes, type Registries } from '#core/kubernetes/registryPath';
import { atRestText, expectationOf, stateOf } from './atRestState';
import type { AuditRows } from './auditRows';
import type { VerdictContext } from './auditVerdict';

export interface AuditedObjects extends VerdictContext {
  readonly report: AuditReport;
  /** The keys of the Secrets in plaintext, as in a `SecretsReading`. Undefined if the audit did not include Secrets. */
  readonly plaintextSecrets: readonly string[] | undefined;
}

/**
 * Audits the objects below some prefixes.
 * @param rows Receives each object when it has been read, and so keeps those before an error.
 * @throws what `auditEncryption` throws.
 */
export async function auditObjects(
  reader: KeyspaceReader,
  rows: AuditRows,
  options: Omit<AuditOptions, 'prefixes'> & {
    readonly prefixes: readonly Uint8Array[];
    readonly registries?: Registries;
  },
): Promise<AuditedObjects> {
  const { prefixes, configuration } = options;
  const context = { isExpected: expectationOf(configuration), hasConfiguration: configuration !== undefined };
  const registries = [...(reader.etcdPrefixes ?? []), ...(options.registries?.found ?? [])];
  const includesSecrets = prefixes.some(prefix => isOfSecrets(prefix, registries));
  const plaintextSecrets: string[] = [];
  const report = await auditEncryption(reader, {
    ...options,
    onObjects: objects => {
      for (const object of objects) {
        if (includesSecrets && object.provider === 'plaintext' && object.resource === 'secrets') {
          plaintextSecrets.push(latin1FromBytes(object.key));
        }
        rows.add(rowOf(object, context));
      }
    },
  });
  rows.markLabelled(unprovenIn(report));
  return { ...context, report, plaintextSecrets: includesSecrets ? plaintextSecrets.sort() : undefined };
}

/** Returns the KMS providers by resource of which no value could be decrypted, because their plugin did not respond. */
function unprovenIn({ resources }: AuditReport): ReadonlySet<string> {
  return new Set(
    resources.flatMap(({ resource, byProvider }) =>
      byProvider
        .filter(({ provider, verified = 0 }) => provider === 'kms' && verified === 0)
        .map(count => `${resource} ${atRestText(count)}`),
    ),
  );
}

function isOfSecrets(keyOrPrefix: Uint8Array, etcdPrefixes: EtcdPrefixes): boolean {
  return describeRegistryKey(keyOrPrefix, etcdPrefixes)?.what === 'secret';
}

function rowOf(object: AuditedObject, context: Parameters<typeof stateOf>[1]): Parameters<AuditRows['add']>[0] {
  const { key, resource, namespace = '', name, secretType = '' } = object;
  return {
    key,
    resource,
    namespace,
    name: name ?? keyText(key),
    atRest: atRestText(object),
    state: stateOf(object, context),
    type: secretType,
  };
}
