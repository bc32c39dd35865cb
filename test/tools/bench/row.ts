/** `row.ts [OPTION…] NAME`: measures one row. main.ts starts it, and cleans up after it. */
import { refusesSkips } from '../../support/ci-reporter.ts'
import { print } from './report.ts'
import { benches } from './rows.ts'
import { isTiny } from './size.ts'

const name = process.argv.at(-1) ?? ''
const startedMs = performance.now()
const found = (await benches[name]?.()) ?? 'there is no such row'
if (typeof found === 'string' && refusesSkips) throw new Error(found)
if (typeof found === 'string') console.error(`${name}: skipped: ${found}`)
else if (isTiny) console.log(`${name}: ran in ${Math.round((performance.now() - startedMs) / 1000)} s`)
else print([found].flat(), process.argv.includes('--json'))
process.exit(0)
