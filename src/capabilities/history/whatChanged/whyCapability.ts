import * as l10n from '@vscode/l10n';
import { bytesFromText } from '../../../core/base/bytes';
import { EtcdscopeError, throwUnless } from '../../../core/base/errors';
import type { ShapeType } from '../../../core/base/shape';
import { keyText } from '../../../core/keyspace/keyText';
import { readKey } from '../../../core/keyspace/readKey';
import { walkValues } from '../../../core/keyspace/walkValues';
import { decodeValue } from '../../../core/kubernetes/decodeValue';
import { kindOfResource } from '../../../core/kubernetes/references/objectKinds';
import { objectOfKey } from '../../../core/kubernetes/registryObjects';
import { wholeObject } from '../../../core/kubernetes/secrets/shownValue';
import { keyFromInput } from '../../../report/keyInput';
import { firstNames, nameText } from '../../../report/messageText';
import { objectText } from '../../../report/whatChangedTexts';
import { argument, type Capability, field, inputOf, required } from '../../capability';
import { knownRegistries } from '../../knownRegistries';
import { keyQuery } from '../../search/keyQuery';
import type { Source } from '../../source';
import { readStory, whatChangedCapability } from './whatChangedCapability';
import { type Story, wholeStory } from './whatChangedView';

const { since, until, limit } = whatChangedCapability.input.fields;

const input = inputOf({
  object: argument(required(field.key(l10n.t('The object as for kubectl, such as deploy/web, or its key.')))),
  namespace: field.text(l10n.t('The namespace of the object.')),
  since: field.text(since?.description ?? ''),
  until: field.text(until?.description ?? ''),
  limit: field.count(limit?.description ?? ''),
});

export const whyCapability: Capability<'keyspace', ShapeType<typeof input>, Story> = {
  title: l10n.t('Why Is This Unhealthy?'),
  description: l10n.t(
    'Says what is wrong with one Kubernetes object, and which change of what it depends on came before that.',
  ),
  needs: 'keyspace',
  effect: 'reads',
  usesAuditLog: true,
  input,
  run: async (source, { object, namespace, ...span }, context) => {
    const focus = await findObject(source, object, namespace, context.signal);
    const { resource = '', name = '', namespace: own } = objectOfKey(focus, source.etcdPrefixes) ?? {};
    const stored = await readKey(source.reader, focus, { signal: context.signal });
    return {
      isFocusUnread: !stored || !wholeObject(decodeValue(focus, stored.value)),
      ...(await readStory(source, span, context, focus)),
      focus: objectText({ kind: kindOfResource(resource) ?? resource, namespace: own, name }),
    };
  },
  report: wholeStory,
  // What is missing of the history is named, and is no failure of the object.
  fails: ({ harms, isFocusUnread }) => isFocusUnread === true || harms.some(({ isOver }) => !isOver),
  formats: whatChangedCapability.formats,
};

const maxNamed = 5;

/**
 * Returns the key of the one object that a text names.
 * @throws EtcdscopeError `input.notOneObject`; what the source throws.
 */
async function findObject(
  source: Source,
  text: string,
  namespace: string | undefined,
  signal: AbortSignal | undefined,
): Promise<Uint8Array> {
  const { reader, etcdPrefixes } = source;
  const registries = await knownRegistries(reader);
  const key = text.startsWith('/') ? keyFromInput(text) : undefined;
  const query = keyQuery(namespace ? `${text} -n ${namespace}` : text, etcdPrefixes);
  const prefixes = key ? [key] : registries.map(each => bytesFromText(`${each}/`));
  const found: string[] = [];
  for await (const { keyValues } of walkValues(reader, prefixes, { keysOnly: true, signal })) {
    const isMeant = (each: Uint8Array) =>
      key ? each.length === key.length && objectOfKey(each, etcdPrefixes) : query.matchOf(each) === 'name';
    found.push(
      ...keyValues.filter(each => found.length <= maxNamed && isMeant(each.key)).map(each => keyText(each.key)),
    );
  }
  const [only = '', ...others] = found;
  if (found.length === 0 && namespace !== undefined) {
    // People often guess the namespace.
    const elsewhere = await findObject(source, text, undefined, signal).catch(error =>
      throwUnless(error, 'input.notOneObject'),
    );
    throw new EtcdscopeError('input.notOneObject', {
      name: `${text} -n ${namespace}`,
      elsewhere: elsewhere ? keyText(elsewhere) : undefined,
    });
  }
  if (found.length === 0 || others.length > 0) {
    throw new EtcdscopeError('input.notOneObject', {
      name: namespace ? `${text} -n ${namespace}` : text,
      ...(others.length > 0 && { found: firstNames(found.slice(0, maxNamed), maxNamed, nameText) }),
    });
  }
  return keyFromInput(only);
}
