import type { InspectionReadOptions } from '#core/inspection/inspect';
import type { AtRest } from './atRestValues';

/** The default maximum number of calls to the plugins of KMS providers. */
const maxPluginCalls = 1000;

/** Returns a function that decrypts values as the connection permits, with a limited number of calls to plugins. */
export function decrypting(
  { atRest }: { readonly atRest: Pick<AtRest, 'open'> },
  connectionId: string,
  signal: AbortSignal | undefined,
  pluginCalls = maxPluginCalls,
): NonNullable<InspectionReadOptions['decrypt']> {
  const budget = { pluginCalls };
  return async ({ key, value }) => {
    const { plaintext, protection } = await atRest.open({ connectionId, key }, value, { budget, signal });
    return protection?.kind === 'locked' ? undefined : plaintext;
  };
}
