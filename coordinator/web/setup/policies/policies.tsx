import { several } from '../../../core/text/numbers.ts'
import { asSentence } from '../../api/problem.ts'
import type { EscalationPolicy } from '../../api/resources.ts'
import { policyCosts } from '../../costs/alerting.ts'
import { loadRecipients } from '../../costs/recipients.ts'
import { RunDrill } from '../../drills/run-drill.tsx'
import { Field, Switch } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { Ask, Folded } from '../../forms/layout.tsx'
import { lazy } from '../../parts/lazy.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import type { Collection, FieldsProps } from '../collection.tsx'
import { LadderFields } from './ladder-fields.tsx'
import { nightErrors, plannedSchedules, withNightSchedules, withSchedules } from './nights.tsx'

const PolicyDrills = lazy('the drills', async () => (await import('../../drills/list.tsx')).PolicyDrills)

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
  check: nightErrors,
  prepare: withNightSchedules,
  async costs(before, after, session) {
    const known = await loadRecipients(session, before.customer_id)
    const planned = plannedSchedules(after, known.contacts)
    const steps = withSchedules(
      after.steps,
      planned.map(({ id }) => id),
    )
    return policyCosts(before, { ...after, steps }, { ...known, schedules: [...known.schedules, ...planned] })
  },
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
  DeleteWarning: () => <p>No monitor uses it. Its contacts are kept.</p>,
}

function Fields({ customerId = '' }: FieldsProps) {
  return (
    <>
      <Ask
        title="Who is alerted, and when?"
        about="For every monitor that uses this policy. The steps stop as soon as somebody acknowledges."
      >
        <LadderFields customerId={customerId} />
        <Folded title="Reminders and warnings">
          <Field
            name="remind_after_s"
            placeholder="No reminder"
            hint="With 1 h, everyone who was alerted is reminded if the incident is still open then"
          />
          <WarningChannels />
          <Switch
            name="escalate_warnings"
            hint="A problem that gets your mail rejected, such as a blocklist entry, takes all the steps"
          />
        </Folded>
      </Ask>
      <Ask title="What is it called?">
        <Field name="name" />
      </Ask>
    </>
  )
}

const warningChannels = optionsFrom({
  severe_by_sms: 'Free channels, or else SMS if severe',
  free_channels: 'Free channels only',
  all_channels: 'Every channel, also SMS and calls',
  none: 'Do not send warnings',
})

/** One choice for two settings, because the second applies only to one value of the first. */
function WarningChannels() {
  const { values, set } = useForm()
  const isBySms = values.warnings === 'free_channels' && values.severe_warnings_by_sms === true
  const choose = (chosen: string) => {
    set('warnings', chosen === 'severe_by_sms' ? 'free_channels' : chosen)
    set('severe_warnings_by_sms', chosen === 'severe_by_sms')
  }
  return (
    <Select
      label="Send warnings to step 1 by"
      hint="An expiring certificate is a warning, and lost mail a severe one. Push and e-mail are free"
      options={warningChannels}
      value={isBySms ? 'severe_by_sms' : String(values.warnings)}
      onChange={choose}
    />
  )
}
