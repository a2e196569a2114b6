/** The recorded cases of real members in trouble: see test/fixtures/trouble/README.md. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { diagnoseCapability } from '#capabilities/diagnosis/index';
import { type Diagnosis, diagnose } from '#core/diagnosis/diagnose';
import { archiveEntries } from '#core/snapshot/archiveEntries';
import { textOfReport } from '#report/writers/reportText';
import { repositoryRoot } from './repositoryRoot';

const folder = join(repositoryRoot, 'test/fixtures/trouble');
export const troubleSample = join(folder, 'sample.tar.gz');

export interface Truth {
  readonly causes: readonly string[];
  readonly memberAtFault: readonly string[];
  readonly now: string;
  readonly suffices: boolean;
}

/** Texts by their names. */
export type Texts = Readonly<Record<string, string>>;

export const truths: Readonly<Record<string, Truth>> = JSON.parse(
  readFileSync(join(folder, 'truth.json'), 'utf8'),
).cases;

let all: Promise<Texts> | undefined;

/** Returns the files of a case, such as `case-32`, by their paths in it. */
export async function filesOfCase(name: string): Promise<Texts> {
  all ??= readAll();
  const own = Object.entries(await all).filter(([path]) => path.startsWith(`${name}/`));
  return Object.fromEntries(own.map(([path, content]) => [path.slice(name.length + 1), content]).sort());
}

async function readAll(): Promise<Texts> {
  const files: Record<string, string> = {};
  for await (const { name, isFile, content } of archiveEntries(join(folder, 'cases.tar.gz'))) {
    if (isFile) {
      files[name.replace(/^\.\//, '')] = await text(content);
    }
  }
  return files;
}

export function diagnoseTexts(texts: Texts, now?: string): Promise<Diagnosis> {
  async function* diagnostics() {
    for (const [name, content] of Object.entries(texts)) {
      yield { name, kind: 'text', content: [Buffer.from(content)] } as const;
    }
  }
  return diagnose(diagnostics(), { now: now === undefined ? undefined : Date.parse(now) });
}

/** Returns what `diagnose --all` prints. */
export function printDiagnosis(diagnosis: Diagnosis): string {
  return textOfReport(diagnoseCapability.report(diagnosis), { showsAll: true });
}
