/** Pausing, maintenance, and a change of policy or preset for the selected monitors. */

import { useState } from 'preact/hooks'
import { isoTime } from '../../../../common/durations.ts'
import { isService } from '../../../../common/monitor-types/kinds.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { teamId } from '../../../core/access/team.ts'
import { several } from '../../../core/text/numbers.ts'
import type { Monitor } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { browser } from '../../browser.ts'
import { inBatches } from '../../costs/monitors.ts'
import { Dialog } from '../../parts/dialog.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { Select } from '../../parts/select.tsx'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { seconds } from '../../text/time.ts'
import { Run, useChangePreview } from './bulk-run.tsx'
import { PresetChoice } from './preset-choice.tsx'
import { figuresOf } from './speeds.ts'

type Selected = { monitors: readonly Monitor[] }

const lengths = [3600, 4 * 3600, 86_400, 7 * 86_400].map((s) => ({ id: String(s), name: seconds(s) }))

export function BulkActions({ monitors }: Selected) {
  const what = several(monitors.length, 'monitor')
  const paused = monitors.filter(({ pause }) => pause !== null)
  const sending = monitors.filter(({ kind }) => !isService(kind))
  const { api } = useSession()
  return (
    <div class="bulk actions">
      <p role="status">{what} selected</p>
      <Dialog button="Pause" title={`Pause ${what}?`}>
        {(close) => <Pause monitors={monitors} close={close} />}
      </Dialog>
      {paused.length > 0 && (
        <Dialog button="Resume" title={`Resume ${several(paused.length, 'monitor')}?`}>
          {(close) => (
            <Run
              submit="Resume now"
              close={close}
              tasks={() =>
                paused.map(({ id, name }) => ({
                  name,
                  run: () => api.post(apiUrl('/monitors/:id/resume', { id })),
                }))
              }
            />
          )}
        </Dialog>
      )}
      <Dialog button="Start maintenance" title={`Start maintenance for ${what}?`}>
        {(close) => <Maintenance monitors={monitors} close={close} />}
      </Dialog>
      <Dialog button="Change policy" title={`Change the policy of ${what}`}>
        {(close) => <Policy monitors={monitors} close={close} />}
      </Dialog>
      {sending.length > 0 && (
        <Dialog button="Quick or Classic" title={`Switch ${several(sending.length, 'monitor')}`}>
          {(close) => <Presets monitors={sending} close={close} />}
        </Dialog>
      )}
    </div>
  )
}

type DialogProps = Selected & { close: () => void }

function useFromNow(): (lengthS: number) => string {
  const { serverOffsetMs } = useSession()
  return (lengthS) => isoTime(Math.round(browser.wallMs() + serverOffsetMs) + lengthS * 1000)
}

function Pause({ monitors, close }: DialogProps) {
  const { api } = useSession()
  const [length, setLength] = useState('')
  const fromNow = useFromNow()
  const tasks = () => {
    const until = length === '' ? null : fromNow(Number(length))
    return monitors.map(({ id, name }) => ({
      name,
      run: () => api.send('POST', apiUrl('/monitors/:id/pause', { id }), { until }),
    }))
  }
  return (
    <Run submit="Pause now" tasks={tasks} close={close}>
      <p>
        Pausing stops tests and alerts, and closes open incidents. To pause only the alerts, start
        maintenance.
      </p>
      <Select
        label="Duration"
        none="Until resumed"
        options={lengths}
        value={length}
        onChange={(value) => setLength(value ?? '')}
      />
    </Run>
  )
}

function Maintenance({ monitors, close }: DialogProps) {
  const { api } = useSession()
  const [length, setLength] = useState('3600')
  const fromNow = useFromNow()
  const tasks = () => {
    const span = { name: 'Maintenance', starts_at: fromNow(0), ends_at: fromNow(Number(length)) }
    return [...Map.groupBy(monitors, ({ customer_id }) => customer_id)].map(([customer_id, its]) => ({
      name: its[0]?.customer_name ?? '',
      run: () =>
        api.send('POST', '/maintenance-windows', {
          ...span,
          customer_id,
          monitor_ids: its.map(({ id }) => id),
        }),
    }))
  }
  return (
    <Run submit="Start now" tasks={tasks} close={close}>
      <p>Tests keep running, but no alerts are sent.</p>
      <Select
        label="Duration"
        options={lengths}
        value={length}
        onChange={(value) => setLength(value ?? length)}
      />
    </Run>
  )
}

function Policy({ monitors, close }: DialogProps) {
  const { api, me } = useSession()
  const [change, setChange] = useState<Record<string, string | null>>({})
  const owners = [...new Set(monitors.map(({ customer_id }) => customer_id))]
  const choice = (member: string, ownerId: string, label: string, none: string) => (
    <PolicyChoice
      ownerId={ownerId}
      label={label}
      none={none}
      value={change[member]}
      onChange={(id) => {
        const { [member]: _, ...others } = change
        setChange(id === undefined ? others : { ...others, [member]: id })
      }}
    />
  )
  const tasks = () =>
    Object.keys(change).length === 0
      ? []
      : monitors.map(({ id, name }) => ({
          name,
          run: () => api.send('PATCH', apiUrl('/monitors/:id', { id }), change),
        }))
  return (
    <Run
      submit="Save"
      tasks={tasks}
      preview={useChangePreview(monitors, Object.keys(change).length > 0 ? change : null)}
      close={close}
    >
      {owners.length === 1 ? (
        choice('escalation_policy_id', owners[0] ?? '', 'Escalation policy', 'None')
      ) : (
        <p>To change a customer's own policy, select only that customer's monitors.</p>
      )}
      {me.customer_id === null &&
        choice('team_policy_id', teamId, 'Team policy', 'That of the service level')}
    </Run>
  )
}

function Presets({ monitors, close }: DialogProps) {
  const { api } = useSession()
  const [preset, setPreset] = useState<Preset>('quick')
  const tasks = () =>
    inBatches(monitors).map((batch) => ({
      name: several(batch.length, 'monitor'),
      run: () =>
        api.send('POST', '/monitors/preset', {
          preset,
          reset_timings: true,
          monitor_ids: batch.map(({ id }) => id),
        }),
    }))
  const previews = {
    quick: useChangePreview(monitors, { preset: 'quick', reset_timings: true }),
    classic: useChangePreview(monitors, { preset: 'classic', reset_timings: true }),
  }
  const [quick, classic] = [previews.quick, previews.classic].map((one) =>
    one?.[0].state === 'ready' ? figuresOf(one[0].value.map(({ after }) => after)) : undefined,
  )
  return (
    <Run submit="Switch" tasks={tasks} preview={previews[preset]} close={close}>
      <PresetChoice
        value={preset}
        onChange={setPreset}
        figures={quick && classic && { quick, classic }}
        note="This replaces any timings that you have set by hand."
      />
    </Run>
  )
}

type ChoiceProps = {
  ownerId: string
  label: string
  none: string
  /** Undefined leaves the policy unchanged. */
  value: string | null | undefined
  onChange: (id: string | null | undefined) => void
}

function PolicyChoice({ ownerId, label, none, value, onChange }: ChoiceProps) {
  return (
    <Loaded of={useAll('/escalation-policies', ownerId)} what="the policies">
      {(policies) => (
        <Select
          label={label}
          none="Leave as it is"
          options={[{ id: 'none', name: none }, ...policies]}
          value={value === null ? 'none' : value}
          onChange={(id) => onChange(id === 'none' ? null : id || undefined)}
        />
      )}
    </Loaded>
  )
}
