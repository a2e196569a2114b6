/** The blocks that etcdscope prints for a cluster whose members are at 10.0.0.1, 10.0.0.2 and so on. */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { restoreSections } from '#capabilities/backups/restoreGuide/restoreSections';
import { assumeSetup, distributionOf } from '#core/nodes/distributions';
import type { NodeSetup, System } from '#core/nodes/nodeSetup';
import type { Rejoin } from '#core/nodes/planRejoin';
import { printSteps } from '#report/printSteps';
import type { StandInShell } from './standInShell';

/** The revision with which a restored cluster starts. */
export const restoredRevision = 1_000_000_100;

export const addressOf = (number: number): string => `10.0.0.${number}`;
export const memberNameOf = (number: number): string => `cp${number}-0000000${number}`;

export interface RestoreCase {
  readonly system: System;
  readonly members: number;
  /** The snapshot, without its digest. */
  readonly content: string;
  readonly dataDirectory?: string | undefined;
  readonly gone?: readonly string[] | undefined;
  readonly release?: string;
}

/** Returns the blocks of a restore after the first one, whose result is `file`. */
export function printRestore(
  shell: StandInShell,
  { system, members, content, dataDirectory, gone, release }: RestoreCase,
): { readonly blocks: readonly string[]; readonly file: string } {
  const [rebuild = '', ...blocks] = restoreSections({
    system,
    dataDirectory,
    gone,
    madeAt: 0,
    folder: shell.path('local'),
    fileName: 'backup.db',
    sources: ['backup.db'],
    isPlainFile: true,
    hasKubernetes: true,
    keyNames: [],
    description: {
      status: { revision: 100n, totalSize: 1000 },
      members: Array.from({ length: members }, (_, index) => ({
        id: BigInt(index + 1),
        name: memberNameOf(index + 1),
        peerUrls: [`https://${addressOf(index + 1)}:2380`],
        clientUrls: [],
        isLearner: false,
      })),
      isAuthEnabled: false,
      digest: 'right',
      alarms: [],
      storageVersion: release,
    },
  }).flatMap(({ commands = [] }) => commands);
  const file = /snapshot rebuild (\S+)/.exec(rebuild)?.[1] ?? '';
  writeFileSync(file, Buffer.concat([Buffer.from(content), createHash('sha256').update(content).digest()]));
  return { blocks, file };
}

export function setupOf(system: System, number: number, known: Partial<NodeSetup> = {}): NodeSetup {
  const host = addressOf(number);
  return assumeSetup(system, { host, name: memberNameOf(number), peerUrl: `https://${host}:2380`, ...known });
}

/** Returns the blocks that replace the third of three members. */
export function printRejoin(system: System, changes: Partial<Rejoin> = {}): readonly string[] {
  const steps = distributionOf({ system }).planRejoin({
    node: setupOf(system, 3),
    id: '3',
    membership: 'listed',
    isServing: false,
    through: [1, 2].map(number => `https://${addressOf(number)}:2379`),
    others: [1, 2].map(number => ({ ...setupOf(system, number), name: addressOf(number) })),
    ...changes,
  });
  return printSteps(steps, '20270101-000000');
}
