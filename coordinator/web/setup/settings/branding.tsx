/** The operator's name and logo. */
import { useState } from 'preact/hooks'
import { logoBytesMax, logoPixelsMax, logoTooLarge, readLogo } from '../../../core/settings/logo.ts'
import type { Branding } from '../../api/resources.ts'
import { Field, useField } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { settingsHref } from '../../links.ts'
import { Page } from '../../parts/page.tsx'
import { useSession } from '../../state/session.tsx'
import type { Row } from './row.tsx'
import { Cancel } from './section-page.tsx'

export const brandingPath = 'branding'
export const title = 'Name and logo'
const about = 'Shown on the sign-in page, invitations, the dashboard, reports and status pages.'

const Logo = ({ src }: { src: string }) => <img class="logo-preview" src={src} alt="The logo" />

export const brandingRow = ({ name, logo }: Branding): Row => ({
  path: brandingPath,
  title,
  value: name ?? (logo === null ? '' : 'A logo'),
})

export function BrandingPage({ branding }: { branding: Branding }) {
  const { reload } = useSession()
  const onDone = () => {
    reload()
    location.assign(settingsHref())
  }
  return (
    <Page title={title} about={about}>
      <div class="panel">
        <Form request="PATCH /branding" initial={branding} submit="Save" onDone={onDone} beside={<Cancel />}>
          <Field name="name" hint="Your organization" />
          <LogoField />
        </Form>
      </div>
    </Page>
  )
}

async function readFile(file: File): Promise<ReturnType<typeof readLogo>> {
  if (file.size > logoBytesMax) return { error: logoTooLarge(file.size) }
  const bytes = Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte))
  return readLogo(`data:;base64,${btoa(bytes.join(''))}`)
}

function LogoField() {
  const hint = `PNG or JPEG, at most ${logoBytesMax / 1024} KiB and ${logoPixelsMax} pixels in each direction`
  const { id, label, value, set, attributes, note } = useField({ name: 'logo', hint })
  const [fileError, setFileError] = useState('')
  const choose = async (input: HTMLInputElement) => {
    const [file] = input.files ?? []
    if (file === undefined) return
    const read = await readFile(file).catch(() => ({ error: 'could not be read' }))
    setFileError('error' in read ? `${file.name} ${read.error}.` : '')
    if ('logo' in read) set(read.logo)
    // So that the same file can be chosen again.
    input.value = ''
  }
  return (
    <div class="field field-wide">
      <label for={id}>{label}</label>
      {typeof value === 'string' && (
        <p class="logo-row">
          <Logo src={value} />
          <button type="button" class="button button-small" onClick={() => set(undefined)}>
            Remove logo
          </button>
        </p>
      )}
      <input
        id={id}
        {...attributes}
        type="file"
        accept="image/png,image/jpeg"
        onChange={(event) => choose(event.currentTarget)}
      />
      {note}
      {fileError !== '' && (
        <p class="field-error" role="alert">
          {fileError}
        </p>
      )}
    </div>
  )
}
