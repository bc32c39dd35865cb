/** `mailscout setup`: moves a trial into the service, gives that its name, and prints a sign-in link. */
import { spawnSync } from 'node:child_process'
import { terminalLogger } from '../common/terminal-log.ts'
import { runProcess } from '../coordinator/commands/lifecycle.ts'
import { readCoordinatorConfig } from '../coordinator/config.ts'
import { findTrials } from './setup/find-trials.ts'
import { refuseStrandingProbes } from './setup/new-name.ts'
import { readRequest } from './setup/request.ts'
import { requireService, saveSettings, stopService, untilReady } from './setup/service.ts'
import { takeOver } from './setup/take-over.ts'

const { settings, from } = readRequest(process.argv.slice(2))

await runProcess({ isCommand: true }, async (prepare) => {
  const service = requireService()
  // What can be refused is refused before anything stops.
  const config = readCoordinatorConfig({ ...service.settings, ...settings })
  const { trial, notes } = findTrials(from, config.dataDir)
  const options = await prepare(config, terminalLogger('', 'error'))
  await refuseStrandingProbes(options, service.settings.MAILSCOUT_HOST_NAME)
  saveSettings(settings)
  const startService = stopService()
  for (const note of [...notes, ...(await takeOver(options, trial))]) options.write(`\nNote: ${note}\n\n`)
  options.write('Starting the service …\n')
  await untilReady(options, startService)
  options.write('Mailscout now runs as the service "mailscout", also after a reboot.\n\n')
  const { status } = spawnSync('mailscout', ['sign-in'], {
    stdio: 'inherit',
    env: { ...process.env, DATA_DIR: config.dataDir },
  })
  if (status !== 0) process.exit(1)
  // Neither the authority nor this host can see that.
  if (config.https) options.write('If a link with HTTPS does not open, allow port 443 in your firewalls.\n')
  return undefined
})
