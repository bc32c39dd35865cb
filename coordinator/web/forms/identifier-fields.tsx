/** The external ID and labels of a customer or monitor. They are folded away until they are used. */
import { useState } from 'preact/hooks'
import { Field } from './fields.tsx'
import { useForm } from './form.tsx'
import { LabelsField } from './labels-field.tsx'

export function IdentifierFields() {
  const { external_id, labels = {} } = useForm().values
  const [isOpen] = useState(external_id !== undefined || Object.keys(labels as object).length > 0)
  return (
    <details class="disclose field-wide" open={isOpen}>
      <summary>Labels and external ID</summary>
      <div class="fields">
        <LabelsField hint="NAME=VALUE, separated by commas" />
        <Field name="external_id" hint="Its ID in another system, such as billing" />
      </div>
    </details>
  )
}
