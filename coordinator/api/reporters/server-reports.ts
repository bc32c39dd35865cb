/** The one route that a reporter's token opens. It stands outside the guard of the API keys. */

import type { FastifyRequest } from 'fastify'
import { Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { ServerReport, serverReportBytesMax } from '../../../common/wire/server-report.ts'
import { serverReportsPath } from '../../contract/reporters/reporters.ts'
import { hostHeaderOf } from '../../core/fleet/address-change.ts'
import { takeReport } from '../../flow/reporters/take-server-report.ts'
import { hashKey } from '../../manage/access/api-keys.ts'
import { isReporterToken } from '../../manage/reporters/reporters.ts'
import { findReporterId } from '../../store/reporters/reporters.ts'
import type { ApiContext, ApiServer } from '../context.ts'
import { RateLimited } from '../problem.ts'
import { TokenBuckets } from '../rate-limit.ts'

/** The timer posts once a minute. The rest is for the installer, and for trying it by hand. */
export const reportRate = { burst: 20, perSecond: 1 / 5 }
/** A report with 1,000 tests has up to 17,000. */
export const valuesMax = 20_000

const unknownToken = () =>
  new MailscoutError('UNAUTHENTICATED', "This reporter's token is unknown or revoked: create a new reporter")

export function registerServerReports(app: ApiServer, context: ApiContext): void {
  const buckets = new TokenBuckets(reportRate)
  const senders = new WeakMap<FastifyRequest, string>()
  app.post(
    serverReportsPath,
    {
      bodyLimit: serverReportBytesMax,
      config: { valuesMax, takesReporterToken: true },
      schema: {
        tags: ['reporters'],
        operationId: 'createServerReport',
        summary: 'Post the report of a mail server',
        description: "Takes a reporter's token instead of an API key. Times are ages in seconds.",
        body: ServerReport,
        response: { 204: Type.Null() },
      },
      // Runs before the body is read.
      async onRequest(request) {
        const hash = hashKey(tokenOf(request))
        const allowed = buckets.take(hash, context.runtime.monotonicMs())
        if (!allowed.taken)
          throw new RateLimited('This reporter posts too often: once a minute is enough', allowed.retryAfterS)
        const id = await findReporterId(context.database.system, hash)
        if (id === undefined) throw unknownToken()
        senders.set(request, id)
      },
    },
    async (request, reply) => {
      const id = senders.get(request)
      if (id === undefined || !(await takeReport(context, id, request.body, hostHeaderOf(request))))
        throw unknownToken()
      return reply.code(204).send(null)
    },
  )
}

function tokenOf({ headers }: FastifyRequest): string {
  const token = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1]
  if (token === undefined)
    throw new MailscoutError(
      'UNAUTHENTICATED',
      `Send the reporter's token as "Authorization: Bearer <token>"`,
    )
  if (token.startsWith('msk_'))
    throw new MailscoutError('FORBIDDEN', "An API key cannot post reports: use a reporter's token")
  if (!isReporterToken(token)) throw unknownToken()
  return token
}
