/** Starts the programs of an installation on hosts of the lab. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { checkout } from '../../../support/checkout.ts'
import { isThorough } from '../../../support/thorough.ts'
import { Api } from './api.ts'
import { HttpClient } from './http.ts'
import type { Lab } from './lab.ts'
import type { Host } from './network.ts'

type Surroundings = Pick<Lab, 'programs' | 'directory' | 'sms' | 'authority'>
type Settings = Record<string, string>
/** `name` is that of its log and its folder. */
type Placement = { name: string; at: Host; env?: Settings }

export const port = 8080
export const mailscout = [process.execPath, join(checkout, 'bin/cli.ts')]

const probeSettings = (lab: Surroundings): Settings => ({
  MAILSCOUT_ALLOW_TARGETS: '10.77.0.0/16',
  MAILSCOUT_NTP: 'off',
  NODE_EXTRA_CA_CERTS: lab.authority.certificateFile,
})

export const ownInbox = (domain: string): Settings => ({
  MAILSCOUT_RETURN_ADDRESS: `rt@${domain}`,
  MAILSCOUT_INBOX: 'smtp://0.0.0.0:25',
})

/** `mailscout coordinator`, or with `serve` also the built-in probe. Its SMS go to the lab's gateway. */
export async function startCenter(lab: Surroundings, command: 'coordinator' | 'serve', placement: Placement) {
  const { name, at } = placement
  const key = randomBytes(32).toString('base64url')
  const env = {
    ...(command === 'serve' && probeSettings(lab)),
    // A backup at the start costs as much as the start. The gate has one in each lab of `serve`.
    ...(command === 'coordinator' && !isThorough && { MAILSCOUT_BACKUP_KEEP: '0' }),
    PORT: String(port),
    DATA_DIR: join(lab.directory, `${name}-data`),
    MAILSCOUT_OPERATOR_KEY: key,
    MAILSCOUT_SMS_GATEWAYS: JSON.stringify([{ name: 'lab', kind: 'http', url: lab.sms.url }]),
    ...placement.env,
  }
  const program = lab.programs.start({ name, at, command: [...mailscout, command], env })
  await program.awaitLog(command === 'serve' ? /Mailscout is running/ : /coordinator ready/)
  const client = await HttpClient.to(lab.programs, at, port, lab.directory)
  return { api: new Api(client, key), at, client, key, env, program }
}

/** Creates the probe, starts it with its enrolment token, and waits until it has enrolled. */
export async function addProbe(
  lab: Surroundings,
  center: { api: Api; at: Host },
  { name, at, env, region = name }: Placement & { region?: string },
) {
  const { id, enrolment_token } = await center.api.post<{ id: string; enrolment_token: string }>(
    '/v1/probes',
    { name, region },
  )
  const dataDir = join(lab.directory, `probe-${at.name}`)
  const program = lab.programs.start({
    name: `probe-${at.name}`,
    at,
    command: [...mailscout, 'probe'],
    env: {
      ...probeSettings(lab),
      DATA_DIR: dataDir,
      MAILSCOUT_COORDINATORS: `ws://${center.at.address}:${port}/probe`,
      MAILSCOUT_ENROLMENT_TOKEN: enrolment_token,
      ...env,
    },
  })
  await program.awaitLog(/probe ready/)
  return { id, dataDir, program }
}
