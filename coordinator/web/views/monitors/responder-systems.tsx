/** The choice of mail server software, which is kept in the URL. */
import { useSession } from '../../state/session.tsx'

const byAgent = {
  microsoft365: 'Microsoft 365',
  google: 'Google Workspace',
  exchange: 'Exchange 2007 and later',
  mailcow: 'mailcow',
  mailu: 'Mailu',
  'docker-mailserver': 'docker-mailserver',
  mailbox: 'Other (IMAP)',
}

const families = {
  'On a Unix mail server': {
    postfix: 'Postfix',
    exim: 'Exim',
    sendmail: 'Sendmail',
    opensmtpd: 'OpenSMTPD',
    sieve: 'Dovecot Sieve',
    procmail: 'procmail',
    maildrop: 'maildrop',
    sink: 'Other (SMTP)',
  },
  'With the mailbox agent': byAgent,
  'On a Windows mail server': { imail: 'IMail', 'exchange-event-sink': 'Exchange 2000 and 2003' },
}

export const usesAgent = (system: string): boolean => system in byAgent

export const useSystem = (): string => useSession().route.params.system ?? 'postfix'

export function SystemSelect() {
  const { setParams } = useSession()
  const system = useSystem()
  return (
    <label class="field">
      Mail server software
      <select value={system} onChange={(event) => setParams({ system: event.currentTarget.value })}>
        {Object.entries(families).map(([family, systems]) => (
          <optgroup key={family} label={family}>
            {Object.entries(systems).map(([value, label]) => (
              <option key={value} value={value}>
                {label}
              </option>
            ))}
          </optgroup>
        ))}
      </select>
    </label>
  )
}
