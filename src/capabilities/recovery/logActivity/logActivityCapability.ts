import * as l10n from '@vscode/l10n';
import { delimitersFrom } from '#core/keyspace/delimiters';
import { isIncompleteAt } from '#core/keyspace/keyspaceReader';
import { filesOf } from '../../backups/shared/earlierMoment';
import { type Capability, inputOf, jsonFormat } from '../../capability';
import { isOfKine } from '../../sourceFacts';
import { estimatesText, fileProblemsOf, limitsOf, unconfirmedText } from '../shared/logProblems';
import { deletionRequest } from './deletionRequest';
import { readLogActivity } from './logActivity';
import { deletedNamespaces, type LogActivityContent, logActivityView, maxGroups } from './logActivityView';

export const logActivityCapability: Capability<'file', object, LogActivityContent> = {
  title: l10n.t('Show Deletions in a File'),
  description: l10n.t('Shows what was deleted in a write-ahead log or a snapshot, when, and the revision before it.'),
  needs: 'file',
  effect: 'reads',
  input: inputOf({}),
  run: async (source, _input, { signal }) => {
    const { name, delimiter = '/' } = source.configuration;
    const { file } = source;
    const timeline = await readLogActivity(file, { delimiters: delimitersFrom(delimiter), signal });
    const log = source.kind === 'wal' ? source.file : undefined;
    const text = log && unconfirmedText(log);
    const hasDeletion = log?.report.unconfirmed?.newest.isDeletion === true;
    const definitions = timeline.lost.filter(({ what }) => String(what).startsWith('customresourcedefinitions'));
    const causes = [deletedNamespaces(timeline.lost), definitions].flatMap(keys => keys.slice(0, maxGroups));
    const requests = await Promise.all(causes.map(({ key }) => deletionRequest(file, key, { signal })));
    return {
      requests: requests.filter(request => request !== undefined),
      name,
      timeline,
      estimates: estimatesText(file),
      isPartial: log !== undefined && (isIncompleteAt(log, 0n) || fileProblemsOf(log).length > 0),
      ...(text !== undefined && { unconfirmed: { text, hasDeletion } }),
      limits: limitsOf(file),
      files: isOfKine(source) ? undefined : filesOf(source.configuration),
    };
  },
  report: logActivityView,
  formats: [jsonFormat(l10n.t('the deleted keys and the known times'))],
};
