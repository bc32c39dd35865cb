import { exposureOf, isLocal } from '../../../core/access/plain-http.ts'
import { Field } from '../../forms/fields.tsx'
import { useForm } from '../../forms/form.tsx'
import { settingsHref } from '../../links.ts'
import { addressChangePath, title as addressChangeTitle } from './address-change.tsx'
import type { Section } from './section.ts'

/** The dashboard's base URL as seen by this browser. */
export const browserUrl = (): string => new URL('.', location.href).href.slice(0, -1)

/** A name is proposed also without HTTPS: this browser was let in, so it probably is a private one. */
export const proposedUrl = (): string => (exposureOf(browserUrl()) === 'certain' ? '' : browserUrl())

export const publicUrl: Section = {
  path: 'public-url',
  member: 'public_url',
  title: 'Public URL',
  about: 'The address of this installation. Links in alerts, responder downloads and remote probes use it.',
  blank: proposedUrl,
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
  if (isLocal(url)) return 'Alerts work, but their links will not open on your phone until you add HTTPS'
  if (exposureOf(url) !== 'none')
    return 'Add HTTPS first, unless this address is private. Others could read the links in alerts'
  return url.startsWith('https:')
    ? 'Links in alerts lead here'
    : 'Links in alerts lead here. Without HTTPS, the passwords that you enter cross the network unencrypted'
}
