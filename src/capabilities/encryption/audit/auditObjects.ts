import { latin1FromBytes, textFromBytes } from '#core/base/bytes';
import { type AuditOptions, auditEncryption } from '#core/encryption/auditEncryption';
import type { AuditedObject, AuditReport } from '#core/encryption/auditReport';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import { keyText } from '#core/keyspace/keyText';
import { describeRegistryKey, type Registries } from '#core/kubernetes/registryPath';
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
  const { prefixes, configuration, omitsSecrets } = options;
  const context = { isExpected: expectationOf(configuration), hasConfiguration: configuration !== undefined };
  const registries = [...(reader.etcdPrefixes ?? []), ...(options.registries?.found ?? [])];
  const includesSecrets = !omitsSecrets && prefixes.some(prefix => includesSecretsOf(prefix, registries));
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
  return {
    ...context,
    report,
    omitsSecrets,
    plaintextSecrets: includesSecrets ? plaintextSecrets.sort() : undefined,
  };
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

/** Returns true for the prefix of the Secrets, and for that of a whole API server, which a wildcard requires. */
function includesSecretsOf(prefix: Uint8Array, registries: readonly string[]): boolean {
  const isWholeRegistry = registries.some(registry => textFromBytes(prefix) === `${registry}/`);
  return isWholeRegistry || describeRegistryKey(prefix, registries)?.what === 'secret';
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
