import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { withQuery } from '../../links.ts'
import { useSession } from '../../state/session.tsx'
import { Question, Step } from '../steps.tsx'

export function Domain() {
  const { me, route } = useSession()
  const { customer, subject } = route.params
  return (
    <Step at="Domain">
      <Question title="Which domain do you want to watch?">
        <Form
          request="POST /discoveries"
          initial={{ subject }}
          submit="Find services"
          onDone={({ id }) =>
            location.assign(withQuery('#/monitors/new/choose', { discovery: id, customer }))
          }
          beside={
            <>
              <a class="button" href={withQuery('#/monitors/new/single', { customer })}>
                Add a single monitor by hand
              </a>
              {me.scope === 'operator' && (
                <a class="button" href="#/import">
                  Import a spreadsheet
                </a>
              )}
            </>
          }
        >
          <Field
            name="subject"
            label="Domain or address"
            hint="A probe finds the mail servers, and proposes how to test them"
          />
        </Form>
      </Question>
    </Step>
  )
}
