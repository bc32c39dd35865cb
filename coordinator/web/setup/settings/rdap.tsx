import { ianaBootstrapUrl } from '../../../core/settings/rdap-url.ts'
import { AllowAddress } from '../../forms/allow-address.tsx'
import { Field, Switch } from '../../forms/fields.tsx'
import { Folded } from '../../forms/layout.tsx'
import { Locked } from './locked.tsx'
import type { FieldSection } from './section.ts'

export const rdap: FieldSection = {
  path: 'domain-expiry',
  member: 'rdap_enabled',
  alsoEdits: ['rdap_bootstrap_url'],
  title: 'Domain expiry',
  about: 'Warns before a monitored domain, or that of its MX host, expires or is put on hold.',
  value: ({ rdap_enabled }) => (rdap_enabled ? 'Checked daily' : 'Off'),
  Fields: ({ settings: { rdap_bootstrap_url, locked } }) => (
    <>
      <Switch
        name="rdap_enabled"
        label="Check domain expiry"
        hint="Registries see each domain and this server’s address. Switching it off closes its warnings"
      />
      <Folded title="Use another list of registries">
        {locked.rdap_bootstrap_url ? (
          <div class="stack">
            <p class="setting-value">List of registries: {rdap_bootstrap_url}</p>
            <Locked variable={locked.rdap_bootstrap_url} />
          </div>
        ) : (
          <Field
            name="rdap_bootstrap_url"
            label="List of registries"
            hint={`IANA’s is ${ianaBootstrapUrl}`}
          />
        )}
        <AllowAddress name="rdap_bootstrap_url" />
      </Folded>
    </>
  ),
}
