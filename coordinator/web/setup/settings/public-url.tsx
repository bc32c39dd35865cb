import { isLocal } from '../../../core/operations/readiness/commands.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { settingsHref } from '../../links.ts'
import { addressChangePath, title as addressChangeTitle } from './address-change.tsx'
import type { Section } from './section.ts'

/** The dashboard's base URL as seen by this browser. */
export const browserUrl = (): string => new URL('.', location.href).href.slice(0, -1)

export const publicUrl: Section = {
  path: 'public-url',
  member: 'public_url',
  title: 'Public URL',
  about: 'The address of this installation. Links in alerts, responder downloads and remote probes use it.',
  blank: browserUrl,
  value: ({ public_url }) => public_url ?? '',
  Fields: PublicUrlField,
  Details: () => (
    <p>
      Probes and reporters keep the address with which they were installed. To take them along, use{' '}
      <a href={settingsHref(addressChangePath)}>{addressChangeTitle}</a>.
    </p>
  ),
}

export function PublicUrlField() {
  const url = String(useForm().values.public_url ?? '')
  return (
    <div class="field-wide">
      <Field name="public_url" label="Public URL" hint={hintFor(url)} />
    </div>
  )
}

function hintFor(url: string): string {
  if (!url.startsWith('http') || !URL.canParse(url)) return 'Links in alerts lead here'
  if (isLocal(url)) return 'Links in alerts lead here, so they will not open on your phone. Alerts still work'
  return url.startsWith('https:')
    ? 'Links in alerts lead here'
    : 'Links in alerts lead here. Without HTTPS, the passwords that you enter cross the network unencrypted'
}
