/** A shell that runs scripts on a node. */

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
