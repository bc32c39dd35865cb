/** Instructions for installing the responder on the mail server: one command, wherever that is enough. */

import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { everyDomainOf } from '../../../core/monitors/every-domain.ts'
import type { Monitor, ResponderGuide } from '../../api/resources.ts'
import { apiUrl } from '../../api/routes.ts'
import { valueAt } from '../../forms/values.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Loaded } from '../../parts/panel.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { AddToResponder } from '../../reporters/install.tsx'
import { ReporterOffer, useReporterOffer } from '../../reporters/offer.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'
import { useSetupTests } from '../../state/setup-tests.ts'
import { BounceMailbox } from './bounce-mailbox.tsx'
import { DownloadAddress } from './download-address.tsx'
import { GuideSteps } from './guide-steps.tsx'
import { SystemSelect, useSystem, usesAgent } from './responder-systems.tsx'
import { ReturnDomainsOffer } from './return-domains-offer.tsx'

export function Guide({ monitor }: { monitor: Monitor }) {
  const { api, publicUrl, mayAct, route, setParams } = useSession()
  const system = useSystem()
  const [platform, setPlatform] = useState('linux')
  const [sender, setSender] = useState<string>()
  // In the URL, so that a reload shows the same command.
  const wantsEveryDomain = route.params.every_domain === 'true'
  const tests = useSetupTests(monitor)
  const everyDomain = everyDomainOf(system, String(valueAt(monitor, 'target.address')))
  const localPart = 'localPart' in everyDomain ? everyDomain.localPart : undefined
  const isForAll = wantsEveryDomain && localPart !== undefined
  const offer = useReporterOffer(monitor, isForAll)
  const offersReporter = mayAct && ['postfix', 'exim'].includes(system)
  const flag = offersReporter ? offer.flag : null
  const pathWith = (envelope_from: string | undefined) =>
    apiUrl('/monitors/:id/responder', {
      id: monitor.id,
      system,
      // The agent replies from the test address, so it needs no other sender.
      ...(usesAgent(system) ? { platform } : { envelope_from }),
      every_domain: isForAll ? 'true' : undefined,
    })
  const chooseSender = async (address: string | undefined) =>
    setSender((await api.get(pathWith(address))).config.envelope_from)
  const path = pathWith(sender)
  // The command contains the public URL, and the domain of each location.
  const loading = useLoad(() => api.get(path), `${path} ${publicUrl} ${monitor.verdicts.length}`)
  return (
    <div class="guide">
      <div class="guide-choices">
        <SystemSelect />
        {usesAgent(system) && (
          <Select
            label="The agent runs on"
            options={optionsFrom({ linux: 'Linux', windows: 'Windows' })}
            value={platform}
            onChange={setPlatform}
          />
        )}
        {localPart !== undefined && (
          <label class="check">
            <input
              type="checkbox"
              checked={wantsEveryDomain}
              onChange={(event) =>
                setParams({ every_domain: event.currentTarget.checked ? 'true' : undefined })
              }
            />
            Answer {localPart}@ at every domain on this server
          </label>
        )}
      </div>
      {offersReporter && <ReporterOffer offer={offer} />}
      <DownloadAddress />
      <ReturnDomainsOffer onNamed={loading[1]} />
      <Loaded of={loading} what="the steps">
        {(guide) => (
          <Instructions guide={withFlag(guide, flag)} onCopy={tests.hurry}>
            {monitor.decision === 'pending' && <p class="quiet">{waitText(tests.isRepeating)}</p>}
            {flag !== null && (
              <Folded title="Add only the reporter">
                <AddToResponder flag={flag} />
              </Folded>
            )}
            {mayAct && !usesAgent(system) && (
              <Folded title="Mailbox for bounces">
                <BounceMailbox address={sender} onChoose={chooseSender} />
              </Folded>
            )}
          </Instructions>
        )}
      </Loaded>
    </div>
  )
}

/** The token is shown only once, so the coordinator cannot put it into the guide. */
function withFlag(guide: ResponderGuide, flag: string | null): ResponderGuide {
  if (flag === null || guide.one_line === null) return guide
  const { command, debian_command, cautions } = guide.one_line
  const one_line = { command: `${command} ${flag}`, debian_command: `${debian_command} ${flag}`, cautions }
  return { ...guide, one_line }
}

const waitText = (isRepeating: boolean): string =>
  isRepeating
    ? 'This page turns green by itself, usually within a minute of the installation. Until then, tests ' +
      'fail and alert nobody.'
    : 'This page turns green by itself with the first test after the installation.'

type InstructionsProps = { guide: ResponderGuide; onCopy: () => void; children: ComponentChildren }

function Instructions({ guide, onCopy, children }: InstructionsProps) {
  const { one_line, install } = guide
  if (one_line === null)
    return (
      <>
        <GuideSteps steps={guide.steps} onCopy={onCopy} />
        {install === null ? (
          <Files guide={guide} />
        ) : (
          <CopyBlock text={install} label="install" onCopy={onCopy} />
        )}
        {children}
        {install !== null && (
          <Folded title="Files that it writes">
            <Files guide={guide} />
          </Folded>
        )}
      </>
    )
  return (
    <>
      <p class="strong">Run this as root on the mail server:</p>
      <CopyBlock text={one_line.command} label="install" onCopy={onCopy} />
      {one_line.cautions.map((caution) => (
        <p key={caution} class="notice tone-warn">
          {caution}
        </p>
      ))}
      {children}
      <Folded title="Use the Debian package instead">
        <p>
          Install the package <code>mailscout-responder</code> from a Mailscout release or its apt repository,
          so that apt updates it. Then run this as root:
        </p>
        <CopyBlock text={one_line.debian_command} label="set up the package" onCopy={onCopy} />
      </Folded>
      <Folded title="What the command does">
        <GuideSteps steps={guide.steps} onCopy={onCopy} />
        <Files guide={guide} />
      </Folded>
    </>
  )
}

const Folded = ({ title, children }: { title: string; children: ComponentChildren }) => (
  <details class="disclose">
    <summary>{title}</summary>
    <div class="stack">{children}</div>
  </details>
)

const Files = ({ guide }: { guide: ResponderGuide }) =>
  guide.files.map((file) => <CopyBlock key={file.path} text={file.content} label={file.path} />)
