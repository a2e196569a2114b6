import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/** What happens to the connections that pass through. */
export interface TcpProxy {
  readonly port: number;
  /** The port that it was started for. */
  readonly targetPort: number;
  /** Connections taken so far. */
  readonly accepted: number;
  /** Bytes that the server has sent so far. */
  readonly answeredBytes: number;
  /** Bytes wait this long, in milliseconds, before they go on. */
  delay(milliseconds: number): void;
  /** Lets at most so many bytes in a second go to the client of each connection, or of those whose first request matches. */
  narrow(bytesPerSecond: number, matches?: (request: Buffer) => boolean): void;
  /** Nothing goes on any more, in either direction; connections stay open and new ones are taken. */
  stall(): void;
  /** Lets bytes pass again, those held back first. */
  resume(): void;
  /** Closes the open connections; new ones are taken. */
  cut(): void;
  /** The same once so many more bytes went to the client, perhaps in the middle of a message. */
  cutAfter(bytes: number): void;
  /** Replaces a text once, the next time that it goes to the client in one piece. Both have the same length. */
  replaceOnce(text: string, replacement: string): void;
  /**
   * Once a request matches, its connection passes nothing to the client any more. The request itself still arrives,
   * unless `isLost`.
   */
  loseResponseTo(matches: (request: Buffer) => boolean, options?: { readonly isLost: boolean }): void;
  /** From now on, a request that matches closes its connection and does not arrive. */
  refuse(matches: (request: Buffer) => boolean): void;
  /** As {@link cut}, with a TCP reset instead of an orderly end. */
  reset(): void;
  /** New connections go to this port from now on. */
  redirect(port: number): void;
  close(): Promise<void>;
}

/** A proxy on a free port of a loopback address, in front of a port of 127.0.0.1, for tests of bad networks. */
export async function startTcpProxy(targetPort: number, host = '127.0.0.1'): Promise<TcpProxy> {
  const sockets = new Set<Socket>();
  let port = targetPort;
  let milliseconds = 0;
  let bytesPerSecond = Number.POSITIVE_INFINITY;
  let isNarrowed = (_request: Buffer) => true;
  const firstRequests = new WeakMap<Socket, Buffer>();
  let isStalled = false;
  let accepted = 0;
  let answeredBytes = 0;
  let bytesUntilCut = Number.POSITIVE_INFINITY;
  let losing: { readonly matches: (request: Buffer) => boolean; readonly isLost: boolean } | undefined;
  let isRefused = (_request: Buffer) => false;
  const silenced = new WeakSet<Socket>();
  let replacing: readonly [text: string, replacement: string] | undefined;

  const cut = () => {
    for (const socket of sockets) {
      socket.destroy();
    }
  };
  const forward = (from: Socket, to: Socket, isAnswer: boolean) => {
    let previous = Promise.resolve();
    from.on('data', (chunk: Buffer) => {
      if (!isAnswer && !firstRequests.has(from)) {
        firstRequests.set(from, chunk);
      }
      if (!isAnswer && isRefused(chunk)) {
        from.destroy();
        return;
      }
      if (!isAnswer && losing?.matches(chunk)) {
        silenced.add(from);
        const { isLost } = losing;
        losing = undefined;
        if (isLost) {
          from.destroy();
          return;
        }
      }
      if (isAnswer && silenced.has(to)) {
        return;
      }
      if (isAnswer && replacing && chunk.includes(replacing[0])) {
        chunk.write(replacing[1], chunk.indexOf(replacing[0]));
        replacing = undefined;
      }
      answeredBytes += isAnswer ? chunk.length : 0;
      const due = performance.now() + milliseconds;
      // One after another, so that the order holds while the delay changes.
      previous = previous.then(async () => {
        const isSlow = isAnswer && isNarrowed(firstRequests.get(to) ?? Buffer.alloc(0));
        const wait = Math.max(due - performance.now(), isSlow ? (1000 * chunk.length) / bytesPerSecond : 0);
        if (wait > 0) {
          await sleep(wait);
        }
        if (!isAnswer || chunk.length <= bytesUntilCut) {
          to.write(chunk);
          bytesUntilCut -= isAnswer ? chunk.length : 0;
          return;
        }
        to.write(chunk.subarray(0, bytesUntilCut), cut);
        bytesUntilCut = Number.POSITIVE_INFINITY;
      });
    });
    // The end of a connection must not overtake the bytes that are delayed.
    from.on('close', () => void previous.then(() => to.destroySoon()));
    from.on('error', () => to.destroy());
  };

  const server: Server = createServer(client => {
    accepted++;
    const target = connect(port, '127.0.0.1');
    for (const socket of [client, target]) {
      // Nagle's algorithm would add a delay that no test has asked for.
      sockets.add(socket.setNoDelay());
      socket.on('close', () => sockets.delete(socket));
    }
    forward(client, target, false);
    forward(target, client, true);
    if (isStalled) {
      client.pause();
      target.pause();
    }
  });
  await once(server.listen(0, host), 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') {
    throw new Error('The proxy has no port');
  }
  return {
    port: address.port,
    targetPort,
    get accepted() {
      return accepted;
    },
    get answeredBytes() {
      return answeredBytes;
    },
    delay: value => {
      milliseconds = value;
    },
    refuse: matches => {
      isRefused = matches;
    },
    narrow: (value, matches = () => true) => {
      isNarrowed = matches;
      bytesPerSecond = value;
    },
    stall: () => {
      isStalled = true;
      for (const socket of sockets) {
        socket.pause();
      }
    },
    resume: () => {
      isStalled = false;
      for (const socket of sockets) {
        socket.resume();
      }
    },
    cut,
    cutAfter: bytes => {
      bytesUntilCut = bytes;
    },
    loseResponseTo: (matches, { isLost } = { isLost: false }) => {
      losing = { matches, isLost };
    },
    replaceOnce: (text, replacement) => {
      replacing = [text, replacement];
    },
    reset: () => {
      for (const socket of sockets) {
        socket.resetAndDestroy();
      }
    },
    redirect: value => {
      port = value;
    },
    close: async () => {
      cut();
      await new Promise(resolve => server.close(resolve));
    },
  };
}
