/** The commands, grouped as in `mailscout --help`. */
import { declareCommands } from '../../../bin/commands.ts'
import { groups } from '../../../bin/help.ts'
import { blocks, code, table } from '../markdown.ts'

const guides: [link: string, commands: string[]][] = [
  ['[Demo](../start/demo.md)', ['demo', 'break', 'mend']],
  ['[One-off tests](../testing/one-off.md)', ['check', 'send-test']],
  ['[DMARC and TLS reports](../testing/deliverability.md#read-dmarc-and-tls-reports)', ['dmarc']],
  ['[First monitor](../start/first-monitor.md)', ['serve']],
  ['[If you cannot sign in](../operation/accounts.md#if-you-cannot-sign-in)', ['sign-in']],
  ['[Services](../operation/services.md)', ['coordinator']],
  ['[Probes](../operation/probes.md)', ['probe']],
  ['[Responder](../testing/responder.md)', ['responder']],
  ['[Troubleshooting](../operation/troubleshooting.md)', ['doctor']],
  ['[Other monitoring systems](../providers/other-monitors.md)', ['status']],
  ['[Maintenance](../alerts/maintenance.md)', ['maintenance']],
  ['[Configuration as code](../providers/config-as-code.md)', ['export', 'apply']],
  ['[Backups](../operation/backups.md)', ['backup', 'rotate-secrets']],
  ['[Sizing](../operation/sizing.md)', ['move']],
  ['[Restore a backup](../operation/backups.md#restore-a-backup)', ['restore']],
  ['[Upgrading](../operation/upgrading.md)', ['upgrade-database']],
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
