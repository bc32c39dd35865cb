import { type Static, Type } from 'typebox'
import { MailscoutError } from '../../../common/errors.ts'
import { envelopeSenderError } from '../../../common/mail/envelope-sender.ts'
import { isMailAddress } from '../../../common/mail/headers.ts'
import { isOfKind } from '../../../common/wire/assignment.ts'
import { EnvelopeFrom, EveryDomain, Guide, Platform, System } from '../../contract/monitors/responder.ts'
import { ById, field, query } from '../../contract/schemas.ts'
import { everyDomainOf } from '../../core/monitors/every-domain.ts'
import { receivesAtGoogle } from '../../core/monitors/quotas/probe-quota.ts'
import { domainsToPin } from '../../core/operations/readiness/return-domains.ts'
import { type Reader, remedyFor } from '../../core/text/remedies.ts'
import { fieldError } from '../../manage/errors.ts'
import { knownMonitor } from '../../manage/monitors/monitors.ts'
import { listProbeAccounts, returnDomains } from '../../store/fleet/probes.ts'
import { readNeighbors } from '../../store/monitors/monitors.ts'
import { type ApiContext, type ApiServer, read } from '../context.ts'
import { readGuideChecksums } from './responder-files.ts'
import { responderGuide } from './responder-guide.ts'
import type { ResponderConfig } from './responder-guides/guide.ts'
import { testTokenOf } from './responder-tests.ts'

const GuideQuery = query({
  system: Type.Optional(field(System, 'The server type. Default: `postfix`')),
  platform: Type.Optional(Platform),
  envelope_from: Type.Optional(EnvelopeFrom),
  every_domain: Type.Optional(EveryDomain),
})

export function registerResponder(app: ApiServer, context: ApiContext): void {
  app.get(
    '/monitors/:id/responder',
    {
      config: { needs: 'read' },
      schema: {
        tags: ['monitors'],
        operationId: 'getResponderGuide',
        summary: 'Show how to install the responder',
        params: ById,
        querystring: GuideQuery,
        response: { 200: Guide },
      },
    },
    async (request) => {
      const whose = request.identity.customer_id
      const monitor = await read(context, whose, (sql) => knownMonitor(sql, whose, request.params.id))
      if (!isOfKind(monitor, 'roundtrip'))
        throw new MailscoutError('CONFLICT', `A monitor of kind ${monitor.kind} needs no responder`)
      const guideOf = await prepareGuides(context)
      if (guideOf === undefined) throw new MailscoutError('CONFLICT', noReturnDomains(request.identity))
      const { address } = monitor.target
      const neighborsOf = await read(context, whose, (sql) =>
        readNeighbors(sql, monitor.customer_id, [address]),
      )
      const hasReplacedKey = monitor.decision_reason === 'root_key_replaced'
      const testToken = request.identity.scope === 'read' ? undefined : testTokenOf(context, monitor.id)
      return guideOf(
        { address, addresses: neighborsOf(address), period_s: monitor.period_s, hasReplacedKey, testToken },
        request.query,
      )
    },
  )
}

export const noReturnDomains = (reader: Reader): string =>
  'No probe has enrolled yet, so the domains for replies are unknown: ' +
  remedyFor(reader, 'add_return_domain')

/** Without `addresses`, the responder would also reply to an intercepted test message for another address. */
type Subject = {
  address: string
  addresses: string[]
  period_s: number
  hasReplacedKey?: boolean
  testToken: string | undefined
}

/** Loads what the guides of all monitors share. Undefined while the domains for replies are unknown. */
export async function prepareGuides(context: ApiContext) {
  const { system: unlimited } = context.database
  const return_domains = domainsToPin(context.setup.returnDomains, await returnDomains(unlimited))
  if (return_domains.length === 0) return undefined
  const shared = {
    repliesToGoogle: (await listProbeAccounts(unlimited)).some(receivesAtGoogle),
    publicUrl: context.setup.publicUrl,
    checksums: await readGuideChecksums(context.responderPath),
  }
  return (subject: Subject, asked: Static<typeof GuideQuery>) => {
    const { address, addresses, period_s: periodS, hasReplacedKey = false, testToken } = subject
    const { system = 'postfix', platform = 'linux', envelope_from, every_domain } = asked
    const config = {
      root_keys: [context.keys.rootX],
      return_domains,
      addresses,
      ...(envelope_from && { envelope_from }),
    }
    checkEnvelopeSender(config)
    const localPart = every_domain ? localPartFor(system, address) : undefined
    return responderGuide(system, {
      ...shared,
      address,
      config,
      localPart,
      hasReplacedKey,
      periodS,
      platform,
      testToken,
    })
  }
}

function localPartFor(system: string, address: string): string {
  const found = everyDomainOf(system, address)
  if ('error' in found) throw fieldError('every_domain', found.error)
  return found.localPart
}

/** A responder with such a sender would reject its configuration, and reply to nothing. */
function checkEnvelopeSender({ envelope_from, addresses, return_domains }: ResponderConfig): void {
  if (envelope_from === undefined) return
  const settings = {
    addresses: addresses.map((one) => one.toLowerCase()),
    from: undefined,
    returnDomains: return_domains,
  }
  const error = isMailAddress(envelope_from)
    ? envelopeSenderError(envelope_from, settings)
    : 'must be a mail address'
  if (error !== undefined) throw fieldError('envelope_from', error)
}
