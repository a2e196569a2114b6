import type { Button } from '#report/buttons';
import type { ReportView } from '#report/reportView';
import { jsonText } from '#report/writers/dataFormats';
import type { Capability, DataFormat, Medium, Sources } from './capability';
import { withGaps } from './completeness';
import type { Concealer } from './concealer';

interface AnswerParts<Input, Result> {
  readonly input: Input;
  readonly result: Result;
  readonly gaps: readonly string[];
  readonly notes: readonly string[];
  readonly medium: Medium;
  readonly conceal: Concealer | undefined;
}

/** An answer as data for other programs. */
export interface AnswerFormat {
  readonly ending: 'csv' | 'json';
  readonly description: string;
  write(): string;
}

/** What a run has found, and what it lacks. Only `runCapability` creates one. */
export class Answer<Input = unknown, Result = unknown, Own extends Button = never> {
  constructor(
    private readonly capability: Pick<Capability<keyof Sources, never, Result, Own>, 'report' | 'formats'>,
    private readonly parts: AnswerParts<Input, Result>,
  ) {}

  /** The input, with keys in place of names. */
  get input(): Input {
    return this.parts.input;
  }

  get result(): Result {
    return this.parts.result;
  }

  /** Why the result can be incomplete or wrong, as sentences; empty if it is complete. */
  get gaps(): readonly string[] {
    return this.parts.gaps;
  }

  /** What the run has remarked, as sentences. */
  get notes(): readonly string[] {
    return this.parts.notes;
  }

  /** The result in words. It names the gaps, and has no secrets if the host hides them. */
  get report(): ReportView<Own> {
    const { input, result, gaps, notes, medium, conceal } = this.parts;
    const report = withGaps(this.capability.report(result, medium), gaps);
    // A terminal has printed the notes while it ran.
    const noted = medium === 'terminal' ? report : { ...report, facts: [...report.facts, ...notes] };
    return conceal ? conceal.answer(noted, input) : noted;
  }

  /** What hides secrets from the reader of this answer, if the host does. It knows those that it has hidden. */
  get conceal(): Concealer | undefined {
    return this.parts.conceal;
  }

  /** The formats of the capability. */
  get formats(): readonly AnswerFormat[] {
    return listFormats(this.capability, this.parts.result, this.limits);
  }

  /** Returns the answer in a format of the capability, or else its report as JSON. */
  write(ending: string): string {
    return (
      this.formats.find(format => format.ending === ending)?.write() ?? jsonText({ ...this.limits, ...this.report })
    );
  }

  /** Returns the same answer with a result that was derived from this one, and so has the same gaps. */
  with(result: Result): Answer<Input, Result, Own> {
    return new Answer(this.capability, { ...this.parts, result });
  }

  /** The fields for what the data does not cover, because scripts do not read the error stream. */
  private get limits(): object {
    const { gaps } = this.parts;
    return { incomplete: gaps.length > 0 ? gaps : undefined };
  }
}

/** The answer of a capability: `AnswerOf<typeof spaceCapability>`. */
export type AnswerOf<Given> =
  Given extends Capability<infer _Needs, infer Input, infer Result, infer Own> ? Answer<Input, Result, Own> : never;

/** Returns the formats of a result. @param limits The fields that its JSON begins with. */
export function listFormats<Result>(
  { formats = [] }: { readonly formats?: readonly DataFormat<Result>[] | undefined },
  result: Result,
  limits: object = {},
): readonly AnswerFormat[] {
  return formats.map(format => ({
    ending: format.ending,
    description: format.description,
    write: () => ('data' in format ? jsonText({ ...limits, ...format.data(result) }) : format.write(result)),
  }));
}
