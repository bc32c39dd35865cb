/** The external ID and labels of a customer or monitor. They are folded away until they are used. */
import { Field } from './fields.tsx'
import { useForm } from './form.tsx'
import { LabelsField } from './labels-field.tsx'
import { Folded } from './layout.tsx'

export function IdentifierFields() {
  const labels = Object.keys(useForm().values.labels ?? {})
  return (
    <Folded title="Labels and external ID" openIfSet={labels.length > 0 ? ['labels'] : ['external_id']}>
      <LabelsField hint="NAME=VALUE, separated by commas" />
      <Field name="external_id" hint="Its ID in another system, such as billing" />
    </Folded>
  )
}
