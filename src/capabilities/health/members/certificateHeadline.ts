import * as l10n from '@vscode/l10n';
import type { ClusterFacts, MemberFacts } from '#core/health/healthFacts';
import type { QuorumView } from '#report/membersView';
import { numberText, numberTexts } from '#report/messageText';
import { chooseLevel, type ViewContext } from './viewContext';

const hour = 60 * 60 * 1000;
const day = 24 * hour;

/**
 * Returns the headline if certificates have expired or are about to. Connections that are already open still work then,
 * so all members appear to be healthy.
 */
export function certificateHeadline(
  { members, clientCertificate }: ClusterFacts,
  context: ViewContext,
): Pick<QuorumView, 'level' | 'sentence' | 'detail'> | undefined {
  const server = serverSentence(members, context);
  const client = describeClientExpiry(clientCertificate, context);
  const sentence = server ?? client;
  if (sentence === undefined) {
    return undefined;
  }
  const consequence =
    server === undefined
      ? l10n.t(
          'Members reject new connections with an expired certificate. Certificates that were issued together often expire together.',
        )
      : l10n.t(
          'Clients cannot open new connections to a member with an expired certificate; open connections still work. Renew it before you restart a client or a member.',
        );
  return {
    level: 'bad',
    sentence,
    detail: server !== undefined && client !== undefined ? `${consequence} ${client}` : consequence,
  };
}

function describeClientExpiry(
  clientCertificate: ClusterFacts['clientCertificate'],
  context: ViewContext,
): string | undefined {
  if (!clientCertificate || !isUrgent(clientCertificate.validTo, context)) {
    return undefined;
  }
  return clientCertificate.validTo <= context.now
    ? l10n.t('The client certificate of this connection has expired.')
    : l10n.t('The client certificate of this connection expires in {time}.', {
        time: timeLeft(clientCertificate.validTo, context),
      });
}

function serverSentence(members: readonly MemberFacts[], context: ViewContext): string | undefined {
  const { now } = context;
  const dates = members.flatMap(({ certificate }) => certificate?.value?.validTo ?? []);
  const expired = dates.filter(validTo => validTo <= now).length;
  const first = Math.min(...dates);
  if (expired === 0) {
    return isUrgent(first, context)
      ? l10n.t('A server certificate expires in {time}.', { time: timeLeft(first, context) })
      : undefined;
  }
  if (members.length === 1) {
    return l10n.t('The server certificate has expired: new connections fail.');
  }
  return expired === members.length
    ? l10n.t('All server certificates have expired: new connections fail.')
    : l10n.t(
        'The server certificates of {expired} of {members} members have expired.',
        numberTexts({ expired, members: members.length }),
      );
}

/** Returns true for what is critical in the health report. A warning there is weeks away, and no headline. */
function isUrgent(validTo: number, { now, thresholds }: ViewContext): boolean {
  return chooseLevel((validTo - now) / day, thresholds.certificateExpiry) === 'bad';
}

function timeLeft(validTo: number, { now }: ViewContext): string {
  const left = validTo - now;
  const days = Math.floor(left / day);
  const hours = Math.floor(left / hour);
  if (days > 1) {
    return l10n.t('{days} days', { days: numberText(days) });
  }
  return hours > 1 ? l10n.t('{hours} hours', { hours: numberText(hours) }) : l10n.t('less than 2 hours');
}
