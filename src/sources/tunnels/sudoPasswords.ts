import type { SudoRefusal } from '#report/errors/texts/tunnelTexts';

export interface SudoQuestion {
  readonly host: string;
  /** True if sudo has rejected the previous password. */
  readonly wasRefused: boolean;
}

export interface SudoFailure {
  readonly refusal: SudoRefusal;
  /** The password that was tried, if any. */
  readonly password?: string | undefined;
}

/** The passwords for sudo. They are in memory only. */
export interface SudoPasswords {
  /**
   * Asks the user. Returns undefined if the user declines. If it is absent, only the passwords in `accepted` are used.
   */
  readonly ask?: ((question: SudoQuestion, signal: AbortSignal) => Promise<string | undefined>) | undefined;
  /** The password that each host has accepted. */
  readonly accepted: Map<string, string>;
  /** The failures of each host during one command of the user, so that its later steps neither ask nor try again. */
  readonly refusals: Map<string, readonly SudoFailure[]>;
}
