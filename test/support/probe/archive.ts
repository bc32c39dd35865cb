import { join } from 'node:path'
import { madeOnce } from '../once-per-run.ts'

const script = `"$1" -e 'import(process.argv[1]).then(({ buildProbe }) => buildProbe("."))' "$2"
mkdir release; tar -xzf *.gz -C release; ln -s "$1" release/bin/node`

/** The folder of the probe's installer and archive, once for the whole run. It is unpacked in `release`. */
export const builtProbe = (): Promise<string> =>
  madeOnce('probe', script, process.execPath, join(import.meta.dirname, '../../../scripts/build-probe.ts'))
