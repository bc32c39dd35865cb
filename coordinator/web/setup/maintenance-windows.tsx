import { useLayoutEffect, useState } from 'preact/hooks'
import type { MaintenanceWindow } from '../api/resources.ts'
import { Choices, Field } from '../forms/fields.tsx'
import { useForm } from '../forms/form.tsx'
import { Ask } from '../forms/layout.tsx'
import { lazy } from '../parts/lazy.tsx'
import { Loaded } from '../parts/panel.tsx'
import { optionsFrom, Select } from '../parts/select.tsx'
import { Toggle } from '../parts/toggle.tsx'
import { useNow } from '../state/hooks.ts'
import { useAll } from '../state/lists.ts'
import { useSession } from '../state/session.tsx'
import { monitorOption } from '../text/kinds.ts'
import { comingHour, coveredText, dayNames, nextText, scheduleText } from '../text/maintenance.ts'
import type { Collection, FieldsProps } from './collection.tsx'
import { MaintenanceTimes } from './maintenance-times.tsx'

export const maintenanceWindows: Collection<MaintenanceWindow> = {
  path: 'maintenance-windows',
  title: 'Maintenance',
  one: 'maintenance window',
  about: 'During a maintenance window, tests keep running but no alerts are sent.',
  owned: 'always',
  blank: ({ monitor }, nowMs) => ({ ...comingHour(nowMs), monitor_ids: monitor?.split(',') }),
  AboveList: lazy('the windows', async () => (await import('./server-windows.tsx')).ServerWindows),
  Fields,
  check: ({ monitor_ids, is_for_some }) =>
    is_for_some && !monitor_ids ? [{ field: 'monitor_ids', message: 'must not be empty' }] : [],
  // The form's own value is no setting.
  prepare: async ({ is_for_some: _, ...body }) => body,
  Summary: ({ item }) =>
    `${scheduleText(item)} · ${nextText(item, useNow()) ?? 'ended'} · ${coveredText(item)}`,
  fixed: { is: ({ by_operator }) => by_operator, Notice: OfOperator },
  DeleteWarning: () => (
    <p>If the window is active, it ends now. Past maintenance stays excluded from uptime.</p>
  ),
}

function OfOperator() {
  return (
    <p class="panel">
      {useSession().me.customer_id === null ? (
        <>
          This is the customer’s part of a window for a <a href="#/server-windows">whole server</a>.
        </>
      ) : (
        'Your provider opened this window, and only they can change or end it.'
      )}
    </p>
  )
}

const monitorsMax = 500

function Fields({ customerId, isNew }: FieldsProps) {
  const whose = useSession().hasOneCustomer ? '' : 'of this customer’s '
  const { values, set, drop } = useForm()
  const now = useNow()
  const monitors = useAll('/monitors', customerId, monitorsMax)
  const [isForAll, setForAll] = useState(!isNew && values.monitor_ids === undefined)
  const chooseAll = (isOn: boolean) => {
    setForAll(isOn)
    set('monitor_ids', undefined)
  }
  // Without this, unticking the last monitor would mute them all.
  useLayoutEffect(() => set('is_for_some', isForAll ? undefined : true), [isForAll])
  const choose = (how: string) => {
    const weekly = {
      start_time: '02:00',
      duration_s: 3600,
      time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone,
    }
    for (const name of ['starts_at', 'ends_at', 'weekly']) drop(name)
    for (const [name, value] of Object.entries(how === 'once' ? comingHour(now) : { weekly }))
      set(name, value)
  }
  return (
    <>
      <Ask title="When is the work?">
        <div class="field-wide">
          <Select
            label="Repeat"
            options={optionsFrom({ once: 'Once', weekly: 'Every week' })}
            value={values.weekly ? 'weekly' : 'once'}
            onChange={choose}
          />
        </div>
        {values.weekly ? (
          <>
            <Choices name="weekly.days" label="Days" options={optionsFrom(dayNames)} />
            <Field name="weekly.start_time" />
            <Field name="weekly.duration_s" />
            <Field name="weekly.time_zone" hint="Daylight saving time is taken into account" />
          </>
        ) : (
          <MaintenanceTimes />
        )}
      </Ask>
      <Ask title="What does it affect?">
        <Toggle label={`All ${whose}monitors, including new ones`} isOn={isForAll} onChange={chooseAll} />
        {!isForAll && (
          <Loaded of={monitors} what="the monitors">
            {(monitors) => (
              <Choices
                name="monitor_ids"
                options={monitors.map(monitorOption)}
                partly={monitors.length === monitorsMax}
              />
            )}
          </Loaded>
        )}
        <Field name="name" label="Name" hint="What the work is, such as Postfix upgrade" />
      </Ask>
    </>
  )
}
