import { type CauseText, wordsOf } from '#capabilities/diagnosis/causeText';
import { describeCause } from '#capabilities/diagnosis/describeCause';
import { programText } from '#capabilities/diagnosis/programTexts';
import { refusedRequestText } from '#capabilities/diagnosis/refusedRequestText';
import { groupBy, presentItems } from '#core/base/collections';
import type { Diagnosis } from '#core/diagnosis/diagnose';
import { type CauseId, certain, type Finding } from '#core/diagnosis/finding';
import { findSubject, programMessageIds, programMessages } from '#core/diagnosis/programMessages';
import { advisories } from '#core/health/advisories';
import { diagnoseTexts, filesOfCase, truths } from '../troubleCases';
import { type CauseExample, causeExamples, causeGroups, programExamples, refusalExamples } from './causeExamples';
import { escapeText, joinPage, textBlock } from './page';

/** A healthy kubeadm cluster with the members cp-1, cp-2 and cp-3. */
const exampleCase = 'case-31';

/** By the beginning of the source of a message. */
const programs: readonly (readonly [source: RegExp, title: string])[] = [
  [/^kubernetes/, 'kubeadm, the kubelet and the API server'],
  [/^(k3s-io|rancher)/, 'k3s and RKE2'],
  [/^siderolabs/, 'Talos Linux'],
  [/^openshift/, 'OpenShift'],
  [/^bitnami/, "Bitnami's chart"],
  [/^(patroni|apache)/, 'Patroni and APISIX'],
  [/^/, 'systemd, Docker and Linux'],
];

function describeEntry(heading: string, messages: readonly string[], text: CauseText, id?: string): readonly string[] {
  const facts = presentItems([
    text.remedy !== undefined && `- **What to do:** ${escapeText(text.remedy)}`,
    text.danger !== undefined && `- **Warning:** ${escapeText(text.danger)}`,
    id !== undefined && `- **ID:** \`${id}\``,
  ]);
  const quoted = messages.length > 0 ? textBlock(messages.join('\n')) : '';
  return [`### ${escapeText(heading)}`, quoted, escapeText(text.meaning?.trim() ?? ''), facts.join('\n')];
}

function describeOwnCause(diagnosis: Diagnosis, id: CauseId, example: CauseExample): readonly string[] {
  const names = id === 'data-exchanged' || id === 'quorum-lost' ? ['cp-2', 'cp-3'] : ['cp-2'];
  const members = diagnosis.cluster.members.filter(({ name }) => names.includes(name));
  const defect = id === 'known-defect' ? advisories.find(({ ending }) => ending) : undefined;
  const cause = certain(id, members, [], { subject: example.subject, defect });
  const text = describeCause({ ...diagnosis, causes: [cause] }, cause);
  const meaning = example.omitsMeaning ? '' : text.meaning;
  const title = example.title ?? text.title;
  // The introduction has this warning once.
  const danger = text.danger.startsWith('Do not empty a data directory, restore') ? undefined : text.danger;
  return describeEntry(
    title,
    example.messages ?? [],
    { title, meaning, remedy: text.remedy, ...(danger && { danger }) },
    id,
  );
}

function describeProgramMessages(diagnosis: Diagnosis): readonly string[] {
  const titleOf = (source: string) => programs.find(([pattern]) => pattern.test(source))?.[1] ?? '';
  const byProgram = groupBy(programMessageIds, id => titleOf(programMessages[id].source));
  return programs.flatMap(([, title]) => [
    `## Messages of ${title}`,
    ...(byProgram.get(title) ?? []).flatMap(id => {
      const message = programExamples[id];
      if (message === undefined) {
        return [];
      }
      const finding: Finding = certain('program-error', [], [], { message: id, subject: findSubject(id, message) });
      const text = programText(wordsOf(diagnosis, finding));
      return describeEntry(text.title, [message], text);
    }),
  ]);
}

/** Returns `docs/reference/causes.md`, from the texts that Diagnose has for an example of each cause. */
export async function createCausesPage(): Promise<string> {
  const diagnosis = await diagnoseTexts(await filesOfCase(exampleCase), truths[exampleCase]?.now);
  const examples = Object.entries(causeExamples) as [CauseId, CauseExample][];
  const own = Object.entries(causeGroups).flatMap(([group, title]) => [
    `## ${title}`,
    ...examples.flatMap(([id, example]) => (example.group === group ? describeOwnCause(diagnosis, id, example) : [])),
  ]);
  const refusals = Object.entries(refusalExamples).flatMap(([subject, message]) => {
    const text = refusedRequestText(wordsOf(diagnosis, certain('request-refused', [], [], { subject })));
    return describeEntry(text.title, [message], text);
  });
  return joinPage('Error messages and their causes', [
    'Search this page for the words of your error message. It lists every cause that **etcd: Diagnose…** and `etcdscope diagnose` recognize. If etcd is down right now, begin with [In an emergency](../emergency.md).',
    'The advice on this page is for an example: a kubeadm cluster of three members, in which `cp-2` has the problem and the other two work. **The right remedy can be different if you have one member, or no quorum.** The same message can also have several causes. So run Diagnose before you change anything: it checks which case you have, and prints the commands for your nodes. Do not empty a data directory, restore a backup or use `--force-new-cluster` unless the diagnosis says so.',
    'Several entries tell you to [replace the member](../how-to/replace-member.md), to [free space](../how-to/free-space.md) or to [restore a backup](../how-to/restore-backup.md). An entry without a message is found in the files of a node, or in the answers of the members.',
    ...own,
    '## A client gets an error from a working etcd',
    ...refusals,
    ...describeProgramMessages(diagnosis),
  ]);
}
