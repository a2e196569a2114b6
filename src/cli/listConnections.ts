import { agentsMayUse } from '../agents/agentAccess';
import type { ConnectionConfiguration } from '../report/connectionConfiguration';
import { textOfReport } from '../report/writers/reportText';
import type { Session } from './session';
import { settingsOf } from './sourceOptions';

export async function listConnections({ options, terminal }: Session): Promise<void> {
  const { connections, path, agentAccess } = await settingsOf(options);
  const notesOf = (each: ConnectionConfiguration) =>
    [
      each.production && 'production',
      each.readOnly && 'read-only',
      !agentsMayUse(each, agentAccess) && 'not for agents',
      each.username && 'asks for the password that VS Code stores',
    ].filter(Boolean);
  const rows = connections.map(each => [
    [each.id],
    [each.name],
    [each.endpoints.join(',')],
    [notesOf(each).join(', ')],
  ]);
  const sentence =
    path === undefined ? 'No settings with connections were found. Name the file with --settings.' : path;
  const table = { head: [['ID'], ['Name'], ['Endpoints'], ['Notes']], rows };
  await terminal.print(
    textOfReport(
      {
        title: 'Settings of VS Code',
        facts: [],
        verdict: { level: 'information', sentence, detail: '' },
        sections: rows.length > 0 ? [{ title: 'Connections', table }] : [],
        actions: [],
      },
      terminal.text,
    ),
  );
}
