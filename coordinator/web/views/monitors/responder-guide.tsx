/** Instructions for installing the responder on the mail server. */

import { useState } from 'preact/hooks'
import { isLocal } from '../../../core/readiness/commands.ts'
import type { ResponderGuide } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { BounceMailbox } from './bounce-mailbox.tsx'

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

export function ResponderGuidePanel({ monitorId }: { monitorId: string }) {
  const [open, setOpen] = useState(false)
  return (
    <Panel title="Responder">
      <p class="quiet">
        A small program that receives test messages at the test address, verifies them and replies with a
        timestamp.
      </p>
      <details class="disclose" onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>Installation steps</summary>
        {open && <Guide monitorId={monitorId} />}
      </details>
    </Panel>
  )
}

const useSystem = (): string => useSession().route.params.system ?? 'postfix'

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

export function Guide({ monitorId }: { monitorId: string }) {
  const { api, publicUrl, mayAct } = useSession()
  const system = useSystem()
  const [platform, setPlatform] = useState('linux')
  const [sender, setSender] = useState<string>()
  const pathWith = (envelope_from: string | undefined) =>
    withQuery(`/monitors/${encodeURIComponent(monitorId)}/responder`, {
      system,
      // The agent replies from the test address, so it needs no other sender.
      ...(system in byAgent ? { platform } : { envelope_from }),
    })
  const chooseSender = async (address: string | undefined) =>
    setSender((await api.get<ResponderGuide>(pathWith(address))).config.envelope_from)
  const path = pathWith(sender)
  const loading = useLoad(() => api.get<ResponderGuide>(path), path)
  return (
    <div class="guide">
      <SystemSelect />
      {system in byAgent && (
        <Select
          label="The agent runs on"
          options={optionsFrom({ linux: 'Linux', windows: 'Windows' })}
          value={platform}
          onChange={setPlatform}
        />
      )}
      {mayAct && !(system in byAgent) && <BounceMailbox address={sender} onChoose={chooseSender} />}
      {isLocal(publicUrl) && (
        <p class="notice tone-warn">
          These steps download from {publicUrl}, which other machines cannot reach. To install on another
          host, the public URL must be changed under Settings first.
        </p>
      )}
      <Loaded of={loading} what="the steps">
        {(guide) => <Steps guide={guide} />}
      </Loaded>{' '}
    </div>
  )
}

function Steps({ guide }: { guide: ResponderGuide }) {
  return (
    <>
      <ol class="steps">
        {guide.steps.map((step) => (
          <Step key={step} step={step} />
        ))}
      </ol>
      {guide.install && <CopyBlock text={guide.install} label="install" />}
      {guide.files.map((file) => (
        <CopyBlock key={file.path} text={file.content} label={file.path} />
      ))}
    </>
  )
}

function Step({ step }: { step: string }) {
  const [text, ...lines] = step.split('\n')
  return (
    <li>
      {text}
      {lines.length > 0 && <CopyBlock text={lines.join('\n')} label="command" />}
    </li>
  )
}
