/** The page on which one section is edited, and that which several share. */
import type { ComponentChildren } from 'preact'
import type { Settings } from '../../api/resources.ts'
import { Form } from '../../forms/form.tsx'
import { Ask } from '../../forms/layout.tsx'
import { settingsHref } from '../../links.ts'
import { ConfirmDeletion } from '../../parts/confirm-deletion.tsx'
import { useShowSecrets } from '../../parts/new-secrets.tsx'
import { Page } from '../../parts/page.tsx'
import { useSession } from '../../state/session.tsx'
import { Locked } from './locked.tsx'
import type { DetailsProps, FieldSection, FormProps, Section, SharedPage } from './section.ts'

export const lockOf = ({ member }: Section, { locked }: Settings): string | null =>
  (locked as Record<string, string | null>)[member] ?? null

export const Cancel = () => (
  <a class="button" href={settingsHref()}>
    Cancel
  </a>
)

export function SectionPage({ section, settings, reload }: DetailsProps & { section: Section }) {
  const session = useSession()
  const onDone = useOnSaved()
  const { title, about, removal, Details } = section
  const value = section.value(settings)
  const variable = lockOf(section, settings)
  const remove = async () => onDone(await session.api.send('PATCH', '/settings', removal?.change))
  const tools = removal && value !== '' && variable === null && session.mayAct && (
    <ConfirmDeletion button="Remove" title="Remove the account?" preview={removal.preview} act={remove}>
      <p>{removal.warning}</p>
    </ConfirmDeletion>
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
          <SectionsForm sections={[section]} {...form}>
            <section.Fields settings={settings} />
          </SectionsForm>
        )}
      </div>
    </Page>
  )
}

export function SharedSettingsPage({ page, settings, reload }: DetailsProps & { page: SharedPage }) {
  const { route } = useSession()
  const onDone = useOnSaved()
  const open = page.sections.filter((section) => lockOf(section, settings) === null)
  const questions = page.sections.map((section, index) => {
    const { path, title, about, Details, Fields } = section
    const variable = lockOf(section, settings)
    return (
      <Ask key={path} title={title} about={about} isWanted={index > 0 && path === route.id}>
        {Details && section.value(settings) !== '' && (
          <div class="field-wide">
            <Details settings={settings} reload={reload} />
          </div>
        )}
        {variable === null ? (
          <Fields settings={settings} />
        ) : (
          <div class="stack">
            <p class="setting-value">{section.value(settings)}</p>
            <Locked variable={variable} />
          </div>
        )}
      </Ask>
    )
  })
  return (
    <Page title={page.title}>
      <div class="panel">
        {open.length === 0 ? (
          <div class="fields">{questions}</div>
        ) : (
          <SectionsForm sections={open} settings={settings} onDone={onDone} beside={<Cancel />}>
            {questions}
          </SectionsForm>
        )}
      </div>
    </Page>
  )
}

function useOnSaved() {
  const { reload } = useSession()
  const showSecrets = useShowSecrets()
  return (saved: Settings) => {
    showSecrets(saved.operator_destinations)
    reload()
    location.assign(settingsHref())
  }
}

type SectionsProps = FormProps & { sections: FieldSection[]; children: ComponentChildren }

function SectionsForm({ sections, settings, ...rest }: SectionsProps) {
  const session = useSession()
  const members = sections.flatMap(({ member, alsoEdits = [] }) => [member, ...alsoEdits])
  const wanted = sections.find(({ path }) => path === session.route.id)
  const isNew = wanted !== undefined && wanted.value(settings) === ''
  return (
    <Form
      request="PATCH /settings"
      initial={{
        ...Object.fromEntries(members.map((member) => [member, settings[member]])),
        etag: settings.etag,
      }}
      draft={isNew && wanted.blank ? { [wanted.member]: wanted.blank(session) } : {}}
      costs={(body) =>
        sections.flatMap(({ costs }) => costs?.(settings, { ...settings, ...body }, session) ?? [])
      }
      submit="Save"
      {...rest}
    />
  )
}
