import { createServer, type Server } from 'node:net';

/**
 * Below the ports that systems give to outgoing connections (32768 and up on Linux, 49152 on macOS and Windows): one of
 * those could hold the port of a member that is stopped, which then could not start again.
 */
const firstPort = 10_000;
const lastPort = 32_767;

/**
 * `fetch` refuses this one (https://fetch.spec.whatwg.org/#port-blocking), and so the tests could not ask for metrics.
 */
const blockedPort = 10_080;

/**
 * Tests run in several processes, and each takes ports from a block of its own. Otherwise a server of one could take
 * the port of a member that another has just stopped: a client would reach the wrong cluster there, and the member
 * could not start again.
 */
const blockSize = 1000;
const blocks = Math.floor((lastPort - firstPort + 1) / blockSize);

/** The first port of this process's block. */
let claimed: Promise<number> | undefined;
/** How many ports were tried. A port comes again only after all others of the block. */
let tried = 0;

/** Ports of 127.0.0.1 that nobody listened on a moment ago, all different. */
export async function freePorts(count: number): Promise<number[]> {
  claimed ??= claimBlock();
  const first = await claimed;
  const servers: Server[] = [];
  const ports: number[] = [];
  while (ports.length < count) {
    const port = first + 1 + (tried++ % (blockSize - 1));
    const server = port === blockedPort ? undefined : await listen(port);
    if (server) {
      servers.push(server);
      ports.push(port);
    }
  }
  await Promise.all(servers.map(server => new Promise(resolve => server.close(resolve))));
  return ports;
}

/** Listens on the first port of a block until this process ends, so that no other process takes the block. */
async function claimBlock(): Promise<number> {
  const start = Math.floor(Math.random() * blocks);
  for (let index = 0; index < blocks; index++) {
    const first = firstPort + ((start + index) % blocks) * blockSize;
    const server = await listen(first);
    if (server) {
      server.unref();
      return first;
    }
  }
  throw new Error(`The first port of each block from ${firstPort} to ${lastPort} is in use.`);
}

/** Returns undefined if the port is in use, or reserved by the system. */
async function listen(port: number): Promise<Server | undefined> {
  const server = createServer();
  return await new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) =>
      error.code === 'EADDRINUSE' || error.code === 'EACCES' ? resolve(undefined) : reject(error),
    );
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
