/** The commands to paste on a probe's host. */
import { useState } from 'preact/hooks'
import type { ProbeEnrollment } from '../../../contract/fleet/probe-installer.ts'
import { builtInProbeId } from '../../../core/operations/built-in.ts'
import type { Probe } from '../../api/resources.ts'
import { CopyBlock } from '../../parts/copy.tsx'
import { Loaded, Panel } from '../../parts/panel.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { TextInput } from '../../parts/text-input.tsx'
import { useLoad } from '../../state/hooks.ts'
import { useSession } from '../../state/session.tsx'

const forms = optionsFrom({ service: 'systemd service', container: 'Docker container' })
const removeContainer = 'docker rm --force mailscout-probe && docker volume rm mailscout-probe'

/** Undefined unless each looks like a network, because they go into a shell command. */
function readNetworks(typed: string): string | undefined {
  const networks = typed.match(/[^\s,]+/g) ?? []
  const isNetwork = (text: string) => /^[\da-f]*[.:][\da-f.:]+(\/\d{1,3})?$/i.test(text)
  return networks.every(isNetwork) ? networks.join() : undefined
}

/** `item`: the response that created the probe or its token. */
export function InstallCommand({ item }: { item: Partial<ProbeEnrollment> }) {
  const [form, setForm] = useState('service')
  const [typed, setTyped] = useState('')
  const command = form === 'service' ? item.install_command : item.container_command
  if (!item.enrolment_token) return <p>The command was not received. Re-enroll the probe to get a new one.</p>
  if (!command)
    return (
      <p class="notice tone-warn">
        The installer is not built. Run <code>npm run build</code> in the coordinator’s checkout, and
        re-enroll the probe.
      </p>
    )
  const networks = readNetworks(typed)
  return (
    <div class="stack">
      <div class="fields">
        <Select label="Run as" options={forms} value={form} onChange={setForm} />
        <TextInput
          label="Private networks (optional)"
          hint="Only for mail servers that the probe reaches at a private address"
          value={typed}
          error={networks === undefined ? 'Enter networks like 10.0.0.0/8, separated by commas.' : undefined}
          onInput={setTyped}
        />
      </div>
      <p>
        Paste this on the probe’s Linux host within 24 hours, as root or as a user with sudo. It works for one
        host, and is shown only once.
      </p>
      {networks !== undefined && (
        <CopyBlock
          label="command"
          text={networks ? `${command} MAILSCOUT_ALLOW_TARGETS=${networks}` : command}
        />
      )}
    </div>
  )
}

/** Shows nothing for a probe that has no host of its own, or none yet. */
export function UpgradePanel({ probe }: { probe: Probe }) {
  if (probe.id === builtInProbeId || probe.state === 'pending') return null
  return (
    <Panel title={probe.state === 'retired' ? 'Uninstall' : 'Upgrade'}>
      <HostCommands probe={probe} />
    </Panel>
  )
}

export function HostCommands({ probe }: { probe: Probe }) {
  const { api, publicUrl } = useSession()
  const [form, setForm] = useState('service')
  const isService = form === 'service'
  const isRetired = probe.state === 'retired'
  // A probe reconnects when the coordinator is upgraded, which also changes the command.
  const loaded = useLoad(() => api.get('/probe-installer'), `${publicUrl} ${probe.state}`)
  return (
    <Loaded of={loaded} what="the commands">
      {({ version, upgrade_command, container_upgrade_command, uninstall_command }) => (
        <div class="stack">
          <div class="fields">
            <Select label="Runs as" options={forms} value={form} onChange={setForm} />
          </div>
          {!isRetired && (
            <>
              <p>
                {probe.version === version
                  ? `Version ${version} is up to date. To reinstall it, paste this on its host.`
                  : `To go from ${probe.version} to ${version}, paste this on the probe’s host.`}{' '}
                It keeps its identity and queued results, and returns to the old version if the new one does
                not connect.
              </p>
              <CopyBlock
                label="upgrade command"
                text={isService ? upgrade_command : container_upgrade_command}
              />
            </>
          )}
          <details open={isRetired}>
            <summary>Remove it from its host, with its identity</summary>
            <CopyBlock label="uninstall command" text={isService ? uninstall_command : removeContainer} />
          </details>
        </div>
      )}
    </Loaded>
  )
}
