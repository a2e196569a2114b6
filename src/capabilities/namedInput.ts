import * as l10n from '@vscode/l10n';
import { EtcdscopeError } from '#core/base/errors';
import { prefixRange } from '#core/base/keyRange';
import { keyText } from '#core/keyspace/keyText';
import { describeRegistryKey } from '#core/kubernetes/registryPath';
import { prefixFromInput, quoted } from '#report/keyInput';
import { shortened } from '#report/messageText';
import type { AnyCapability, RunContext } from './capability';
import { rangesOfInput } from './completeness';
import type { Named, NameOptions } from './search/shared/resolveName';
import type { Source } from './source';

type Input = Readonly<Record<string, unknown>>;

/**
 * Returns the input with a key in place of a name in its option `prefix`, and the context to run it in.
 * @throws what `resolveName` throws.
 */
async function withResolvedPrefix<Given extends Input>(
  source: Source,
  input: Given,
  given: RunContext,
): Promise<readonly [Given, RunContext]> {
  const { prefix, namespace, from } = input;
  if (typeof prefix !== 'string' || prefix === '') {
    return [input, given];
  }
  const other = typeof from === 'string' ? await given.openSource?.(from) : undefined;
  const hasScope = namespace !== undefined && /^[a-z]/i.test(prefix);
  const text = hasScope ? `${prefix} -n ${namespace}` : prefix;
  const { resolveName } = await import('./search/shared/resolveName');
  const named = await resolveName(source, text, { other, hasScope, signal: given.signal });
  const { key, kind } = named;
  if (kind !== 'typed' && !hasScope) {
    given.warn?.(l10n.t("'{0}' is taken as {1}.", shortened(text), quoted(key)));
  }
  given.completeness?.isAbout([prefixRange(key)]);
  const resolved = { ...input, prefix: kind === 'typed' ? prefix : keyText(key) };
  return [resolved, { ...given, named, ...(other && { openSource: async () => other }) }];
}

/** A name as the user has given it. */
interface GivenName {
  /** The field of the input that contains it. */
  readonly id: string;
  readonly use: NonNullable<NameOptions['use']>;
  readonly isRequired: boolean | undefined;
  readonly typed: string;
  /** `-A`, `-n NAMESPACE` or nothing. */
  readonly scope: string;
  /** The typed text with its scope. */
  readonly text: string;
}

/**
 * Returns the input with keys in place of names, and the context to run it in.
 * @throws what `resolveName` throws; `input.notOneObject` if the capability cannot take what was named.
 */
export async function withResolvedName<Given>(
  capability: AnyCapability,
  source: Source,
  typedInput: Given,
  context: RunContext,
): Promise<readonly [Given, RunContext]> {
  const input = typedInput as Input;
  const resolving = resolveFields(capability, source, input, context);
  // They share their round trips. The error of a name is preferred, because it lists the keys that may be meant.
  const checking = refuseHiddenNamespace(source, input, context);
  await Promise.allSettled([resolving, checking]);
  const resolved = await resolving;
  await checking;
  // Only the fields with names change, and they keep their types.
  return resolved as readonly [Given, RunContext];
}

/** @throws EtcdscopeError `input.notOneObject` if the input has a namespace, but the keys do not show namespaces. */
async function refuseHiddenNamespace({ reader }: Source, input: Input, { signal }: RunContext): Promise<void> {
  const words = (input.in ?? 'keys') === 'keys' ? (input.text ?? input.key) : undefined;
  const namespace = input.namespace ?? /(?:^| )(?:-n|--namespace)[ =]([a-z\d-]+)/.exec(String(words))?.[1];
  if (typeof namespace !== 'string') {
    return;
  }
  const { hidesNamespace } = await import('./search/unknownLayout');
  if (await hidesNamespace(reader, namespace, { signal })) {
    throw new EtcdscopeError('input.notOneObject', { reason: 'namespaceLayout' });
  }
}

async function resolveFields(
  capability: AnyCapability,
  source: Source,
  typedInput: Input,
  context: RunContext,
): Promise<readonly [Input, RunContext]> {
  const { fields } = capability.input;
  const scope = formatScope(typedInput);
  const [input, given] = fields.prefix?.isArgument
    ? [typedInput, context]
    : await withResolvedPrefix(source, typedInput, context);
  const [id = '', named] = Object.entries(fields).find(([, { naming }]) => naming) ?? [];
  const use = named?.naming;
  // The key of a deletion is optional only because a list of keys can replace it.
  const isRequired = named?.isRequired || use === 'change';
  const words = [String(input[id] ?? ''), ...((input.more as readonly string[] | undefined) ?? [])];
  const settled = await resolveWords(capability, source, { id, words, scope }, input, given);
  if (settled) {
    return settled;
  }
  const typed = words.join(' ');
  const text = [typed, scope].filter(Boolean).join(' ');
  if (!use) {
    return [input, given];
  }
  // A single word is usually part of a name.
  if (use === 'query' && typed !== '' && /[ /]/.test(text) && (input.in ?? 'keys') === 'keys') {
    const { meaningOfQuery } = await import('./search/shared/resolveName');
    const { full = typed } = await meaningOfQuery(source, typed, { signal: given.signal });
    return [{ ...input, [id]: full }, given];
  }
  const isWholeScope = capability.takesNamespace && scope !== '' && /^(\/|$)/.test(typed);
  if (use === 'query' || isWholeScope || (typed === '' && input.namespace === undefined)) {
    return [input, given];
  }
  return replaceName(capability, source, { id, use, isRequired, typed, scope, text }, input, given);
}

/**
 * Resolves a range of keys, as in `k1 k5`, and several names, as in `pod a b`. Returns undefined for one name, which
 * can have two words.
 */
async function resolveWords(
  { input: { fields } }: AnyCapability,
  source: Source,
  { id, words, scope }: Pick<GivenName, 'id' | 'scope'> & { readonly words: readonly string[] },
  input: Input,
  given: RunContext,
): Promise<readonly [Input, RunContext] | undefined> {
  const [first = '', second] = words;
  const createError = () => new EtcdscopeError('input.notOneObject', { name: words.join(' '), reason: 'syntax' });
  if (fields.more && input.rangeEnd !== undefined) {
    if (second !== undefined || scope !== '') {
      throw createError();
    }
    return [input, given];
  }
  if (second === undefined) {
    return undefined;
  }
  const { beginsWithType, resolveNameList } = await import('./search/shared/resolveName');
  const { signal, completeness } = given;
  if (scope === '' && !(await beginsWithType(source, first, { signal }))) {
    if (words.length > 2) {
      throw createError();
    }
    return [{ ...input, more: undefined, rangeEnd: second }, given];
  }
  if (words.length === 2 && !/[,/]/.test(first)) {
    return undefined;
  }
  if (!fields.selector) {
    throw createError();
  }
  const onMissing = (name: string) => completeness?.omit(l10n.t("'{0}' was not found.", shortened(name)));
  const named = await resolveNameList(source, words, scope, { signal, onMissing });
  completeness?.isAbout((named.objects ?? []).map(key => ({ key })));
  return [
    { ...input, [id]: keyText(named.key) },
    { ...given, named },
  ];
}

/** @throws EtcdscopeError `input.notOneObject` if the namespace is invalid or is combined with `-A`. */
function formatScope({ namespace, allNamespaces }: Input): string {
  if (namespace !== undefined && (allNamespaces || !/^[a-z\d-]+$/.test(String(namespace)))) {
    throw new EtcdscopeError('input.notOneObject', { reason: 'scope' });
  }
  if (namespace === undefined) {
    return allNamespaces ? '-A' : '';
  }
  return `-n ${namespace}`;
}

async function replaceName(
  capability: AnyCapability,
  source: Source,
  name: GivenName,
  input: Input,
  given: RunContext,
): Promise<readonly [Input, RunContext]> {
  const { id, use, typed, scope, text } = name;
  const { namespace, allNamespaces: _, more: _more, ...rest } = input;
  const refusal = (reason: string) => new EtcdscopeError('input.notOneObject', { name: text, reason });
  if (scope !== '' && (typed === '' || typed !== typed.trim())) {
    throw refusal('syntax');
  }
  const other = typeof input.from === 'string' ? await given.openSource?.(input.from) : undefined;
  const isKeyInScope =
    (describeRegistryKey(prefixFromInput(typed), source.etcdPrefixes) ?? { namespace: '' }).namespace === namespace;
  // This loads the schema, which the help and most checks do not need.
  const { resolveName, resolveTypeList } = await import('./search/shared/resolveName');
  const options = { use, other, signal: given.signal, hasScope: scope !== '' && !isKeyInScope };
  // The prefix `/registry/pods/shop` would also select the namespace `shop-prod`.
  const isPrefix = input.prefix === true || id === 'prefix';
  const endsInNamespace =
    isPrefix &&
    namespace !== undefined &&
    describeRegistryKey(prefixFromInput(`${typed}x`), source.etcdPrefixes)?.namespace !== namespace;
  const inScope = endsInNamespace ? `${typed}/` : typed;
  const types = capability.input.fields.selector && (await resolveTypeList(source, typed, scope, options));
  const result = types ?? (await resolveName(source, isKeyInScope ? inScope : text, options));
  const { key, kind } = result;
  if (kind === 'typed' && scope !== '' && !isKeyInScope) {
    throw refusal('syntax');
  }
  const mismatch = findKindMismatch(capability, name, kind, input);
  if (mismatch) {
    throw refusal(mismatch);
  }
  warnAboutInterpretation(capability, name, result, given);
  const resolved = { ...rest, [id]: keyText(key) };
  given.completeness?.isAbout(
    kind === 'directory' ? (result.directories ?? [key]).map(prefixRange) : rangesOfInput(resolved),
  );
  return [resolved, { ...given, named: result, ...(other && { openSource: async () => other }) }];
}

/** Returns why the capability cannot take what was named; undefined if it can. */
function findKindMismatch(
  { input: { fields }, effect, takesDirectory }: AnyCapability,
  { isRequired }: GivenName,
  kind: Named['kind'],
  input: Input,
): string | undefined {
  if (kind === 'directory' && isRequired && !takesDirectory && input.prefix !== true) {
    return fields.prefix ? 'withoutPrefix' : 'directory';
  }
  // The prefix of `web` would also select `web-2`.
  if (kind === 'object' && effect === 'changes' && input.prefix === true) {
    return 'prefix';
  }
  return undefined;
}

function warnAboutInterpretation(
  { takesDirectory }: AnyCapability,
  { use, isRequired, typed, scope, text }: GivenName,
  result: Named,
  given: RunContext,
): void {
  const { key, kind } = result;
  if (result.hidesObjects) {
    given.warn?.(l10n.t("'{0}' is taken as a key. For objects of Kubernetes, add -n or -A.", shortened(text)));
  } else if (use === 'read' && isRequired && !takesDirectory && typed.endsWith('/')) {
    given.warn?.(l10n.t("'{0}' is taken as one key, not as a prefix.", shortened(text)));
  } else if (result.isNamespaceGuessed || (kind !== 'typed' && scope === '' && !isRequired)) {
    given.warn?.(l10n.t("'{0}' is taken as {1}.", shortened(text), quoted(key)));
  }
}
