/** Runs the probe on a node: through ssh, or on this machine. */

import { execFile } from 'node:child_process';
import { EtcdscopeError } from '#core/base/errors';
import { singleQuoted } from '#core/base/shellQuoting';
import type { SudoRefusal } from '#report/errors/texts/tunnelTexts';
import { createMark } from '../tunnels/hostShell';
import { openRootShell } from '../tunnels/rootShell';
import { runOnHost } from '../tunnels/ssh';
import { maxOutputCharacters, maxStartMilliseconds, type ProgramTools, programError } from '../tunnels/tunnelPrograms';
import { type ProbeDepth, probeScripts } from './probeScript';

export interface ProbeOptions {
  readonly programs: ProgramTools;
  readonly signal: AbortSignal;
  /** The folder that is searched as if it were `/`. Defaults to `ETCDSCOPE_ROOT` on the node. */
  readonly root?: string;
}

export interface ProbePart {
  readonly kind: string;
  /** Empty unless the part is about a file. */
  readonly path: string;
  readonly text: string;
}

const maxParts = 500;

/** What the script has printed. */
export class ProbeOutput {
  /** @param refusal Why the script could not run as root, if it has not. */
  constructor(
    private readonly parts: readonly ProbePart[],
    readonly refusal?: SudoRefusal,
  ) {}

  all(...kinds: readonly string[]): readonly ProbePart[] {
    return this.parts.filter(({ kind }) => kinds.includes(kind));
  }

  has(kind: string): boolean {
    return this.all(kind).length > 0;
  }

  /** Returns the lines that are not empty. */
  lines(kind: string): readonly string[] {
    return this.all(kind).flatMap(({ text }) => text.split('\n').filter(Boolean));
  }
}

/**
 * @param host For ssh; undefined for this machine, on which sudo is not used.
 * @throws EtcdscopeError as `runOnHost`; on this machine, `file.unreadable`.
 */
export async function runProbe(
  host: string | undefined,
  depth: ProbeDepth,
  { programs, signal, root }: ProbeOptions,
): Promise<ProbeOutput> {
  // A log can contain any fixed text.
  const mark = createMark();
  const script = `mark=${mark}; root=${root === undefined ? '$ETCDSCOPE_ROOT' : singleQuoted(root)}${probeScripts[depth]}`;
  const read = (output: string, refusal?: SudoRefusal) => {
    const parts = splitParts(output, mark);
    // A profile with a gap would pass for that of a node without these files.
    if (parts.at(-1)?.kind !== 'end') {
      throw host === undefined ? localFailure() : programError({ program: 'ssh', target: host }, 'ended');
    }
    return new ProbeOutput(parts, refusal);
  };
  if (host === undefined) {
    return read(await runHere(script, signal), 'local');
  }
  if (depth === 'outline') {
    return read(await runOnHost(host, script, programs, signal));
  }
  const { shell, refusal } = await openRootShell(host, { programs, signal });
  return read(await shell.read(script), refusal);
}

function splitParts(output: string, mark: string): readonly ProbePart[] {
  // The output before the first mark is dropped, because a login script can print anything.
  const [, ...parts] = output.split(`\n${mark} `, maxParts);
  return parts.map(part => {
    const [head = '', kind = '', path = ''] = /^(\w+) ?(.*)\n?/.exec(part) ?? [];
    return { kind, path, text: part.slice(head.length) };
  });
}

function localFailure(): EtcdscopeError {
  return new EtcdscopeError('file.unreadable', { path: '/', reason: 'probe' });
}

function runHere(script: string, signal: AbortSignal): Promise<string> {
  const options = { signal, cwd: '/', timeout: maxStartMilliseconds, maxBuffer: maxOutputCharacters };
  return new Promise((resolve, reject) => {
    const child = execFile('/bin/sh', options, (error, output) => {
      if (error) {
        reject(signal.aborted ? new EtcdscopeError('cancelled') : localFailure());
      } else {
        resolve(output);
      }
    });
    child.stdin?.on('error', () => undefined).end(`${script}\nexit 0\n`);
  });
}
