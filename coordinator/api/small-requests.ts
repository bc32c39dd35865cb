/** Says whose data decides whether a request to a heavy route is small. It has not been validated yet. */
import type { FastifyRequest } from 'fastify'
import { isUuid } from '../../common/mail/token.ts'
import type { SmallIf } from '../flow/heavy-work.ts'
import type { Whose } from '../store/db/listing.ts'
import type { RowsMax } from '../store/operations/size.ts'

export type SmallRequestIf = (request: FastifyRequest) => SmallIf | undefined

/** A customer's key reads its own data. An operator's reads that of the customer `named`, or else all. */
export const whoseData = ({ identity }: FastifyRequest, named: unknown): Whose =>
  identity.customer_id ?? (isUuid(named) ? named : null)

/** For a list with the filter `customer_id`. */
export const listsAtMost =
  (rowsMax: RowsMax): SmallRequestIf =>
  (request) => ({
    whose: whoseData(request, (request.query as { customer_id?: unknown }).customer_id),
    rowsMax,
  })
