/**
 * `mailscout serve`: an installation on one host. It is a coordinator in the usual DATA_DIR, with a probe in
 * a child process.
 */

import { systemRuntime } from '../common/runtime.ts'
import { terminalLogger } from '../common/terminal-log.ts'
import { startCoordinator } from '../coordinator/app.ts'
import { runProcess } from '../coordinator/commands/lifecycle.ts'
import { readCoordinatorConfig } from '../coordinator/config.ts'
import { outageInOneLine } from '../coordinator/process/outage-log.ts'
import { greeting, stepTexts } from './serve/greeting.ts'
import { createProbeHost } from './serve/probe-host.ts'

await runProcess({ isCommand: false }, async (prepare) => {
  const environment = { ...process.env, LOG_LEVEL: process.env.LOG_LEVEL?.trim() || 'warn' }
  const config = readCoordinatorConfig(environment)
  const probe = createProbeHost(config, environment)
  const options = await prepare(config, terminalLogger('', config.logLevel, outageInOneLine(systemRuntime)))
  options.write('Starting Mailscout …\n')
  const running = await startCoordinator({
    ...options,
    onStep: (step) => options.write(`  ${stepTexts[step]} …\n`),
    oneHost: { probe },
    isInteractive: process.stdout.isTTY === true,
  })
  if (config.https === null) options.write(greeting(config, running))
  else options.write(`  monitoring, and setting up HTTPS for ${config.https.name} …\n`)
  // Only the greeting waits for the certificate, because its link depends on it.
  void running.httpsOutcome?.then((status) =>
    options.write(greeting(config, running, { status, nowMs: systemRuntime.wallMs() })),
  )
  return running
})
