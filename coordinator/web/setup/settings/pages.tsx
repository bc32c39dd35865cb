/** The operator's settings: one page that shows them all, and a form for each section. */
import type { Settings } from '../../api/resources.ts'
import { Form } from '../../forms/form.tsx'
import { settingsHref } from '../../links.ts'
import { Confirm } from '../../parts/dialog.tsx'
import { useShowSecrets } from '../../parts/new-secrets.tsx'
import { Page } from '../../parts/page.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { blocklists } from './blocklists.tsx'
import { BrandingPage, BrandingPanel, brandingPath } from './branding.tsx'
import { destinations } from './destinations.tsx'
import { EditLink } from './edit-link.tsx'
import { Locked } from './locked.tsx'
import { MailAccountPage, MailAccountPanel, mailAccountPath } from './mail-account.tsx'
import { destinationNetworks, monitoredNetworks } from './networks.tsx'
import { publicUrl } from './public-url.tsx'
import { references } from './references.tsx'
import type { Section, SummaryProps } from './section.ts'
import { smsGateways } from './sms-gateways.tsx'
import { smtp } from './smtp.tsx'
import { voice } from './voice.tsx'

const sections = [
  monitoredNetworks,
  publicUrl,
  destinations,
  smsGateways,
  smtp,
  voice,
  destinationNetworks,
  references,
  blocklists,
]

const lockOf = ({ member }: Section, { locked }: Settings): string | null =>
  (locked as Record<string, string | null>)[member] ?? null

const isUnset = ({ member }: Section, settings: Settings): boolean =>
  Object.keys(settings[member] ?? {}).length === 0

export function SettingsPages() {
  const { api, route } = useSession()
  const [loading, reload] = useLoad(() => api.get<Settings>('/settings'), '')
  if (route.id === brandingPath) return <BrandingPage />
  const edited = sections.find(({ path }) => path === route.id)
  if (edited !== undefined && loading.state === 'ready' && lockOf(edited, loading.value) === null)
    return <Edit section={edited} settings={loading.value} />
  if (route.id === mailAccountPath && loading.state === 'ready') {
    const { built_in_probe, locked } = loading.value
    if (built_in_probe !== null && !locked.mail_account) return <MailAccountPage settings={loading.value} />
  }
  return (
    <Page title="Settings" about="Changes apply at once on all coordinators, without a restart.">
      <Loaded of={[loading, reload]} what="the settings">
        {(settings) => (
          <>
            {settings.built_in_probe && <MailAccountPanel settings={settings} />}
            {sections
              .filter(({ needsBuiltIn }) => !needsBuiltIn || settings.built_in_probe)
              .map((section) => (
                <Shown key={section.path} section={section} settings={settings} reload={reload} />
              ))}
            <BrandingPanel />
          </>
        )}
      </Loaded>
    </Page>
  )
}

function Shown({ section, ...props }: SummaryProps & { section: Section }) {
  const { title, path, about, add, Summary } = section
  const variable = lockOf(section, props.settings)
  const edit = useSession().mayAct && variable === null && (
    <EditLink path={path} title={title} add={add} isUnset={isUnset(section, props.settings)} />
  )
  return (
    <Panel title={title} tools={edit} class="setting">
      <p class="quiet">{about}</p>
      {variable !== null && <Locked variable={variable} />}
      <Summary {...props} />
    </Panel>
  )
}

function Edit({ section, settings }: { section: Section; settings: Settings }) {
  const session = useSession()
  const showSecrets = useShowSecrets()
  const { member, title, about, removeWarning, Fields } = section
  const isNew = isUnset(section, settings)
  const onDone = (saved: Settings) => {
    showSecrets(saved.operator_destinations)
    session.reload()
    location.assign(settingsHref())
  }
  const remove = async () =>
    onDone(await session.api.send<Settings>('PATCH', '/settings', { [member]: null }))
  return (
    <Page
      title={title}
      about={about}
      tools={
        removeWarning !== undefined &&
        !isNew && (
          <Confirm button="Remove" title="Remove the account?" act={remove}>
            <p>{removeWarning}</p>
          </Confirm>
        )
      }
    >
      <div class="panel">
        <Form<Settings>
          request="PATCH /settings"
          initial={{ [member]: settings[member] }}
          draft={isNew ? { [member]: section.blank(session) } : {}}
          check={section.check}
          submit="Save"
          onDone={onDone}
          beside={
            <a class="button" href={settingsHref()}>
              Cancel
            </a>
          }
        >
          <Fields />
        </Form>
      </div>
    </Page>
  )
}
