import { randomBytes } from 'node:crypto';
import type { EtcdPrefixes } from '../core/kubernetes/registryPath';
import { type ConcealedValue, concealFromAgent, fingerprint } from '../core/kubernetes/secrets/fingerprints';
import { replaceOpaque } from '../core/kubernetes/secrets/opaqueText';
import { SecretCopies } from '../core/kubernetes/secrets/secretCopies';
import { isSecretPath } from '../core/kubernetes/secrets/secretNames';
import { concealInThread } from '../core/kubernetes/thread';

const fingerprintKey = randomBytes(32);

/** Bytes. `describeChange` compares no larger values, and they would block the event loop. */
const maxAtOnce = 256 * 1024;

/** Hides the secrets in one answer for an agent. */
export class Concealer {
  private readonly copies = new SecretCopies();

  constructor(private readonly etcdPrefixes: EtcdPrefixes) {}

  /** Returns a value without its secrets. */
  async value(key: Uint8Array, plaintext: Uint8Array, wasEncrypted: boolean): Promise<Uint8Array> {
    return this.remember(await concealInThread(key, plaintext, this.etcdPrefixes, { fingerprintKey, wasEncrypted }));
  }

  /** Like {@link value}, for a stored value that is only compared. A large one is hidden as a whole. */
  readonly compared = (key: Uint8Array, value: Uint8Array): Uint8Array =>
    this.remember(
      concealFromAgent(key, value, this.etcdPrefixes, { fingerprintKey, wasEncrypted: false, maxSize: maxAtOnce }),
    );

  /** Returns the finished answer without copies of the secrets that were hidden in it, and without tokens in the names of keys. */
  answer(text: string): string {
    const hide = (secret: string) => fingerprint(secret, fingerprintKey);
    // Dex stores a code under its own name: dex/auth_code/CODE.
    const withoutTokens = (path: string) =>
      path.includes('/') && isSecretPath(Buffer.from(path)) ? replaceOpaque(path, '', hide) : path;
    return this.copies.replace(text, hide).replace(/\S{24,}/g, withoutTokens);
  }

  private remember({ value, secrets }: ConcealedValue): Uint8Array {
    for (const secret of secrets) {
      this.copies.add(secret);
    }
    return value;
  }
}
