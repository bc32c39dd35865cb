/**
 * The one-off `setup` service of docker-compose.yml. `compose-setup.ts COORDINATOR_URL FOLDER` creates the
 * demo's probes and monitor, and writes the enrollment tokens and the responder's configuration into the
 * folder that the other containers read. A repeat run keeps what exists and empties the files of used tokens.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createApi } from '../demo/api.ts'
import { demoRegions, responderConfig, setUpMonitor, setUpProbe } from '../demo/setup.ts'

const [url, folder] = process.argv.slice(2)
const key = process.env.MAILSCOUT_OPERATOR_KEY
if (url === undefined || folder === undefined || key === undefined) {
  throw new Error('usage: MAILSCOUT_OPERATOR_KEY=… compose-setup.ts COORDINATOR_URL FOLDER')
}
const api = createApi(url, key)
const write = (name: string, content: string): void =>
  writeFileSync(join(folder, name), content, { mode: 0o600 })

for (const region of demoRegions) write(region, (await setUpProbe(api, region)).token ?? '')
await setUpMonitor(api, { host: 'customer', port: 2525 })
const responder = await responderConfig(api, (region) => `probe-${region}:2525`)
write('responder.json', JSON.stringify({ ...responder, state_dir: '/data' }, null, 2))
console.log('setup: probes, monitor and mail servers are configured')
