import { type Static, Type } from 'typebox'
import { outsideUses, probeStates } from '../../core/fleet/address-change.ts'
import { nameSchemas } from '../names.ts'
import { at, field, Id, Int, oneOf, orNull, ProbeId, query, Text, Time, Truth } from '../schemas.ts'

const newUrl = 'https://scout.new.example'

export const NewAddress = query({
  url: field(
    Type.String({ minLength: 1, maxLength: 500, expects: 'an https:// address' }),
    'The new public URL, with https',
    newUrl,
  ),
})

export const ConfirmedUses = query({
  confirmed: field(
    Type.Array(oneOf(...outsideUses), { maxItems: 10 }),
    'All that you have changed at a provider, where Mailscout cannot see it',
    ['sms_replies'],
  ),
})

const Probe = Type.Object({
  id: ProbeId,
  name: field(Text, 'Its name', 'eu-1'),
  state: field(oneOf(...probeStates), '`moved`: it no longer needs the old address', 'moved'),
  text: field(Text, 'The state as text, with the remedy', 'It knows the new address.'),
})

const Reporter = Type.Object({
  id: field(Id, 'The id of the reporter'),
  name: field(Text, 'Its name', 'mx1'),
  customer_name: field(orNull(Text), "Its customer; null if it is the operator's", 'Acme'),
  reported_at: field(Time, 'When it last reported', at('15:13:48.000')),
})

export const reportersListedMax = 100

const Change = Type.Object({
  url: field(Text, 'The new address', newUrl),
  old_url: field(
    orNull(Text),
    'The public URL before it; null if that had been changed already',
    'https://scout.example',
  ),
  announced_at: field(Time, 'When it was announced', at('15:13:48.000')),
  probes: Type.Array(Probe, { description: 'All enrolled probes, except the built-in one' }),
  public_url_changed: field(Truth, 'Whether the public URL is the new address', false),
  reporters: Type.Object(
    {
      total: field(Int, 'How many reporters have reported', 12),
      left: field(Int, 'How many of them have not reported to the new address', 1),
      first: Type.Array(Reporter, { description: `Up to ${reportersListedMax} of those` }),
      command: field(
        Text,
        'Run it as root on the server of each',
        "sed -i 's|^url=.*|url=…|' /etc/mailscout/reporter.conf",
      ),
    },
    { description: 'The reporters' },
  ),
  sms_replies: Type.Array(
    Type.Object({
      gateway: field(Text, 'Its name', 'twilio'),
      url: field(
        orNull(Text),
        'The new URL for its replies; null for a read-only key',
        `${newUrl}/r/Zm9vYmFyYmF6cXV4`,
      ),
    }),
    { description: 'The gateways that can pass on replies' },
  ),
  single_sign_on_redirect: field(
    orNull(Text),
    'The redirect URI to add at the identity provider; null without one',
    null,
  ),
  confirmed: ConfirmedUses.properties.confirmed,
  can_switch_off: field(Truth, 'Whether none of these uses the old address any more', false),
})
export type ShownAddressChange = Static<typeof Change>

export const AddressChange = Type.Object({
  change: Type.Union([Change, Type.Null()], { description: 'Null unless a new address is announced' }),
})

nameSchemas({
  NewAddress,
  ConfirmedUses,
  AddressChange,
  AnnouncedAddress: Change,
  MovingProbe: Probe,
  MovingReporter: Reporter,
})
