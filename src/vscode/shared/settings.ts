import * as vscode from 'vscode';
import type { ConnectionConfiguration } from '#core/connections/connectionConfiguration';
import { settings } from '#manifest/ids';

/**
 * Reads the settings. Numbers are limited to their range, and values of a wrong type are replaced with the defaults of
 * package.json.
 */

const defaultDelimiter = '/';
const maxDelimiterLength = 16;

/** Returns the delimiter that divides the keys of a connection into levels; empty for a flat list. */
export function delimiterOf(configuration: ConnectionConfiguration): string {
  const delimiter = configuration.delimiter ?? value(settings.delimiter);
  return typeof delimiter === 'string' && delimiter.length <= maxDelimiterLength ? delimiter : defaultDelimiter;
}

/** Number of tree items that a level loads at once. */
export function pageSize(): number {
  return wholeNumber(value(settings.pageSize), { least: 10, max: 5000, fallback: 500 });
}

/** Returns true if the tree items of objects show more than their names. */
export function showsRowDetails(): boolean {
  return value(settings.rowDetails) !== false;
}

/** Returns true if the tree shows the objects of Kubernetes by namespace. */
export function groupsByNamespace(): boolean {
  return value(settings.byNamespace) === true;
}

/** Returns true if documents show who changed them without being asked. */
export function showsBlame(): boolean {
  return value(settings.blame) !== false;
}

export function callTimeoutSeconds(): number {
  return wholeNumber(value(settings.callTimeoutSeconds), { least: 1, max: 300, fallback: 10 });
}

/** Seconds between two updates of an open dashboard. */
export function dashboardIntervalSeconds(): number {
  return wholeNumber(value(settings.dashboardIntervalSeconds), { least: 1, max: 60, fallback: 2 });
}

/** Minutes between two health checks of every connected cluster; 0 disables them. */
export function healthIntervalMinutes(): number {
  return wholeNumber(value(settings.healthIntervalMinutes), { least: 0, max: 24 * 60, fallback: 0 });
}

/** Returns the thresholds for health checks as the user wrote them, unchecked. */
export function healthThresholds(): unknown {
  return value(settings.healthThresholds);
}

/** Maximum number of events that a watch keeps. */
export function watchEvents(): number {
  return wholeNumber(value(settings.watchEvents), { least: 100, max: 100_000, fallback: 10_000 });
}

function value(name: string): unknown {
  return vscode.workspace.getConfiguration(settings.section).get<unknown>(name);
}

function wholeNumber(
  given: unknown,
  { least, max, fallback }: { readonly least: number; readonly max: number; readonly fallback: number },
): number {
  if (typeof given !== 'number' || !Number.isFinite(given)) {
    return fallback;
  }
  return Math.min(max, Math.max(least, Math.round(given)));
}

/** Calls a listener when one of these settings of the extension changes. */
export function onDidChangeSettings(names: readonly string[], listener: () => void): vscode.Disposable {
  return vscode.workspace.onDidChangeConfiguration(event => {
    if (names.some(name => event.affectsConfiguration(`${settings.section}.${name}`))) {
      listener();
    }
  });
}
