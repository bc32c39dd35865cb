/** The commands, grouped as in `mailscout --help`. */
import { declareCommands } from '../../../bin/commands.ts'
import { groups } from '../../../bin/help.ts'
import { blocks, code, table } from '../markdown.ts'

const guides: [link: string, commands: string[]][] = [
  ['[Try the demo](../start/demo.md)', ['demo', 'break', 'mend']],
  ['[Test once from a shell](../testing/one-off.md)', ['check', 'send-test']],
  ['[Read DMARC and TLS reports](../testing/deliverability.md#read-dmarc-and-tls-reports)', ['dmarc']],
  ['[Set up your first monitor](../start/first-monitor.md)', ['serve']],
  ['[Install Mailscout](../start/install.md#debian-package)', ['setup']],
  ['[If you cannot sign in](../operation/accounts.md#if-you-cannot-sign-in)', ['sign-in']],
  ['[Run Mailscout under systemd](../operation/services.md)', ['coordinator']],
  ['[Add, service and retire probes](../operation/probes.md)', ['probe']],
  ['[Install the responder](../testing/responder.md)', ['responder']],
  ['[Troubleshooting](../operation/troubleshooting.md)', ['doctor']],
  ['[Use Mailscout with Nagios, Icinga, Checkmk or Zabbix](../providers/other-monitors.md)', ['status']],
  ['[The dead-host alert](../operation/monitoring.md#the-dead-host-alert)', ['cancel-dead-host-alert']],
  ['[Plan maintenance](../alerts/maintenance.md)', ['maintenance']],
  ['[Keep the configuration in a YAML file](../providers/config-as-code.md)', ['export', 'apply']],
  ['[Back up and restore](../operation/backups.md)', ['backup', 'rotate-secrets']],
  ['[Move to your own PostgreSQL](../operation/sizing.md#move-to-your-own-postgresql)', ['move']],
  ['[Restore a backup](../operation/backups.md#restore-a-backup)', ['restore']],
  [
    '[Change the PostgreSQL version](../operation/upgrading.md#change-the-postgresql-version)',
    ['upgrade-database'],
  ],
  ['[Replace the root key](../operation/backups.md#replace-the-root-key)', ['replace-root-key']],
]

export function render(): string {
  const commands = declareCommands([])
  const gone = guides.flatMap(([, names]) => names).filter((name) => !(name in commands))
  if (gone.length > 0) throw new Error(`These have a guide, but are no commands: ${gone.join(', ')}`)
  const rowOf = (name: string) => {
    const { usage = '', summary = '' } = commands[name] ?? {}
    const [link] = guides.find(([, names]) => names.includes(name)) ?? []
    if (link === undefined) throw new Error(`The command ${name} has no guide`)
    return [code(`mailscout ${name} ${usage}`.trim()), summary, link]
  }
  return blocks(
    ...groups.flatMap(({ title, names }) => [
      `## ${title}`,
      table(['command', 'what it does', 'guide'], names.map(rowOf)),
    ]),
  )
}
