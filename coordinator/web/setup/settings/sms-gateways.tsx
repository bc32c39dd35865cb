import type { Settings } from '../../api/resources.ts'
import { Entries } from '../../forms/fields.tsx'
import { TestSms } from '../../parts/test-sms.tsx'
import { gatewayTitle } from '../../text/gateways.ts'
import { GatewayFields, gatewayErrors } from './gateway-fields.tsx'
import { ReplyUrls } from './reply-urls.tsx'
import type { DetailsProps, Section } from './section.ts'

const blank = { kind: 'twilio' }

export const smsGateways: Section = {
  path: 'sms-gateways',
  member: 'sms_gateways',
  title: 'SMS gateways',
  about: 'Needed only for SMS. If a gateway does not accept a message, the next one is tried.',
  blank: () => [blank],
  value: ({ sms_gateways }) => sms_gateways.map(({ kind }) => gatewayTitle(String(kind))).join(', '),
  Details,
  Fields: () => (
    <Entries name="sms_gateways" one="gateway" blank={blank} ordered>
      {(entry) => <GatewayFields name={entry} />}
    </Entries>
  ),
  check: gatewayErrors,
}

/** Tests of a gateway go to the operator's first phone. */
const testPhoneOf = ({ operator_phone, operator_destinations }: Settings): string | undefined =>
  operator_phone ?? operator_destinations.find(({ kind }) => kind === 'sms')?.address

function Details({ settings, reload }: DetailsProps) {
  const phone = testPhoneOf(settings)
  const gateways = settings.sms_gateways.map(({ name, kind }) => ({ name: String(name), kind: String(kind) }))
  return (
    <>
      {gateways.map(({ name, kind }, index) => (
        <div key={name} class="destination">
          <p>
            <strong>
              {index + 1}. {gatewayTitle(kind)}
            </strong>{' '}
            {name !== kind && name}
          </p>
          {phone !== undefined && (
            <TestSms
              what={{ name: `${phone} through ${name}`, request: { gateway: name }, unanswered_id: null }}
              onChange={reload}
            />
          )}
        </div>
      ))}
      {gateways.length > 0 && (
        <p class="small quiet">
          {phone === undefined
            ? 'To test a gateway, add your phone number under Alerts about Mailscout.'
            : `Tests go to ${phone}.`}
        </p>
      )}
      {gateways.length > 0 && <ReplyUrls />}
    </>
  )
}
