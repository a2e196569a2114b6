/** The part of a review that compares the value of an application with the one it replaces, and with its neighbors. */

import * as l10n from '@vscode/l10n';
import { pathText } from '#core/formats/json';
import { dependsOnNeighbors, type FormatChange, formatChanges } from '#core/values/formatChanges';
import { shortened } from '#report/messageText';
import { Neighbors } from './neighbors';
import type { OpenedWrite, ReviewTarget, ValueOrigin } from './openedWrite';
import type { ValueRemark } from './shared/remark';

export class FormatRemarks {
  private readonly neighbors: Neighbors;

  constructor(
    target: ReviewTarget,
    private readonly origin: ValueOrigin,
  ) {
    this.neighbors = new Neighbors(target.reader);
  }

  async find({ key, decoded, before }: OpenedWrite): Promise<readonly ValueRemark[]> {
    // The program has read this value before, and going back to its format is the purpose of the change.
    if (this.origin === 'former') {
      return [];
    }
    const neighbors = dependsOnNeighbors(decoded) ? await this.neighbors.of(key) : [];
    if (!neighbors && !before) {
      const sentence = l10n.t('The format was not compared with that of the neighboring keys.');
      return [{ level: 'unchecked', code: 'notChecked', path: [], sentence }];
    }
    const exists = before !== undefined;
    return formatChanges(decoded, before?.decoded, neighbors ?? []).map(change => ({
      level: this.isObjection(change, exists) ? 'unusual' : 'warning',
      code: change.code,
      path: 'path' in change ? change.path : [],
      sentence: formatSentence(change, exists),
    }));
  }

  /** A copy often differs from its new neighbors on purpose. But no reader of JSON survives a text that is not JSON. */
  private isObjection({ code }: FormatChange, exists: boolean): boolean {
    return this.origin === 'copied' ? code === 'notJson' && exists : code !== 'scalarType';
  }
}

function formatSentence(change: FormatChange, exists: boolean): string {
  if ('path' in change) {
    const facts = { field: shortened(pathText(change.path)), from: change.from, to: change.to };
    return change.path.length === 0
      ? l10n.t('The type of the value changes from {from} to {to}.', facts)
      : l10n.t("'{field}' has the type {to}. So far, it has had the type {from}.", facts);
  }
  if (change.code === 'byteOrderMark') {
    return l10n.t('The value begins with a byte order mark, which many programs do not accept.');
  }
  if (change.code === 'notMessage') {
    return l10n.t('The current value looks like text, but it is also a valid protobuf message. The new value is not.');
  }
  if (change.code === 'notJson') {
    return exists
      ? l10n.t('The value is not valid JSON, but the current one is.')
      : l10n.t('The value is not valid JSON, but those of the neighboring keys are.');
  }
  return exists
    ? l10n.t('The value ends with a line break, but the current one does not.')
    : l10n.t('The value ends with a line break, but those of the neighboring keys do not.');
}
