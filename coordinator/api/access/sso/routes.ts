/**
 * Browser sign-in through the identity provider. Both routes are at the top level, like /session, because a
 * cookie applies to the directory of the URL that set it.
 */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { errorMessage } from '../../../../common/errors.ts'
import type { SignInError } from '../../../contract/access/api-keys.ts'
import { roleFor } from '../../../core/access/role-rules.ts'
import { admitPerson } from '../../../manage/access/people.ts'
import type { SingleSignOn } from '../../../settings/single-sign-on.ts'
import type { ApiContext, ApiServer } from '../../context.ts'
import { RateLimited } from '../../problem.ts'
import { TokenBuckets } from '../../rate-limit.ts'
import { openSession } from '../open-session.ts'
import { readAttemptCookie, writeAttemptCookie } from '../session-cookie.ts'
import { createProvider } from './provider.ts'

const attemptS = 600
/** Per IP address, so all users behind a proxy share this limit. */
const rate = { burst: 200, perSecond: 5 }
const pagePattern = /^#\/[\w/?=&%.+*-]{0,300}$/

export function registerSingleSignOn(app: ApiServer, context: ApiContext, settings: SingleSignOn): void {
  const { authenticator, keys, logger, runtime, setup } = context
  const provider = createProvider(settings, context.settings.network.proxies, runtime)
  const callers = new TokenBuckets(rate)
  const random = () => Buffer.from(runtime.randomBytes(32)).toString('base64url')
  const redirectUri = () => `${setup.publicUrl}/sso-callback`
  const keep = (reply: FastifyReply, value: string, lastsS: number) =>
    reply.header('set-cookie', writeAttemptCookie(keys.rootKid, setup.publicUrl, value, lastsS))
  const refuse = (reply: FastifyReply, error: SignInError, detail: object) => {
    logger.warn({ fault: error, ...detail }, 'single sign-on failed')
    return reply.redirect(`${setup.publicUrl}/#sso=${error}`, 303)
  }
  const options = {
    schema: { hide: true },
    exposeHeadRoute: false,
    async onRequest({ ip }: FastifyRequest, reply: FastifyReply) {
      reply.header('cache-control', 'no-store')
      const allowed = callers.take(ip, runtime.monotonicMs())
      if (!allowed.taken) throw new RateLimited('Too many sign-ins', allowed.retryAfterS)
    },
  }

  app.get<{ Querystring: { page?: unknown } }>('/sso', options, async ({ query }, reply) => {
    const attempt = { state: random(), nonce: random(), verifier: random() }
    let url: URL
    try {
      url = await provider.signInUrl(attempt, redirectUri())
    } catch (error) {
      return refuse(reply, 'unreachable', { error: reasonOf(error) })
    }
    const page = Buffer.from(String(query.page ?? '').slice(0, 400)).toString('base64url')
    keep(reply, [attempt.state, attempt.nonce, attempt.verifier, page].join('.'), attemptS)
    return reply.redirect(url.href, 303)
  })

  app.get('/sso-callback', options, async (request, reply) => {
    const [state, nonce, verifier, page = ''] = readAttemptCookie(keys.rootKid, request.headers).split('.')
    keep(reply, '', 0)
    if (!state || !nonce || !verifier) return refuse(reply, 'expired', {})
    const answer = new URL(redirectUri())
    answer.search = new URL(request.url, answer).search
    const person = await provider.identify({ state, nonce, verifier }, answer).catch(reasonOf)
    if (typeof person === 'string') return refuse(reply, 'failed', { error: person })
    const role = roleFor(settings.rules, person)
    const { name, address, groups } = person
    if (role === undefined) return refuse(reply, 'no_role', { name, address, groups: groups.slice(0, 50) })
    const { key: admitted } = await openSession(context, reply, false, (tx) => admitPerson(tx, person, role))
    if (admitted === null) return refuse(reply, 'no_customer', { name, customer: role.customer })
    for (const id of admitted.revoked) authenticator.forget(id)
    const asked = Buffer.from(page, 'base64url').toString()
    return reply.redirect(`${setup.publicUrl}/${pagePattern.test(asked) ? asked : '#/'}`, 303)
  })
}

/** The library's own message is general. The cause and the provider's error code say what was wrong. */
function reasonOf(error: unknown): string {
  const { cause, error: code, error_description } = error as Record<string, unknown>
  const parts = [errorMessage(error), cause instanceof Error && cause.message, code, error_description]
  return parts
    .filter((part) => typeof part === 'string')
    .join(': ')
    .slice(0, 500)
}
