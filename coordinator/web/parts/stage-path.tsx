/** The stages of a test: which ones it passed, and where it failed. */
import type { Kind } from '../../../common/monitor-types/kinds.ts'
import type { Place } from '../api/resources.ts'
import { pathSteps, placeMeaning, placeWord } from '../text/failure-stages.ts'
import { StateShape } from './mark.tsx'

export function StagePath({ place, kind }: { place: Place; kind: Kind }) {
  const steps = pathSteps(place, kind)
  return (
    <div class="way">
      {steps.length > 0 && (
        <ol class="way-stations" aria-label="Stages">
          {steps.map(({ name, mark }) => (
            <li key={name} class={`way-station tone-${mark.tone}`}>
              <StateShape shape={mark.shape} />
              {name}
              <span class="hidden">: {mark.word}</span>
            </li>
          ))}
        </ol>
      )}
      <p class="small">
        <span class="quiet">Failure stage: </span>
        <strong>{placeWord(place)}.</strong> <span class="quiet">{placeMeaning(place, kind)}</span>
      </p>
    </div>
  )
}
