/** Contact methods or the operator's destinations, each with its status and a test button. */
import type { ComponentChildren } from 'preact'
import type { Contact, Destination, SmsTest } from '../api/resources.ts'
import { useNow } from '../state/hooks.ts'
import { channelTitle, disabledMark } from '../text/destinations.ts'
import { awaitsAnswer, phoneMark } from '../text/readiness.ts'
import { Mark } from './mark.tsx'
import { TestButton } from './test-message.tsx'
import { TestSms } from './test-sms.tsx'

/** How many test SMS to load. A phone gets at most three a day, so older ones add little. */
export const testsRead = 500

/** `contact` is null for the operator. `tests` is sorted newest first. */
type Owner = {
  contact: Contact | null
  tests: readonly SmsTest[]
  onChange: () => void
  onArrived?: (() => void) | undefined
}

export function Methods({ contact, ...rest }: Owner & { contact: Contact }) {
  return contact.methods.map((method) => (
    <DestinationRow key={method.id} destination={method} contact={contact} {...rest} />
  ))
}

type RowProps = Owner & { destination: Destination; children?: ComponentChildren }

export function DestinationRow({ destination, contact, tests, children, ...handlers }: RowProps) {
  const now = useNow()
  const { id, kind, address, notice, disabled } = destination
  const owner = contact === null ? {} : { contact_id: contact.id }
  const name = `${contact?.name ?? 'yourself'}, ${kind === 'sms' ? address : channelTitle(kind)}`
  const own = tests.filter((test) => test.address === address)
  const [newest] = own
  const unanswered_id = newest !== undefined && awaitsAnswer(newest) ? newest.id : null
  return (
    <div class="destination">
      <p>
        <strong>{channelTitle(kind)}</strong> <span class="num">{address}</span>
      </p>
      {children}
      {kind === 'sms' && <Mark mark={phoneMark(own, now, destination)} />}
      {disabled && <Mark mark={disabledMark} />}
      {notice && (
        <p class="small tone-warn strong">
          This {kind === 'sms' ? 'number' : 'destination'} {notice}.
        </p>
      )}
      {kind === 'sms' ? (
        <TestSms what={{ name, request: { ...owner, address }, unanswered_id }} {...handlers} />
      ) : (
        <TestButton name={name} request={{ ...owner, method_id: id }} {...handlers} />
      )}
    </div>
  )
}
