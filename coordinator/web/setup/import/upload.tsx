/** The first step of an import: a file or pasted cells, and the service level of new customers. */

import { useId, useState } from 'preact/hooks'
import type { Import } from '../../../contract/config/imports.ts'
import type { Preset } from '../../../contract/monitors/monitor-settings.ts'
import { importBytesMax, importRowsMax } from '../../../core/imports/rows.ts'
import type { LevelPresets, ServiceLevel } from '../../api/resources.ts'
import { withQuery } from '../../links.ts'
import { ActionError, Loaded } from '../../parts/panel.tsx'
import { Select } from '../../parts/select.tsx'
import { useAction, useLoad } from '../../state/hooks.ts'
import { useAll } from '../../state/lists.ts'
import { useSession } from '../../state/session.tsx'
import { PresetChoice } from '../monitors/preset-choice.tsx'
import { levelText } from '../service-levels.tsx'

export function Upload() {
  return (
    <Loaded of={useAll<ServiceLevel>('/service-levels')} what="the service levels">
      {(levels) => <UploadForm levels={levels} />}
    </Loaded>
  )
}

/** The coordinator detects the encoding, so the bytes are sent unchanged. */
async function base64Of(file: File): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer())
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
}

function UploadForm({ levels }: { levels: readonly ServiceLevel[] }) {
  const { api } = useSession()
  const id = useId()
  const [file, setFile] = useState<File | undefined>()
  const [csv, setCsv] = useState('')
  const [level, setLevel] = useState((levels.find(({ name }) => name === 'standard') ?? levels[0])?.name)
  const [preset, setPreset] = useState<Preset>('quick')
  const levelId = levels.find(({ name }) => name === level)?.id ?? null
  const [figures] = useLoad(() => api.get<LevelPresets>(`/service-levels/${levelId}/presets`), levelId)
  const [error, setError] = useState('')
  const [doing, upload] = useAction(async () => {
    const body = file === undefined ? { csv } : { csv_base64: await base64Of(file) }
    const created = await api.post<Import>(withQuery('/imports', { service_level: level, preset }), body)
    location.assign(`#/import/${created.id}`)
  })
  const onSubmit = (event: Event) => {
    event.preventDefault()
    const found = errorOf(file, csv)
    setError(found)
    if (found === '') upload()
  }
  return (
    <form class="panel form" onSubmit={onSubmit}>
      <div class="fields">
        <div class="field field-wide">
          <label for={`${id}-file`}>CSV file</label>
          <input
            id={`${id}-file`}
            type="file"
            accept=".csv,.tsv,.txt,text/csv,text/plain"
            onChange={({ currentTarget }) => setFile(currentTarget.files?.[0])}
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
            value={csv}
            onInput={({ currentTarget }) => setCsv(currentTarget.value)}
          />
          <p class="field-hint" id={`${id}-hint`}>
            Include the header row. Required columns: Customer, and Domain or Address. Optional: Service
            level, Host, Port, Monitor types, Country, Contact, Contact email, Contact phone. Up to{' '}
            {importRowsMax.toLocaleString('en')} rows.
          </p>
        </div>
        <Select
          label="Default service level"
          options={levels.map((one) => ({ id: one.name, name: `${one.name}: ${levelText(one)}` }))}
          value={level}
          onChange={setLevel}
        />
        <PresetChoice
          value={preset}
          onChange={setPreset}
          figures={figures.state === 'ready' ? figures.value : undefined}
          note="For each round trip. Quick takes a longer interval where a sending limit requires it."
        />
      </div>
      <ActionError of={[error === '' ? doing : { state: 'failed', sentence: error }]} />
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
