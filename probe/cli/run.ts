import { errorMessage } from '../../common/errors.ts'
import { dnsQueryMsMax } from '../../common/limits.ts'
import { checkTarget } from '../../common/smtp/address-policy.ts'
import { createResolver } from '../../common/smtp/mx.ts'
import { oneLine } from '../../common/typed.ts'
import { checkService } from '../checks/service.ts'
import { readCheckConfig } from '../config.ts'
import { type Arguments, parseArguments } from './arguments.ts'
import { type ServiceCheck, withSecondCertificate } from './both-certificates.ts'
import { withCa } from './ca-file.ts'
import { exitCodes } from './diagnose.ts'
import { formatJson, formatText } from './format.ts'
import { defaultSender, heloNameOf, loginFor, type Machine, ownPolicy } from './machine.ts'
import { type CheckOutput, reportDomain, reportService, withDeliverability } from './output.ts'
import { parseTarget } from './target.ts'
import { help, UsageError } from './usage.ts'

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
  const policy = ownPolicy()
  const sender = args.from ?? defaultSender(machine)
  const options = {
    runtime,
    resolver: createResolver(dnsServers, Math.min(dnsQueryMsMax, args.timeoutMs)),
    sender,
    heloName: heloNameOf(args, machine),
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
    const login = await loginFor(target, { variable: 'MAILSCOUT_CHECK_PASSWORD', password }, machine)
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
