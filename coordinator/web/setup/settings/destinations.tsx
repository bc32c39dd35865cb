import { destinationCosts } from '../../costs/alerting.ts'
import { blankDestination, DestinationList } from '../../forms/destination-fields.tsx'
import { DestinationRow, testsRead } from '../../parts/destinations.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { channelTitle } from '../../text/destinations.ts'
import { Locked } from './locked.tsx'
import type { DetailsProps, FieldSection } from './section.ts'

export const destinations: FieldSection = {
  path: 'destinations',
  member: 'operator_destinations',
  title: 'Your destinations',
  about: 'For problems of Mailscout itself, such as an offline probe. Mail outages go to contacts instead.',
  blank: ({ hasSmsGateway }) => [blankDestination(hasSmsGateway)],
  value: ({ operator_phone, operator_destinations }) =>
    [
      ...(operator_phone === null ? [] : [operator_phone]),
      ...operator_destinations.map(({ kind, address }) =>
        kind === 'sms' || kind === 'email' ? address : channelTitle(kind),
      ),
    ].join(', '),
  problem({ operator_destinations }) {
    const broken = operator_destinations.find(({ notice }) => notice)
    return broken && `${broken.address} ${broken.notice}.`
  },
  Details,
  Fields: () => <DestinationList name="operator_destinations" />,
  costs: (before, after, { unusableChannels }) =>
    before.operator_phone !== null && !unusableChannels.includes('sms')
      ? []
      : destinationCosts(
          'Alerts about Mailscout',
          before.operator_destinations,
          after.operator_destinations ?? [],
          unusableChannels,
        ),
}

function Details({ settings, reload }: DetailsProps) {
  const { operator_phone: phone, operator_phone_answered_at: answered_at, operator_destinations } = settings
  const { operator_phone_test_received_at: test_received_at } = settings
  const { api } = useSession()
  const [tests, reloadTests] = useLoad(() => api.list('/sms-tests', testsRead), '')
  const onChange = () => {
    reloadTests()
    reload()
  }
  return (
    <Loaded of={[tests, reloadTests]} what="the earlier tests">
      {({ items }) => {
        const owner = { contact: null, tests: items.filter((test) => test.customer_id === null), onChange }
        return (
          <>
            {phone !== null && (
              <DestinationRow
                destination={{
                  id: '',
                  kind: 'sms',
                  address: phone,
                  notice: null,
                  ...(answered_at && { answered_at }),
                  ...(test_received_at && { test_received_at }),
                }}
                {...owner}
              >
                <Locked variable="MAILSCOUT_OPERATOR_PHONE" />
              </DestinationRow>
            )}
            {operator_destinations.map((destination) => (
              <DestinationRow key={destination.id} destination={destination} {...owner} />
            ))}
          </>
        )
      }}
    </Loaded>
  )
}
