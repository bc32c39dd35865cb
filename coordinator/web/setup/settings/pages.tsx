/** The installation's settings: a list with one line each, which leads to their pages. */

import type { ShownAddressChange } from '../../../contract/settings/address-change.ts'
import { mailboxRequest } from '../../aggregate-reports/reading.tsx'
import type { Settings } from '../../api/resources.ts'
import { forwardMailboxPath, reportMailboxPath } from '../../links.ts'
import { Page } from '../../parts/page.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { hasOneHost } from '../../state/select.ts'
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
import { deadHost, heartbeat } from './heartbeat.tsx'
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
import type { Section, SharedPage } from './section.ts'
import { lockOf, SectionPage, SharedSettingsPage } from './section-page.tsx'
import { smsGateways } from './sms-gateways.tsx'
import { smtp } from './smtp.tsx'
import { loadOnlyCustomer, TimeZonePage, timeZonePath, timeZoneRow } from './time-zone.tsx'
import { voice } from './voice.tsx'

const single = [smtp, smsGateways, voice, publicUrl]
const selfMonitoring = {
  path: 'self-monitoring',
  title: 'Alerts about Mailscout',
  sections: [destinations, deadHost, heartbeat],
}
const domainChecks = { path: 'domain-checks', title: 'Domain checks', sections: [blocklists, rdap] }
const probeSettings = {
  path: 'probes',
  title: 'Settings of all probes',
  sections: [returnDomains, references],
}
const networks = {
  path: 'networks',
  title: 'Private networks',
  sections: [monitoredNetworks, destinationNetworks],
}
const shared: SharedPage[] = [selfMonitoring, domainChecks, probeSettings, networks]
const repliesPath = 'sms-replies'

/** For the search. */
export const settingsPages = [
  ...single,
  ...shared,
  ...shared.flatMap(({ sections }) => sections),
  { path: repliesPath, title: 'SMS replies' },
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
    const section = route.id === repliesPath ? smsGateways : single.find(({ path }) => path === route.id)
    if (section !== undefined) return <SectionPage section={section} settings={settings} reload={reload} />
    const page = shared.find((one) => [one, ...one.sections].some(({ path }) => path === route.id))
    if (page !== undefined)
      return <SharedSettingsPage page={inUse(page, settings)} settings={settings} reload={reload} />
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
          <>
            <Rows
              title="Sending alerts"
              rows={[
                ...[smsGateways, smtp, voice].map((one) => rowOf(one, settings)),
                sharedRow(selfMonitoring, settings),
              ]}
            />
            <Rows
              title="Testing mail"
              rows={[
                ...(settings.built_in_probe ? [mailAccountRow(settings)] : []),
                forwardMailboxRow(forwards),
                reportMailboxRow(reports),
                sharedRow(domainChecks, settings),
                ...(hasOneHost(session.state) &&
                probeSettings.sections.every(({ value }) => value(settings) === '')
                  ? []
                  : [sharedRow(probeSettings, settings)]),
              ]}
            />
            <Rows
              title="This installation"
              rows={[
                ...(customer ? [timeZoneRow(customer)] : []),
                rowOf(publicUrl, settings),
                ...(change === null ? [] : [addressChangeRow(change)]),
                sharedRow(networks, settings),
                brandingRow(branding),
              ]}
            />
          </>
        )}
      </Loaded>
      <BackupSummary />
      <About />
    </Page>
  )
}

const addressChangeRow = ({ url, can_switch_off }: ShownAddressChange): Row => ({
  path: addressChangePath,
  title: addressChangeTitle,
  value: url,
  problem: can_switch_off ? undefined : 'The old address is still in use.',
})

const inUse = (page: SharedPage, { built_in_probe }: Settings): SharedPage => ({
  ...page,
  sections: page.sections.filter(({ needsBuiltIn }) => !needsBuiltIn || built_in_probe),
})

const rowOf = (section: Section, settings: Settings): Row => ({
  ...section,
  value: section.value(settings),
  problem: section.problem?.(settings),
  isLocked: lockOf(section, settings) !== null,
})

function sharedRow(page: SharedPage, settings: Settings): Row {
  const rows = inUse(page, settings).sections.map((section) => rowOf(section, settings))
  return {
    ...page,
    value: rows.map(({ title, value }) => `${title}: ${value || 'not set'}`).join('\n'),
    problem: rows.find(({ problem }) => problem)?.problem,
    isLocked: rows.every(({ isLocked }) => isLocked),
  }
}
