import { type ErrorFacts, EtcdscopeError } from '../../../base/errors';

export function notUnpacked(reason: string, facts: ErrorFacts = {}): EtcdscopeError {
  return new EtcdscopeError('snapshot.notUnpacked', { reason, ...facts });
}
