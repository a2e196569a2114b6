/** A DNS server for tests (RFC 1035, and RFC 2782 for SRV), and a way to run a program that asks only this server. */

import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from './processes';
import { UnavailableError } from './unavailableError';

export interface Zone {
  /** The names that have the address 127.0.0.1. */
  readonly hosts: readonly string[];
  /** The targets of each SRV name as `host:port`, or `silent` for a name that gets no answer. */
  readonly services: Readonly<Record<string, readonly string[] | 'silent'>>;
}

export interface NameServer {
  /**
   * A command that runs the command after it with its own /etc/resolv.conf. The settings of this machine do not change.
   */
  readonly launcher: readonly string[];
  stop(): Promise<void>;
}

const headerBytes = 12;
const addressType = 1;
const serviceType = 33;

/**
 * @throws {UnavailableError} without the right to listen on port 53, which resolv.conf cannot change, or to create
 * namespaces.
 */
export async function startNameServer(zone: Zone): Promise<NameServer> {
  const address = `127.53.${randomInt(256)}.${randomInt(1, 255)}`;
  const folder = await mkdtemp(join(tmpdir(), 'etcdscope-dns-'));
  const file = join(folder, 'resolv.conf');
  await writeFile(file, `nameserver ${address}\n`);
  const isolated = ['-m', 'sh', '-ec', 'mount --bind "$0" /etc/resolv.conf; exec "$@"', file];
  const socket = createSocket('udp4');
  socket.on('message', (query, sender) => {
    const response = answer(query, zone);
    if (response) {
      socket.send(response, sender.port, sender.address);
    }
  });
  const stop = async () => {
    socket.close();
    await rm(folder, { recursive: true, force: true });
  };
  try {
    await once(socket.bind(53, address), 'listening');
    await run('unshare', [...isolated, 'true']);
  } catch (cause) {
    await stop();
    throw new UnavailableError('a DNS server for one program requires Linux, and root with namespaces', { cause });
  }
  return { launcher: ['unshare', ...isolated], stop };
}

function answer(query: Buffer, { hosts, services }: Zone): Buffer | undefined {
  const labels: string[] = [];
  let offset = headerBytes;
  for (let length = query.readUInt8(offset++); length > 0; length = query.readUInt8(offset++)) {
    labels.push(query.toString('latin1', offset, offset + length));
    offset += length;
  }
  const name = labels.join('.').toLowerCase();
  const type = query.readUInt16BE(offset);
  const targets = services[name];
  if (targets === 'silent') {
    return undefined;
  }
  let records: readonly Buffer[] = [];
  if (type === serviceType && targets) {
    records = targets.map(encodeService);
  } else if (type === addressType && hosts.includes(name)) {
    records = [Buffer.from([127, 0, 0, 1])];
  }
  // An authoritative response with recursion. Its last four bits are 3 if the name does not exist.
  const flags = targets || hosts.includes(name) ? 0x8580 : 0x8583;
  return Buffer.concat([
    encodeNumbers(query.readUInt16BE(0), flags, 1, records.length, 0, 0),
    query.subarray(headerBytes, offset + 4),
    // Each record has a pointer to the name of the question, its type, the class IN, and a TTL of 0.
    ...records.flatMap(data => [encodeNumbers(0xc000 + headerBytes, type, 1, 0, 0, data.length), data]),
  ]);
}

/** The priority of a target is its position. */
function encodeService(target: string, priority: number): Buffer {
  const [host = '', port] = target.split(':');
  const labels = host.split('.').filter(label => label !== '');
  const name = labels.map(label => `${String.fromCharCode(label.length)}${label}`).join('');
  return Buffer.concat([encodeNumbers(priority, 0, Number(port)), Buffer.from(`${name}\0`, 'latin1')]);
}

function encodeNumbers(...numbers: readonly number[]): Buffer {
  return Buffer.from(numbers.flatMap(number => [number >> 8, number & 0xff]));
}
