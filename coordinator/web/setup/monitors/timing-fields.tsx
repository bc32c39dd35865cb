/** The single settings that decide how soon a monitor alerts. */
import { useLayoutEffect, useRef } from 'preact/hooks'
import { isService, type Kind } from '../../../../common/monitor-types/kinds.ts'
import { several } from '../../../core/text/numbers.ts'
import type { Monitor } from '../../api/resources.ts'
import { Field, Switch } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { Folded } from '../../forms/layout.tsx'
import { hasOneHost } from '../../state/select.ts'
import { useSession } from '../../state/session.tsx'
import { modeHints } from '../../text/kinds.ts'

/** A budget sets the interval during an incident itself, and leaves no room for follow-up tests. */
export function TimingFields({ kind, hasBudget }: { kind: Kind; hasBudget: boolean }) {
  const { values } = useForm()
  useShorterWithInterval()
  return (
    <>
      <Field name="period_s" hint="Between two tests from one location, such as 5 min" />
      <Field name="timeout_s" hint="A test that takes longer has failed. A shorter one alerts sooner" />
      <Field name="retest_wait_s" hint="From a failed test to the next one" />
      <Field name="hard_confirm_s" hint="A 550 or a failed login must last this long" />
      <Field name="slow_s" hint="A test that takes longer shows as slow, without an alert" />
      {!hasBudget && (
        <Field name="open_period_s" hint="Decides how soon you hear of the recovery. At most the interval" />
      )}
      {values.vantages !== 1 && <Field name="mode" hint={modeHints[values.mode as Monitor['mode']]} />}
      {!hasBudget && !isService(kind) && (
        <Switch
          name="follow_up"
          hint="When a message is late, send more instead of waiting for the timeout"
        />
      )}
    </>
  )
}

/** The interval during an incident may not exceed the usual one, so it follows a shorter interval. */
function useShorterWithInterval(): void {
  const { values, set } = useForm()
  const { period_s, open_period_s } = values
  const wanted = useRef(open_period_s)
  const followed = useRef(open_period_s)
  if (open_period_s !== followed.current) wanted.current = followed.current = open_period_s
  useLayoutEffect(() => {
    if (typeof period_s !== 'number' || typeof wanted.current !== 'number') return
    followed.current = Math.min(wanted.current, period_s)
    if (followed.current !== open_period_s) set('open_period_s', followed.current)
  }, [period_s])
}

/** `usual`: what applies while the fields are empty. */
export function LocationFields({ usual }: { usual: Pick<Monitor, 'vantages' | 'quorum'> | undefined }) {
  const { state } = useSession()
  const { values, set } = useForm()
  const { vantages, quorum } = { ...usual, ...values }
  const isOnlyHost = useRef(hasOneHost(state) && (values.vantages ?? 1) === 1).current
  const typed = useRef(values.vantages)
  // One location needs other rules than several, and the user should not have to know them.
  useLayoutEffect(() => {
    if (typeof values.vantages !== 'number' || values.vantages === typed.current) return
    typed.current = values.vantages
    if (typeof values.quorum === 'number')
      set('quorum', Math.min(Math.max(values.quorum, 2), values.vantages))
    if (values.vantages === 1 && values.mode !== undefined) set('mode', 'seed')
  }, [values.vantages])
  if (isOnlyHost) return null
  const isKnown = typeof vantages === 'number' && typeof quorum === 'number'
  const agreeing = vantages === 1 ? '' : `, of which ${quorum} must fail`
  return (
    <Folded title={isKnown ? `Tested from ${several(vantages, 'location')}${agreeing}` : 'Locations'}>
      <Field
        name="vantages"
        placeholder={String(usual?.vantages ?? '')}
        hint="Each one sends its own tests"
      />
      <Field
        name="quorum"
        placeholder={String(usual?.quorum ?? '')}
        hint="With 2, a network fault at one location alerts nobody"
      />
    </Folded>
  )
}
