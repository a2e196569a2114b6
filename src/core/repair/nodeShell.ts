import { nodeFolder } from '../nodes/drivers/driver';

/** A shell of root on a node. It runs one script at a time. */
export interface NodeShell {
  /**
   * @param input What the script reads. It must read all of it.
   * @throws EtcdscopeError `connection.tunnelDown` or `connection.tunnelRefused`, after which it is unknown what the
   * script has done; `cancelled`.
   */
  run(script: string, input?: Uint8Array): Promise<ScriptResult>;
  close(): Promise<void>;
}

export interface ScriptResult {
  readonly isSuccess: boolean;
  /** The end of its output and its errors. It is hostile text. */
  readonly output: string;
}

/** A shell that changes a node holds a lock on this file. The kernel releases it when the shell ends. */
export const lockFile = `${nodeFolder}/lock`;
/** The time in which the last step of a run that was killed has ended. */
export const lockSeconds = 30;
