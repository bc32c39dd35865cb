/** How many messages the ticked monitors would cause, and whether a provider's limit stands against that. */
import type { MonitorPreview } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { Loaded } from '../../parts/panel.tsx'
import { SettingWarnings } from '../../parts/setting-warnings.tsx'
import { useLoad, useSettled } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { volumeWords } from '../../words/configuration.ts'
import { isService } from '../../words/kinds.ts'
import { seconds } from '../../words/time.ts'
import { targetQuery } from '../target-query.ts'
import type { NewMonitor } from './selection.ts'

type Props = { customerId: string; onInterval: (periodS: number) => void }

export function Volumes({ monitors, ...props }: Props & { monitors: readonly NewMonitor[] }) {
  return (
    <>
      {monitors
        .filter(({ kind }) => !isService(kind))
        .map((monitor) => (
          <Volume key={monitor.name} monitor={monitor} {...props} />
        ))}
    </>
  )
}

function Volume({ monitor, customerId, onInterval }: Props & { monitor: NewMonitor }) {
  const { api } = useSession()
  const { name, kind, target, period_s } = monitor
  const query = { customer_id: customerId, kind, period_s: period_s?.toString(), ...targetQuery(target) }
  const path = useSettled(withQuery('/monitors/preview', query), 200)
  return (
    <div class="promise discovered" role="status">
      <Loaded of={useLoad(() => api.get<MonitorPreview>(path), path)} what="the messages per day">
        {({ messages_per_day, warnings }) => (
          <>
            <p>
              {name}
              {period_s !== undefined && `, every ${seconds(period_s)}`}
              <span class="fact-note">Messages a day in the mailbox: {volumeWords(messages_per_day)}.</span>
            </p>
            <SettingWarnings warnings={warnings} onInterval={onInterval} />
          </>
        )}
      </Loaded>
    </div>
  )
}
