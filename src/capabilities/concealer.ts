import { randomBytes } from 'node:crypto';
import { isRecord } from '#core/base/collections';
import { concealTask } from '#core/inspection/concealTask';
import { orderTask, type TaskOrder } from '#core/inspection/valueTask';
import type { EtcdPrefixes } from '#core/kubernetes/registryPath';
import { isSecretPath } from '#core/secrets/secretNames';
import { replaceOpaque, SecretCopies } from '#core/secrets/secretText';
import type { ConcealedValue } from '#core/values/concealValue';
import { concealFromAgent, fingerprint } from '#core/values/fingerprints';
import { concealInThread } from '#core/values/textThread';
import type { Button } from '#report/buttons';
import type { ReportView } from '#report/reportView';

const fingerprintKey = randomBytes(32);

/** Bytes. `describeChange` compares no larger values, and they would block the event loop. */
const maxAtOnce = 256 * 1024;

/** Hides the secrets in one answer for an agent. */
export class Concealer {
  private readonly copies = new SecretCopies();

  constructor(private readonly etcdPrefixes: EtcdPrefixes) {}

  /** Returns a value without its secrets. */
  async value(key: Uint8Array, plaintext: Uint8Array, wasEncrypted: boolean): Promise<Uint8Array> {
    return this.remember(await this.conceal(key, plaintext, wasEncrypted));
  }

  /** The first step of {@link value}. Pass its result to {@link remember}. */
  conceal(key: Uint8Array, plaintext: Uint8Array, wasEncrypted: boolean): Promise<ConcealedValue> {
    return concealInThread(key, plaintext, this.etcdPrefixes, { fingerprintKey, wasEncrypted });
  }

  /** The work of {@link conceal} for other threads. */
  get order(): TaskOrder<ConcealedValue | undefined> {
    return orderTask(concealTask, { etcdPrefixes: this.etcdPrefixes, fingerprintKey });
  }

  /** Like {@link value}, for a stored value that is only compared. A large one is hidden as a whole. */
  readonly compared = (key: Uint8Array, value: Uint8Array): Uint8Array =>
    this.remember(
      concealFromAgent(key, value, this.etcdPrefixes, { fingerprintKey, wasEncrypted: false, maxSize: maxAtOnce }),
    );

  /**
   * Returns a finished report without copies of the secrets that were hidden in it, and without tokens in the names of
   * keys.
   * @param asked The input of the agent. The header repeats it, and hiding a part of it would confirm a guess.
   */
  answer<Own extends Button>({ sections, ...header }: ReportView<Own>, asked: unknown): ReportView<Own> {
    const hide = (secret: string) => fingerprint(secret, fingerprintKey);
    // Dex stores a code under its own name: dex/auth_code/CODE.
    const withoutTokens = (path: string) =>
      path.includes('/') && isSecretPath(Buffer.from(path)) ? replaceOpaque(path, '', hide) : path;
    // A key can spell its bytes as \x41.
    const known = JSON.stringify(asked)
      .replace(/\\\\x([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
      .replaceAll('\\', '')
      .toLowerCase();
    const concealed = (replacement: (secret: string) => string) => (text: string) =>
      this.copies.replace(text, replacement).replace(/\S{24,}/g, withoutTokens);
    return {
      ...mapTexts(
        header,
        concealed(secret => (known.includes(secret.replaceAll('\\', '').toLowerCase()) ? secret : hide(secret))),
      ),
      sections: mapTexts(sections, concealed(hide)),
    };
  }

  /** Returns the value, and notes its secrets, so that {@link answer} hides their copies. */
  remember({ value, secrets }: ConcealedValue): Uint8Array {
    for (const secret of secrets) {
      this.copies.add(secret);
    }
    return value;
  }
}

/** Returns plain data with each of its strings replaced. */
function mapTexts<Data>(data: Data, replace: (text: string) => string): Data {
  if (Array.isArray(data)) {
    return data.map(item => mapTexts(item, replace)) as Data;
  }
  if (isRecord(data)) {
    return Object.fromEntries(Object.entries(data).map(([name, field]) => [name, mapTexts(field, replace)])) as Data;
  }
  return typeof data === 'string' ? (replace(data) as Data) : data;
}
