/** The single settings that decide how soon a monitor alerts. An empty field is derived. */
import { useRef } from 'preact/hooks'
import { isService, type Kind } from '../../../../common/monitor-types/kinds.ts'
import { several } from '../../../core/text/numbers.ts'
import type { MonitorPreview } from '../../api/resources.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { Folded } from '../../forms/layout.tsx'
import { hasOneHost } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { modeHints, modeNames } from '../../text/kinds.ts'
import { seconds } from '../../text/time.ts'
import { timeoutHints } from './speeds.ts'

/** What applies with the form's present values. Undefined until the preview has answered. */
type Settings = MonitorPreview['settings'] | undefined
type Duration = Extract<keyof NonNullable<Settings>, `${string}_s`>

const automatic = (value: string | undefined): string => (value ? `Automatic: ${value}` : 'Automatic')
const onOrOff = [
  { id: 'true', name: 'On' },
  { id: 'false', name: 'Off' },
]

type Props = { kind: Kind; settings: Settings; overdueS: number | null }

export function TimingFields({ kind, settings, overdueS }: Props) {
  const { values } = useForm()
  // A budget sets the interval during an incident itself, and leaves no room for follow-up tests.
  const hasBudget = values.daily_budget !== undefined
  const hints = timeoutHints(settings, overdueS)
  const duration = (name: Duration, hint: string) => (
    <Field name={name} hint={hint} placeholder={automatic(settings && seconds(settings[name]))} />
  )
  const shown = (name: 'mode' | 'follow_up', text: string | undefined) =>
    automatic(values[name] === undefined ? text : undefined)
  return (
    <>
      {duration('period_s', 'Between two tests from one location, such as 5 min')}
      {duration('timeout_s', hints.timeout_s)}
      {duration('retest_wait_s', 'From a failed test to the next one')}
      {duration('hard_confirm_s', 'A 550 or a failed login must last this long')}
      {duration('slow_s', hints.slow_s)}
      {!hasBudget &&
        duration('open_period_s', 'Decides how soon you hear of the recovery. At most the interval')}
      {(settings?.vantages !== 1 || values.mode !== undefined) && (
        <Field
          name="mode"
          none={shown('mode', settings && modeNames[settings.mode])}
          hint={settings ? modeHints[settings.mode] : ''}
        />
      )}
      {!hasBudget && !isService(kind) && (
        <Field
          name="follow_up"
          options={onOrOff}
          none={shown('follow_up', settings && (settings.follow_up ? 'on' : 'off'))}
          hint="When a message is late, send more instead of waiting for the timeout"
        />
      )}
    </>
  )
}

export function LocationFields({ settings }: { settings: Settings }) {
  const { state } = useSession()
  const { values } = useForm()
  const isOnlyHost = useRef(hasOneHost(state) && values.vantages === undefined && !values.quorum).current
  if (isOnlyHost) return null
  const agreeing = settings?.vantages === 1 ? '' : `, of which ${settings?.quorum} must fail`
  return (
    <Folded
      title={settings ? `Tested from ${several(settings.vantages, 'location')}${agreeing}` : 'Locations'}
    >
      <Field
        name="vantages"
        placeholder={automatic(settings?.vantages.toString())}
        hint="Each one sends its own tests. Leave it empty to follow the probes"
      />
      <Field
        name="quorum"
        placeholder={automatic(settings?.quorum.toString())}
        hint="With 2, a network fault at one location alerts nobody"
      />
    </Folded>
  )
}
