/** Diagnoses the nodes of a connection for a health check. */

import type { NodeFindings } from '#capabilities/capability';
import { summarizeNodes } from '#capabilities/diagnosis/index';
import { type ConnectionConfiguration, sshHosts } from '#core/connections/connectionConfiguration';
import { diagnose } from '#core/diagnosis/diagnose';
import type { ProbeOptions } from '../nodes/runProbe';
import { gatherDiagnostics } from './gatherDiagnostics';

/** @throws EtcdscopeError `cancelled`. */
export async function examineNodes(
  configuration: ConnectionConfiguration,
  { programs, signal }: ProbeOptions,
): Promise<NodeFindings> {
  const sources = { hosts: sshHosts(configuration), login: { tls: configuration.tls }, skipsHashes: true };
  return summarizeNodes(await diagnose(gatherDiagnostics(sources, { programs, signal }), { signal }));
}
