/**
 * Enforces the rules of ARCHITECTURE.md: which parts may import which, and where clocks, randomness, settings
 * and SQL may be used.
 */
import { globSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, normalize } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../..')
const parts = ['common', 'coordinator', 'probe', 'responder']

/** They put the parts together, so no part may import them. */
const programs = ['bin', 'demo', 'scripts']

const sources = [...parts, ...programs].flatMap((part) =>
  readdirSync(join(root, part), { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.tsx?$/.test(file))
    .map((file) => join(part, file)),
)

type Import = { file: string; target: string; isType: boolean }
const imports: Import[] = sources.flatMap((file) => {
  const text = readFileSync(join(root, file), 'utf8')
  return [
    ...text.matchAll(
      /(?:^|\n)\s*(?:import|export)\b[^'"`;]*?from '([^']+)'|\bimport\('([^']+)'\)|(?:^|\n)import '([^']+)'/g,
    ),
  ].map((match) => {
    const name = match[1] ?? match[2] ?? match[3] ?? ''
    const target = name.startsWith('.') ? normalize(join(dirname(file), name)) : name
    return { file, target, isType: /^\s*(import|export) type /.test(match[0]) }
  })
})

const importsOf = Map.groupBy(imports, ({ file }) => file)

const folderOf = (file: string) => file.split('/')[0] ?? ''
const isPart = (file: string) => parts.includes(folderOf(file))
const isOurs = (target: string) =>
  [...parts, ...programs, 'test'].some((part) => target.startsWith(`${part}/`))
const isNpm = (target: string) => !isOurs(target) && !target.startsWith('node:')
const linesWith = (pattern: RegExp, except: (file: string) => boolean) =>
  sources
    .filter((file) => !except(file))
    .flatMap((file) =>
      readFileSync(join(root, file), 'utf8')
        .split('\n')
        .flatMap((line, index) =>
          pattern.test(line) && !/^\s*(\*|\/\/|\/\*)/.test(line)
            ? [`${file}:${index + 1} ${line.trim()}`]
            : [],
        ),
    )
const show = ({ file, target }: Import) => `${file} → ${target}`

test('the sources are found', () => {
  expect(sources.length).toBeGreaterThan(60)
  expect(imports.length).toBeGreaterThan(200)
})

test('there are no import cycles', () => {
  const circles: string[] = []
  const done = new Set<string>()
  const follow = (file: string, way: readonly string[]): void => {
    if (way.includes(file)) circles.push([...way.slice(way.indexOf(file)), file].join(' → '))
    if (done.has(file) || way.includes(file)) return
    for (const { target } of importsOf.get(file) ?? []) follow(target, [...way, file])
    done.add(file)
  }
  for (const file of sources) follow(file, [])
  expect(circles).toEqual([])
})

/** What each top-level folder may import, besides itself. */
const allowedFolders: Record<string, string[]> = {
  common: [],
  coordinator: ['common'],
  probe: ['common'],
  responder: ['common'],
  demo: parts,
  bin: [...parts, 'demo'],
  scripts: [...parts, 'demo', 'bin'],
}

test('a top-level folder imports only those that it may, and none imports the tests', () => {
  const foreign = imports.filter(
    ({ file, target }) =>
      isOurs(target) &&
      ![folderOf(file), ...(allowedFolders[folderOf(file)] ?? [])].includes(folderOf(target)),
  )
  expect(foreign.map(show)).toEqual([])
})

test('every top-level folder with TypeScript has its rule', () => {
  const files = globSync('*/**/*.ts', {
    cwd: root,
    exclude: ['docs/**', 'node_modules', 'dist', 'data', 'test'],
  })
  expect(new Set(files.map(folderOf))).toEqual(new Set(Object.keys(allowedFolders)))
})

/** The coordinator's folders and files, from the bottom up. Those on one layer may not import each other. */
const layers = [
  ['core', 'helpers'],
  ['channels'],
  ['contract'],
  ['store', 'web'],
  ['settings'],
  ['config.ts', 'flow'],
  ['manage'],
  ['api', 'hub'],
  ['process'],
  ['app.ts'],
  ['commands'],
  ['main.ts'],
]

const featureOf = (file: string) => /^coordinator\/features\/([^/]+)\//.exec(file)?.[1]

/** A feature has the same layers inside its folder. Its entry and the list of entries are read by the API. */
function layerNameOf(file: string): string {
  if (file === 'coordinator/features/stored.ts') return 'store'
  if (/^coordinator\/features\/(list|([^/]+\/)?feature)\.ts$/.test(file)) return 'api'
  const inLayers = file.replace(/^coordinator\/features\/[^/]+\//, 'coordinator/')
  return /^coordinator\/([^/]+)/.exec(inLayers)?.[1] ?? ''
}
const layerOf = (file: string) => layers.findIndex((names) => names.includes(layerNameOf(file)))

test('every folder and file of the coordinator has its layer', () => {
  expect(readdirSync(join(root, 'coordinator')).toSorted()).toEqual([...layers.flat(), 'features'].toSorted())
  expect(sources.filter((file) => folderOf(file) === 'coordinator' && layerOf(file) < 0)).toEqual([])
})

test('a folder of the coordinator imports only itself and the layers below it', () => {
  const upwards = imports.filter(
    ({ file, target }) =>
      layerOf(file) >= 0 && layerOf(target) >= layerOf(file) && layerNameOf(target) !== layerNameOf(file),
  )
  expect(upwards.map(show)).toEqual([])
})

/** The files that import a feature besides its lists, because they publish or use a part of it. */
const featureContracts = {
  // The API publishes the kinds of warning and the readiness items, each in a fixed order.
  'core/warnings/kinds.ts': ['aggregate-reports', 'registrations'],
  'core/warnings/shared-cause.ts': ['registrations'],
  'core/operations/readiness/readiness.ts': ['aggregate-reports'],
  // A domain has its registrations as a field.
  'contract/domains/domains.ts': ['registrations'],
  'store/domains/registrations.ts': ['registrations'],
  'api/domains/domain-view.ts': ['registrations'],
  'api/openapi/exact-schemas.ts': ['configuration'],
  // Features that build on another.
  'features/configuration': ['status-pages'],
  'features/imports': ['configuration'],
  'features/monthly-reports': ['aggregate-reports'],
}

test('only the lists of features, the dashboard and the named contracts import a feature', () => {
  const found: Record<string, string[]> = {}
  for (const { file, target } of imports) {
    const [own, feature] = [file, target].map(featureOf)
    if (feature === undefined || feature === own) continue
    if (!/^coordinator\/(?!web\/|features\/(list|stored)\.ts)/.test(file)) continue
    const importer = own === undefined ? file.replace('coordinator/', '') : `features/${own}`
    found[importer] = [...new Set(found[importer]).add(feature)].toSorted()
  }
  expect(found).toEqual(featureContracts)
})

test('every feature has an entry, which the list imports', () => {
  const folders = new Set(sources.flatMap((file) => featureOf(file) ?? []))
  const listed = importsOf.get('coordinator/features/list.ts')?.map(({ target }) => target)
  for (const name of folders) expect(listed).toContain(`coordinator/features/${name}/feature.ts`)
})

test('the dashboard imports only the core and the contract', () => {
  const foreign = imports.filter(
    ({ file, target }) =>
      layerNameOf(file) === 'web' && !['', 'web', 'core', 'contract'].includes(layerNameOf(target)),
  )
  expect(foreign.map(show)).toEqual([])
})

/** docs/internals/alerting.md says what it shares. */
test('the safety net, and all that it imports, uses no rule of evaluation or alerting', () => {
  const reached = new Set(sources.filter((file) => file.includes('/safety-net/')))
  const loadedBy = (file: string) => (importsOf.get(file) ?? []).filter(({ isType }) => !isType)
  for (const file of reached) for (const { target } of loadedBy(file)) reached.add(target)
  const isRule = ({ target }: Import) => /\/(evaluation|alerting|time-to-alert|incidents)\b/.test(target)
  expect([...reached].flatMap(loadedBy).filter(isRule).map(show)).toEqual([])
})

test('nothing that the dashboard bundles needs a Node module', () => {
  const bundled = new Set(sources.filter((file) => file.startsWith('coordinator/web/')))
  const loadedBy = (file: string) => (importsOf.get(file) ?? []).filter(({ isType }) => !isType)
  for (const file of bundled) for (const { target } of loadedBy(file)) bundled.add(target)
  const ofNode = [...bundled].flatMap(loadedBy).filter(({ target }) => target.startsWith('node:'))
  expect(ofNode.map(show)).toEqual([])
})

test('the responder, and all that it imports, needs no npm package', () => {
  const reached = new Set(sources.filter((file) => file.startsWith('responder/')))
  for (const file of reached)
    for (const { target } of imports.filter((entry) => entry.file === file))
      if (isOurs(target)) reached.add(target)
  expect(imports.filter(({ file, target }) => reached.has(file) && isNpm(target)).map(show)).toEqual([])
})

test('common/mail is pure: it imports nothing but itself, common/errors and node:crypto', () => {
  const allowed = (target: string) =>
    /^common\/(mail\/|(domains|errors|limits|durations|patterns)\.ts)/.test(target) ||
    target === 'node:crypto' ||
    target === 'node:buffer'
  expect(
    imports.filter(({ file, target }) => file.startsWith('common/mail/') && !allowed(target)).map(show),
  ).toEqual([])
})

test('the core has no I/O: it imports itself, pure parts of common, a hash and tables of names', () => {
  const allowed = (target: string) =>
    layerNameOf(target) === 'core' ||
    /^common\/(certificate-warning|domains|durations|follow-up|limits|reason-codes|timetable|errors)\.ts/.test(
      target,
    ) ||
    /^common\/wire\/(abilities|assignment|deliverability|discovery|hops|knows|peers|relay-cap|results)\.ts/.test(
      target,
    ) ||
    /^common\/wire\/(doctor|probe-mail|server-report|server-traffic)\.ts/.test(target) ||
    target === 'common/smtp/address-policy.ts' ||
    target.startsWith('common/monitor-types/') ||
    /^common\/dialogue\/(login-advice|tls-policy)\.ts/.test(target) ||
    target === 'common/greylisting.ts' ||
    target === 'common/outcomes.ts' ||
    target === 'common/host/shell.ts' ||
    target === 'common/wire/address-change.ts' ||
    target === 'common/wire/versions.ts' ||
    /^common\/mail\/(blocked-forward|headers|message|parts|plus-address)\.ts/.test(target) ||
    target === 'common/mail-providers.ts' ||
    /^common\/deliverability\/(blocklist-codes|checks|limits|meaning|problems)\.ts/.test(target) ||
    // Only tables and pure functions: it reads no file, clock or network.
    target.startsWith('libphonenumber-js/') ||
    target === 'tldts' ||
    target === 'node:crypto'
  expect(
    imports.filter(({ file, target }) => layerNameOf(file) === 'core' && !allowed(target)).map(show),
  ).toEqual([])
})

test('the pure parts of probe and responder import no I/O', () => {
  const pure = ['probe/runner/round-trip.ts', 'probe/schedule/timetable.ts', 'responder/decide.ts']
  const io =
    /^node:(fs|net|tls|dns|child_process|http|https|dgram|sqlite)|^(ws|nodemailer|imapflow|smtp-server|pino)$/
  expect(pure.every((file) => sources.includes(file))).toBe(true)
  expect(imports.filter(({ file, target }) => pure.includes(file) && io.test(target)).map(show)).toEqual([])
})

test('the clock and randomness are read in common/runtime only', () => {
  const drawn =
    /\bDate\.now\(|\bnew Date\(\)|\bMath\.random\(|\bperformance\.now\(|\bprocess\.hrtime|\brandomUUID\(|(?<![.\w])randomBytes\((?!length)/
  const own = (file: string) =>
    !isPart(file) || file === 'common/runtime.ts' || file.startsWith('coordinator/web/')
  expect(linesWith(drawn, own)).toEqual([])
})

test('settings are read through config: process.env appears only in the entry points', () => {
  const mains = (file: string) => !isPart(file) || /^(coordinator|probe|responder)\/main\.ts$/.test(file)
  expect(linesWith(/\bprocess\.env\b/, mains)).toEqual([])
})

test('lines have at most 110 columns, comments and SQL too', () => {
  const wide = sources.flatMap((file) =>
    readFileSync(join(root, file), 'utf8')
      .split('\n')
      .flatMap((line, index) => (line.length > 110 ? [`${file}:${index + 1}`] : [])),
  )
  expect(wide).toEqual([])
})

test('objects and declarations are written out, because a spread literal hides excess properties', () => {
  expect(linesWith(/\.\.\.\{|\b(const|let) \[.*\] = \[(?!\.\.\.)[^\]]*,.*\]$/, () => false)).toEqual([])
})

test('SQL appears only in the store layer, in the scripts for its schema, and in the sample data', () => {
  const statement = /\bsql(<[^`]*>)?`/
  const allowed = (file: string) =>
    layerNameOf(file) === 'store' || /^(scripts\/schema|demo\/samples)\//.test(file)
  expect(linesWith(statement, allowed)).toEqual([])
})

test('postgres.js and its workarounds are used only through store/db/connection.ts', () => {
  const folder = 'coordinator/store/db/driver/'
  const users = imports.filter(
    ({ file, target }) => (target === 'postgres' || target.startsWith(folder)) && !file.startsWith(folder),
  )
  expect([...new Set(users.map(({ file }) => file))]).toEqual(['coordinator/store/db/connection.ts'])
})

test('queues are started only from their list, so that none is left out of its tests', () => {
  const users = imports.filter(({ target }) =>
    /^coordinator\/flow\/queues\/(runner|worker|batches)/.test(target),
  )
  const outside = users.filter(({ file }) => !file.startsWith('coordinator/flow/queues/'))
  expect(outside.map(({ file }) => file)).toEqual(['coordinator/process/workers.ts'])
})

test('only the engine, the warning sender and the exceptions of ARCHITECTURE.md write notifications', () => {
  const writers = [
    ...imports.filter(({ target }) => target.endsWith('/write-notifications.ts')).map(({ file }) => file),
    ...linesWith(/\b(insert|carry)Notifications\b|\binsert into pages\b/, () => false).map(
      (line) => line.split(':')[0],
    ),
  ]
  expect([...new Set(writers)].toSorted()).toEqual([
    'coordinator/flow/alerting/engine.ts',
    'coordinator/flow/alerting/mass-outage-hold.ts',
    // The answer to a reply is about no problem.
    'coordinator/flow/alerting/replies.ts',
    'coordinator/flow/alerting/unevaluated.ts',
    'coordinator/flow/alerting/unreached.ts',
    'coordinator/flow/incidents/monitoring-outage.ts',
    // A test message is about no problem.
    'coordinator/flow/notifications/monthly-tests.ts',
    'coordinator/flow/notifications/write-notifications.ts',
    // It is over when it is told.
    'coordinator/flow/operations/absence.ts',
    'coordinator/flow/operations/dead-host.ts',
    'coordinator/flow/warnings/send.ts',
    'coordinator/flow/warnings/summaries.ts',
    'coordinator/store/notifications/outbox.ts',
  ])
})

test('migrations are numbered consecutively, without duplicates', () => {
  const names = readdirSync(join(root, 'coordinator/store/migrations')).toSorted()
  expect(names.map((name) => Number(name.slice(0, 4)))).toEqual(names.map((_, index) => index + 1))
})
