/** The installation's settings: a list with one line each, which leads to their pages. */

import type { ShownAddressChange } from '../../../contract/settings/address-change.ts'
import { mailboxRequest } from '../../aggregate-reports/reading.tsx'
import type { Settings } from '../../api/resources.ts'
import { forwardMailboxPath, reportMailboxPath } from '../../links.ts'
import { Page } from '../../parts/page.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { About } from './about.tsx'
import {
  AddressChangePage,
  addressChangePath,
  addressChangeRequest,
  title as addressChangeTitle,
} from './address-change.tsx'
import { BackupSummary, BackupsPage, backupsPath, title as backupsTitle } from './backups.tsx'
import { blocklists } from './blocklists.tsx'
import { BrandingPage, brandingPath, brandingRow, title as brandingTitle } from './branding.tsx'
import { destinations } from './destinations.tsx'
import {
  ForwardMailboxPage,
  forwardMailboxRequest,
  forwardMailboxRow,
  title as forwardMailboxTitle,
} from './forward-mailbox.tsx'
import { heartbeat } from './heartbeat.tsx'
import {
  MailAccountPage,
  mailAccountPath,
  mailAccountRow,
  title as mailAccountTitle,
} from './mail-account.tsx'
import { destinationNetworks, monitoredNetworks } from './networks.tsx'
import { publicUrl } from './public-url.tsx'
import { rdap } from './rdap.tsx'
import { references } from './references.tsx'
import { ReportMailboxPage, reportMailboxRow, title as reportMailboxTitle } from './report-mailbox.tsx'
import { returnDomains } from './return-domains.tsx'
import { type Row, Rows } from './row.tsx'
import { lockOf, SectionPage } from './section-page.tsx'
import { smsGateways } from './sms-gateways.tsx'
import { smsReplies } from './sms-replies.tsx'
import { smtp } from './smtp.tsx'
import { loadOnlyCustomer, TimeZonePage, timeZonePath, timeZoneRow } from './time-zone.tsx'
import { voice } from './voice.tsx'

const sections = [
  smtp,
  smsGateways,
  smsReplies,
  voice,
  destinations,
  heartbeat,
  publicUrl,
  monitoredNetworks,
  destinationNetworks,
  blocklists,
  rdap,
  references,
  returnDomains,
]

/** For the search. */
export const settingsPages = [
  ...sections,
  { path: mailAccountPath, title: mailAccountTitle },
  { path: forwardMailboxPath, title: forwardMailboxTitle },
  { path: reportMailboxPath, title: reportMailboxTitle },
  { path: brandingPath, title: brandingTitle },
  { path: addressChangePath, title: addressChangeTitle },
  { path: backupsPath, title: backupsTitle },
].map(({ path, title }) => ({ path: `settings/${path}`, title }))

export function SettingsPages() {
  const session = useSession()
  const { api, route } = session
  const [loading, reload] = useLoad(
    () =>
      Promise.all([
        api.get('/settings'),
        api.get('/branding'),
        loadOnlyCustomer(session),
        api.get(mailboxRequest),
        api.get(forwardMailboxRequest),
        api.get(addressChangeRequest),
      ]),
    '',
    route.id ?? '',
  )
  if (route.id === backupsPath) return <BackupsPage />
  if (loading.state === 'ready') {
    const [settings, branding, customer, reports, forwards] = loading.value
    const section = sections.find(({ path }) => path === route.id)
    if (section !== undefined) return <SectionPage section={section} settings={settings} reload={reload} />
    if (route.id === addressChangePath) return <AddressChangePage settings={settings} />
    if (route.id === brandingPath) return <BrandingPage branding={branding} />
    if (route.id === reportMailboxPath) return <ReportMailboxPage status={reports} />
    if (route.id === forwardMailboxPath) return <ForwardMailboxPage status={forwards} />
    if (route.id === timeZonePath && customer) return <TimeZonePage customer={customer} />
    if (route.id === mailAccountPath && settings.built_in_probe)
      return <MailAccountPage settings={settings} />
  }
  return (
    <Page title="Settings" about="Changes apply at once, without a restart.">
      <Loaded of={[loading, reload]} what="the settings">
        {([settings, branding, customer, reports, forwards, { change }]) => (
          <List
            rows={[
              ...(customer ? [timeZoneRow(customer)] : []),
              ...rowsOf(settings),
              forwardMailboxRow(forwards),
              reportMailboxRow(reports),
              brandingRow(branding),
              addressChangeRow(change),
            ]}
          />
        )}
      </Loaded>
      <BackupSummary />
      <About />
    </Page>
  )
}

const addressChangeRow = (change: ShownAddressChange | null): Row => ({
  path: addressChangePath,
  title: addressChangeTitle,
  value: change?.url ?? '',
  problem: change === null || change.can_switch_off ? undefined : 'The old address is still in use.',
  isForProviders: true,
})

const rowsOf = (settings: Settings): Row[] => [
  ...(settings.built_in_probe ? [mailAccountRow(settings)] : []),
  ...sections
    .filter(({ needsBuiltIn }) => !needsBuiltIn || settings.built_in_probe)
    .map((section) => ({
      ...section,
      value: section.value(settings),
      problem: section.problem?.(settings),
      isLocked: lockOf(section, settings) !== null,
    })),
]

function List({ rows }: { rows: readonly Row[] }) {
  const more = rows.filter(({ isForProviders, value }) => isForProviders && value === '')
  return (
    <>
      <Rows rows={rows.filter((row) => !more.includes(row))} />
      {more.length > 0 && (
        <details class="disclose">
          <summary>More settings</summary>
          <Rows rows={more} />
        </details>
      )}
    </>
  )
}
