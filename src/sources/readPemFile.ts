import { fstatSync } from 'node:fs';
import { Socket } from 'node:net';
import { getOrCreate } from '#core/base/collections';
import { EtcdscopeError, isEtcdscopeError } from '#core/base/errors';
import { checkFileSize, readRegularFile } from '#core/base/regularFile';
import { frontEnd } from '#report/frontEnd';

/** In bytes. A bundle of all public authorities has about 250 KB. */
const maxBytes = 4 * 1024 * 1024;
/** The program behind a pipe can have to sign in first. */
const maxPipeMilliseconds = 120_000;

/** A pipe can be read only once, but a command can connect several times. */
const pipeContents = new Map<string, Promise<Buffer>>();

/**
 * Returns the bytes of a certificate or a key. On the command line, it can also come from `<(command)` or from
 * `/dev/stdin`, which keeps a key off the disk.
 * @throws EtcdscopeError as {@link readRegularFile}.
 */
export function readPemFile(path: string): Promise<Buffer> {
  const descriptor = frontEnd.isTerminal ? findInheritedPipe(path) : undefined;
  if (descriptor === undefined) {
    return readRegularFile(path, maxBytes);
  }
  return getOrCreate(pipeContents, path, () => readPipe(descriptor, path));
}

function findInheritedPipe(path: string): number | undefined {
  const number = path === '/dev/stdin' ? '0' : /^\/(?:dev|proc\/self)\/fd\/(\d{1,4})$/.exec(path)?.[1];
  try {
    return number !== undefined && fstatSync(Number(number)).isFIFO() ? Number(number) : undefined;
  } catch {
    // Reading it as a file names the problem.
    return undefined;
  }
}

/** Unlike a read of a file, a socket blocks no thread while it waits. */
async function readPipe(fd: number, path: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of new Socket({ fd, writable: false, signal: AbortSignal.timeout(maxPipeMilliseconds) })) {
      chunks.push(chunk);
      size += chunk.length;
      checkFileSize(path, size, maxBytes);
    }
  } catch (cause) {
    throw isEtcdscopeError(cause) ? cause : new EtcdscopeError('file.unreadable', { path, reason: 'EIO' }, { cause });
  }
  return Buffer.concat(chunks);
}
