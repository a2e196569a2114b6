import * as l10n from '@vscode/l10n';
import { equalBytes } from '#core/base/bytes';
import type { ErrorFactName, ErrorFacts, EtcdscopeError } from '#core/base/errors';
import { nextKey } from '#core/base/keyRange';
import { placeOf } from '#core/connections/connectionConfiguration';
import type { Span } from '#core/keyspace/spans';
import { hasAsterisk, quoted } from '../keyInput';
import { rangeText } from '../keyRangeText';
import { firstNames, shortened, textLanguage } from '../messageText';
import { hasRoute, type KnownConnection, type KnownConnections } from './knownConnections';
import type { ErrorSubject } from './texts/errorText';

/** Returns the subject of an error, from its facts and from the connection that they refer to. */
export function errorSubject(error: EtcdscopeError, connections: KnownConnections): ErrorSubject {
  const connection = connectionOf(error, connections);
  // VS Code shows equal messages once: that about a replaced cluster, and those of commands that fail because of it.
  const replacement = error.code === 'cluster.replaced' ? connection?.replacement : undefined;
  const facts: ErrorFacts = {
    username: connection?.configuration.username ?? connection?.source?.store?.user,
    ...permittedTexts(error, connection?.source),
    ...(replacement ?? error).facts,
  };
  const fact = (...names: readonly ErrorFactName[]): string | undefined => {
    for (const name of names) {
      const value = facts[name];
      if (value !== undefined && value !== '') {
        // A fact that is a `bigint` is a revision.
        return typeof value === 'bigint' ? value.toLocaleString(textLanguage) : shortened(String(value));
      }
    }
    return undefined;
  };
  const key = fact('key', 'prefix');
  return {
    cluster: clusterText(fact, connection),
    key: key ? `'${key}'` : l10n.t('The key'),
    caFile: connection?.configuration.tls?.caFile,
    fact,
  };
}

function connectionOf(error: EtcdscopeError, { all }: KnownConnections): KnownConnection | undefined {
  const { connectionId, endpoint } = error.facts;
  return (
    all.find(({ replacement }) => replacement === error) ??
    all.find(({ configuration }) => configuration.id === connectionId) ??
    all.find(({ configuration }) => hasRoute(configuration, endpoint))
  );
}

function clusterText(fact: ErrorSubject['fact'], connection: KnownConnection | undefined): string {
  const endpoint = fact('endpoint');
  const name = connection && shortened(connection.configuration.name);
  const where = endpoint ?? (connection && placeOf(connection.configuration));
  if (name !== undefined && where !== undefined && where !== connection?.configuration.name) {
    return l10n.t("'{name}' ({endpoint})", { name, endpoint: shortened(where) });
  }
  return where ?? l10n.t('The cluster');
}

/**
 * Returns the keys that the user can write if a write was refused, otherwise the keys that the user can read, as far as
 * they are known.
 */
export function permittedTexts(
  { facts }: EtcdscopeError,
  source: KnownConnection['source'],
): { readonly readable?: string | undefined; readonly writable?: string | undefined } {
  return facts.access === 'write'
    ? { writable: partsText(source?.writable?.knownParts) }
    : { readable: partsText(source?.readable?.knownParts) };
}

const maxPartsNamed = 3;

/**
 * Returns the parts of the keyspace that the user can read; undefined if they are unknown, or if the user can read
 * everything.
 */
export function readableKeysText(connection: KnownConnection | undefined): string | undefined {
  return partsText(connection?.source?.readable?.knownParts);
}

/** Returns a text such as `the prefix '/team/', the key '/shared/a' and 2 more`; undefined for undefined. */
export function partsText(parts: readonly Span[] | undefined): string | undefined {
  if (!parts) {
    return undefined;
  }
  if (parts.length === 0) {
    return l10n.t('none');
  }
  return firstNames(parts, maxPartsNamed, partText);
}

function partText({ key, rangeEnd }: Span): string {
  const range = equalBytes(rangeEnd, nextKey(key)) ? { key } : { key, rangeEnd };
  if (!hasAsterisk(key)) {
    return rangeText(range);
  }
  return range.rangeEnd
    ? l10n.t('{0} (etcd has no wildcards)', rangeText(range))
    : l10n.t('only the key named {0} (etcd has no wildcards)', quoted(key));
}
