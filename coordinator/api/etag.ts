/** Optimistic locking. An ETag is a hash of a resource's settings, so its status does not change it. */
import { createHash } from 'node:crypto'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { TSchema } from 'typebox'
import { MailscoutError } from '../../common/errors.ts'
import { nodeOf, settable } from '../contract/expectation.ts'

/** The database returns the fields of a JSON value in another order than they were written. */
const withSortedFields = (_: string, value: unknown) =>
  typeof value !== 'object' || value === null || Array.isArray(value)
    ? value
    : Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))

/** `settings` must hold no secret, because the hash would let a reader test guesses. */
export const etagOf = (settings: unknown): string =>
  `"${createHash('sha256').update(JSON.stringify(settings, withSortedFields)).digest('hex').slice(0, 24)}"`

/** Adds the ETag of the fields that a request with the body `Change` can set. */
export const withEtag = <Shown extends object>(Change: TSchema, shown: Shown): Shown & { etag: string } => ({
  ...shown,
  etag: etagOf(settable(nodeOf(Change), shown)),
})

/**
 * `current` locks the resource and reads it. Without If-Match it is not called. A proxy that compresses
 * responses adds `W/` or a suffix to an ETag, so only the hash is compared.
 */
export async function requireMatch(
  { headers }: Pick<FastifyRequest, 'headers'>,
  current: () => Promise<{ etag: string }>,
): Promise<void> {
  const expected = headers['if-match']
  if (expected === undefined) return
  const { etag } = await current()
  if (expected.trim() === '*' || expected.includes(etag.slice(1, -1))) return
  throw new MailscoutError(
    'PRECONDITION_FAILED',
    'Somebody has changed this since you read it: read it again, and repeat your change with the new ETag',
  )
}

/** Lists and events have no header for each item, so the ETag is a field, and is copied to the header. */
export function handleEtags(app: FastifyInstance): void {
  // Programs that predate the field send back what they have read.
  app.addHook('preValidation', ({ routeOptions, body }, _, done) => {
    if (routeOptions.config.conditional && typeof body === 'object' && body !== null)
      Reflect.deleteProperty(body, 'etag')
    done()
  })
  app.addHook('preSerialization', (_, reply, payload: { etag?: unknown } | null, done) => {
    if (typeof payload?.etag === 'string') reply.header('etag', payload.etag)
    done(null, payload)
  })
}
