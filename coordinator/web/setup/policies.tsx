import { several } from '../../core/text/numbers.ts'
import { asSentence } from '../api/problem.ts'
import type { EscalationPolicy } from '../api/resources.ts'
import { RunDrill } from '../drills/run-drill.tsx'
import { Choices, Entries, Field } from '../forms/fields.tsx'
import { withQuery } from '../links.ts'
import { lazy } from '../parts/lazy.tsx'
import { Empty, Loaded } from '../parts/panel.tsx'
import { optionsFrom } from '../parts/select.tsx'
import { useAll } from '../state/lists.ts'
import { warningChannelNames } from '../text/warnings.ts'
import type { Collection, FieldsProps } from './collection.tsx'

const PolicyDrills = lazy('the drills', async () => (await import('../drills/list.tsx')).PolicyDrills)

export const policies: Collection<EscalationPolicy> = {
  path: 'escalation-policies',
  title: 'Escalation policies',
  one: 'escalation policy',
  about: 'Who is alerted first, and who is next if no one acknowledges. Each monitor uses one policy.',
  owned: 'always',
  blank: () => ({
    steps: [{ after_s: 0 }],
    repeat: 0,
    repeat_until_acknowledged: true,
    warnings: 'free_channels',
    severe_warnings_by_sms: true,
    escalate_warnings: false,
  }),
  Fields,
  Summary({ item: { steps, repeat, repeat_until_acknowledged, notice } }) {
    const people = new Set(steps.flatMap(({ contact_ids }) => contact_ids)).size
    const rotas = new Set(steps.flatMap(({ schedule_ids = [] }) => schedule_ids)).size
    const who = [people > 0 && several(people, 'contact'), rotas > 0 && several(rotas, 'schedule')]
    const rounds = repeat_until_acknowledged ? 'repeated until acknowledged' : several(repeat + 1, 'round')
    return (
      <>
        {who.filter(Boolean).join(' and ')} in {several(steps.length, 'step')}, {rounds}
        {notice && <span class="notice-line tone-warn strong">{asSentence(notice)}</span>}
      </>
    )
  },
  Actions: ({ item }) => <RunDrill of={{ policy: item.id }} />,
  Related: ({ item }) => <PolicyDrills policyId={item.id} />,
  DeleteWarning: () => <p>Its contacts are kept. Assign another policy to any monitors that use it first.</p>,
}

function Fields({ customerId }: FieldsProps) {
  const [schedules] = useAll('/schedules', customerId)
  return (
    <>
      <Field name="name" />
      <Field
        name="repeat_until_acknowledged"
        hint="Yes: the steps start again after 15 minutes, and once an hour after four rounds."
      />
      <Field name="repeat" hint="Otherwise, how often the steps start again." />
      <Field
        name="remind_after_s"
        hint="If the incident is still open by then, everyone alerted is reminded once. Empty: never."
      />
      <Field
        name="warnings"
        options={optionsFrom(warningChannelNames)}
        hint="Warnings, such as an expiring certificate, go once to the contacts of the first step."
      />
      <Field
        name="severe_warnings_by_sms"
        hint="Yes: a severe warning, such as lost mail, goes by SMS if the first step has no free channel."
      />
      <Field
        name="escalate_warnings"
        hint="Yes: a problem for which large providers reject mail, such as a listing, takes all steps."
      />
      <Loaded of={useAll('/contacts', customerId)} what="the contacts">
        {(contacts) =>
          contacts.length === 0 ? (
            <Empty title="No contacts yet.">
              <a href={withQuery('#/contacts/new', { customer: customerId })}>Add a contact</a>
            </Empty>
          ) : (
            <Entries name="steps" one="step" blank={{ after_s: 600 }}>
              {(step) => (
                <>
                  <Field name={`${step}.after_s`} />
                  <Choices
                    name={`${step}.contact_ids`}
                    options={contacts}
                    hint="All of them are alerted at the same time"
                  />
                  {schedules.state === 'ready' && schedules.value.length > 0 && (
                    <Choices
                      name={`${step}.schedule_ids`}
                      options={schedules.value}
                      hint="If this step reaches nobody, the next follows at once"
                    />
                  )}
                </>
              )}
            </Entries>
          )
        }
      </Loaded>
    </>
  )
}
