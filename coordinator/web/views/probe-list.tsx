import type { Probe } from '../api/resources.ts'
import { Mark } from '../parts/mark.tsx'
import { Empty, Panel } from '../parts/panel.tsx'
import { Age } from '../parts/time.tsx'
import { probesInOrder } from '../state/select.ts'
import { useSession } from '../state/session.tsx'
import { abilityText, clockText, healthText, probeVolumeText } from '../text/probe-health.ts'
import { probeMark } from '../text/verdicts.ts'

export function ProbeList() {
  const { state, mayAct } = useSession()
  const probes = probesInOrder(state.probes?.values() ?? [])
  const inService = probes.filter((probe) => probe.state !== 'retired').length
  return (
    <Panel
      title="Probes"
      note={inService > 1 ? inService : undefined}
      tools={
        mayAct && (
          <a class="button" href="#/probes/new">
            Add probe
          </a>
        )
      }
    >
      {probes.length === 0 ? (
        <Empty title="No probes yet.">
          <p>You need probes in at least two locations to confirm an outage.</p>
        </Empty>
      ) : (
        <ul class="probes">
          {probes.map((probe) => (
            <ProbeRow key={probe.id} probe={probe} />
          ))}
        </ul>
      )}
    </Panel>
  )
}

function ProbeRow({ probe }: { probe: Probe }) {
  return (
    <li class="probe">
      <p class="probe-head">
        <strong>{probe.region}</strong>
        {probe.name !== probe.region && <span class="quiet">{probe.name}</span>}
        <Mark mark={probeMark(probe.state)} />
      </p>
      {/* A retired probe's last report is irrelevant. */}
      {probe.state !== 'retired' && <ProbeFacts probe={probe} />}
    </li>
  )
}

export function ProbeFacts({ probe }: { probe: Probe }) {
  const health = probe.fails_widely
    ? {
        tone: 'bad',
        text: 'fails for many domains that are up from other locations, so its failures do not count',
      }
    : healthText(probe)
  const clock = clockText(probe)
  const abilities = abilityText(probe)
  const volume = probeVolumeText(probe)
  return (
    <dl class="probe-facts">
      {probe.abilities !== null && (
        <div class="field-wide">
          <dt>Runs</dt>
          <dd class={abilities.tone === 'good' ? '' : `tone-${abilities.tone} strong`}>{abilities.text}</dd>
        </div>
      )}
      {volume !== '' && (
        <div class="field-wide">
          <dt>Messages a day</dt>
          <dd>{volume}</dd>
          {probe.warnings.map(({ text }) => (
            <dd key={text} class="tone-warn strong">
              {text}
            </dd>
          ))}
        </div>
      )}
      <div>
        <dt>Last seen</dt>
        <dd>
          <Age time={probe.last_seen_at} />
        </dd>
      </div>
      <div>
        <dt>Health</dt>
        <dd class={health.tone === 'good' || health.tone === 'idle' ? '' : `tone-${health.tone} strong`}>
          {health.text}
        </dd>
      </div>
      <div>
        <dt>Clock</dt>
        <dd class={clock.tone === 'good' || clock.tone === 'idle' ? 'num' : `num tone-${clock.tone} strong`}>
          {clock.text}
        </dd>
      </div>
    </dl>
  )
}
