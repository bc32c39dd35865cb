/** Shows how the chosen table is read, and lets the user correct its sheet, header row and columns. */
import type { ImportLayout } from '../../../features/imports/contract/imports.ts'
import { columnLabels } from '../../../features/imports/core/columns.ts'
import type { Choice } from '../../../features/imports/core/layout.ts'
import { headerRowsMax } from '../../../features/imports/core/sheet.ts'
import { optionsFrom, Select } from '../../parts/select.tsx'

type Props = { layout: ImportLayout; choice: Choice; onChange: (choice: Choice) => void }

const headerRows = Array.from({ length: headerRowsMax + 1 }, (_, row) => ({
  id: String(row),
  name: row === 0 ? 'None' : `Row ${row}`,
}))

export function Columns({ layout, choice, onChange }: Props) {
  const { columns: mapped, ...place } = choice
  const fields = mapped?.split(',') ?? layout.columns.map(({ field }) => field ?? '')
  // A field has one column, so choosing it takes it from the column that had it.
  const map = (index: number, field: string) =>
    onChange({
      ...place,
      columns: fields.map((old, at) => (at === index ? field : old === field ? '' : old)).join(','),
    })
  return (
    <section class="field-wide stack" aria-label="Columns">
      <h2>Columns</h2>
      <div class="import-columns">
        {layout.sheets.length > 1 && (
          <Select
            label="Sheet"
            options={layout.sheets.map((name) => ({ id: name, name }))}
            value={choice.sheet ?? layout.sheet ?? ''}
            onChange={(sheet) => onChange({ sheet })}
          />
        )}
        <Select
          label="Header"
          options={headerRows}
          value={String(choice.header_row ?? layout.header_row)}
          onChange={(row) => onChange({ ...place, header_row: Number(row) })}
        />
      </div>
      <div class="import-columns">
        {layout.columns.map(
          ({ heading, examples }, index) =>
            (examples.length > 0 || fields[index]) && (
              <div key={index}>
                <Select
                  label={heading}
                  none="Ignore"
                  options={optionsFrom(columnLabels)}
                  value={fields[index]}
                  onChange={(field) => map(index, field)}
                />
                <p class="field-hint">{examples.join(', ')}</p>
              </div>
            ),
        )}
      </div>
    </section>
  )
}
