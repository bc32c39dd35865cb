// What npm runs before it packs, and before it installs from a git address: builds the package. Plain
// JavaScript, because it starts on whatever Node the machine has.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { hideDependencies, showDependencies } from './manifest.mjs'

const { npm_command, npm_config_global, npm_config_location } = process.env
const isFromGit = basename(process.cwd()).startsWith('git-clone')

// To prepare its clone, npm runs a second install that inherits --global. The two then write into the same
// folder, and the result is ENOTEMPTY, or a reported success with a broken command.
if (isFromGit && (npm_config_global === 'true' || npm_config_location === 'global')) {
  console.error(`mailscout: npm cannot install this package globally from a Git URL. Pack it first:
  npm pack --silent --allow-git=all git+URL
  npm install -g mailscout-${process.env.npm_package_version ?? 'VERSION'}.tgz`)
  process.exit(1)
}

// npm also runs this in a checkout that only gets its packages, perhaps without the tools for a build.
if (isFromGit || npm_command === 'pack' || npm_command === 'publish') {
  // Standard output is for the name of the packed file.
  const run = (program, ...words) => execFileSync(program, words, { stdio: ['ignore', 2, 2] })
  // An earlier run may have been interrupted before `postpack`.
  showDependencies()
  if (!existsSync('node_modules/vite'))
    run('npm', 'ci', '--global=false', '--prefix=.', '--include=dev', '--ignore-scripts', '--loglevel=error')
  // The pinned Node is first on the PATH.
  run('node', 'scripts/build-package.ts')
  hideDependencies()
}
