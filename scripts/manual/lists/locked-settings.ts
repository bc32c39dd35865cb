/** The stored settings that a variable overrides. */
import { mailVariables } from '../../../bin/serve/probe-environment.ts'
import { variables } from '../../../coordinator/manage/settings/settings.ts'
import { code, table } from '../markdown.ts'

const labels: Record<keyof typeof variables, string> = {
  sms_gateways: '**SMS gateways**',
  smtp: '**Account for alert e-mails**',
  references: '**Reference servers**',
  public_url: '**Public URL**',
  heartbeat_url: '**Heartbeat**',
  destination_networks: '**Private networks for alerts**',
  return_domains: '**Domains for probes**',
  rdap_enabled: '**Domain expiry**',
  rdap_bootstrap_url: '**Domain expiry**',
}

export function render(): string {
  const fields = Object.keys(variables) as (keyof typeof variables)[]
  return table(
    ['setting', 'in the API', 'locked by'],
    [
      ...fields.map((field) => [labels[field], code(field), code(variables[field])]),
      ['**Account for test messages**', code('mail_account'), mailVariables.map(code).join(' or ')],
    ],
  )
}
