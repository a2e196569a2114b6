/**
 * Runs printed blocks in a real shell, on machines that are folders. The programs of a distribution are stand-ins: they
 * pass each call to this process, which answers it. No call reaches the network or a service of this machine.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { singleQuoted } from '#core/base/shellQuoting';
import { temporaryFolder } from '../temporaryFolder';
import { undoAtEnd } from '../undoAtEnd';

export interface Call {
  /** The address of the machine, or `local`. */
  readonly machine: string;
  readonly program: string;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** Only for `curl`. */
  readonly input: string;
}

/** The output of a program that succeeds, or the error message of one that fails. */
export type Answer = string | { readonly error: string };

export interface BlockResult {
  readonly isSuccess: boolean;
  readonly output: string;
}

/** As when a person pastes: interactive, and without `-e`. */
const shellOptions: Readonly<Record<string, readonly string[]>> = {
  sh: [],
  bash: ['--norc', '--noediting', '-i'],
  zsh: ['-f', '-i', '+Z'],
};

export const shells = Object.keys(shellOptions).filter(
  name => process.platform === 'linux' && existsSync(`/bin/${name}`),
);

const realTools =
  'awk base64 cat chmod cp cut dirname env find grep gzip head id install ln ls mkdir mv namei od rm sed sh sha256sum sort stat tail tar timeout touch tr wc xargs df';
let realPaths: readonly string[] | undefined;

/** Seconds that pass with each `sleep`, so that a wait in vain ends after a few attempts. */
const sleepSeconds = 400;

export class StandInShell {
  /** The command lines of all programs that were started, and all that was printed. */
  get visibleText(): string {
    return readFileSync(join(this.folder, 'visible'), 'utf8');
  }
  /** Runs before each call of a stand-in. An answer replaces the call. */
  intercept: ((call: Call) => Answer | undefined) | undefined;
  /** Variables in the shell of the user. */
  environment: Record<string, string> = {};
  readonly unreachable = new Set<string>();
  private readonly folder = temporaryFolder();
  private readonly machines = new Set<string>();
  private readonly server = createServer(socket => {
    let request = '';
    socket.setEncoding('utf8').on('data', text => {
      request += text;
      if (request.endsWith('\x01')) {
        socket.end(this.respond(request));
      }
    });
  });
  private clock = 0;

  constructor(
    private readonly shell: string,
    private readonly answer: (call: Call) => Answer,
  ) {
    this.server.listen(0, '127.0.0.1');
    undoAtEnd(() => void this.server.close());
    writeFileSync(join(this.folder, 'visible'), '');
  }

  /** Returns where a path of a machine is. */
  path(machine: string, path = ''): string {
    return join(this.folder, machine) + path;
  }

  /** Returns an empty text for a missing file. */
  read(machine: string, path: string): string {
    return existsSync(this.path(machine, path)) ? readFileSync(this.path(machine, path), 'utf8') : '';
  }

  write(machine: string, path: string, content: string | Uint8Array, mode = 0o600): void {
    mkdirSync(dirname(this.path(machine, path)), { recursive: true });
    writeFileSync(this.path(machine, path), content, { mode });
  }

  /** Installs the usual tools, and stand-ins for some programs, in `/bin` of a machine. */
  addMachine(machine: string, standIns: readonly string[]): void {
    realPaths ??= execFileSync('which', realTools.split(' '), { encoding: 'utf8' }).trim().split('\n');
    for (const path of realPaths) {
      const script = `#!/bin/sh\nprintf '%s\\n' "$*" >>"$STAND_IN_LOG"\nexec ${path} "$@"\n`;
      this.write(machine, `/bin/${basename(path)}`, script, 0o755);
    }
    for (const name of ['date', 'sleep', 'ssh', ...standIns]) {
      this.addStandIn(machine, `/bin/${name}`);
    }
    this.machines.add(machine);
  }

  addStandIn(machine: string, path: string): void {
    const script = `#!/bin/bash
printf '%s\\n' "$*" >>"$STAND_IN_LOG"
[ "\${0##*/}" != curl ] || [[ " $* " != *' -K - '* ]] || read -r -d '' input
for name in \${!K3S_@} \${!RKE2_@} \${!KUBECONFIG@}; do variables+="$name=\${!name}"$'\\n'; done
exec 3<>/dev/tcp/127.0.0.1/$STAND_IN_PORT
{ printf '%s\\0' "$STAND_IN_MACHINE" "\${0##*/}" "$variables" "$input" "$@"; printf '\\1'; } >&3
read -r -d '' answer <&3
eval "$answer"
`;
    this.write(machine, path, script, 0o755);
  }

  /** Pastes a block on the machine that its first line names. */
  async paste(block: string): Promise<BlockResult> {
    if (!this.server.listening) {
      await once(this.server, 'listening');
    }
    const machine = /^# On (\S+), as root:/.exec(block)?.[1] ?? 'local';
    const script = machine === 'local' ? block : this.relocate(machine, block);
    const child = spawn(`/bin/${this.shell}`, shellOptions[this.shell] ?? [], {
      cwd: this.path(machine),
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
      env: {
        ...this.environment,
        PATH: this.searchPath(machine),
        HISTFILE: '/dev/null',
        STAND_IN_MACHINE: machine,
        STAND_IN_PORT: String((this.server.address() as AddressInfo).port),
        STAND_IN_LOG: join(this.folder, 'visible'),
      },
    });
    const quiet = this.shell === 'zsh' ? 'unsetopt prompt_cr prompt_sp;' : '';
    child.stdin.end(`PS1= PS2=; ${quiet} exec 2>&1\n${script}; exec /bin/sh -c "exit $?"\n`);
    let output = '';
    child.stdout.setEncoding('utf8').on('data', text => (output += text));
    const [code] = await once(child, 'close');
    writeFileSync(join(this.folder, 'visible'), `${block}\n${output}`, { flag: 'a' });
    return { isSuccess: code === 0, output };
  }

  /** Pastes blocks until one fails. Returns the result of the last one. */
  async pasteAll(blocks: readonly string[]): Promise<BlockResult> {
    let result: BlockResult = { isSuccess: true, output: '' };
    for (const block of blocks) {
      result = result.isSuccess ? await this.paste(block) : result;
    }
    return result;
  }

  private searchPath(machine: string): string {
    return `${this.path(machine, '/usr/local/bin')}:${this.path(machine, '/bin')}`;
  }

  private relocate(machine: string, script: string): string {
    return script.replaceAll(/(?<![\w.}])\/(?:var|etc|opt|usr\/local|home)\//g, `${this.path(machine)}$&`);
  }

  /** Returns the commands with which a stand-in ends. */
  private respond(request: string): string {
    const [machine = '', program = '', variables = '', input = '', ...args] = request.split('\0').slice(0, -1);
    if (program === 'ssh') {
      const [host = '', command = ''] = args;
      return this.machines.has(host) && !this.unreachable.has(host)
        ? `STAND_IN_MACHINE=${host} PATH=${this.searchPath(host)} exec /bin/sh -c ${singleQuoted(this.relocate(host, command.replace(/^sudo /, '')))}`
        : `echo 'ssh: connect to host: Connection refused' >&2; exit 255`;
    }
    if (program === 'date' || program === 'sleep') {
      this.clock += program === 'sleep' ? sleepSeconds : 0;
      return program === 'date' ? `echo ${this.clock}` : 'exit 0';
    }
    const environment = Object.fromEntries(variables.split('\n').map(line => line.split(/=(.*)/, 2)));
    const call = { machine, program, args, environment, input };
    const answer = this.intercept?.(call) ?? this.answer(call);
    return typeof answer === 'string'
      ? `printf %s ${singleQuoted(answer)}`
      : `echo ${singleQuoted(answer.error)} >&2; exit 1`;
  }
}
