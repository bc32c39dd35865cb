import type { Probe } from '../../api/resources.ts'
import { Age } from '../../parts/time.tsx'
import { abilityText, clockText, probeVolumeText } from '../../text/probe-health.ts'

export function ProbeFacts({ probe }: { probe: Probe }) {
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
      {probe.addresses.length > 0 && (
        <div class="field-wide">
          <dt>IP addresses</dt>
          <dd>{probe.addresses.join(', ')}</dd>
        </div>
      )}
      <div>
        <dt>Last seen</dt>
        <dd>
          <Age time={probe.last_seen_at} />
        </dd>
      </div>
      <div>
        <dt>Tests running</dt>
        <dd>{probe.state === 'connected' && probe.health !== null ? probe.health.tests_running : '–'}</dd>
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
