/** Optimistic locking. An ETag is a hash of a resource's settings, so its status does not change it. */
import { hash } from 'node:crypto'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { TSchema } from 'typebox'
import { MailscoutError } from '../../common/errors.ts'
import { nodeOf, settable } from '../contract/expectation.ts'

/**
 * `settings` must hold no secret, because the hash would let a reader test guesses. Its fields must be in a
 * fixed order, such as that of the database.
 */
export const etagOf = (settings: unknown): string =>
  `"${hash('sha256', JSON.stringify(settings)).slice(0, 24)}"`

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
