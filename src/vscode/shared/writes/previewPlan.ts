import * as l10n from '@vscode/l10n';
import type { ChangeQuestion, ClusterChange } from '#capabilities/clusterChange';
import { readRows } from '#capabilities/keys/shared/planRows';
import { describeAtomicity } from '#capabilities/keys/shared/planTables';
import { presentItems } from '#core/base/collections';
import { keyText } from '#core/keyspace/keyText';
import { andMore } from '#report/messageText';
import { showPreview } from '../dialogs/showPreview';

const maxListed = 5000;
const symbols = { create: '+', overwrite: '~', delete: '-', move: '>' };

/** Returns the function that shows the rows of a plan in an editor; undefined if the question says all. */
export function previewOfPlan({
  question,
  consequences,
  plan,
}: ChangeQuestion & Pick<ClusterChange, 'plan'>): (() => Promise<string>) | undefined {
  if (!plan || plan.isInQuestion) {
    return undefined;
  }
  return async () => {
    const summary = (consequences[0]?.items ?? []).flatMap(item => item.filter(part => typeof part === 'string'));
    const rows: string[] = [];
    for await (const { action, key, hazards, describe } of readRows(plan)) {
      const words = [...(await describe()).lines, ...hazards].join(' · ');
      rows.push(`${symbols[action]} ${keyText(key)}  ${words}`.trimEnd());
      if (rows.length === maxListed) {
        break;
      }
    }
    const lines = [question, ...summary, describeAtomicity(plan), '', ...rows, ...andMore(plan.count - maxListed)];
    await showPreview(presentItems(lines).join('\n'), l10n.t('Planned Changes'));
    return [question, ...summary].join(' ');
  };
}
