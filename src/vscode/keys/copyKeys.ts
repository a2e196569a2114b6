import * as l10n from '@vscode/l10n';
import { keyCopies } from '#capabilities/keys/index';
import { prefixRange } from '#core/base/keyRange';
import { KeyRules } from '#core/folders/keyRules';
import { connectedSource, shownSource } from '../shared/connections/connectedSource';
import { requireWriteAccess } from '../shared/connections/writePermissions';
import type { Services } from '../shared/services';
import type { CopyTarget } from '../shared/targets/copyTarget';
import { isKeyTarget } from '../shared/targets/keyTarget';
import { readerOfRows } from '../shared/targets/selectedRows';
import { findWorkspaceProject } from '../shared/workspace/workspaceProject';
import { askSeconds } from '../shared/writes/askSeconds';
import { offeringRetry } from './tryAgain';
import { writeKeys } from './writeKeys';

/** Copies keys to a connection, after a review of what changes there. */
export function copyKeys(services: Services, target: CopyTarget): Promise<void> {
  const nothing = (cluster: string) => l10n.t('Nothing was copied: {0} did not answer.', cluster);
  return offeringRetry(services, nothing, () => readAndCopy(services, target));
}

async function readAndCopy(services: Services, target: CopyTarget): Promise<void> {
  const { connections } = services;
  const { rows, to, mapping } = target;
  const [first] = rows;
  const source = first && connections.find(first.connectionId);
  // Fails before anything is read.
  await requireWriteAccess(connections, to, [prefixRange(mapping.to)], 'any');
  if (!source) {
    return;
  }
  const { reader } = await shownSource(connections, first.connectionId);
  const selected = rows.every(isKeyTarget)
    ? { reader, selection: { keys: rows.map(({ key }) => key) } }
    : withPrefixes(readerOfRows(reader, rows));
  const copied = { source: await connectedSource(connections, first.connectionId), mapping, ...selected };
  const project = await findWorkspaceProject(mapping.to);
  const rules = new KeyRules({ prefix: mapping.to, otherPrefix: mapping.from, project });
  await writeKeys(services, to, (cluster, options) => keyCopies(cluster, copied, { ...options, askSeconds, rules }));
}

function withPrefixes({ reader, prefixes }: ReturnType<typeof readerOfRows>) {
  return { reader, selection: { prefixes } };
}
