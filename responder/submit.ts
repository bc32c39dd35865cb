/** Sends a reply through the local sendmail, a configured host, fixed routes, or the return domain's MX. */
import { hostname } from 'node:os'
import { MailscoutError } from '../common/errors.ts'
import { domainOf } from '../common/mail/headers.ts'
import type { Runtime } from '../common/runtime.ts'
import { BrokenTls } from '../common/smtp/broken-tls.ts'
import type { HostPort, ResponderConfig } from './config.ts'
import { handToSendmail } from './sendmail.ts'

/** `from` is the envelope sender. Empty is the null sender, which never gets a bounce or auto-reply. */
export type Answer = { mail: string; from: string; to: string }
export type Submit = (answer: Answer, deadlineMs: number) => Promise<void>

/** The returned function resolves when sendmail or a server has accepted the reply, and throws otherwise. */
export function createSubmit(config: Pick<ResponderConfig, 'submission' | 'dns'>, runtime: Runtime): Submit {
  const { submission } = config
  if (submission.kind === 'sendmail') return (answer) => handToSendmail(submission.paths, answer)
  const brokenTls = new BrokenTls(runtime)
  return async (answer, deadlineMs) => {
    // Loaded on demand, because most pipes use sendmail and each message starts a new process.
    const { submitByMx, submitMail } = await import('../common/smtp/submit.ts')
    const { createResolver } = await import('../common/smtp/mx.ts')
    const common = {
      heloName: heloName(),
      envelope: { from: answer.from, to: answer.to },
      message: Buffer.from(answer.mail, 'latin1'),
      deadlineMs,
      runtime,
      resolver: createResolver(config.dns),
      brokenTls,
    }
    if (submission.kind === 'mx') return void (await submitByMx(common))
    const route =
      submission.kind === 'host'
        ? submission
        : { ...routeOf(submission.routes, answer.to), tls: 'opportunistic' as const }
    await submitMail({ ...common, host: route.host, port: route.port, tls: route.tls })
  }
}

function routeOf(routes: ReadonlyMap<string, HostPort>, to: string): HostPort {
  const labels = domainOf(to).split('.')
  for (let from = 0; from < labels.length; from++) {
    const route = routes.get(labels.slice(from).join('.'))
    if (route !== undefined) return route
  }
  throw new MailscoutError(
    'SUBMISSION_FAILED',
    `There is no route to ${domainOf(to)}: add it to submit.routes.`,
  )
}

export function heloName(): string {
  const name = hostname()
  return /^[A-Za-z0-9.-]{1,253}$/.test(name) ? name : 'localhost'
}
