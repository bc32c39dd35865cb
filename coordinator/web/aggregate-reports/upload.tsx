/** Uploads report files, one request for each, and says what became of them. */
import { useId, useState } from 'preact/hooks'
import { amount, several } from '../../core/text/numbers.ts'
import { aggregateLimits, inMebibytes } from '../../features/aggregate-reports/core/limits.ts'
import { errorSentence } from '../api/problem.ts'
import { apiUrl } from '../api/routes.ts'
import { Panel } from '../parts/panel.tsx'
import { servesSeveral } from '../state/select.ts'
import { useSession } from '../state/session.tsx'

type Outcome = { waiting: number; stored: number; duplicates: number; problems: string[] }

export function UploadPanel({ customerId, onDone }: { customerId: string | undefined; onDone: () => void }) {
  const session = useSession()
  const id = useId()
  const [outcome, setOutcome] = useState<Outcome | null>(null)
  const send = async (file: File): Promise<Omit<Outcome, 'waiting'>> => {
    const refused = (sentence: string) => ({ stored: 0, duplicates: 0, problems: [sentence] })
    if (file.size > aggregateLimits.packedBytes)
      return refused(`${file.name} is larger than ${inMebibytes(aggregateLimits.packedBytes)}: compress it.`)
    try {
      const path = apiUrl('/aggregate-reports', { name: file.name, customer_id: customerId })
      const upload = await session.api.upload(path, file)
      return {
        ...upload,
        problems: upload.files.flatMap(({ name, reason }) => (reason ? `${name} ${reason}.` : [])),
      }
    } catch (error) {
      const sentence = errorSentence(error)
      return refused(
        sentence.toLowerCase().startsWith(file.name.toLowerCase()) ? sentence : `${file.name}: ${sentence}`,
      )
    }
  }
  const sendAll = async (input: HTMLInputElement) => {
    const files = [...(input.files ?? [])]
    input.value = ''
    let sum: Outcome = { waiting: files.length, stored: 0, duplicates: 0, problems: [] }
    setOutcome(sum)
    for (const file of files) {
      const { stored, duplicates, problems } = await send(file)
      sum = {
        waiting: sum.waiting - 1,
        stored: sum.stored + stored,
        duplicates: sum.duplicates + duplicates,
        problems: [...sum.problems, ...problems],
      }
      setOutcome(sum)
    }
    onDone()
  }
  return (
    <Panel title="Upload reports">
      <div class="stack">
        <div class="field">
          <label for={id}>Report files</label>
          <input
            id={id}
            type="file"
            multiple
            aria-describedby={`${id}-hint`}
            disabled={Boolean(outcome?.waiting)}
            onChange={({ currentTarget }) => sendAll(currentTarget)}
          />
          <p class="field-hint" id={`${id}-hint`}>
            XML, JSON, gzip, zip or saved messages (.eml).
            {servesSeveral(session) &&
              (customerId
                ? ' They go to the chosen customer.'
                : ' To give them to a customer, choose it above.')}
          </p>
        </div>
        <div role="status" class="stack">
          {outcome && <Result outcome={outcome} />}
        </div>
      </div>
    </Panel>
  )
}

const Result = ({ outcome: { waiting, stored, duplicates, problems } }: { outcome: Outcome }) => (
  <>
    <p class="strong">
      {several(stored, 'report')} stored
      {duplicates > 0 && `, ${amount(duplicates)} already known`}
      {problems.length > 0 && `, ${several(problems.length, 'file')} refused`}.
      {waiting > 0 && ` ${several(waiting, 'file')} to go…`}
    </p>
    {problems.map((sentence, n) => (
      <p key={n} class="small tone-warn words">
        {sentence}
      </p>
    ))}
  </>
)
