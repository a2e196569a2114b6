/** Opens a shell of root on a node: through one session of ssh, or on this machine. */

import { throwIfAborted } from '#core/base/errors';
import { singleQuoted } from '#core/base/shellQuoting';
import { nodeFolder, nodeLockFile, nodeLockSeconds } from '#core/nodes/nodePaths';
import type { NodeShell, ScriptResult } from '#core/nodes/nodeShell';
import { createMark, type HostShell } from '../tunnels/hostShell';
import { openRootShell, rootError } from '../tunnels/rootShell';
import { maxStartMilliseconds, programError } from '../tunnels/tunnelPrograms';
import type { ProbeOptions } from './runProbe';

export interface ShellOptions extends Pick<ProbeOptions, 'programs' | 'signal'> {
  /** True to hold the lock of the node until the shell ends. */
  readonly locks: boolean;
  /** For all scripts. They are sent as input, so no list of processes shows them. */
  readonly variables?: Readonly<Record<string, string>>;
}

/**
 * sshd notices a lost client only after hours. So the shell ends without requests, and this side sends one regularly.
 */
const idleSeconds = 90;
const heartbeatMilliseconds = 20_000;
const maxScriptMilliseconds = 30 * 60 * 1000;

/**
 * Returns the program that runs each line of its input as a script. `head` may read ahead, because nothing is sent
 * before its answer. A line without the expected mark is the rest of an upload, which must never run.
 *
 * The program is an argument of `sh`, which every user of the node can read, and a script can print text that such a
 * user has written. So the mark of the requests and replies arrives as the first line of input, and scripts do not get
 * it. Each request adds its number, so that a reply cannot pass for that of a different request.
 *
 * @param publicMark Only for the replies before the first script.
 */
function writeServer(publicMark: string, locks: boolean): string {
  const lock = `mkdir -p -m 700 ${nodeFolder} && exec 9>>${nodeLockFile} && flock -w ${nodeLockSeconds} 9`;
  return String.raw`
cd /; umask 022; export LC_ALL=C PATH="$PATH:/usr/local/bin:/usr/sbin:/sbin"; unset $(env | grep -oE '^ETCDCTL_\w+') none
${locks ? `${lock} || { echo ${publicMark} locked; exit; }` : ''}
unset mark request; number=1
echo ${publicMark} ready
mark=$(timeout ${idleSeconds} head -n 1) && [ -n "$mark" ] || exit
echo "$mark-0 ready"
while request=$(timeout ${idleSeconds} head -n 1) && [ "${'$'}{request%% *}" = "$mark-$number" ]; do
  (eval "unset mark request; $(echo "${'$'}{request#* }" | base64 -d)") 2>&1
  echo "$mark-$number $?"
  number=$((number + 1))
done`;
}

/**
 * @param host For ssh, with sudo unless it signs in as root; undefined for this machine, on which sudo is not used.
 * @throws EtcdscopeError as `superviseProgram`, and with the reasons `notRoot` and `locked`.
 */
export async function openShell(host: string | undefined, options: ShellOptions): Promise<NodeShell> {
  const root = await openRootShell(host, options);
  const { shell } = root;
  try {
    if (root.refusal) {
      throw rootError(root, 'notRoot');
    }
    const { word } = await shell.exchange(`exec sh -c ${singleQuoted(writeServer(shell.mark, options.locks))}\n`);
    if (word !== 'ready') {
      throw programError(shell.destination, 'locked');
    }
    const mark = createMark();
    await shell.exchange(`${mark}\n`, maxStartMilliseconds, `${mark}-0`);
    return new ScriptServer(shell, mark, options);
  } catch (error) {
    await shell.close();
    throw error;
  }
}

/** Sends scripts to the program of {@link writeServer}. */
class ScriptServer implements NodeShell {
  private queue: Promise<unknown> = Promise.resolve();
  private pending = 0;
  private requests = 0;
  private readonly heartbeat = setInterval(() => this.keepAlive(), heartbeatMilliseconds);

  constructor(
    private readonly shell: HostShell,
    private readonly mark: string,
    private readonly options: ShellOptions,
  ) {}

  run(script: string, input?: Uint8Array): Promise<ScriptResult> {
    this.pending++;
    const result = this.queue.then(() => this.runNow(script, input)).finally(() => this.pending--);
    this.queue = result.catch(() => undefined);
    return result;
  }

  close(): Promise<void> {
    clearInterval(this.heartbeat);
    return this.shell.close();
  }

  private keepAlive(): void {
    if (this.pending === 0) {
      this.run('true').catch(() => undefined);
    }
  }

  private async runNow(script: string, input: Uint8Array | undefined): Promise<ScriptResult> {
    throwIfAborted(this.options.signal);
    this.requests++;
    const mark = `${this.mark}-${this.requests}`;
    const exchange = (request: string | Uint8Array) => this.shell.exchange(request, maxScriptMilliseconds, mark);
    const variables = Object.entries(this.options.variables ?? {}).map(
      ([name, value]) => `export ${name}=${singleQuoted(value)}`,
    );
    const lines = [...variables, input ? `echo ${mark} send` : 'exec </dev/null', script];
    const first = await exchange(`${mark} ${Buffer.from(lines.join('\n')).toString('base64')}\n`);
    const { word, output } = input && first.word === 'send' ? await exchange(input) : first;
    return { isSuccess: word === '0', output };
  }
}
