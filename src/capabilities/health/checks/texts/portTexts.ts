import * as l10n from '@vscode/l10n';
import type { CheckMeasures } from '#core/health/healthReport';
import { withKubernetesAdvice } from '#report/kubernetesAdvice';
import type { CheckTexts } from './checkText';
import { quantityText } from './measureText';

/** Returns the texts about what the peers of a member and other clients depend on. */
export function portTexts() {
  return {
    peerCertificates: {
      name: l10n.t('Peer certificates'),
      found: ({ worst, wrongHosts }) => {
        if (worst < 0) {
          return l10n.t('A peer certificate has expired');
        }
        return wrongHosts > 0
          ? l10n.t('A peer certificate is not valid for the peer URL of its member')
          : l10n.t('The first peer certificate expires in {0}', quantityText(worst, 'days'));
      },
      said: ({ value = 0, details: [url, ...names] = [] }) =>
        url === undefined
          ? quantityText(value, 'days')
          : l10n.t('{0} presents a certificate for {1}', url, names.join(', ')),
      why: l10n.t(
        'Open connections between members keep working, so the failure shows only when one of them restarts.',
      ),
      advice: (_check, { hasKubernetes }) => ({
        text: withKubernetesAdvice(
          hasKubernetes,
          l10n.t(
            'Before you restart any member, replace `--peer-cert-file` and its key with a valid certificate that has the host of the peer URL.',
          ),
          l10n.t('With kubeadm, `kubeadm certs renew etcd-peer` renews it with the same names.'),
        ),
      }),
      usualRemedies: [],
      alerts: {},
    },
    gateway: {
      name: l10n.t('HTTP gateway'),
      found: ({ state }) =>
        ({
          works: l10n.t('The HTTP gateway below /v3/ answers'),
          off: l10n.t('The HTTP gateway is off: requests below /v3/ get 404'),
          silent: l10n.t(
            'The HTTP gateway did not answer in time: if that stays so, its watches may have used up --max-concurrent-streams',
          ),
          fails: l10n.t('The HTTP gateway cannot reach its own member: requests below /v3/ get 503'),
          refusesCommonName: l10n.t(
            'The HTTP gateway refuses the client certificate of this connection, because it has a common name',
          ),
        })[state],
      items: ({ state, names }) => (state === 'works' ? [] : names.map(name => ({ name }))),
      why: l10n.t('Clients without gRPC, such as Patroni and APISIX, depend on it. etcdctl does not.'),
      whyInKubernetes: l10n.t('Kubernetes does not use it either.'),
      advice: ({ measured }, { hasTls }) => ({ text: adviseOnGateway(measured, hasTls) }),
      usualRemedies: [],
      alerts: {},
    },
  } satisfies Partial<CheckTexts>;
}

function adviseOnGateway(measured: CheckMeasures['gateway'] | undefined, hasTls: boolean): string {
  if (measured?.state === 'off') {
    return l10n.t(
      'If a client such as Patroni or APISIX requires it, set `enable-grpc-gateway: true`. With `--config-file`, older releases turn it off unless the file has that line.',
    );
  }
  if (measured?.state === 'refusesCommonName') {
    return l10n.t(
      'With authentication, its clients need a certificate without a common name, and a user with a password.',
    );
  }
  return hasTls
    ? l10n.t(
        'The gateway connects to its member with the server certificate. That fails if the certificate lacks the usage `clientAuth` or an authority in `--trusted-ca-file`, and can fail with `--client-cert-allowed-hostname`. The body of the 503 has the reason.',
      )
    : l10n.t(
        'Check whether the member can connect to its own `--listen-client-urls`, and whether it has `HTTPS_PROXY` without `NO_PROXY`.',
      );
}
