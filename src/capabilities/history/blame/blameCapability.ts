import * as l10n from '@vscode/l10n';
import { bytesFromText } from '#core/base/bytes';
import { groupBy, presentItems } from '#core/base/collections';
import { EtcdscopeError, throwIfAborted } from '#core/base/errors';
import { yieldIfDue } from '#core/base/eventLoop';
import type { ShapeType } from '#core/base/shape';
import { writeJson } from '#core/formats/writeJson';
import { keyText } from '#core/keyspace/keyText';
import { currentRevision } from '#core/keyspace/readKey';
import { isCompanion } from '#core/kubernetes/fieldChanges';
import { fieldHistory, fieldName, leafPaths } from '#core/values/fieldHistory';
import { listUnnamedFields } from '#core/values/unnamedFields';
import { buildTable } from '#report/buildTable';
import { keyFromInput } from '#report/keyInput';
import { numberText, shortened } from '#report/messageText';
import type { ReportView } from '#report/reportView';
import { wildcardInTextNote } from '#report/wildcardTexts';
import { type Capability, field, inputOf, jsonFormat } from '../../capability';
import { collectPage, firstOfPage, headlineWithPage, type Listed, pageFields, pageText } from '../../listed';
import { namespaceFields, objectField } from '../../nameFields';
import { type SourceFacts, sourceFacts, sourceHeader } from '../../sourceFacts';
import { utcSpanText } from '../../timeSpanTexts';
import { describeUndecodedPart } from '../../undecodedParts';
import { unusedFileText } from '../joinFiles';
import {
  type FieldWrite,
  fieldNotes,
  fieldWrites,
  historyGaps,
  historyNotes,
  valueText,
  whenText,
  whoText,
} from '../shared/blameTexts';
import { type KeyStates, readKeyStates, type WrittenState } from '../shared/keyStates';

const input = inputOf({
  key: objectField(),
  ...namespaceFields(),
  field: field.text(l10n.t('Only fields whose path contains this text, with all of their values: spec.replicas.')),
  from: field.source(l10n.t('A snapshot or a write-ahead log of the same cluster, for older values.')),
  all: field.flag(l10n.t('Also lists the status, and the fields that identify an object.')),
  ...pageFields(),
});

interface BlamedField {
  readonly name: string;
  readonly isSecret: boolean;
  /** True for the status of an object, and for what identifies it. */
  readonly isRoutine: boolean;
  /** The current managers of the field, according to managedFields. */
  readonly managers: readonly string[];
  /** The writes of the field, newest first. */
  readonly writes: readonly FieldWrite[];
  readonly notes: readonly string[];
}

export interface Blame {
  readonly source: SourceFacts;
  readonly key: Uint8Array;
  readonly content: 'missing' | 'noFields' | 'fields';
  readonly fields: Listed<BlamedField>;
  /** True if the input selects fields. The report then lists all their values. */
  readonly isChosen: boolean;
  readonly notes: readonly string[];
}

export const blameCapability: Capability<'keyspace', ShapeType<typeof input>, Blame> = {
  title: l10n.t('Show Blame'),
  description: l10n.t('Lists who set each field of an object, when, and what it was before.'),
  needs: 'keyspace',
  effect: 'reads',
  // The answer is about the writes of a span, which it names.
  ignoredGaps: ['startsLate'],
  usesAuditLog: true,
  input,
  run: async (
    source,
    input,
    { signal, decrypt, openSource, conceal, auditLog, completeness, unnamedFields, named },
  ) => {
    const key = keyFromInput(input.key);
    const file = input.from === undefined ? undefined : await openSource?.(input.from);
    const found = await readKeyStates(source, key, {
      ...{ signal, auditLog, completeness },
      files: file ? [file] : [],
      decrypt: async (_source, keyValue) => decrypt?.(keyValue),
    });
    for (const state of found.states) {
      // The history of a field would judge all revisions without a pause.
      await yieldIfDue();
      throwIfAborted(signal);
      state.concealed();
      // Blame hides secret values from every reader. For an agent, this also finds their copies in the names of fields.
      await conceal?.value(key, bytesFromText(writeJson(state.fields ?? null)), false);
    }
    const [newest] = found.states;
    const content = classifyContent(newest);
    if (!newest && named?.lastRevision !== undefined) {
      throw new EtcdscopeError('key.notFound', { key: input.key, lastRevision: named.lastRevision });
    }
    if (newest?.decoded) {
      unnamedFields?.add(key, listUnnamedFields(newest.decoded));
      completeness?.omit(...presentItems([describeUndecodedPart(newest.decoded)]));
    }
    if (content === 'fields') {
      completeness?.omit(...historyGaps(found));
    }
    const isUnused = file && !found.states.some(state => state.source === file);
    const onlyInFile = l10n.t('For a key that only the file has, use {0} instead of {1}.', '--snapshot', '--from');
    const fileNotes = isUnused ? [newest ? await unusedFileText(source, file) : onlyInFile] : [];
    const fields = await blamedFields(content === 'fields' ? found.states : [], input, signal);
    const fieldAdvice = fields.total === 0 && input.field?.includes('*') ? [wildcardInTextNote(input.field)] : [];
    return {
      source: sourceFacts(source, await currentRevision(source.reader, { signal })),
      key,
      content,
      fields,
      isChosen: input.field !== undefined,
      notes: [...(content === 'fields' ? historyNotes(found) : []), ...fileNotes, ...fieldAdvice],
    };
  },
  report: blameReport,
  keepFirst: (blame, count) => ({ ...blame, fields: firstOfPage(blame.fields, count) }),
  fails: ({ fields }) => fields.total === 0,
  formats: [jsonFormat(l10n.t('each field, with its managers and values'), blameJson)],
};

function classifyContent(newest: WrittenState | undefined): Blame['content'] {
  if (!newest) {
    return 'missing';
  }
  return newest.concealed() === undefined ? 'noFields' : 'fields';
}

/** Only a write that a source has itself names a writer. */
function blameJson(blame: Blame): object {
  const items = blame.fields.items.map(each => ({
    ...each,
    writes: each.writes.map(({ writers, ...write }) => ({ ...write, writer: write.isExact ? writers[0] : undefined })),
  }));
  return { ...blame, fields: { ...blame.fields, items } };
}

async function* chosenPaths([newest]: KeyStates['states'], part: string, signal: AbortSignal | undefined) {
  for (const path of newest ? leafPaths(newest.fields ?? null) : []) {
    await yieldIfDue();
    throwIfAborted(signal);
    if (part === '' || (newest && fieldName(newest, path).includes(part))) {
      yield path;
    }
  }
}

/**
 * The number of fields that are ordered by their last write. An object can have 100,000 fields, each with 200 managers.
 */
const maxOrdered = 1000;

/** These never change, or change with every write. */
const identityField = /^(apiVersion|kind|metadata\.(name|namespace|uid|creationTimestamp|generation))$/;

/** Returns one page of fields with their history: the last changes first, and what controllers keep up to date last. */
async function blamedFields(
  states: KeyStates['states'],
  asked: ShapeType<typeof input>,
  signal: AbortSignal | undefined,
): Promise<Listed<BlamedField>> {
  const paths = (page: Parameters<typeof collectPage>[1]) =>
    collectPage(chosenPaths(states, asked.field ?? '', signal), page);
  const all = await paths({ limit: maxOrdered });
  const isOrdered = all.total <= maxOrdered;
  const page = isOrdered ? all : await paths(asked);
  const items: BlamedField[] = [];
  for (const path of page.items) {
    await yieldIfDue();
    throwIfAborted(signal);
    const timeline = fieldHistory(states, path);
    if (timeline) {
      const { name, isSecret, owners } = timeline;
      const managers = owners.filter(({ isLikely }) => !isLikely).map(({ manager }) => shortened(manager.name));
      const isRoutine = states[0]?.decoded?.kind !== undefined && (isCompanion(name) || identityField.test(name));
      items.push({ name, isSecret, isRoutine, managers, writes: fieldWrites(timeline), notes: fieldNotes(timeline) });
    }
  }
  return isOrdered ? collectPage(items.sort(byImportance), asked) : { ...page, items };
}

function byImportance(a: BlamedField, b: BlamedField): number {
  const [first] = a.writes;
  const [second] = b.writes;
  return (
    Number(a.isRoutine) - Number(b.isRoutine) ||
    Number((second?.revision ?? 0n) - (first?.revision ?? 0n)) ||
    (second?.time?.to ?? 0) - (first?.time?.to ?? 0)
  );
}

function blameReport({ source, key, content, fields, isChosen, notes }: Blame): ReportView {
  const names = { key: keyText(key), count: numberText(fields.total) };
  const sentences = {
    missing: l10n.t("'{key}' does not exist", names),
    noFields: l10n.t("'{key}' has no fields to list: it is not an object, or is encrypted, secret or too large", names),
    fields: l10n.t("Fields of '{key}': {count}", names),
  };
  const summarize = (write: FieldWrite, field: BlamedField) =>
    [valueText(write, field), whoText(write), whenText(write, utcSpanText)].join(' · ');
  const timelines = fields.items.map(each => ({
    title: each.name,
    text: [each.notes.join(' ')],
    table: buildTable(each.writes, [
      { title: l10n.t('Value'), cell: write => valueText(write, each) },
      { title: l10n.t('Written by'), cell: whoText },
      { title: l10n.t('Time'), cell: write => whenText(write, utcSpanText) },
      { title: l10n.t('Source'), cell: write => write.source },
    ]),
  }));
  const routine = fields.items.filter(({ isRoutine }) => isRoutine);
  const others = {
    title: l10n.t('Fields of status and identity: {0}', numberText(routine.length)),
    isOptional: true,
    items: routine.flatMap(each =>
      each.writes.slice(0, 1).map(write => [{ code: each.name }, `: ${summarize(write, each)}`]),
    ),
  };
  const isInexact = fields.items.some(({ writes }) => writes[0]?.isExact === false);
  const byWrite = groupBy(
    fields.items.filter(({ isRoutine }) => !isRoutine),
    ({ writes: [write] }) => (write ? `${whoText(write)} · ${whenText(write, utcSpanText)}` : ''),
  );
  const groups = [...byWrite].map(([title, own]) => ({
    title,
    items: own.map(each => {
      const [value, former] = each.writes.map(write => valueText(write, each));
      return presentItems([
        { code: each.name },
        `: ${value}`,
        former !== undefined && ` · ${l10n.t('was {0}', former)}`,
      ]);
    }),
  }));
  const reading = {
    title: l10n.t('How to Read This'),
    isFolded: true,
    text: [
      l10n.t(
        '"or earlier" marks what only managedFields know: their time is the last change of any field of that manager. A restore leaves no trace there.',
      ),
    ],
  };
  return {
    ...sourceHeader(source),
    title: l10n.t('Blame'),
    verdict: {
      level: 'information',
      sentence: headlineWithPage(sentences[content], fields),
      detail: [...notes, ...pageText(fields)].join(' '),
    },
    sections:
      isChosen || fields.total === 0
        ? timelines
        : presentItems([...groups, routine.length > 0 && others, isInexact && reading]),
  };
}
