import * as l10n from '@vscode/l10n';
import { withKubernetesAdvice } from '#report/kubernetesAdvice';
import { millisecondsText, numberText } from '#report/messageText';
import type { CheckTexts } from './checkText';
import { renewWithKubeadm } from './operatorCommands';

/** Returns the texts about access, certificates and clocks. */
export function securityTexts() {
  return {
    certificateExpiry: {
      name: l10n.t('Server certificates'),
      found: ({ worst }) => {
        const days = Math.floor(worst);
        if (days < 0) {
          return l10n.t('A server certificate has expired');
        }
        return days <= 1
          ? l10n.t('A server certificate expires in less than 2 days')
          : l10n.t('The first server certificate expires in {days} days', { days: numberText(days) });
      },
      why: l10n.t(
        'Clients reject a member with an expired certificate. Connections that are already open still work, so the failure shows only when a client or a member restarts.',
      ),
      advice: (_check, { hasKubernetes }) => ({
        text: hasKubernetes
          ? l10n.t(
              'Renew it on each control-plane machine, then restart etcd and the API server there, one machine at a time. With kubeadm:',
            )
          : withKubernetesAdvice(
              hasKubernetes,
              l10n.t(
                'Renew it with the same names and addresses. etcd loads a replaced certificate at the next handshake. The command below shows its dates.',
              ),
              l10n.t('With kubeadm, `kubeadm certs renew etcd-server` on each control-plane machine renews it.'),
            ),
        commands: hasKubernetes
          ? renewWithKubeadm('server')
          : ['openssl x509 -in SERVER.crt -noout -enddate -ext subjectAltName'],
      }),
      usualRemedies: [],
      alerts: { critical: { threat: l10n.t('certificate expiry') } },
    },
    clientCertificate: {
      name: l10n.t('Client certificate'),
      found: ({ days: exactDays }) => {
        const days = Math.floor(exactDays);
        if (days < 0) {
          return l10n.t('The client certificate of this connection has expired');
        }
        return days <= 1
          ? l10n.t('The client certificate of this connection expires in less than 2 days')
          : l10n.t('The client certificate of this connection expires in {days} days', { days: numberText(days) });
      },
      why: l10n.t(
        'The members reject new connections with an expired certificate. Certificates that were issued together often expire together.',
      ),
      whyInKubernetes: l10n.t('In Kubernetes, that includes those of the API server.'),
      advice: (_check, { hasKubernetes }) => ({
        text: hasKubernetes
          ? l10n.t(
              'Get a new certificate from the certificate authority of etcd, and select it in this connection. With kubeadm:',
            )
          : withKubernetesAdvice(
              hasKubernetes,
              l10n.t(
                'Get a new certificate from the certificate authority that etcd trusts, and select it in this connection. The command below shows its dates.',
              ),
              l10n.t('With kubeadm, `kubeadm certs renew etcd-healthcheck-client` renews it.'),
            ),
        commands: hasKubernetes ? renewWithKubeadm('healthcheck') : ['openssl x509 -in CLIENT.crt -noout -enddate'],
      }),
      usualRemedies: [],
      alerts: {},
    },
    clockSkew: {
      name: l10n.t('Clocks'),
      found: ({ least, max }, { status }) =>
        status === 'ok' || least <= 0
          ? l10n.t('The clocks differ by less than {time}', { time: millisecondsText(max) })
          : l10n.t('Two clocks differ by at least {time}', { time: millisecondsText(least) }),
      said: ({ value = 0 }) =>
        value < 0
          ? l10n.t('about {time} behind this machine', { time: millisecondsText(-value) })
          : l10n.t('about {time} ahead of this machine', { time: millisecondsText(value) }),
      why: l10n.t('Certificates, tokens and log timestamps depend on the clocks. Raft does not.'),
      advice: () => ({
        text: l10n.t('Check that the machine is synchronized with its time server:'),
        commands: ['timedatectl', 'chronyc tracking'],
      }),
      usualRemedies: [],
      alerts: {},
    },
    authentication: {
      name: l10n.t('Access control'),
      found: ({ isEnabled, acceptsNoCertificate }) => {
        if (isEnabled) {
          return acceptsNoCertificate
            ? l10n.t('Clients must sign in')
            : l10n.t('Clients must sign in and present a certificate');
        }
        return acceptsNoCertificate
          ? l10n.t('Anyone who can reach the client port can read and write everything')
          : l10n.t('Clients must present a certificate');
      },
      why: l10n.t('Without access control, any client can read, change and delete every key.'),
      whyInKubernetes: l10n.t('Anyone who can write to the etcd of a Kubernetes cluster controls the cluster.'),
      advice: (_check, { hasTls }) => ({
        text: !hasTls
          ? l10n.t(
              'Restrict access to the client port with a firewall. Then turn on TLS with `--client-cert-auth=true`, which has no effect without TLS, or add users and enable authentication. Give all clients their credentials first.',
            )
          : l10n.t(
              'Set `--client-cert-auth=true` and `--trusted-ca-file` on every member, and restrict access to the client port with a firewall.',
            ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    plainHttp: {
      name: l10n.t('Encryption in transit'),
      found: ({ endpoints }) => {
        if (endpoints.length === 0) {
          return l10n.t('No unencrypted endpoints on the network');
        }
        return endpoints.length === 1
          ? l10n.t('1 endpoint is unencrypted')
          : l10n.t('{count} endpoints are unencrypted', { count: numberText(endpoints.length) });
      },
      items: ({ endpoints }) => endpoints.map(name => ({ name })),
      why: l10n.t('Anyone on the network path can read keys, values and passwords.'),
      advice: () => ({
        text: l10n.t(
          'Give the members a certificate with `--cert-file` and `--key-file`, and listen on `https://`. Peer URLs require `--peer-cert-file` and `--peer-key-file`, and an update in the member list. Metrics can stay unencrypted on a loopback address.',
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}
