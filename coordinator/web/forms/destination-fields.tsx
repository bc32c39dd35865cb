/** The fields of a destination, for a contact or for the operator. /forms.json lists them per channel. */
import type { ChannelKind } from '../../core/notifications/channels.ts'
import type { Destination, FieldOfChannel } from '../api/resources.ts'
import { useSession } from '../state/session.tsx'
import { AllowAddress } from './allow-address.tsx'
import { Entries } from './entries.tsx'
import { Field, Switch } from './fields.tsx'
import { useForm } from './form.tsx'
import { valueAt } from './values.ts'

/** Defaults to a channel that works without further setup. */
export const blankDestination = (hasSmsGateway: boolean): { kind: ChannelKind } => ({
  kind: hasSmsGateway ? 'sms' : 'ntfy',
})

export function DestinationList({ name }: { name: string }) {
  const { values } = useForm()
  return (
    <Entries name={name} one="destination" blank={blankDestination(useSession().hasSmsGateway)}>
      {(entry) => (
        <>
          <DestinationFields name={entry} />
          <Switch
            name={`${entry}.monthly_test`}
            label="Send a test alert every month"
            hint={
              valueAt(values, `${entry}.kind`) === 'teams'
                ? 'Teams switches off a workflow that is not used'
                : ''
            }
          />
        </>
      )}
    </Entries>
  )
}

export function DestinationFields({ name }: { name: string }) {
  const { hasSmsGateway } = useSession()
  const { forms, values, set } = useForm()
  const destination = valueAt(values, name) as Partial<Destination> & { kind: ChannelKind }
  const isPrinted = destination.kind === 'sms' && !hasSmsGateway
  return (
    <>
      <Field
        name={`${name}.kind`}
        label="Channel"
        options={Object.entries(forms.channels).map(([id, { title }]) => ({ id, name: title }))}
        hint={isPrinted ? 'No SMS is sent until an SMS gateway is set up' : ''}
        // What was entered for one channel must not be sent to another.
        onChoose={(kind) => set(name, { kind })}
      />
      {Object.entries(forms.channels[destination.kind].fields).map(([member, field]) => (
        <div class="field" key={`${destination.kind} ${member}`}>
          <Field
            name={`${name}.${member}`}
            label={field.optional ? `${field.title} (optional)` : field.title}
            hint={hintFor(field, member, destination)}
            node={{
              examples: [field.example],
              ...(field.secret && member !== 'address' && { verbatim: true }),
            }}
          />
          <AllowAddress name={`${name}.${member}`} />
        </div>
      ))}
    </>
  )
}

function hintFor(
  { secret, description }: FieldOfChannel,
  member: string,
  shown: Partial<Destination>,
): string {
  if (!secret || shown.id === undefined) return description
  const value = valueAt(shown, member)
  // The API never returns the `secret` field, not even masked.
  if (member === 'secret' && value === undefined) return 'Leave it empty to keep the current one'
  return String(value).includes('***') ? 'Hidden. Leave it as it is to keep it' : description
}
