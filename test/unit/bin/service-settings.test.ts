import { expect, test } from 'vitest'
import { type Caller, chooseSettings, mergeSettings } from '../../../bin/services/choose.ts'
import { parseEnvironmentFile } from '../../../bin/services/environment-file.ts'
import type { Service, Unit } from '../../../bin/services/find.ts'
import { environmentLines } from '../../support/samples/environment-lines.ts'

test.each(environmentLines)('an environment file with %j sets A to %j', (text, value) => {
  expect(parseEnvironmentFile(text).settings.A).toBe(value)
})

test('the lines that systemd would skip are reported, but not comments', () => {
  const text = '# note\nexport A=1\n\nB="two\nlines"\nC\n; note\n'
  expect(parseEnvironmentFile(text)).toEqual({ settings: { B: 'two\nlines' }, ignored: [2, 6] })
})

const folder = '/var/lib/mailscout/coordinator'
const file = { path: 'serve.env', settings: {}, ignored: [], isReadable: true, isPublic: false }
const closed = { files: [{ ...file, isReadable: false }] }
const data = { realPath: folder, exists: true, isWritable: false }
const owned = { data: { ...data, isWritable: true } }

function service(unit: Unit, more: Partial<Service> = {}): Service {
  return {
    unit,
    isActive: false,
    isEnabled: false,
    files: [file],
    settings: { DATA_DIR: folder },
    data,
    ...more,
  }
}

const user: Caller = { isRoot: false, dataDir: undefined, hasOwnData: false, needsNoData: false }
const root: Caller = { ...user, isRoot: true, hasOwnData: true }

test.each<[string, Caller, Partial<Service>, string]>([
  ['root', root, {}, 'service'],
  ["root with the service's DATA_DIR", { ...root, dataDir: folder }, {}, 'service'],
  ['root with another DATA_DIR', { ...root, dataDir: '/srv/copy' }, {}, 'own'],
  ['root on a host without the service', root, { files: [], data: { ...data, exists: false } }, 'own'],
  ['a user', user, closed, 'sudo'],
  ['a user who can read the settings but not the data', user, {}, 'sudo'],
  ["a user with the service's DATA_DIR", { ...user, dataDir: folder }, closed, 'sudo'],
  ['a user with an installation of their own', { ...user, hasOwnData: true }, closed, 'own'],
  ['a user who restores a backup', { ...user, needsNoData: true }, closed, 'own-with-warning'],
  ["the service's user", user, { ...owned, ...closed }, 'sudo'],
  ["the service's user, restoring", { ...user, needsNoData: true }, { ...owned, ...closed }, 'sudo'],
  ["the service's user, if there are no settings", user, { ...owned, files: [] }, 'service'],
  [
    "the service's user with its DATA_DIR",
    { ...user, dataDir: folder },
    { ...owned, ...closed },
    'own-with-warning',
  ],
])('the settings for %s', (_, caller, facts, use) => {
  expect(chooseSettings(caller, [service('mailscout', facts)]).use).toBe(use)
})

test.each<[Partial<Service>, Partial<Service>, Unit]>([
  [{}, {}, 'mailscout-coordinator'],
  [{ files: [] }, {}, 'mailscout'],
  [{}, { isEnabled: true, files: [] }, 'mailscout'],
  [{ isEnabled: true }, { isActive: true }, 'mailscout'],
])('of two units with the same data, the one in use counts: %j and %j', (coordinator, oneHost, unit) => {
  const services = [service('mailscout-coordinator', coordinator), service('mailscout', oneHost)]
  expect(chooseSettings(root, services)).toMatchObject({ service: { unit } })
})

test('an explicit setting wins, even if it is empty or has another spelling', () => {
  const ofService = { PORT: '81', DATABASE_URL: 'a', MAILSCOUT_BACKUP_PASSPHRASE_FILE: 'b', https_proxy: 'c' }
  const explicit = { DATABASE_URL: '', MAILSCOUT_BACKUP_PASSPHRASE: 'd', HTTPS_PROXY: 'e' }
  expect(mergeSettings(ofService, explicit)).toEqual({ PORT: '81', ...explicit })
})
