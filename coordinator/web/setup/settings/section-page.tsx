/** The page on which one section is edited. */
import type { Settings } from '../../api/resources.ts'
import { Form } from '../../forms/form.tsx'
import { settingsHref } from '../../links.ts'
import { Confirm } from '../../parts/dialog.tsx'
import { useShowSecrets } from '../../parts/new-secrets.tsx'
import { Page } from '../../parts/page.tsx'
import { useSession } from '../../state/session.tsx'
import { Locked } from './locked.tsx'
import type { DetailsProps, FormProps, MemberFields, Section } from './section.ts'

export const lockOf = ({ member }: Section, { locked }: Settings): string | null =>
  (locked as Record<string, string | null>)[member] ?? null

export const Cancel = () => (
  <a class="button" href={settingsHref()}>
    Cancel
  </a>
)

export function SectionPage({ section, settings, reload }: DetailsProps & { section: Section }) {
  const session = useSession()
  const showSecrets = useShowSecrets()
  const { title, about, removal, Details } = section
  const value = section.value(settings)
  const variable = lockOf(section, settings)
  const onDone = (saved: Settings) => {
    showSecrets(saved.operator_destinations)
    session.reload()
    location.assign(settingsHref())
  }
  const remove = async () => onDone(await session.api.send('PATCH', '/settings', removal?.change))
  const tools = removal && value !== '' && variable === null && session.mayAct && (
    <Confirm button="Remove" title="Remove the account?" act={remove}>
      <p>{removal.warning}</p>
    </Confirm>
  )
  if ('Body' in section)
    return (
      <Page title={title} about={about}>
        <section.Body settings={settings} reload={reload} />
      </Page>
    )
  const form = { settings, onDone, beside: <Cancel /> }
  return (
    <Page title={title} about={about} tools={tools}>
      {Details && value !== '' && (
        <div class="panel">
          <Details settings={settings} reload={reload} />
        </div>
      )}
      <div class="panel stack">
        {variable !== null ? (
          <>
            <p class="setting-value">{value}</p>
            <Locked variable={variable} />
          </>
        ) : 'Form' in section ? (
          <section.Form {...form} />
        ) : (
          <MemberForm section={section} {...form} />
        )}
      </div>
    </Page>
  )
}

function MemberForm({ section, settings, ...rest }: FormProps & { section: Section & MemberFields }) {
  const session = useSession()
  const { member, blank, check, Fields } = section
  const isNew = Object.keys(settings[member] ?? {}).length === 0
  return (
    <Form
      request="PATCH /settings"
      initial={{ [member]: settings[member], etag: settings.etag }}
      draft={isNew ? { [member]: blank(session) } : {}}
      check={check}
      submit="Save"
      {...rest}
    >
      <Fields />
    </Form>
  )
}
