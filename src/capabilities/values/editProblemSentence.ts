import * as l10n from '@vscode/l10n';
import type { EditProblem, ExpectedType } from '#core/formats/editError';
import { frontEnd } from '#report/frontEnd';
import { shortened } from '#report/messageText';

/** Returns a sentence that explains why a text cannot be stored, shown at the position of the problem. */
export function editProblemSentence(problem: EditProblem): string {
  const field = shortened(problem.path);
  const { declared = '' } = problem;
  const sentences: Readonly<Record<EditProblem['code'], string>> = {
    syntax: l10n.t('Syntax error: check the brackets, quotes and indentation.'),
    severalDocuments: l10n.t('A second document begins here, but a key stores a single object.'),
    notAnObject: l10n.t('An object with apiVersion and kind is required.'),
    tooLarge: l10n.t('The text is too large to be stored as an object.'),
    tooDeep: l10n.t('This is nested too deeply.'),
    duplicateKey: l10n.t("Duplicate field '{field}'.", { field }),
    unknownField: unknownField(field, problem.suggestion),
    wrongType: l10n.t("'{field}' must be {type}.", { field, type: typeName(problem.expected) }),
    outOfRange: l10n.t("'{field}' is out of range.", { field }),
    badQuantity: l10n.t("'{field}' must be a quantity, such as 100m, 1.5 or 2Gi.", { field }),
    badTime: l10n.t("'{field}' must be a time, such as 2026-01-31T12:00:00Z.", { field }),
    badDuration: l10n.t("'{field}' must be a duration, such as 1h30m or 15s.", { field }),
    badBase64: l10n.t("'{field}' must be base64.", { field }),
    placeholder: l10n.t(
      "'{field}' is a placeholder, and the hidden value that it stands for is not stored in this field. Reveal the values in the document that the placeholder is from, and copy the value itself.",
      { field },
    ),
    missingKind: l10n.t('The object has no kind.'),
    missingApiVersion: l10n.t('The object has no apiVersion.'),
    kindChanged: l10n.t('The kind of a stored object cannot be changed.'),
    apiVersionChanged: l10n.t('The apiVersion of a stored object cannot be changed.'),
    nameMismatch: l10n.t('The name must match the key.'),
    namespaceMismatch: l10n.t('The namespace must match the key.'),
    identityChanged: l10n.t("'{field}' of a stored object cannot be changed. Keep its stored value.", { field }),
    uidRemoved: frontEnd.isTerminal
      ? l10n.t(
          "'{field}' cannot be removed: Kubernetes recognizes the object by it, and would delete what the object owns.",
          { field },
        )
      : l10n.t(
          "'{field}' cannot be removed: Kubernetes recognizes the object by it, and would delete what the object owns. Undo this edit, or load a manifest without it with Load Value from File….",
          { field },
        ),
    missingClusterIp: l10n.t(
      "'{field}' is missing, and only the API server can allocate an address. Write None for a headless Service, or create it with kubectl.",
      { field },
    ),
    notEditable: l10n.t('This value cannot be stored as an object.'),
    notHexadecimal: l10n.t('Write each byte as two hexadecimal digits.'),
    notBase64: l10n.t('This is not valid base64.'),
    notOfType: field
      ? l10n.t("'{field}' must be a valid {declared}.", { field, declared })
      : l10n.t('The text is not a valid {declared}.', { declared }),
    notInEnum: l10n.t("'{field}' must be one of {declared}.", { field, declared }),
    excludedField: l10n.t("'{field}' and '{declared}' are in the same oneof. Remove one of them.", { field, declared }),
    lostField: l10n.t("Saving would lose the field '{declared}' of the current value. Is the .proto file up to date?", {
      declared,
    }),
    missingField: l10n.t("The required field '{field}' is missing.", { field }),
  };
  return sentences[problem.code];
}

function unknownField(field: string, suggestion: string | undefined): string {
  return suggestion === undefined
    ? l10n.t("Unknown field '{field}'.", { field })
    : l10n.t("Unknown field '{field}'. Did you mean '{suggestion}'?", { field, suggestion });
}

function typeName(expected: ExpectedType | undefined): string {
  const names: Readonly<Record<ExpectedType, string>> = {
    object: l10n.t('an object'),
    list: l10n.t('a list'),
    string: l10n.t('a string; use quotes if it looks like a number or another type'),
    boolean: l10n.t('true or false'),
    wholeNumber: l10n.t('a whole number'),
    number: l10n.t('a number'),
    numberOrString: l10n.t('a whole number or a string'),
    quantity: l10n.t('a quantity'),
    time: l10n.t('a time'),
    duration: l10n.t('a duration'),
    base64: l10n.t('base64'),
    objectOrBoolean: l10n.t('an object, true or false'),
    objectOrList: l10n.t('an object or a list'),
  };
  return expected === undefined ? l10n.t('of a different type') : names[expected];
}
