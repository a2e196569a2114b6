import * as l10n from '@vscode/l10n';
import type { ErrorTexts } from './errorText';

/** Returns the texts of errors about a saved plan. */
export function planTexts(): ErrorTexts<'plan'> {
  return {
    'plan.invalid': {
      summary: l10n.t('invalid plan'),
      sentence: ({ fact }) =>
        describeProblem(fact('reason'), fact('path') ?? l10n.t('The file'), fact('line') ?? fact('key') ?? ''),
    },
    'plan.hasSecrets': {
      summary: l10n.t('new secrets'),
      sentence: ({ fact }) =>
        l10n.t(
          'No plan was saved: it would contain the secrets or the binary data of {0}. To save them too, add --include-secrets.',
          fact('names') ?? '',
        ),
    },
    'plan.tooLarge': {
      summary: l10n.t('plan too large'),
      sentence: () =>
        l10n.t('No plan was saved: the values that it replaces are too large. Change fewer keys at a time.'),
    },
  };
}

function describeProblem(reason: string | undefined, path: string, place: string): string {
  switch (reason) {
    case 'notPlan':
      return l10n.t(
        '{0} is not a plan that --save-plan has written. For an export, use import; for one object, put --file.',
        path,
      );
    case 'newer':
      return l10n.t('{0} is from a later version of etcdscope. Update etcdscope, or save the plan again.', path);
    case 'cutOff':
      return l10n.t('{0} is cut off. Save the plan again.', path);
    case 'damaged':
      return l10n.t('{0} is damaged in line {1}. Save the plan again.', path, place);
    case 'parts':
      return l10n.t('The plan does not fit the value of {0}. Save it again.', place);
    default:
      return l10n.t('{0} was edited or damaged after it was saved. Save the plan again.', path);
  }
}
