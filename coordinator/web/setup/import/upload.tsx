/** The first step of an import: a file or pasted cells, its columns, and the default service level. */

import { useId, useRef, useState } from 'preact/hooks'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import type { Choice } from '../../../features/imports/core/layout.ts'
import { type DeliveryChoice, importBytesMax, importRowsMax } from '../../../features/imports/core/rows.ts'
import { bytesOf } from '../../api/files.ts'
import type { ServiceLevel } from '../../api/resources.ts'
import { apiUrl, type UrlParams } from '../../api/routes.ts'
import { ActionError, Loaded } from '../../parts/panel.tsx'
import { optionsFrom, Select } from '../../parts/select.tsx'
import { useAction, useDebounced, useLoad } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { PresetChoice } from '../monitors/preset-choice.tsx'
import { levelText } from '../service-levels.tsx'
import { Columns } from './columns.tsx'

export function Upload() {
  return (
    <Loaded of={useAll('/service-levels')} what="the service levels">
      {(levels) => <UploadForm levels={levels} />}
    </Loaded>
  )
}

/** The coordinator detects the encoding, so the bytes are sent unchanged. */
async function base64Of(file: File): Promise<string> {
  const bytes = new Uint8Array(await bytesOf(file))
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
}

type Source = { file: File | undefined; csv: string }

/** The user's table, and how the coordinator reads it. Another table starts with guessed columns again. */
function useTable() {
  const { api } = useSession()
  const [{ file, csv, edits }, setSource] = useState<Source & { edits: number }>({
    file: undefined,
    csv: '',
    edits: 0,
  })
  const [choice, setChoice] = useState<Choice>({})
  const input = useRef<HTMLInputElement>(null)
  const readBody = async () => {
    try {
      return file === undefined ? { csv } : { file_base64: await base64Of(file) }
    } catch (error) {
      // Otherwise choosing the same file again would be no change.
      if (input.current) input.current.value = ''
      throw error
    }
  }
  const readLayout = async () => api.post(apiUrl('/imports/columns', choice), await readBody())
  const send = async (query: UrlParams<'/imports'>) =>
    api.post(apiUrl('/imports', { ...query, ...choice }), await readBody())
  const error = errorOf(file, csv)
  const asked = JSON.stringify([edits, choice])
  const isDue = useDebounced(asked, 200) === asked && error === ''
  const [layout] = useLoad(readLayout, isDue ? asked : null)
  const change = (source: Partial<Source>) => {
    setSource({ file, csv, ...source, edits: edits + 1 })
    setChoice({})
  }
  const problem =
    layout.state === 'failed' ? layout.sentence : layout.state === 'ready' && layout.value.problem
  return {
    input,
    edits,
    csv,
    change,
    choice,
    setChoice,
    send,
    error,
    problem: error === '' && problem,
    layout: error === '' && layout.state === 'ready' && layout.value,
  }
}

const deliveryTitles: Record<DeliveryChoice, string> = {
  none: 'None, unless the row names one',
  recommended: 'The one that suits its mail server',
  forward: 'A forward',
  roundtrip: 'A round trip with the responder',
}

function UploadForm({ levels }: { levels: readonly ServiceLevel[] }) {
  const { api } = useSession()
  const id = useId()
  const table = useTable()
  const [level, setLevel] = useState((levels.find(({ name }) => name === 'standard') ?? levels[0])?.name)
  const [picked, setPreset] = useState<Preset>()
  const [delivery, setDelivery] = useState<DeliveryChoice>('none')
  const { id: levelId = null, preset: ofLevel } = levels.find(({ name }) => name === level) ?? {}
  // Quick is proposed unless the service level names a speed.
  const preset = picked ?? (ofLevel ? undefined : 'quick')
  const [figures] = useLoad(
    () => api.get(apiUrl('/service-levels/:id/presets', { id: levelId ?? '' })),
    levelId,
  )
  const [error, setError] = useState('')
  // A failure is about the table that was sent, not about the next one.
  const [sent, setSent] = useState(0)
  const [doing, upload] = useAction(async () => {
    const created = await table.send({
      service_level: level,
      preset,
      delivery_test: delivery,
    })
    location.assign(`#/import/${created.id}`)
  })
  const onSubmit = (event: Event) => {
    event.preventDefault()
    setError(table.error)
    setSent(table.edits)
    if (table.error === '') upload()
  }
  const sentence = (error === table.error && error) || table.problem
  return (
    <form class="panel form" onSubmit={onSubmit}>
      <div class="fields">
        <div class="field field-wide">
          <label for={`${id}-file`}>Excel or CSV file</label>
          <input
            id={`${id}-file`}
            ref={table.input}
            type="file"
            accept=".xlsx,.xlsm,.csv,.tsv,.txt,text/csv,text/plain"
            onChange={({ currentTarget }) => table.change({ file: currentTarget.files?.[0] })}
          />
        </div>
        <div class="field field-wide">
          <label for={`${id}-cells`}>Or paste cells</label>
          <textarea
            id={`${id}-cells`}
            aria-describedby={`${id}-hint`}
            rows={7}
            wrap="off"
            autoCapitalize="off"
            spellcheck={false}
            placeholder={'Customer, Domain\nAcme, acme.example'}
            value={table.csv}
            onInput={({ currentTarget }) =>
              table.change({ csv: currentTarget.value, file: table.input.current?.files?.[0] })
            }
          />
          <p class="field-hint" id={`${id}-hint`}>
            Each row needs a customer, and a domain, address or host. Up to{' '}
            {importRowsMax.toLocaleString('en')} rows.
          </p>
        </div>
        {table.layout && <Columns layout={table.layout} choice={table.choice} onChange={table.setChoice} />}
        <Select
          label="Default service level"
          options={levels.map((one) => ({ id: one.name, name: `${one.name}: ${levelText(one)}` }))}
          value={level}
          onChange={setLevel}
        />
        <div class="field">
          <Select
            label="Delivery test for each domain"
            options={optionsFrom(deliveryTitles)}
            value={delivery}
            onChange={(chosen) => setDelivery(chosen as DeliveryChoice)}
          />
          <p class="field-hint">
            {delivery === 'none'
              ? 'Without one, nobody notices mail that is accepted and then stuck or lost.'
              : 'It is sent to scout@ at the domain, and alerts once you have set that address up.'}{' '}
            A mailbox check needs a password, so add it to a domain after the import.
          </p>
        </div>
        <PresetChoice
          value={preset ?? ofLevel ?? 'quick'}
          onChange={setPreset}
          figures={figures.state === 'ready' ? figures.value : undefined}
          note="For each delivery test. Quick takes a longer interval where a sending limit requires it."
        />
      </div>
      <ActionError
        of={[sentence ? { state: 'failed', sentence } : sent === table.edits ? doing : { state: 'idle' }]}
      />
      <p class="actions">
        <button type="submit" class="button button-primary" aria-busy={doing.state === 'busy'}>
          Preview
        </button>
      </p>
    </form>
  )
}

function errorOf(file: File | undefined, csv: string): string {
  if (file === undefined) return csv.trim() === '' ? 'Choose a file, or paste cells.' : ''
  if (csv.trim() !== '') return 'Use either the file or the pasted cells, not both.'
  return file.size > importBytesMax
    ? `The file is larger than ${importBytesMax / 2 ** 20} MiB. Split it.`
    : ''
}
