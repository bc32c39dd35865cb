/**
 * The page behind the link in an alert. The link is the only credential. Opening it changes nothing, because
 * link scanners open it too. The buttons submit forms and redirect back to the page, so that a reload does
 * not resubmit.
 */

import type { FastifyReply, FastifyRequest } from 'fastify'
import { teamId } from '../../../core/access/team.ts'
import { hashToken, phonePath } from '../../../flow/notifications/phone-link.ts'
import type { Sql } from '../../../store/db/connection.ts'
import { withRetry } from '../../../store/db/retry.ts'
import { findMessageByLink, type SentMessage } from '../../../store/notifications/sent-messages.ts'
import { findFault } from '../../../store/warnings/reported-fault.ts'
import type { ApiContext, ApiServer } from '../../context.ts'
import { problemOf, RateLimited } from '../../problem.ts'
import { TokenBuckets } from '../../rate-limit.ts'
import { applyAnswer, readAnswer } from './answer.ts'
import { screenOfDrill } from './drill.ts'
import { screenOfFault } from './fault.ts'
import { withGroup } from './group.ts'
import { phoneHeaders, renderNotice, renderScreen } from './html.ts'
import { showLadders } from './ladder.ts'
import { readStory } from './story.ts'
import { confirmTest, showTest } from './test-link.ts'
import { screenOf } from './text.ts'

/** Large enough for the codes of all incidents in a group. */
const formBytesMax = 4096
export const callerRate = { burst: 30, perSecond: 0.5 }
/** A caller on a private network can name any address as its own, so two limits do not depend on that. */
export const linkRate = { burst: 60, perSecond: 1 }
export const missRate = { burst: 100, perSecond: 1 }

type Addressed = { Params: { token: string } }

export function registerPhonePages(root: ApiServer, context: ApiContext): void {
  const callers = new TokenBuckets(callerRate)
  const links = new TokenBuckets(linkRate)
  const misses = new TokenBuckets(missRate)
  const { database, runtime } = context
  const limit = (buckets: TokenBuckets, name: string): void => {
    const allowed = buckets.take(name, runtime.monotonicMs())
    if (!allowed.taken) throw new RateLimited('Too many requests', allowed.retryAfterS)
  }
  /** Misses count by connection, and never stop a valid link, because a proxy's callers share one. */
  const findLink = async ({ params, socket }: FastifyRequest<Addressed>) => {
    const tokenHash = hashToken(params.token)
    limit(links, tokenHash)
    const message = await findMessageByLink(database.system, tokenHash)
    return { message, noteMiss: () => limit(misses, socket.remoteAddress ?? '') }
  }
  root.register(
    async (app) => {
      app.addContentTypeParser(
        'application/x-www-form-urlencoded',
        { parseAs: 'string', bodyLimit: formBytesMax },
        (_, body, done) => done(null, new URLSearchParams(String(body))),
      )
      app.setErrorHandler(showError)
      app.addHook('onRequest', async (request, reply) => {
        reply.headers(phoneHeaders)
        limit(callers, request.client.network)
      })

      app.get<Addressed>('/:token', { schema: { hide: true } }, async (request, reply) => {
        const { message, noteMiss } = await findLink(request)
        const page = await (message ? showMessage(context, message) : showTest(context, request.params.token))
        if (page === null) noteMiss()
        return sendOr404(reply, page)
      })

      // Catches links that were truncated or had text appended in transit.
      app.get('/*', { schema: { hide: true } }, async (_, reply) => reply.code(404).send(unknownLink))

      app.post<Addressed>('/:token', { schema: { hide: true } }, async (request, reply) => {
        const { message, noteMiss } = await findLink(request)
        if (!isSameOrigin(request)) return reply.code(400).send(invalidAnswer)
        if (message !== undefined) {
          const answer = request.body instanceof URLSearchParams ? readAnswer(request.body) : null
          if (answer === null) return reply.code(400).send(invalidAnswer)
          await withRetry(runtime, () =>
            asRecipient(context, message, (sql) => applyAnswer({ ...context, sql }, message, answer)),
          )
        } else if (!(await confirmTest(context, request.params.token))) {
          noteMiss()
          return reply.code(404).send(unknownLink)
        }
        // Relative, because a proxy may add a path prefix.
        return reply.code(303).header('location', request.params.token).send()
      })
    },
    { prefix: phonePath },
  )
}

async function showMessage(context: ApiContext, message: SentMessage): Promise<string | null> {
  if (message.kind === 'fault') {
    const fault = await findFault(context.database.system, message.finding_id)
    return fault ? renderScreen(screenOfFault(fault, message.code ?? '')) : null
  }
  if (message.kind === 'drill') {
    const screen = await asRecipient(context, message, (sql) => screenOfDrill(sql, message))
    return screen && renderScreen(screen)
  }
  const story = await asRecipient(context, message, (sql) => readStory(sql, message))
  if (story === null) return null
  const screen = withGroup(screenOf(story), story)
  return renderScreen(screen, screen.has_ladder ? await showLadders(context, story) : [])
}

const sendOr404 = (reply: FastifyReply, page: string | null): FastifyReply =>
  page === null ? reply.code(404).send(unknownLink) : reply.send(page)

/** Runs `work` with the permissions of the link's recipient. Contacts see only their own customer's rows. */
async function asRecipient<T>(
  { database }: ApiContext,
  { is_operator, owner_id }: SentMessage,
  work: (sql: Sql) => Promise<T>,
): Promise<T> {
  return is_operator || owner_id === null || owner_id === teamId
    ? ((await database.system.begin(work)) as T)
    : database.asCustomer(owner_id, work)
}

/** Whether the form came from this page. Old browsers do not send the header, and are accepted. */
const isSameOrigin = ({ headers }: FastifyRequest): boolean =>
  ['same-origin', undefined].includes(headers['sec-fetch-site'] as string)

const unknownLink = renderNotice(
  'This link is not valid',
  'It may be incomplete or expired. Use the link in the latest alert, or call and quote its code.',
)
const invalidAnswer = renderNotice(
  'Nothing was changed',
  'Open the link in the message again and press one of the buttons.',
)

function showError(error: unknown, request: FastifyRequest, reply: FastifyReply): FastifyReply {
  const { status, code } = problemOf(error, request.id)
  if (status >= 500) request.log.error({ err: error, code }, 'the alert link page failed')
  if (error instanceof RateLimited) reply.header('retry-after', String(error.retryAfterS))
  const text =
    status === 429
      ? 'Wait a minute, then open the link again.'
      : 'Nothing was changed. Open the link again in a moment. Escalation continues until someone ' +
        'acknowledges the incident.'
  return reply.code(status).headers(phoneHeaders).send(renderNotice('That did not work', text))
}
