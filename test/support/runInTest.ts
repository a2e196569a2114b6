import type { Answer } from '#capabilities/answer';
import type { Capability, Sources } from '#capabilities/capability';
import { type Host, type Opened, runCapability } from '#capabilities/runCapability';
import type { Button } from '#report/buttons';

/** Returns the host of a terminal that has no keys, logs or other sources, unless `host` gives them. */
export function createTestHost(host: Partial<Host> = {}): Host {
  const nothing = async () => undefined;
  return {
    medium: 'terminal',
    progress: () => undefined,
    warn: () => undefined,
    openSource: async name => Promise.reject(new Error(`The test has no source ${name}.`)),
    openAtRest: nothing,
    findAuditLog: nothing,
    examineNodes: async () => undefined,
    openBackups: nothing,
    readPipe: nothing,
    askNewPassword: nothing,
    editText: nothing,
    createConcealer: () => undefined,
    ...host,
    signal: host.signal ?? new AbortController().signal,
  };
}

/** Runs a capability with {@link createTestHost}. */
export function runToAnswer<Needs extends keyof Sources, Input, Result, Own extends Button>(
  capability: Capability<Needs, Input, Result, Own>,
  opened: NoInfer<Opened<Needs>>,
  input: NoInfer<Input>,
  host: Partial<Host> = {},
): Promise<Answer<Input, Result, Own>> {
  return runCapability(capability, opened, input, createTestHost(host));
}

/** Like {@link runToAnswer}, and returns only the result. */
export async function runToResult<Needs extends keyof Sources, Input, Result, Own extends Button>(
  capability: Capability<Needs, Input, Result, Own>,
  opened: NoInfer<Opened<Needs>>,
  input: NoInfer<Input>,
  host: Partial<Host> = {},
): Promise<Result> {
  return (await runToAnswer(capability, opened, input, host)).result;
}
