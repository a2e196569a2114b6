import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { shortened } from '#report/messageText';
import { type PasswordQuestion, permitPassword } from '#sources/permitPassword';
import { type Terminal, UsageError } from './terminal';

/** Resolves if the password of a user may be sent to a connection. @throws UsageError otherwise; `cancelled`. */
export type PasswordGuard = (configuration: ConnectionConfiguration, user: string) => Promise<void>;

/** Returns the guard for a person at a terminal, who is asked once for each endpoint. */
export function guardByAsking(terminal: Terminal, signal: AbortSignal): PasswordGuard {
  const confirmed = new Set<string>();
  const isGiven = async (endpoints: readonly string[]) => endpoints.every(url => confirmed.has(url));
  const ask = async ({ message, detail }: PasswordQuestion) =>
    (await terminal.confirm([detail], message, signal)) === true;
  return async (configuration, user) => {
    const { answer, endpoints } = await permitPassword(configuration, user, { isGiven, ask });
    if (answer !== 'permitted') {
      throw new UsageError('The password was not sent.');
    }
    for (const url of endpoints) {
      confirmed.add(url);
    }
  };
}

/** The guard for a script and for the MCP server. They agree by writing `http://` before each endpoint. */
export const guardBySpelling: PasswordGuard = async (configuration, user) => {
  const { spelledEndpoints = [] } = configuration;
  const isGiven = async (endpoints: readonly string[]) => endpoints.every(url => spelledEndpoints.includes(url));
  const { answer, endpoints } = await permitPassword(configuration, user, { isGiven });
  if (answer !== 'permitted') {
    throw new UsageError(
      `The password of ${shortened(user)} was not sent, because it would go to a different machine without TLS. If the cluster supports TLS, use https://. To send the password unencrypted, write http:// before each endpoint, in --endpoints or in the settings of the connection: ${shortened(endpoints.join())}`,
    );
  }
};

/** The guard for completion, where a person is at the terminal but cannot be asked. */
export const guardByRefusing: PasswordGuard = (configuration, user) =>
  guardBySpelling({ ...configuration, spelledEndpoints: [] }, user);
