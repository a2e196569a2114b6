/** Runs in its own process: decrypts the same values with `decryptAtRest` and with Node's cipher alone, in turns. */
import { createDecipheriv, randomBytes } from 'node:crypto';
import type { LocalProviderKind } from '#core/encryption/localProviders';
import { seededRandom } from '#test/support/seededRandom';
import { measureOnce, median, peakMegabytes, timed } from '#test/support/sideBySide';

const valuesPerTurn = 5000;
const turns = 15;
/** Not counted: V8 still compiles during them. */
const firstTurns = 2;

measureOnce(async (core, name) => {
  const kind = name as LocalProviderKind;
  const configuration = core.parseEncryptionConfiguration(core.createEncryptionConfiguration({ provider: kind }).text);
  const [provider] = configuration.entries[0]?.providers ?? [];
  const secret = (provider && 'keys' in provider && provider.keys[0]?.secret()) || new Uint8Array();
  const random = seededRandom(1);
  const values = Array.from({ length: valuesPerTurn }, (_, index) => {
    const key = Buffer.from(`/registry/secrets/n/${index}`);
    const plaintext = Buffer.concat([Buffer.from('k8s\0'), randomBytes(1000 + random.below(3000))]);
    const { value, keyName } = core.encryptAtRest(key, plaintext, configuration);
    // Without the name, a colon in the random bytes after it can be taken for its end.
    const envelope = core.parseAtRest(value, { keyNames: [keyName] });
    return { key, value, body: value.subarray(envelope?.bodyStart), bytes: plaintext.length };
  });
  const ours = async () => {
    for (const { key, value } of values) {
      await core.decryptAtRest(key, value, configuration);
    }
  };
  const alone = async () => {
    for (const { key, body } of values) {
      decryptAlone(kind, secret, body, key);
    }
  };
  const times: number[] = [];
  const ratios: number[] = [];
  for (let turn = -firstTurns; turn < turns; turn++) {
    // In this order, each collects the garbage of the other once.
    const ours1 = await time(ours);
    const alone1 = await time(alone);
    const alone2 = await time(alone);
    const ours2 = await time(ours);
    if (turn >= 0) {
      times.push((ours1 + ours2) / 2);
      ratios.push((ours1 + ours2) / (alone1 + alone2));
    }
  }
  const milliseconds = median(times);
  return {
    milliseconds,
    megabytesPerSecond: values.reduce((sum, { bytes }) => sum + bytes, 0) / 1000 / milliseconds,
    ...(kind !== 'secretbox' && { ratio: median(ratios) }),
    megabytes: peakMegabytes(),
  };
});

async function time(work: () => Promise<void>): Promise<number> {
  return (await timed(work)).milliseconds;
}

/** What cannot be left out of a decryption: the cipher, its check, and one result. Node has no XSalsa20. */
function decryptAlone(kind: LocalProviderKind, secret: Uint8Array, body: Uint8Array, key: Uint8Array): Uint8Array {
  if (kind === 'aescbc') {
    const cipher = createDecipheriv('aes-256-cbc', secret, body.subarray(0, 16));
    return Buffer.concat([cipher.update(body.subarray(16)), cipher.final()]);
  }
  if (kind === 'aesgcm') {
    const cipher = createDecipheriv('aes-256-gcm', secret, body.subarray(0, 12));
    cipher.setAAD(key);
    cipher.setAuthTag(body.subarray(-16));
    return Buffer.concat([cipher.update(body.subarray(12, -16)), cipher.final()]);
  }
  return body;
}
