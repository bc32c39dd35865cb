/** A probe's page, with a tab for each reason to open it. */
import type { ComponentChildren } from 'preact'
import { useRef } from 'preact/hooks'
import type { Probe } from '../../api/resources.ts'
import { probeHref } from '../../links.ts'
import { Panel } from '../../parts/panel.tsx'
import { Tabs, useTab } from '../../parts/tabs.tsx'
import { ProbeOverview } from '../../views/locations/probe-overview.tsx'
import { DrainPanel } from './drain.tsx'
import { ReEnroll } from './enroll-again.tsx'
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
  if (isInstalling.current)
    return (
      <>
        <ProbeSetup item={item} />
        {form}
      </>
    )
  return (
    <>
      <Tabs label="Probe" href={probeHref(item.id)} tabs={tabs} />
      {tab === '' && (
        <ProbeOverview id={item.id}>
          {probe.state === 'connected' && <ProbeSetup item={item} only="checks" />}
        </ProbeOverview>
      )}
      {tab === 'mail' && <ProbeSetup item={item} only="mail" />}
      {tab === 'host' && (
        <>
          <Panel title="Host" tools={<ReEnroll probe={probe} />}>
            <ProbeFacts probe={probe} />
          </Panel>
          <DrainPanel probe={probe} />
          <UpgradePanel probe={probe} />
          {form}
        </>
      )}
    </>
  )
}
