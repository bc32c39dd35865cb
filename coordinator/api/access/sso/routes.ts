/**
 * Browser sign-in through the identity provider. Both routes are at the top level, like /session, because a
 * cookie applies to the directory of the URL that set it.
 */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { errorMessage } from '../../../../common/errors.ts'
import type { SignInError } from '../../../contract/access/api-keys.ts'
import { type ArrivedClaims, personOf } from '../../../core/access/claims.ts'
import { shownClaims, whyNoRole } from '../../../core/access/refused-sign-in.ts'
import { roleFor } from '../../../core/access/role-rules.ts'
import { admitPerson } from '../../../manage/access/people.ts'
import { audit, systemActor } from '../../../manage/actor.ts'
import type { SingleSignOn } from '../../../settings/single-sign-on.ts'
import type { ApiContext, ApiServer } from '../../context.ts'
import { RateLimited } from '../../problem.ts'
import { TokenBuckets } from '../../rate-limit.ts'
import { inTransaction, openSession } from '../open-session.ts'
import { readAttemptCookie, writeAttemptCookie } from '../session-cookie.ts'
import { createProvider } from './provider.ts'

const attemptS = 600
/** Per client, which may be a whole office. */
export const singleSignOnRate = { burst: 200, perSecond: 5 }
/** Anybody can get an account at a public provider, and the audit log is never pruned. */
const auditedRefusals = { burst: 30, perSecond: 1 / 3600 }
const pagePattern = /^#\/[\w/?=&%.+*-]{0,300}$/

export function registerSingleSignOn(app: ApiServer, context: ApiContext, settings: SingleSignOn): void {
  const { authenticator, keys, logger, runtime, setup } = context
  const provider = createProvider(settings, context.settings.network.proxies, runtime)
  const callers = new TokenBuckets(singleSignOnRate)
  const random = () => Buffer.from(runtime.randomBytes(32)).toString('base64url')
  const redirectUri = () => `${setup.publicUrl}/sso-callback`
  const keep = (reply: FastifyReply, value: string, lastsS: number) =>
    reply.header('set-cookie', writeAttemptCookie(keys.rootKid, setup.publicUrl, value, lastsS))
  const refuse = (reply: FastifyReply, error: SignInError, detail: object) => {
    logger.warn({ fault: error, client: reply.request.client.address, ...detail }, 'single sign-on failed')
    return reply.redirect(`${setup.publicUrl}/#sso=${error}`, 303)
  }
  const refusals = new TokenBuckets(auditedRefusals)
  const refusePerson = async (
    reply: FastifyReply,
    error: SignInError,
    arrived: ArrivedClaims,
    reasons: string[],
  ) => {
    const { name, address, groups } = personOf(arrived, settings.groupsClaim)
    const detail = { name, reasons, claims: shownClaims(arrived, settings.groupsClaim) }
    if (refusals.take('all', runtime.monotonicMs()).taken)
      await inTransaction(context, (tx) => audit(tx, systemActor, 'sign_in.refuse', { id: error }, detail))
    return refuse(reply, error, { ...detail, address, groups: groups.slice(0, 50) })
  }
  const options = {
    schema: { hide: true },
    exposeHeadRoute: false,
    async onRequest({ client }: FastifyRequest, reply: FastifyReply) {
      reply.header('cache-control', 'no-store')
      const allowed = callers.take(client.network, runtime.monotonicMs())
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
    const arrived = await provider.identify({ state, nonce, verifier }, answer).catch(reasonOf)
    if (typeof arrived === 'string') return refuse(reply, 'failed', { error: arrived })
    const person = personOf(arrived, settings.groupsClaim)
    const role = roleFor(settings.rules, person)
    if (role === undefined)
      return refusePerson(reply, 'no_role', arrived, whyNoRole(settings.rules, arrived, settings.groupsClaim))
    const { key: admitted } = await openSession(context, reply, false, (tx) => admitPerson(tx, person, role))
    if (admitted === null)
      return refusePerson(reply, 'no_customer', arrived, [`No single customer is named ${role.customer}.`])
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
