/** Whether a report says that the forward reached no server, so that none has refused it. Pure. */
import { anyOf } from '../../common/patterns.ts'
import type { ResultDetail } from '../../common/wire/results.ts'
import { quotesResponse, type Refuser } from './refuser.ts'

/** Exchange writes its own DNS and connection errors like responses. */
const noConnection = /^4\.4\.1 |\b[45]\.4\.31[0-8]\b|\b400 4\.4\.7\b/

/** RFC 3463. A receiver responds with these too, about its own look-ups. */
const routingStatus = /^[45]\.4\.[346]$/

const waitingStatus = /^4\.[04]\./

/** Exim and Gmail give no useful status. */
const ownWording = anyOf(
  'retry timeout exceeded|have been failing for a long time|unrouteable address',
  'remote domains not supported|did not accept our requests to connect',
  'connection (timed out|refused)|no route to host|network is unreachable|name service error',
)

/** If the mailbox is down, its control message is lost too, which excuses the customer. */
export function hasNoRoute({ dsn_status = '', dsn_words = '' }: ResultDetail, refuser: Refuser): boolean {
  if (noConnection.test(`${dsn_status} ${dsn_words}`)) return true
  if (quotesResponse(dsn_words)) return refuser !== 'mailbox' && routingStatus.test(dsn_status)
  return routingStatus.test(dsn_status) || waitingStatus.test(dsn_status) || ownWording.test(dsn_words)
}
