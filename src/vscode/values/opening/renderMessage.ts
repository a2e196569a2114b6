import * as l10n from '@vscode/l10n';
import type { ObjectForm } from '../../../capabilities/values/documentFormat';
import { bytesFromText } from '../../../core/base/bytes';
import type { MessageText } from '../../../core/kubernetes/messages/messageDocument';
import type { MessageType } from '../../../core/kubernetes/messages/messageType';
import { shortened } from '../../../report/messageText';
import type { RenderedValue } from './loadedDocument';

/** Renders a protobuf message whose type is known. The comment has one line, because searches count the lines of the text. */
export function renderMessage(
  { text, lostField, mayBePacked }: MessageText,
  messageType: MessageType,
  form: ObjectForm,
): RenderedValue {
  const type = shortened(messageType.name);
  const comment = mayBePacked
    ? l10n.t('Read-only: these bytes are both a valid {type} and a value that is compressed with Snappy.', { type })
    : lostField === undefined
      ? type
      : l10n.t(
          'Read-only: saving as {type} would lose the field {field}. Is the type right, and its file up to date?',
          {
            type,
            field: shortened(lostField),
          },
        );
  return {
    content: bytesFromText(`# ${comment}${text}`),
    language: 'yaml',
    format: 'protobuf',
    isEditable: lostField === undefined && !mayBePacked,
    form: { ...form, messageType },
  };
}
