import { AllowAddress } from '../../forms/allow-address.tsx'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import { Locked } from './locked.tsx'
import type { FormProps, Section } from './section.ts'

export const rdap: Section = {
  path: 'domain-expiry',
  member: 'rdap_enabled',
  title: 'Domain expiry',
  about:
    'Asks registries and registrars by RDAP whether the monitored domains, and those of their MX hosts, ' +
    'expire or are on hold. They see each domain’s name and this server’s address.',
  value: ({ rdap_enabled }) => (rdap_enabled ? 'Checked daily' : 'Off'),
  Form: RdapForm,
}

function RdapForm({
  settings: { rdap_enabled, rdap_bootstrap_url, locked, etag },
  onDone,
  beside,
}: FormProps) {
  return (
    <Form
      request="PATCH /settings"
      initial={{ rdap_enabled, rdap_bootstrap_url, etag }}
      submit="Save"
      onDone={onDone}
      beside={beside}
    >
      <Field name="rdap_enabled" label="Check domain expiry" hint="Switching it off closes its warnings" />
      <div class="field-wide">
        {locked.rdap_bootstrap_url ? (
          <>
            <p class="setting-value">List of registries: {rdap_bootstrap_url}</p>
            <Locked variable={locked.rdap_bootstrap_url} />
          </>
        ) : (
          <Field
            name="rdap_bootstrap_url"
            label="List of registries"
            hint="IANA’s is https://data.iana.org/rdap/dns.json"
          />
        )}
      </div>
      <AllowAddress name="rdap_bootstrap_url" />
    </Form>
  )
}
