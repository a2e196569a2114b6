import { eventually } from '../eventually';
import type { AnyObject } from '../recordedIncidents';
import type { ApiClient } from './apiClient';

const deployments = '/apis/apps/v1/namespaces/default/deployments';

/** A Deployment in the namespace `default`, which a test changes through the API server as different clients. */
export class ChangedDeployment {
  readonly key: string;

  private constructor(
    private readonly api: ApiClient,
    private readonly name: string,
  ) {
    this.key = `/registry/deployments/default/${name}`;
  }

  static async create(api: ApiClient, name: string): Promise<ChangedDeployment> {
    const template = { metadata: { labels: { app: name } }, spec: { containers: [{ name: 'web', image: 'web:0' }] } };
    const spec = { replicas: 1, selector: { matchLabels: { app: name } }, template };
    await api.create(`${deployments}?fieldManager=helm`, {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec,
    });
    const deployment = new ChangedDeployment(api, name);
    await deployment.untilRolledOut();
    return deployment;
  }

  async read(): Promise<AnyObject> {
    return this.api.get(`${deployments}/${this.name}`);
  }

  /** Sends a merge patch. */
  patch(manager: string, patch: object): Promise<void> {
    return this.api.patch(`${deployments}/${this.name}?fieldManager=${manager}`, patch);
  }

  /** Changes fields of its only container. */
  async patchContainer(manager: string, fields: object): Promise<void> {
    const [container] = (await this.read()).spec.template.spec.containers;
    await this.patch(manager, { spec: { template: { spec: { containers: [{ ...container, ...fields }] } } } });
  }

  async untilRolledOut(): Promise<void> {
    await eventually(`${this.name} to be rolled out`, async () => {
      const { metadata, spec, status } = await this.read();
      const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
      return status.observedGeneration === metadata.generation && counts.every(each => (each ?? 0) === spec.replicas);
    });
  }
}
