import { checkTitles } from '../../../../common/deliverability/checks.ts'
import type { Domain, DomainCheck } from '../../api/resources.ts'
import { Mark } from '../../parts/mark.tsx'
import { Age, Moment } from '../../parts/time.tsx'
import { checkMarks, isTrouble, missingMark, namedMark, observationText } from '../../text/domains.ts'

export function CheckSummary({ summary }: { summary: Domain['summary'] }) {
  return (
    <ul class="check-summary" aria-label="Checks">
      {summary.map((one) => (
        <li key={one.check}>
          <Mark mark={namedMark(one)} />
          <span class="hidden">: {checkMarks[one.status].word}</span>
        </li>
      ))}
    </ul>
  )
}

export function CheckRows({ checks, toFix = false }: { checks: readonly DomainCheck[]; toFix?: boolean }) {
  return (
    <ul class="check-rows">
      {checks.map((check) => (
        <CheckRow key={`${check.check} ${check.subject}`} check={check} toFix={toFix} />
      ))}
    </ul>
  )
}

function CheckRow({ check, toFix }: { check: DomainCheck; toFix: boolean }) {
  const { status, detail, impact, fix, since, locations } = check
  const disagree = new Set(locations.map((location) => location.status)).size > 1
  return (
    <li>
      <div>
        <h3>{checkTitles[check.check]}</h3>
        <Mark mark={toFix && status === 'advice' ? missingMark : checkMarks[status]} />
      </div>
      <div>
        <p>{detail}</p>
        {toFix && impact !== null && <p>{impact}</p>}
        {toFix && fix !== null && <p class="strong">{fix}</p>}
        {!toFix && fix !== null && (
          <p class="quiet small">
            {impact} {fix}
          </p>
        )}
        {(isTrouble(check) || disagree) && (
          <p class="quiet small">
            {since !== null && (
              <>
                Since <Moment time={since} /> ·{' '}
              </>
            )}
            {locations.map((location, index) => (
              <span key={location.region} title={location.detail}>
                {index > 0 && ' · '}
                {location.region}: {observationText[location.status]}, <Age time={location.checked_at} />
              </span>
            ))}
          </p>
        )}
      </div>
    </li>
  )
}
