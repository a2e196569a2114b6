import * as l10n from '@vscode/l10n';
import type { EditProblem, ExpectedType } from '../../core/kubernetes';
import { shortened } from '../../report/messageText';

/** Returns a sentence that explains why a text cannot be stored, shown at the position of the problem. */
export function editProblemSentence(problem: EditProblem): string {
  const field = shortened(problem.path);
  const { declared = '' } = problem;
  switch (problem.code) {
    case 'syntax':
      return l10n.t('Syntax error: check the brackets, quotes and indentation.');
    case 'severalDocuments':
      return l10n.t('A second document begins here, but a key stores a single object.');
    case 'notAnObject':
      return l10n.t('An object with apiVersion and kind is required.');
    case 'tooLarge':
      return l10n.t('The text is too large to be stored as an object.');
    case 'tooDeep':
      return l10n.t('This is nested too deeply.');
    case 'duplicateKey':
      return l10n.t("Duplicate field '{field}'.", { field });
    case 'unknownField':
      return unknownField(field, problem.suggestion);
    case 'wrongType':
      return l10n.t("'{field}' must be {type}.", { field, type: typeName(problem.expected) });
    case 'outOfRange':
      return l10n.t("'{field}' is out of range.", { field });
    case 'badQuantity':
      return l10n.t("'{field}' must be a quantity, such as 100m, 1.5 or 2Gi.", { field });
    case 'badTime':
      return l10n.t("'{field}' must be a time, such as 2026-01-31T12:00:00Z.", { field });
    case 'badDuration':
      return l10n.t("'{field}' must be a duration, such as 1h30m or 15s.", { field });
    case 'badBase64':
      return l10n.t("'{field}' must be base64.", { field });
    case 'missingKind':
      return l10n.t('The object has no kind.');
    case 'missingApiVersion':
      return l10n.t('The object has no apiVersion.');
    case 'kindChanged':
      return l10n.t('The kind of a stored object cannot be changed.');
    case 'apiVersionChanged':
      return l10n.t('The apiVersion of a stored object cannot be changed.');
    case 'nameMismatch':
      return l10n.t('The name must match the key.');
    case 'namespaceMismatch':
      return l10n.t('The namespace must match the key.');
    case 'identityChanged':
      return l10n.t("'{field}' of a stored object cannot be changed. Undo this edit.", { field });
    case 'uidRemoved':
      return l10n.t(
        "'{field}' cannot be removed: Kubernetes recognizes the object by it, and would delete what the object owns. Undo this edit, or load a manifest without it with Load Value from File….",
        { field },
      );
    case 'missingClusterIp':
      return l10n.t(
        "'{field}' is missing, and only the API server can allocate an address. Write None for a headless Service, or create it with kubectl.",
        { field },
      );
    case 'notEditable':
      return l10n.t('This value cannot be stored as an object.');
    case 'notHexadecimal':
      return l10n.t('Write each byte as two hexadecimal digits.');
    case 'notBase64':
      return l10n.t('This is not valid base64.');
    case 'notOfType':
      return field
        ? l10n.t("'{field}' must be a valid {declared}.", { field, declared })
        : l10n.t('The text is not a valid {declared}.', { declared });
    case 'notInEnum':
      return l10n.t("'{field}' must be one of {declared}.", { field, declared });
    case 'excludedField':
      return l10n.t("'{field}' and '{declared}' are in the same oneof. Remove one of them.", { field, declared });
    case 'lostField':
      return l10n.t("Saving would lose the field '{declared}' of the current value. Is the .proto file up to date?", {
        declared,
      });
    case 'missingField':
      return l10n.t("The required field '{field}' is missing.", { field });
  }
}

function unknownField(field: string, suggestion: string | undefined): string {
  return suggestion === undefined
    ? l10n.t("Unknown field '{field}'.", { field })
    : l10n.t("Unknown field '{field}'. Did you mean '{suggestion}'?", { field, suggestion });
}

function typeName(expected: ExpectedType | undefined): string {
  switch (expected) {
    case 'object':
      return l10n.t('an object');
    case 'list':
      return l10n.t('a list');
    case 'string':
      return l10n.t('a string; use quotes if it looks like a number or another type');
    case 'boolean':
      return l10n.t('true or false');
    case 'wholeNumber':
      return l10n.t('a whole number');
    case 'number':
      return l10n.t('a number');
    case 'numberOrString':
      return l10n.t('a whole number or a string');
    case 'quantity':
      return l10n.t('a quantity');
    case 'time':
      return l10n.t('a time');
    case 'duration':
      return l10n.t('a duration');
    case 'base64':
      return l10n.t('base64');
    case 'objectOrBoolean':
      return l10n.t('an object, true or false');
    case 'objectOrList':
      return l10n.t('an object or a list');
    case undefined:
      return l10n.t('of a different type');
  }
}
