/** Checks the servers that replies are sent through, up to MAIL FROM. It sends no message. */
import { DialogueFailure, formatResponse } from '../../common/dialogue/failure.ts'
import { type Finding, failed, passed, remark } from '../../common/doctor/finding.ts'
import { errorMessage, isMailscoutError } from '../../common/errors.ts'
import type { Runtime } from '../../common/runtime.ts'
import { encodeBody } from '../../common/smtp/commands.ts'
import { SmtpDialogue, type TlsMode } from '../../common/smtp/dialogue.ts'
import {
  createResolver,
  type MailHost,
  resolveHost,
  resolveMailHosts,
  smtpPort,
} from '../../common/smtp/mx.ts'
import { atHosts } from '../../common/smtp/submit.ts'
import type { ResponderConfig } from '../config.ts'
import { findSendmail } from '../sendmail.ts'
import { heloName } from '../submit.ts'

type Config = Pick<ResponderConfig, 'submission' | 'dns' | 'envelopeFrom' | 'returnDomains'>
type Route = { name: string; port: number; tls: TlsMode; findHosts: () => Promise<MailHost[]> }

const reachMsMax = 10_000
const noMail = encodeBody(new Uint8Array())

export async function reachSubmission(config: Config, runtime: Runtime): Promise<Finding[]> {
  const { submission } = config
  if (submission.kind !== 'sendmail')
    return await Promise.all(routesOf(config, runtime).map((route) => greet(route, config, runtime)))
  const path = findSendmail(submission.paths)
  if (path !== undefined) return [passed(`Replies are sent through ${path}.`)]
  return [
    failed(
      `Replies cannot be sent: this user cannot run a program at ${submission.paths.join(' or ')}.`,
      'Set "sendmail" in responder.json to its path, or "submit" to a server.',
    ),
  ]
}

function routesOf({ submission, dns, returnDomains }: Config, runtime: Runtime): Route[] {
  const resolver = createResolver(dns)
  const through = ({ host, port, tls }: { host: string; port: number; tls: TlsMode }): Route => ({
    name: `${host}, port ${port}`,
    port,
    tls,
    findHosts: async () => [await resolveHost(host, resolver)],
  })
  switch (submission.kind) {
    case 'host':
      return [through(submission)]
    case 'routes':
      return [...submission.routes.values()].map((route) => through({ ...route, tls: 'opportunistic' }))
    case 'mx':
      return returnDomains.map((domain) => ({
        name: `the mail server of ${domain}`,
        port: smtpPort,
        tls: 'opportunistic',
        findHosts: () => resolveMailHosts(domain, resolver, runtime),
      }))
    case 'sendmail':
      return []
  }
}

async function greet(
  { name, port, tls, findHosts }: Route,
  { submission, envelopeFrom = '', returnDomains }: Config,
  runtime: Runtime,
): Promise<Finding> {
  const options = { port, tls, runtime, deadlineMs: reachMsMax, heloName: heloName() }
  const envelope = { from: envelopeFrom, to: `postmaster@${returnDomains[0]}` }
  try {
    const { text } = await atHosts(options, findHosts, async (turn) => {
      const dialogue = new SmtpDialogue({ ...options, ...turn })
      return await dialogue.talk.run(async () => {
        const { greeting, capabilities } = await dialogue.open()
        // Some relays reject the null sender, which shows only at this stage.
        await dialogue.mailFrom(envelope, noMail, capabilities)
        return { text: formatResponse(greeting) }
      })
    })
    return passed(
      `Replies can be sent through ${name}: it responds "${text}" and accepts mail from <${envelopeFrom}>.`,
    )
  } catch (error) {
    if (submission.kind === 'mx' && isMailscoutError(error, 'MAIL_HOST_NOT_FOUND'))
      return remark(
        `DNS has no record of ${name}. This may be harmless, as return addresses can be in its subdomains.`,
      )
    const found = `Replies cannot be sent through ${name}: ${errorMessage(error)}`
    return failed(found, adviceFor(error, envelopeFrom, submission.kind))
  }
}

function adviceFor(error: unknown, envelopeFrom: string, kind: Config['submission']['kind']): string {
  if (error instanceof DialogueFailure && error.stage === 'mail')
    return envelopeFrom === ''
      ? 'It rejects the null sender: set "envelope_from" in responder.json.'
      : 'Set "envelope_from" in responder.json to a sender that it accepts.'
  return kind === 'mx'
    ? 'If your network blocks port 25, set "submit" in responder.json to your own mail server.'
    : 'Check "submit" in responder.json against that server, and check for a firewall in between.'
}
