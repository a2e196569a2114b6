/**
 * The sentences for what an API server would refuse. They do not name the field: the caller shows them at the field, or
 * after its path.
 */
import * as l10n from '@vscode/l10n';
import type { Refusal, UncheckedReason } from '#core/kubernetes/refusal';
import type { StringFormatName } from '#core/kubernetes/stringFormats';
import { firstNames, nameText, numberText, quotedText, shortened } from './messageText';

const maxListed = 12;
const listed = (names: readonly string[]) => firstNames(names, maxListed, nameText);

/** Returns the sentence of a refusal. It never contains a value of the object. */
export function refusalText({ code, facts }: Refusal): string {
  switch (code) {
    case 'required':
      return facts.when
        ? l10n.t('Required if {0}.', conditionText(facts.when, facts.is))
        : l10n.t('Required, and must not be empty.');
    case 'forbidden':
      return facts.when
        ? l10n.t('Not allowed if {0}.', conditionText(facts.when, facts.is))
        : l10n.t('This field is not allowed here.');
    case 'onlyWith':
      return l10n.t('Only allowed if {0}.', conditionText(facts.when, facts.is));
    case 'notSupported':
      return l10n.t('Must be one of: {0}.', listed(facts.values));
    case 'notAllowed':
      return l10n.t('This value is not allowed here.');
    case 'wrongType':
      return l10n.t('Must be of type {0}.', shortened(facts.type));
    case 'unknownField':
      return l10n.t('The CustomResourceDefinition has no such field. The API server drops it.');
    case 'format':
      return formatText(facts.format);
    case 'pattern':
      return l10n.t('Must match the pattern {0}.', quotedText(facts.pattern));
    case 'tooSmall':
      return facts.isExclusive
        ? l10n.t('Must be greater than {0}.', String(facts.min))
        : l10n.t('Must be at least {0}.', String(facts.min));
    case 'tooLarge':
      return facts.isExclusive
        ? l10n.t('Must be less than {0}.', String(facts.max))
        : l10n.t('Must be at most {0}.', String(facts.max));
    case 'multipleOf':
      return l10n.t('Must be a multiple of {0}.', String(facts.factor));
    case 'tooShort':
      return l10n.t('Too short: the minimum length is {0}.', numberText(facts.min));
    case 'tooLong':
      return l10n.t('Too long: the maximum length is {0}.', numberText(facts.max));
    case 'tooFew':
      return l10n.t('Too few entries: the minimum is {0}.', numberText(facts.min));
    case 'tooMany':
      return l10n.t('Too many entries: the maximum is {0}.', numberText(facts.max));
    case 'duplicate':
      return l10n.t('Duplicates an earlier entry.');
    case 'notAlone':
      return l10n.t('One entry includes or excludes the others. Remove it, or remove the others.');
    case 'immutable':
      return l10n.t('This change is not allowed: {0} is immutable.', shortened(facts.field));
    case 'needsOne':
      return l10n.t('Requires one of: {0}.', listed(facts.fields));
    case 'onlyOne':
      return l10n.t('Only one of these is allowed: {0}.', listed(facts.fields));
    case 'exceeds':
      return l10n.t('Must not be greater than {0}.', shortened(facts.field));
    case 'mismatch':
      return l10n.t('Does not match {0}.', shortened(facts.field));
    case 'notFound':
      return l10n.t('There is no such entry in {0}.', shortened(facts.field));
    case 'selectorMismatch':
      return l10n.t('The labels of the template do not match the selector.');
    case 'alternatives':
      return l10n.t('Does not satisfy {0} in the schema of the CustomResourceDefinition.', facts.keyword);
    case 'rule':
      return l10n.t('Fails a rule of the CustomResourceDefinition: {0}', quotedText(facts.message));
    case 'expression':
      return {
        syntax: l10n.t('Not a valid CEL expression.'),
        unknownName: l10n.t('The CEL expression uses a variable or a field that does not exist here.'),
        resultType: l10n.t('The result of the CEL expression has the wrong type.'),
      }[facts.reason];
  }
}

function conditionText(field: string, value: string | undefined): string {
  return value === undefined ? l10n.t('{0} is set', field) : l10n.t('{0} is {1}', field, value);
}

function formatText(format: StringFormatName): string {
  const like = (example: string) => l10n.t('Must have a format like {0}.', example);
  const texts: Record<StringFormatName, string> = {
    dnsLabel: l10n.t("Must be at most 63 lowercase letters, digits and '-', with a letter or digit at both ends."),
    letterLabel: l10n.t("Must be at most 63 lowercase letters, digits and '-', from a letter to a letter or digit."),
    dnsSubdomain: l10n.t("Must be a DNS name: at most 253 lowercase letters, digits, '-' and '.'."),
    fullDomain: l10n.t('Must be a DNS name with at least three parts, such as check.example.com.'),
    hostName: l10n.t('Must be a lowercase DNS name, such as www.example.com or *.example.com.'),
    qualifiedName: l10n.t(
      "Must be a name of at most 63 letters, digits, '-', '_' and '.', optionally after a prefix such as example.com/.",
    ),
    prefixedName: like('example.com/name'),
    domainPath: like('example.com/name'),
    labelValue: l10n.t("Must be at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends."),
    pathSegment: l10n.t("Must not contain '/' or '%', and must not be '.' or '..'."),
    dataKey: l10n.t("A key must be at most 253 letters, digits, '-', '_' and '.', and must not start with '..'."),
    variableName: l10n.t("Must be printable ASCII characters other than '='."),
    identifier: l10n.t("Must be letters, digits and '_', and must not start with a digit."),
    headerName: l10n.t("Must be letters, digits and '-'."),
    portName: l10n.t("A port name must be at most 15 lowercase letters, digits and '-', with at least one letter."),
    percent: l10n.t('Must be a number without quotes, or a percentage such as 25%.'),
    ip: l10n.t('Must be an IP address.'),
    ipv4: like('192.0.2.1'),
    ipv6: like('2001:db8::1'),
    cidr: like('10.0.0.0/16'),
    absolutePath: l10n.t("Must start with '/'."),
    relativePath: l10n.t("Must be a relative path without '..'."),
    descendingPath: l10n.t("Must not contain '..'."),
    trimmed: l10n.t('Must not start or end with whitespace.'),
    httpsUrl: l10n.t('Must be an https URL without a user, a query or a fragment.'),
    apiVersion: like('apps/v1'),
    schedule: l10n.t('Must be a cron schedule with five fields, such as "0 3 * * *".'),
    timeZone: l10n.t('Must be the name of a time zone, such as Europe/Berlin.'),
    uuid: l10n.t('Must be a UUID.'),
    semanticVersion: like('1.2.3'),
    date: like('2026-01-31'),
    dateTime: like('2026-01-31T12:00:00Z'),
    base64: l10n.t('Must be base64.'),
    json: l10n.t('Must be valid JSON.'),
  };
  return texts[format];
}

export function uncheckedText(reason: UncheckedReason): string {
  const texts: Record<UncheckedReason, string> = {
    kind: l10n.t('Not checked: the rules of this kind are unknown, except those for metadata.'),
    definition: l10n.t('Not checked: no CustomResourceDefinition with a schema for this version was found.'),
    status: l10n.t('Not checked: changes of the status.'),
    expression: l10n.t('Not checked: a CEL expression that only the API server can fully evaluate.'),
    pattern: l10n.t('Not checked: a pattern or a format in the schema of the CustomResourceDefinition.'),
    limit: l10n.t('Not checked completely: the checks reached their limit.'),
  };
  return texts[reason];
}
