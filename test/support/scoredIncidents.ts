import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { presentItems } from '#core/base/collections';
import { repositoryRoot } from './repositoryRoot';

/** A recording with one incident, as the person who staged it has described it. */
interface KnownIncident {
  readonly set: string;
  readonly since: string;
  /** Keys. Each of the causes is a right answer. */
  readonly causes: readonly string[];
  readonly victim?: string;
}

export interface Question extends KnownIncident {
  readonly name: string;
  readonly args: readonly string[];
}

const folder = join(repositoryRoot, 'test/fixtures/incidents');

/** Returns the command `changes` for each recording, and `why` for its victim. */
export function listQuestions(): readonly Question[] {
  return Object.entries<KnownIncident>(JSON.parse(readFileSync(join(folder, 'causes.json'), 'utf8'))).flatMap(
    ([name, incident]) => {
      const options = [
        name.endsWith('.tar.gz') ? '--wal' : '--snapshot',
        join(folder, name),
        '--since',
        incident.since,
        '-o',
        'json',
      ];
      const commands = presentItems([['changes'], incident.victim ? ['why', incident.victim] : undefined]);
      return commands.map(command => ({ ...incident, name, args: [...command, ...options] }));
    },
  );
}

export function scoreAnswer({ causes }: Question, json: string) {
  const lines: { role?: string; cause: { key: string } }[] = JSON.parse(json || '{}').lines ?? [];
  const isRight = ({ cause }: (typeof lines)[number]) => causes.includes(cause.key);
  const likely = lines.filter(({ role }) => role === 'likely');
  return {
    first: lines.slice(0, 1).some(isRight),
    amongThree: lines.slice(0, 3).some(isRight),
    rightlyLikely: likely.some(isRight),
    wronglyLikely: !likely.every(isRight),
  };
}
