import type { Proposal } from '../../api/resources.ts'
import { TextInput } from '../../parts/text-input.tsx'
import { Question } from '../steps.tsx'
import { Answer, type AskProps, SecretLost } from './answer.tsx'
import { Certificates, Login, OAuthLogin } from './details.tsx'
import { deliveryError, isDelivery, lacksAddress, monitorsOf, needsPassword } from './selection.ts'
import { useValidation } from './validation.ts'
import { Volumes } from './volumes.tsx'

type Props = AskProps & { onChoose: (role: Proposal['role']) => void }

export function AskAddress({
  found,
  selection,
  customerId,
  isSecretLost,
  onType,
  onChoose,
  onNext,
  back,
}: Props) {
  const { discovery } = found
  const delivery = selection.ticked.find(isDelivery)
  const isMailbox = delivery?.monitor.kind === 'mailbox'
  const addressLabel = !isMailbox ? 'Test address' : lacksAddress(delivery) ? 'Mailbox address' : undefined
  // The service checks get the password too.
  const validation = useValidation(customerId, monitorsOf(selection), addressLabel)
  if (delivery === undefined) return null
  return (
    <Question title={isMailbox ? 'Which mailbox gets the tests?' : 'Which address gets the tests?'}>
      <Answer error={deliveryError(selection)} validation={validation} onNext={onNext} back={back}>
        {isSecretLost && <SecretLost />}
        {!isMailbox && (
          <div class="fields">
            <TextInput
              label="Test address"
              hint="Use one that nobody reads and no other monitor tests. It need not exist yet"
              error={validation.addressError}
              value={selection.testAddress}
              onInput={(testAddress) => onType({ testAddress })}
            />
          </div>
        )}
        {lacksAddress(delivery) && (
          <div class="fields">
            <TextInput
              label="Mailbox address"
              hint="An existing mailbox, preferably one used only for monitoring"
              error={validation.addressError}
              value={selection.mailboxAddress ?? ''}
              onInput={(mailboxAddress) => onType({ mailboxAddress })}
            />
          </div>
        )}
        <OAuthLogin selection={selection} onType={onType} />
        {needsPassword(delivery) && <Login selection={selection} onType={onType} discovery={discovery} />}
        {isMailbox && discovery.proposals.some(({ role }) => role === 'two_way') && (
          <label class="check">
            <input
              type="checkbox"
              checked={delivery.role === 'two_way'}
              onChange={(event) => onChoose(event.currentTarget.checked ? 'two_way' : 'mailbox')}
            />
            Also send a message from this mailbox
          </label>
        )}
        <Certificates selection={{ ...selection, ticked: [delivery] }} onType={onType} />
        <Volumes
          customerId={customerId}
          monitors={monitorsOf(selection)}
          isFolded={isMailbox}
          preset={selection.preset}
          onPreset={(preset) => onType({ preset })}
        />
      </Answer>
    </Question>
  )
}
