/** What all report pages have in common, whichever report they show. */

import * as l10n from '@vscode/l10n';
import type { Button } from './buttons';
import type { ReportView } from './reportView';
import { sentencesOf } from './sentences';

/** The number of sentences between the headline and the content. */
const maxLeadingSentences = 2;

/** Returns a report as a tab shows it. Two sentences follow its headline, and further ones move to the end of the page. */
export function layOutPage<Own extends Button>(view: ReportView<Own>): ReportView<Own> {
  const { verdict, notice, sections } = view;
  const sentences = sentencesOf(verdict.detail);
  const kept = notice ? maxLeadingSentences - 1 : maxLeadingSentences;
  // Without any content, the sentences are the content.
  if (sentences.length <= kept || sections.length === 0) {
    return view;
  }
  return {
    ...view,
    verdict: { ...verdict, detail: sentences.slice(0, kept).join(' ') },
    sections: [...sections, { title: l10n.t('About This Result'), text: [sentences.slice(kept).join(' ')] }],
  };
}
