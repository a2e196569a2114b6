import { withSignal } from '../../base/abortSignals';
import { hasCode, throwUnless } from '../../base/errors';

/** The name and password of an etcd user. */
export interface Credentials {
  readonly username: string;
  readonly password: string;
}

/**
 * Holds the token that etcd returns for a user name and password. All calls share it. If it has expired, they also
 * share the request for a new one.
 */
export class Authentication {
  private token: Promise<string | undefined> | undefined;
  private notEnabled = false;

  /** @param signIn Requests a token from a member; undefined if no user name is configured. */
  constructor(private readonly signIn: (() => Promise<string>) | undefined) {}

  /** True if a user name is configured but authentication is disabled: etcd then permits everything to everyone. */
  get isNotEnabled(): boolean {
    return this.notEnabled;
  }

  /** Returns the token to send, or undefined if none is required. */
  async current(signal?: AbortSignal): Promise<string | undefined> {
    if (!this.signIn) {
      return undefined;
    }
    if (!this.token) {
      const attempt = this.ask(this.signIn);
      this.token = attempt;
      // Only the current callers receive the error. The next call tries again.
      attempt.catch(() => {
        if (this.token === attempt) {
          this.token = undefined;
        }
      });
    }
    return withSignal(this.token, signal);
  }

  /**
   * Returns true if a retry with a new token may fix the error. In this case, discards the token that was sent, unless
   * another call has already replaced it.
   */
  async forgetRefused(sent: string | undefined, error: unknown): Promise<boolean> {
    if (!this.signIn || !hasCode(error, 'auth.tokenExpired', 'auth.required')) {
      return false;
    }
    await this.forget(sent);
    return true;
  }

  /**
   * Discards the token that was sent, so that the next call signs in again, unless another call has already replaced
   * it.
   */
  async forget(sent: string | undefined): Promise<void> {
    const held = this.token;
    if (held && (await held.catch(() => undefined)) === sent && this.token === held) {
      this.token = undefined;
    }
  }

  private async ask(signIn: () => Promise<string>): Promise<string | undefined> {
    try {
      const token = await signIn();
      this.notEnabled = false;
      return token;
    } catch (error) {
      throwUnless(error, 'auth.notEnabled');
      this.notEnabled = true;
      return undefined;
    }
  }
}
