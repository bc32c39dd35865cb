/** `.ci/run shell`: runs ShellCheck on the scripts of responder and probe, joined as delivered. */
import { spawnSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { withIncludes } from './includes.ts'

const [option] = process.argv.slice(2)
if (option !== undefined) {
  console.error('Usage: .ci/run shell\nIt has no options.')
  process.exit(option === '--help' ? 0 : 2)
}

const root = join(import.meta.dirname, '..')
const installer = join(root, 'responder/install')
const ofProbe = join(root, 'probe/install')
const debian = join(root, 'deploy/debian')

/** What ShellCheck cannot know, or takes for a mistake although it is how these scripts are written. */
const accepted = {
  SC1091: 'sourced files of the system',
  SC2015: '`A && B || C` for "unless both"',
  SC2016: '$ in single quotes, for awk and other shells',
}
/** These are written out below a few assignments. */
const fragments = /programs\//

const scripts = [
  ...globSync(`${installer}/{main.sh,domains/main.sh,programs/*,../reporter/main.sh}`).map((path) => ({
    path,
    folder: installer,
  })),
  ...globSync(`${debian}/mailscout-responder{-setup,/{config,post*,prerm}}`).map((path) => ({
    path,
    folder: debian,
  })),
  ...globSync(`${ofProbe}/{main,mailscout,uninstall}.sh`).map((path) => ({ path, folder: ofProbe })),
  { path: join(root, 'responder/responder.sh'), folder: root },
]

for (const { path, folder } of scripts) {
  const excluded = [...Object.keys(accepted), ...(fragments.test(path) ? ['SC2154'] : [])]
  const { status, stdout, error } = spawnSync('shellcheck', ['--shell=sh', `--exclude=${excluded}`, '-'], {
    input: withIncludes(path, folder),
    encoding: 'utf8',
  })
  if (error !== undefined) throw new Error('shellcheck cannot be run: is it installed?', { cause: error })
  if (status === 0) continue
  console.error(`${path}, with its includes:\n${stdout}`)
  process.exitCode = 1
}
