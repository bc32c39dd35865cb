/** Asks for the envelope sender of replies. None is proposed: only the user knows which mailboxes exist. */
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'

type Props = {
  /** The one that the steps use. */
  address: string | undefined
  /** Rejects if the address cannot be used. */
  onChoose: (address: string | undefined) => Promise<void>
}

export function BounceMailbox({ address, onChoose }: Props) {
  return (
    <Form
      request="GET /monitors/:id/responder"
      initial={{ envelope_from: address }}
      send={({ envelope_from }) => onChoose(envelope_from as string | undefined)}
      submit="Update the steps"
      onDone={() => {}}
      beside={<p role="status">{address && `The steps now use ${address}.`}</p>}
    >
      <div class="field-wide">
        <Field
          name="envelope_from"
          label="Mailbox for bounces (optional)"
          hint="To have SPF and DKIM checked too, enter an existing mailbox in this domain"
        />
      </div>
    </Form>
  )
}
