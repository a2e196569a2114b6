/**
 * Provides "Go to Definition" and hovers for fields. Neither connects, because moving the mouse must not cause network
 * connections.
 */

import * as vscode from 'vscode';
import { openDetails } from '#capabilities/keys/shared/objectDetails';
import { hasCode } from '#core/base/errors';
import type { KeyspaceReader } from '#core/keyspace/keyspaceReader';
import type { ReadAtOptions } from '#core/keyspace/readKey';
import { readKey } from '#core/keyspace/readKey';
import { keyScheme } from '#manifest/ids';
import { errorSummary } from '#report/errors/errorSentences';
import { signalOf } from '../../shared/dialogs/dialogs';
import type { Services } from '../../shared/services';
import { uriFromKey } from '../../shared/targets/keyUri';
import { type PointedReferences, referencesAtPosition } from './documentReferences';
import { type FoundReference, lookUpReferences } from './lookUpReferences';
import { type ReferenceState, referenceHover } from './referenceHover';

/**
 * Maximum number of references per hover whose objects are read. For further ones, the hover only shows if they exist.
 */
const maxRead = 3;

/** Returns links to the documents of the keys that exist. */
async function provideDefinition(
  services: Services,
  document: vscode.TextDocument,
  position: vscode.Position,
  token: vscode.CancellationToken,
): Promise<vscode.LocationLink[] | undefined> {
  const pointed = await referencesAtPosition(services, document, position);
  const reader = pointed && connectedReader(services, pointed);
  if (!pointed || !reader) {
    return undefined;
  }
  const { connectionId, revision } = pointed.target;
  const originSelectionRange = rangeOf(document, pointed);
  const found = await lookUpReferences(reader, pointed.references, { revision, signal: signalOf(token) }).catch(error =>
    logFailure(services, error),
  );
  return found?.flatMap(({ key }) =>
    key === undefined
      ? []
      : {
          originSelectionRange,
          targetUri: uriFromKey({ connectionId, key }, { revision }),
          targetRange: new vscode.Range(0, 0, 0, 0),
        },
  );
}

/**
 * Returns a hover with the keys that a field refers to, whether they exist, and details from the metadata of their
 * objects.
 */
async function provideHover(
  services: Services,
  document: vscode.TextDocument,
  position: vscode.Position,
  token: vscode.CancellationToken,
): Promise<vscode.Hover | undefined> {
  const pointed = await referencesAtPosition(services, document, position);
  if (!pointed) {
    return undefined;
  }
  const states = await readStates(services, pointed, token);
  const shown = states.filter(({ reference, state }) => state.kind === 'exists' || !reference.isGuess);
  if (token.isCancellationRequested || shown.length === 0) {
    return undefined;
  }
  return new vscode.Hover(referenceHover(shown, Date.now()), rangeOf(document, pointed));
}

async function readStates(
  services: Services,
  pointed: PointedReferences,
  token: vscode.CancellationToken,
): Promise<readonly ReferenceState[]> {
  const { references, target } = pointed;
  const reader = connectedReader(services, pointed);
  if (!reader) {
    return references.map(reference => ({ reference, state: { kind: 'notConnected' } }));
  }
  try {
    const options = { revision: target.revision, signal: signalOf(token) };
    const found = await lookUpReferences(reader, references, options);
    return await describeAll(services, target.connectionId, reader, found, options);
  } catch (error) {
    logFailure(services, error);
    return hasCode(error, 'cancelled')
      ? []
      : references.map(reference => ({ reference, state: { kind: 'unknown', summary: errorSummary(error) } }));
  }
}

function describeAll(
  { atRest }: Services,
  connectionId: string,
  reader: KeyspaceReader,
  found: readonly FoundReference[],
  options: ReadAtOptions,
): Promise<readonly ReferenceState[]> {
  const read = found.filter(({ key }) => key).slice(0, maxRead);
  return Promise.all(
    found.map(async (item): Promise<ReferenceState> => {
      const { reference, key } = item;
      if (!key) {
        return { reference, state: { kind: 'missing', revision: options.revision } };
      }
      const keyValue = read.includes(item) ? await readKey(reader, key, options) : undefined;
      const details =
        keyValue && (await openDetails({ connectionId, key }, keyValue.value, atRest, reader.etcdPrefixes, options));
      return { reference, state: { kind: 'exists', key, ...(details && { details }) } };
    }),
  );
}

/** Errors are logged and not thrown, because the user did not start the lookup explicitly. */
function logFailure({ log }: Services, error: unknown): undefined {
  if (!hasCode(error, 'cancelled')) {
    log.error('Looking up a reference', error);
  }
}

function connectedReader({ connections }: Services, { target }: PointedReferences): KeyspaceReader | undefined {
  return connections.find(target.connectionId)?.source?.wholeReader;
}

function rangeOf(document: vscode.TextDocument, { place }: PointedReferences): vscode.Range {
  return new vscode.Range(document.positionAt(place.start), document.positionAt(place.end));
}

/** Registers Go to Definition and the hovers for the references between objects. */
export function provideReferences(services: Services): vscode.Disposable {
  const selector = { scheme: keyScheme };
  return vscode.Disposable.from(
    vscode.languages.registerDefinitionProvider(selector, {
      provideDefinition: (...args) => provideDefinition(services, ...args),
    }),
    vscode.languages.registerHoverProvider(selector, { provideHover: (...args) => provideHover(services, ...args) }),
  );
}
