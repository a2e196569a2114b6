/** The marks read-only and production that a cluster has from other connections, and what follows from them. */

import { EtcdscopeError } from '#core/base/errors';
import type { ConnectionConfiguration, ProtectionDoubt } from '#core/connections/connectionConfiguration';

type InheritedMarks = Pick<ConnectionConfiguration, 'production' | 'readOnly' | 'protectedBy'>;

/** The answer of `sources/protection/decideProtection.ts`. With `unknown`, some marks can be known nevertheless. */
export type Protection = (
  | { readonly state: 'unmarked'; readonly marks?: undefined; readonly doubt?: undefined }
  | { readonly state: 'marked'; readonly marks: InheritedMarks; readonly doubt?: undefined }
  | { readonly state: 'unknown'; readonly marks: InheritedMarks | undefined; readonly doubt: ProtectionDoubt }
) & {
  /** The marked connections whose own host names got no answer from the resolver. They block no other cluster. */
  readonly uncompared: readonly string[];
  /** The marked connections whose cluster ID is unknown. They block no other cluster either. */
  readonly withoutId?: readonly string[];
};

/** Returns a connection with the marks that it has from others. An earlier doubt is replaced. */
export function withProtection(
  { protectionDoubt: _, ...configuration }: ConnectionConfiguration,
  protection: Protection | undefined,
): ConnectionConfiguration {
  return { ...configuration, ...protection?.marks, ...(protection?.doubt && { protectionDoubt: protection.doubt }) };
}

/** Returns the marked connections whose names confirm a change, because the cluster can be theirs. */
export function listNamesToConfirm(doubt: ProtectionDoubt | undefined): readonly string[] {
  return [...new Set([...(doubt?.production ?? []), ...(doubt?.sameId ?? [])])];
}

/**
 * Returns true if a change must be confirmed as on production: the cluster is production, it can be, or it has the ID
 * of a marked cluster.
 */
export function mayBeProduction({
  production,
  protectionDoubt,
}: Pick<ConnectionConfiguration, 'production' | 'protectionDoubt'>): boolean {
  return production === true || listNamesToConfirm(protectionDoubt).length > 0;
}

/** @throws EtcdscopeError `store.readOnly`, or `store.protectionUnknown` if the cluster can be read-only. */
export function refuseIfReadOnly(configuration: ConnectionConfiguration): void {
  const { id: connectionId, readOnly, file, protectedBy, protectionDoubt } = configuration;
  if (readOnly) {
    throw new EtcdscopeError('store.readOnly', {
      connectionId,
      ...(protectedBy && { protectedBy }),
      ...(file && { reason: 'snapshot' }),
    });
  }
  if (protectionDoubt && protectionDoubt.readOnly.length > 0) {
    throw unknownProtectionError(connectionId, protectionDoubt);
  }
}

export function unknownProtectionError(
  connectionId: string,
  { readOnly, production, unresolvedHost, sameId = [] }: ProtectionDoubt,
): EtcdscopeError {
  if (readOnly.length + production.length === 0) {
    return new EtcdscopeError('store.protectionUnknown', {
      connectionId,
      reason: 'sameId',
      protectedBy: sameId.join(', '),
    });
  }
  const isReadOnly = readOnly.length > 0;
  return new EtcdscopeError('store.protectionUnknown', {
    connectionId,
    reason: isReadOnly ? 'readOnly' : 'production',
    protectedBy: (isReadOnly ? readOnly : production).join(', '),
    host: unresolvedHost,
  });
}
