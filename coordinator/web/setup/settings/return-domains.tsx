import { ListField } from '../../forms/list-field.tsx'
import type { FieldSection } from './section.ts'

export const ReturnDomainsField = () => (
  <ListField
    name="return_domains"
    label="Domains for probes"
    hint="Your own, like probe.example.com. After commas, add those of the probes’ mail accounts"
  />
)

export const returnDomains: FieldSection = {
  path: 'return-domains',
  member: 'return_domains',
  title: 'Domains for probes',
  about:
    'Responders that are installed from now on reply to these domains and all below them, so a new probe ' +
    'there needs no visit to the mail servers.',
  value: ({ return_domains }) => return_domains.join(', '),
  Fields: ReturnDomainsField,
}
