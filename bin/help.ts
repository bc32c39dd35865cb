/** What `mailscout --help` and `mailscout COMMAND --help` print. */
import { version } from '../coordinator/helpers/version.ts'
import { type Command, manual } from './commands.ts'
import { defaultDataDir } from './services/settings.ts'

/** Every command is in one of them. */
export const groups = [
  { title: 'Try it', names: ['demo', 'break', 'mend'], example: 'demo' },
  {
    title: 'Test once, with nothing to set up',
    names: ['check', 'send-test', 'dmarc'],
    example: 'check example.com',
  },
  {
    title: 'Run it',
    names: ['serve', 'setup', 'sign-in', 'coordinator', 'probe', 'responder', 'doctor'],
    example: 'serve',
  },
  {
    title: 'Work with a running installation',
    names: ['status', 'maintenance', 'export', 'apply'],
    example: 'apply monitors.yaml --dry-run',
  },
  {
    title: 'Look after its data and keys',
    names: [
      'backup',
      'restore',
      'move',
      'upgrade-database',
      'rotate-secrets',
      'replace-root-key',
      'cancel-dead-host-alert',
    ],
    example: 'backup /backups/nightly',
  },
]

export function overviewOf(commands: Record<string, Command>): string {
  const lineOf = (name: string) =>
    `  ${`${name} ${commands[name]?.usage ?? ''}`.padEnd(28)}${commands[name]?.summary}`
  const sections = groups.map(({ title, names, example }) =>
    [`${title}:`, ...names.map(lineOf), `  Example: mailscout ${example}`].join('\n'),
  )
  return `mailscout ${version}: monitors e-mail and alerts you when it stops working

${sections.join('\n\n')}

mailscout COMMAND --help says more about one. Documentation: ${manual('README.md')}`
}

export function helpOf(name: string, command: Command): string {
  return `${`mailscout ${name} ${command.usage ?? ''}`.trim()}: ${command.summary}

Settings (environment variables${command.units ? '; run by root, it adds those of the service' : ''}):

  DATA_DIR                   ${defaultDataDir(command.data?.[0] ?? '') ?? 'required'}
${command.help ?? ''}

All settings: ${manual('docs/reference/settings.md')}`
}
