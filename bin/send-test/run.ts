/** `mailscout send-test`, from its arguments to its output and exit status. */
import { errorMessage } from '../../common/errors.ts'
import { dnsQueryMsMax } from '../../common/limits.ts'
import { isMailAddress } from '../../common/mail/headers.ts'
import { checkTarget } from '../../common/smtp/address-policy.ts'
import { createResolver } from '../../common/smtp/mx.ts'
import { oneLine } from '../../common/typed.ts'
import { exitCodes } from '../../probe/cli/diagnose.ts'
import { formatJson } from '../../probe/cli/format.ts'
import { defaultSender, heloNameOf, loginFor, type Machine, ownPolicy } from '../../probe/cli/machine.ts'
import { help, parseSendTestArguments, type SendTestArguments } from '../../probe/cli/send-test/arguments.ts'
import { authenticationOf } from '../../probe/cli/send-test/authentication.ts'
import { deliver } from '../../probe/cli/send-test/deliver.ts'
import { type CheckConfig, readCheckConfig } from '../../probe/config.ts'
import { monitorOf, type Report, reportArrival, reportFailure } from './report.ts'
import { progressText, reportText } from './text.ts'

/** `show` prints at once. Never rejects: a crash would exit with 1, which Nagios reads as WARNING. */
export async function runSendTest(
  argv: readonly string[],
  machine: Machine,
  show: (text: string) => void,
): Promise<{ output: string; exitCode: number }> {
  if (argv.some((word) => ['--help', '-h', 'help'].includes(word))) return { output: help, exitCode: 0 }
  const isJson = argv.includes('--json')
  const finish = (report: Report, args?: SendTestArguments) => ({
    output: isJson ? formatJson(report) : reportText(report, args, machine.columns),
    exitCode: exitCodes[report.status],
  })
  try {
    const args = parseSendTestArguments(argv)
    return finish(
      await sendTest(args, machine, isJson || machine.columns === undefined ? () => {} : show),
      args,
    )
  } catch (error) {
    return finish({ status: 'UNKNOWN', summary: oneLine(errorMessage(error)) })
  }
}

async function sendTest(
  args: SendTestArguments,
  machine: Machine,
  show: (text: string) => void,
): Promise<Report> {
  const { runtime } = machine
  const { via, timeoutMs } = args
  const config = readCheckConfig(machine.environment)
  const { dnsServers } = config
  const policy = ownPolicy()
  const sender = args.from ?? (isMailAddress(via?.user) ? via.user : defaultSender(machine))
  const delivery = await deliver(args, {
    runtime,
    sender,
    heloName: heloNameOf(args, machine),
    logins: await loginsFor(args, config, machine),
    resolver: createResolver(dnsServers, Math.min(dnsQueryMsMax, timeoutMs)),
    admit: (address, port) => checkTarget(address, port, policy),
    signal: new AbortController().signal,
    onPhase: (phase, soFar) => show(progressText(args, sender, phase, soFar)),
  })
  const { arrival } = delivery
  if (arrival === undefined) {
    // Loaded here, so that a test that passes ends sooner.
    const { diagnoseFailure } = await import('./diagnose.ts')
    return reportFailure(args, delivery, diagnoseFailure(delivery, monitorOf(args), timeoutMs))
  }
  const verifying = {
    runtime,
    dnsServers,
    policy,
    sender,
    isOwnMail: via !== undefined && sender !== defaultSender(machine),
  }
  return reportArrival(args, { ...delivery, arrival }, await authenticationOf(arrival.raw, verifying))
}

/** The password of the mailbox goes to another server only for the same user. */
async function loginsFor({ mailbox, via }: SendTestArguments, config: CheckConfig, machine: Machine) {
  const ofMailbox = await loginFor(
    mailbox,
    { variable: 'MAILSCOUT_CHECK_PASSWORD', password: config.password },
    machine,
  )
  if (ofMailbox === undefined) throw new TypeError('A mailbox has a user')
  const shared = via?.user === mailbox.user && 'password' in ofMailbox ? ofMailbox.password : undefined
  const configured = { variable: 'MAILSCOUT_SEND_PASSWORD', password: config.sendPassword ?? shared }
  return { mailbox: ofMailbox, via: via && (await loginFor(via, configured, machine)) }
}
