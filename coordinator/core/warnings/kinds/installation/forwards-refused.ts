/** The forward mailbox takes the probes' control messages, but refuses unrelated customers alike. */
import type { InstallationEvidence } from '../../evidence.ts'
import { fault } from '../../fault.ts'

const name = 'Forwards refused'

export const forwardsRefused = fault<InstallationEvidence>({
  title: name,
  advice:
    'Exempt the forward mailbox from the check that the response names. For SPF or DMARC, publish the ' +
    "probes' DKIM records. Until then, these tests do not count.",
  find: ({ shared_refusals: [first] = [] }) =>
    first
      ? [
          {
            name,
            text: `${first.customers} customers get the same response: ${first.response}`,
            brief: { forms: [`${first.customers} customers get the same response`], quote: first.response },
          },
        ]
      : [],
})
