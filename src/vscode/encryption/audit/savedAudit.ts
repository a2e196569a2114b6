import type { AuditRequest } from '#capabilities/encryption/index';
import { throwUnless } from '#core/base/errors';
import { flag, list, optional, record, type ShapeType, text } from '#core/base/shape';
import { keyFromPath, pathFromKey } from '#core/keyspace/keyPath';

/** Enough for all resources of a large cluster, with API group names of the usual length. */
const maxPrefixes = 500;
const prefix = text(1000);

const shape = record({
  connectionId: text(500),
  prefixes: list(prefix, maxPrefixes),
  registries: optional(record({ found: list(prefix, maxPrefixes), isComplete: flag })),
});

/**
 * Returns the state that the tab of an audit keeps for the next window: its scope, but neither the configuration nor a
 * result.
 */
export function savedAudit({ connectionId, prefixes, registries }: AuditRequest): ShapeType<typeof shape> | undefined {
  const kept = { connectionId, prefixes: prefixes.map(pathFromKey), ...(registries && { registries }) };
  return shape(kept) ? kept : undefined;
}

/** Returns the audit from the saved state of a tab. Undefined for any value that {@link savedAudit} does not return. */
export function auditOf(kept: unknown): AuditRequest | undefined {
  if (!shape(kept)) {
    return undefined;
  }
  const { connectionId, prefixes, registries } = kept;
  try {
    return { connectionId, prefixes: prefixes.map(keyFromPath), ...(registries && { registries }) };
  } catch (error) {
    throwUnless(error, 'key.invalid');
    return undefined;
  }
}
