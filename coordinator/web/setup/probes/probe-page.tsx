/** A probe's page, with a tab for each reason to open it. */
import type { ComponentChildren } from 'preact'
import { useRef } from 'preact/hooks'
import type { Probe } from '../../api/resources.ts'
import { probeHref } from '../../links.ts'
import { Panel } from '../../parts/panel.tsx'
import { Tabs, useTab } from '../../parts/tabs.tsx'
import { useNow } from '../../state/hooks.ts'
import { isDrained } from '../../text/probe-health.ts'
import { ProbeOverview } from '../../views/locations/probe-overview.tsx'
import { DrainPanel } from './drain.tsx'
import { useEnrollment } from './enrollment.ts'
import { ProbeFacts } from './facts.tsx'
import { UpgradePanel } from './install.tsx'
import { useLive } from './live.ts'
import { ProbeSetup } from './setup.tsx'

const tabs = [
  { id: '', title: 'Health' },
  { id: 'mail', title: 'Test messages' },
  { id: 'host', title: 'Host and upgrade' },
] as const

export function ProbePage({ item, form }: { item: Probe; form: ComponentChildren }) {
  const probe = useLive(item)
  const tab = useTab(tabs).id
  const enrollment = useEnrollment(item)
  const isOutOfService = isDrained(probe, useNow())
  // Whoever has just run the install command goes on with its checks and mail settings, on the same page.
  const isInstalling = useRef(false)
  isInstalling.current ||= probe.state === 'pending'
  if (probe.state === 'retired')
    return (
      <>
        <UpgradePanel probe={probe} />
        {form}
      </>
    )
  return (
    <>
      <Tabs label="Probe" href={probeHref(item.id)} tabs={tabs} />
      {tab === '' && isInstalling.current && (
        <>
          {isOutOfService && <DrainPanel probe={probe} />}
          <ProbeSetup item={item} enrollment={enrollment} />
        </>
      )}
      {tab === '' && !isInstalling.current && (
        <ProbeOverview id={item.id}>
          {probe.state === 'connected' && <ProbeSetup item={item} only="checks" />}
        </ProbeOverview>
      )}
      {tab === 'mail' && <ProbeSetup item={item} enrollment={enrollment} only="mail" />}
      {tab === 'host' && (
        <>
          <Panel title="Host">
            <ProbeFacts probe={probe} />
          </Panel>
          {(probe.state !== 'pending' || isOutOfService) && <DrainPanel probe={probe} />}
          <UpgradePanel probe={probe} />
          {form}
        </>
      )}
    </>
  )
}
