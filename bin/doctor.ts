/** `doctor probe [ADDRESS …]` and `doctor coordinator`, with its settings. Exits with 1 if a check fails. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { printFindings } from '../common/doctor/examine.ts'
import { type Finding, failed } from '../common/doctor/finding.ts'
import { plainMessage } from '../common/host/failure.ts'
import { systemRuntime } from '../common/runtime.ts'
import { examineCoordinator } from '../coordinator/commands/doctor.ts'
import { readProbePlan } from '../coordinator/commands/probe-plan.ts'
import { readCoordinatorConfig } from '../coordinator/config.ts'
import { readProbeConfig } from '../probe/config.ts'
import { examineProbe, untestedLogin } from '../probe/doctor/doctor.ts'
import { withCentralMail } from '../probe/mail/central.ts'
import { configOf, probeEnvironment } from './serve/probe-environment.ts'

const { MAILSCOUT_COORDINATORS, DATA_DIR = './data' } = process.env
const defaultPart = MAILSCOUT_COORDINATORS ? 'probe' : 'coordinator'
const isOneHost = !MAILSCOUT_COORDINATORS && existsSync(join(DATA_DIR, 'keys/coordinator.pem'))

async function examinePart([part = defaultPart, ...addresses]: string[]): Promise<Finding[]> {
  if (part === 'probe' && isOneHost) return await examineBuiltInProbe(addresses)
  if (part === 'probe') return await examineProbe(readProbeConfig(process.env), systemRuntime, addresses)
  if (part === 'coordinator')
    return await examineCoordinator(readCoordinatorConfig(process.env), systemRuntime)
  return [
    failed(`there is no part called ${part}`, 'Use: doctor probe, doctor coordinator or responder doctor.'),
  ]
}

async function examineBuiltInProbe(addresses: string[]): Promise<Finding[]> {
  const coordinator = readCoordinatorConfig(process.env)
  const plan = await readProbePlan(coordinator, systemRuntime).catch(plainMessage)
  if (typeof plan === 'string')
    return [failed(`the built-in probe's settings: ${plan}`, 'Start Mailscout, or run "mailscout doctor".')]
  const { mail, password, networks } = plan
  const ofHost = configOf({ environment: probeEnvironment(coordinator, process.env, networks), mail })
  if (ofHost.mailSource === 'host') return await examineProbe(ofHost, systemRuntime, addresses)
  // Unlike on other probes' hosts, the password is at hand here, so it is tested like one that the host sets.
  const parts = { runtime: systemRuntime, secretOf: async () => password ?? '' }
  const config = { ...withCentralMail(ofHost, mail, parts), mailSource: 'host' as const }
  // Only the running coordinator may ask for OAuth tokens, because it must save each new refresh token.
  const skipsLogin = mail.account?.uses_oauth
  if (skipsLogin) delete config.relay?.login
  return [...(await examineProbe(config, systemRuntime, addresses)), ...(skipsLogin ? [untestedLogin] : [])]
}

const findings = await examinePart(process.argv.slice(2)).catch((error: unknown) => [
  failed(plainMessage(error), "Correct the service's settings, and run this as root or with those settings."),
])
process.exit(printFindings(findings, (text) => process.stdout.write(text)))
