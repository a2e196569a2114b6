import type { Diagnosis } from '../../core/diagnosis/diagnose';
import type { Finding } from '../../core/diagnosis/finding';
import type { Member } from '../../core/diagnosis/knownMember';
import { quotedText, shortened, textLanguage } from '../../report/messageText';
import { dateTimeText } from '../../report/timeText';
import { MemberCommands } from './memberCommands';
import { namesOfMembers, type Remedy } from './remedies';

export interface CauseText extends Remedy {
  /** The fact, without a period. */
  readonly title: string;
  /** What it means, if that is not obvious. */
  readonly meaning?: string;
}

/** What the text of a finding is made from. */
export interface Words
  extends Pick<Finding<string>, 'members' | 'subject' | 'message' | 'reason' | 'periods' | 'evidence'>,
    Pick<Diagnosis, 'cluster' | 'causes'> {
  /** The names of its members. */
  readonly names: string;
  /** The subject for a sentence, in quotes. */
  readonly quoted: string;
  readonly time: string | undefined;
  /** For the first of its members. */
  readonly on: MemberCommands;
  /** Returns commands for each of its members, after a comment that names it. */
  each(commands: (on: MemberCommands, member: Member) => readonly string[]): readonly string[];
}

export function wordsOf({ cluster, causes }: Diagnosis, finding: Finding<string>): Words {
  const { members, subject, time } = finding;
  return {
    ...finding,
    cluster,
    causes,
    names: namesOfMembers(members),
    quoted: quotedText(shortened(subject ?? '')),
    time: time ? dateTimeText(time, textLanguage) : undefined,
    on: new MemberCommands(cluster, members[0]),
    each: commands =>
      members.flatMap(member => {
        const on = new MemberCommands(cluster, member);
        const own = commands(on, member);
        const start = own.some(command => command.includes(' etcdctl ')) ? on.onWithEtcdctl() : [on.on()];
        return own.length > 0 ? [...start, ...own] : [];
      }),
  };
}
