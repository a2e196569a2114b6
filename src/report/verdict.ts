/** The headline of a report. It is good only as far as everything was examined. */

import { withoutPeriod } from './sentences';

export type Level = 'good' | 'information' | 'warning' | 'bad';

interface Wording {
  readonly sentence: string;
  readonly detail: string;
}

/** Exists only in types. */
declare const examined: unique symbol;

export type NotGoodVerdict = Wording & { readonly level: Exclude<Level, 'good'> };

/** Only {@link goodIfSeen} returns a good one, so no report can forget what it says about incomplete facts. */
export type Verdict = NotGoodVerdict | (Wording & { readonly level: 'good'; readonly [examined]: true });

/**
 * Returns the verdict for facts that show no problem.
 * @param isAllSeen true if everything that the good sentence speaks of was examined. A constant does not compile.
 * @param otherwise what to say if something was not.
 */
export function goodIfSeen<Seen extends boolean>(
  isAllSeen: Seen & (boolean extends Seen ? unknown : never),
  good: Wording,
  otherwise: Verdict,
): Verdict {
  return isAllSeen ? ({ ...good, level: 'good' } as Verdict) : otherwise;
}

/** Returns the verdict of a result that could not be renewed: nobody knows whether a good one is still true. */
export function unconfirmed(verdict: Verdict): NotGoodVerdict {
  const { sentence, detail, level } = verdict;
  return { sentence, detail, level: level === 'good' ? 'information' : level };
}

/**
 * Returns one headline for two answers: the first, with the second as the beginning of its detail. It is good only if
 * both are.
 */
export function joinVerdicts(first: Verdict, second: Verdict | undefined): Verdict {
  if (!second) {
    return first;
  }
  const detail = [`${withoutPeriod(second.sentence)}.`, first.detail, second.detail].filter(Boolean).join(' ');
  return { ...(second.level === 'good' ? first : unconfirmed(first)), detail };
}
