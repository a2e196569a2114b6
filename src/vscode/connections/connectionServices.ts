import type { ConnectionServices } from '../shared/connections/createConnections';
import type { Services } from '../shared/services';

/** The services of this feature. It is the only one that changes the configuration of connections. */
export type ConnectionFeatureServices = Services & Omit<ConnectionServices, 'dispose'>;
