import { hasEtcdSettings } from '../../../operations/etcdFlags';
import type { SettingsSource } from './settingsSource';
import { readEnvironment, readUnit } from './systemdSources';
import { readYamlSource } from './yamlSources';

/**
 * Returns undefined unless the whole text is one file of settings. In a paste or a template, a line that etcd would
 * refuse need not be in the real file.
 */
export function readSource(file: string, text: string): SettingsSource | undefined {
  if (!hasEtcdSettings(text) && !/^ExecStart=\S*etcd\b|--config-file/m.test(text)) {
    return undefined;
  }
  return readUnit(file, text) ?? readEnvironment(file, text) ?? readYamlSource(file, text);
}
