/** `mailscout check`, from its arguments to its output and exit status. */
import type { Environment } from '../../common/config.ts'
import type { Credentials } from '../../common/dialogue/credentials.ts'
import { errorMessage } from '../../common/errors.ts'
import { dnsQueryMsMax } from '../../common/limits.ts'
import { printable } from '../../common/printable.ts'
import type { Runtime } from '../../common/runtime.ts'
import { checkTarget, createAddressPolicy } from '../../common/smtp/address-policy.ts'
import { createResolver, isHostName } from '../../common/smtp/mx.ts'
import { oneLine } from '../../common/typed.ts'
import { checkService } from '../checks/service.ts'
import { readCheckConfig } from '../config.ts'
import { type Arguments, parseArguments } from './arguments.ts'
import { type ServiceCheck, withSecondCertificate } from './both-certificates.ts'
import { withCa } from './ca-file.ts'
import type { Status } from './diagnose.ts'
import { formatJson, formatText } from './format.ts'
import { type CheckOutput, reportDomain, reportService, withDeliverability } from './output.ts'
import { parseTarget, type ServiceTarget, urlOf } from './target.ts'
import { help, UsageError } from './usage.ts'

export type Machine = {
  runtime: Runtime
  environment: Environment
  hostname: string
  /** Set if the output goes to a terminal. */
  columns?: number
  promptPassword: (question: string) => Promise<string | undefined>
}

const exitCodes: Record<Status, number> = { OK: 0, WARNING: 1, CRITICAL: 2, UNKNOWN: 3 }

/** Never rejects: a crash would exit with 1, which Nagios reads as WARNING. */
export async function runCheck(
  argv: readonly string[],
  machine: Machine,
): Promise<{ output: string; exitCode: number }> {
  if (argv.some((word) => ['--help', '-h', 'help'].includes(word))) return { output: help, exitCode: 0 }
  const finish = (report: CheckOutput, args?: Arguments) => ({
    output: argv.includes('--json') ? formatJson(report) : formatText(report, args, machine.columns),
    exitCode: exitCodes[report.status],
  })
  try {
    const args = parseArguments(argv)
    return finish(await check(args, machine), args)
  } catch (error) {
    return finish({ status: 'UNKNOWN', summary: oneLine(errorMessage(error)), services: [], notes: [] })
  }
}

async function check(args: Arguments, machine: Machine): Promise<CheckOutput> {
  const { runtime } = machine
  const target = parseTarget(args.target)
  const { dnsServers, proxies, password } = readCheckConfig(machine.environment)
  const hostname = machine.hostname.toLowerCase()
  // The user could reach any address and port from here anyway. Metadata services stay forbidden.
  const policy = createAddressPolicy(['0.0.0.0/0', '::/0'])
  const options = {
    runtime,
    resolver: createResolver(dnsServers, Math.min(dnsQueryMsMax, args.timeoutMs)),
    sender: args.from ?? `mailscout@${isHostName(hostname) ? hostname : 'localhost'}`,
    deadlineMs: args.timeoutMs,
    signal: new AbortController().signal,
  }
  const admit = (address: string, port: number) => checkTarget(address, port, policy)
  const extend = (first: ServiceCheck) =>
    args.oneCertificate ? first : withSecondCertificate(first, { ...options, admit })
  const context = { slowMs: args.slowMs, nowMs: runtime.wallMs() }
  if ('service' in target) {
    if (args.domain?.servicesOnly === false)
      throw new UsageError('--dkim, --ip and --blocklist need a domain as the target, not a service.')
    const service = withCa(target.service)
    const login = await loginFor(target, password, machine)
    const result = await extend((one) => checkService(one, { ...options, admit, login }))(service)
    return reportService(target.service, result, context)
  }
  // Loaded here, so that the check of one service starts sooner.
  const { examineDomain } = await import('./domain.ts')
  const network = { ...options, policy, proxies, dnsServers }
  const [found, checked] = await examineDomain(target.subject, args.domain, network, extend)
  const notes = [...found.notes, ...proxies.warnings]
  const report = reportDomain(oneLine(args.target), { ...found, notes }, context)
  return checked === undefined ? report : withDeliverability(report, checked)
}

async function loginFor(
  { service, user }: ServiceTarget,
  configured: string | undefined,
  { promptPassword }: Machine,
): Promise<Credentials | undefined> {
  if (user === undefined) return undefined
  const password =
    configured ?? (await promptPassword(printable(`Password for ${user} at ${urlOf(service)}: `)))
  if (!password) throw new UsageError('No password. Set MAILSCOUT_CHECK_PASSWORD, or enter it in a terminal.')
  // A line break would inject another command.
  if (/\p{Cc}/u.test(password)) throw new UsageError('The password contains a control character.')
  return { user, password }
}
