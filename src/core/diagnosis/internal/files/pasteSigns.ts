/** Finds out what runs etcd, from what stands around its lines: commands, prefixes and the words of other programs. */

import { recognizeSystemInText } from '../../../nodes/distributions';
import type { System } from '../../../nodes/nodeSetup';
import type { ReadLog } from '../logs/logReader';

export interface PasteSigns {
  readonly system: System | undefined;
  /** Where its logs come from, if that is no node. */
  readonly runtime: 'pods' | 'compose' | undefined;
}

const maxLines = 200;
/** Characters. */
const maxLine = 500;

const ofPods = /^\[pod\/|\.svc[.:]|\/bitnami\/etcd|\bkubectl .{0,100}\b(?:logs|pods?)\b|^NAME.{1,200}READY +STATUS/m;
const ofCompose = /^[\w.-]{0,60}etcd[\w.-]{0,60} {1,40}\| |\bdocker[ -]compose\b/m;

/** @param start The beginning of the file. */
export function readSigns(start: string, { otherLines, programs }: ReadLog): PasteSigns {
  // etcd's own lines do not count: they have the names of keys, which anybody can choose.
  const words = [
    ...[...otherLines.values()].slice(0, maxLines),
    ...programs.flatMap(({ program, signals }) => [program, ...Array.from(signals.values(), ({ last }) => last.text)]),
  ];
  const system = recognizeSystemInText(words.map(line => line.slice(0, maxLine)).join('\n'));
  if (ofCompose.test(start)) {
    return { system, runtime: 'compose' };
  }
  return { system, runtime: ofPods.test(start) ? 'pods' : undefined };
}
