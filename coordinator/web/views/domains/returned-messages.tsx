/** The check results for a monitor's last authenticated message. */
import type { DomainDetail } from '../../api/resources.ts'
import { monitorHref } from '../../links.ts'
import { Hops } from '../../parts/hops.tsx'
import { Panel } from '../../parts/panel.tsx'
import { Age } from '../../parts/time.tsx'
import { otherChecks } from '../../text/domains.ts'
import { CheckRows } from './checks.tsx'

type Monitor = DomainDetail['monitors'][number]

export function ReturnedMessages({ monitor, domain }: { monitor: Monitor; domain: DomainDetail }) {
  const { id, name, checks, message } = monitor
  if (message === null) return null
  return (
    <Panel title="Returned messages" tools={<a href={monitorHref(id)}>{name}</a>}>
      <Origin message={message} />
      <CheckRows checks={otherChecks(checks, domain)} />
      <Hops hops={message.hops} />
    </Panel>
  )
}

function Origin({ message }: { message: NonNullable<Monitor['message']> }) {
  const { address, reverse_name, shared, envelope_from, region, received_at, source } = message
  return (
    <p class="quiet">
      The last one checked reached {region} <Age time={received_at} />
      {address !== null && ` from ${address}`}
      {reverse_name !== null && ` (${reverse_name})`}
      {shared && ", a provider's shared address"}
      {envelope_from !== null &&
        `, with ${envelope_from ? `the sender ${envelope_from}` : 'the null sender'}`}
      .{source === 'headers' && " These facts are from the headers of the return mailbox's provider."}
    </p>
  )
}
