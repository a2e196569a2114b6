import type { Diagnosis } from '#core/diagnosis/diagnose';
import type { Finding } from '#core/diagnosis/finding';
import { inferSetup } from '#core/diagnosis/inferSetup';
import type { KnownMember } from '#core/diagnosis/knownMember';
import { distributionOf } from '#core/nodes/distributions';
import type { NodeSetup } from '#core/nodes/nodeSetup';
import type { NodeStep } from '#core/nodes/nodeStep';
import { quotedText, shortened, textLanguage } from '#report/messageText';
import { dateTimeText } from '#report/timeText';
import { namesOfMembers, type Remedy } from './remedies';

export interface CauseText extends Remedy {
  /** The fact, without a period. */
  readonly title: string;
  /** What it means, if that is not obvious. */
  readonly meaning?: string;
}

/** What the text of a finding is made from. */
export interface Words
  extends Pick<
      Finding<string>,
      'members' | 'subject' | 'subjects' | 'message' | 'reason' | 'periods' | 'evidence' | 'defect' | 'problem'
    >,
    Pick<Diagnosis, 'cluster' | 'causes'> {
  /** The names of its members. */
  readonly names: string;
  /** The subject for a sentence, in quotes. */
  readonly quoted: string;
  readonly time: string | undefined;
  /** For the first of its members. */
  readonly node: NodeSetup;
  /** Returns steps for each of its members. */
  each(steps: (node: NodeSetup, member: KnownMember) => readonly NodeStep[]): readonly NodeStep[];
  /** Returns commands that only read, for each of its members. */
  inspect(commands: (node: NodeSetup, member: KnownMember) => readonly string[]): readonly NodeStep[];
}

export function wordsOf({ cluster, causes }: Diagnosis, finding: Finding<string>): Words {
  const { members, subject, time } = finding;
  const each: Words['each'] = steps => members.flatMap(member => steps(inferSetup(cluster, member), member));
  return {
    ...finding,
    cluster,
    causes,
    names: namesOfMembers(members),
    quoted: quotedText(shortened(subject ?? '')),
    time: time ? dateTimeText(time, textLanguage) : undefined,
    node: inferSetup(cluster, members[0]),
    each,
    inspect: commands =>
      each((node, member) =>
        distributionOf(node).hasShell ? [{ kind: 'inspect', node, commands: commands(node, member) }] : [],
      ),
  };
}
