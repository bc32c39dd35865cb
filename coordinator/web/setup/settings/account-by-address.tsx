/** Asks for the address of the account for test messages, finds its servers, and then asks for the login. */

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { inUnicode } from '../../../core/text/international-domains.ts'
import type { Discovery } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { Field } from '../../forms/fields.tsx'
import { Form } from '../../forms/form.tsx'
import type { Values } from '../../forms/values.ts'
import { useSession } from '../../state/session.tsx'
import { discover } from '../discovery/discover.ts'
import type { UntrustedServer } from '../discovery/trust.ts'
import { MailAccountForm, mailAccountRequest } from './mail-account-form.tsx'

export function AccountByAddress({ beside, onSaved }: { beside: ComponentChildren; onSaved: () => void }) {
  const { api } = useSession()
  const [draft, setDraft] = useState<Values>()
  const [untrusted, setUntrusted] = useState<UntrustedServer[]>([])
  const [guessed, setGuessed] = useState<string>()
  const [isSearching, setSearching] = useState(false)
  const findServers = async ({ subject }: Values): Promise<Values> => {
    const address = String(subject)
    const known = await api.get(apiUrl(`${mailAccountRequest}/provider`, { address }))
    // The form fills in the servers of a known provider by itself.
    if (known.provider !== null) return { address }
    setSearching(true)
    const proposals = await discover(api, { subject: address }).then(
      (discovery) => discovery.proposals,
      () => [],
    )
    const smtp = bestOf('submission', proposals)
    const imap = bestOf('imap', proposals)
    const doubtful = proposals.find(({ status, logins }) => status === 'untrusted' && logins.length === 0)
    if (smtp === undefined || imap === undefined) setGuessed(doubtful?.untrusted[0]?.host)
    setUntrusted([smtp, imap].flatMap((one) => one?.untrusted ?? []))
    return { address, ...(smtp && { smtp: smtp.monitor.target }), ...(imap && { imap: imap.monitor.target }) }
  }
  if (draft !== undefined)
    return (
      <>
        {guessed !== undefined && (
          <p class="notice tone-warn">
            {inUnicode(guessed)} answers, but its name is only a guess, and its certificate is not trusted.
            Enter the servers that your provider names.
          </p>
        )}
        <MailAccountForm
          account={null}
          draft={draft}
          untrusted={untrusted}
          beside={beside}
          onSaved={onSaved}
        />
      </>
    )

  return (
    <>
      <Form
        request="POST /discoveries"
        initial={{}}
        check={({ subject }) =>
          subject && !String(subject).includes('@')
            ? [{ field: 'subject', message: 'must contain an @' }]
            : []
        }
        send={findServers}
        submit="Next"
        onDone={setDraft}
        beside={beside}
      >
        <Field name="subject" label="E-mail address" hint="Mailscout finds its servers" />
      </Form>
      {isSearching && <p class="waiting">Looking for its servers. This takes up to 20 seconds…</p>}
    </>
  )
}

/** Only a server that answered with TLS, because it gets the password. */
function bestOf(role: string, proposals: Discovery['proposals']) {
  const usable = proposals.filter((one) => one.role === role && one.logins.length > 0)
  return usable.find(({ status }) => status === 'ok') ?? usable.find(({ status }) => status === 'untrusted')
}
