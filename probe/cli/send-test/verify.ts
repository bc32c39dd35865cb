/** The probe's message checks, for a message that `send-test` has found in a mailbox. */
import { createDnsClient } from '../../../common/dns/client.ts'
import { mailauthResolver } from '../../../common/dns/mailauth-resolver.ts'
import { readMessage } from '../../../common/mail/message.ts'
import type { Runtime } from '../../../common/runtime.ts'
import type { AddressPolicy } from '../../../common/smtp/address-policy.ts'
import { checkDkim } from '../../deliverability/message/dkim.ts'
import { checkDmarc } from '../../deliverability/message/dmarc.ts'
import type { Origin } from '../../deliverability/message/origin.ts'
import { checkSpf } from '../../deliverability/message/spf.ts'
import { readProviderHeaders } from '../../deliverability/provider-headers.ts'

export type Verifying = {
  runtime: Runtime
  dnsServers: readonly string[]
  policy: AddressPolicy
  sender: string
}

/** What is unanswered by then is `unknown`. */
const verifyMsMax = 3000
const lookupsMax = 160

export async function verify(raw: Buffer, { runtime, dnsServers, policy, sender }: Verifying) {
  const deadline = new AbortController()
  const cancel = runtime.setTimer(verifyMsMax, () => deadline.abort())
  const resolver = mailauthResolver(
    createDnsClient({ runtime, servers: dnsServers, lookupsMax, signal: deadline.signal }),
  )
  const record = readProviderHeaders(readMessage(raw), policy)
  const { address, helo = null } = record?.entry ?? {}
  const origin: Origin = {
    client:
      address === undefined
        ? 'The headers show no server from outside, so the message may never have left its own.'
        : { address, helo, tls: { status: 'unknown', detail: '' } },
    helo,
    envelopeFrom: record?.envelopeFrom ?? sender,
  }
  const mail = { raw, receivedAtWallMs: runtime.wallMs() }
  const [spf, dkim] = await Promise.all([checkSpf(origin, resolver), checkDkim(mail, origin, resolver)])
  const dmarc = await checkDmarc({ spf, dkim, origin }, resolver).finally(cancel)
  return { spf: spf.verdict, dkim: dkim.verdict, dmarc }
}
