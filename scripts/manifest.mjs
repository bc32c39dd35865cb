// The packed package carries its locked libraries in dist/lib. If its manifest listed them as dependencies, npm
// would install a second, unlocked copy. So the list has another name while npm packs, and `postpack` runs this
// file to change it back. Plain JavaScript, because it starts on whatever Node the machine has.
import { readFileSync, writeFileSync } from 'node:fs'

const inCheckout = '"dependencies":'
const inPackage = '"includedLibraries":'

function rename(from, to) {
  writeFileSync('package.json', readFileSync('package.json', 'utf8').replace(from, to))
}

export const hideDependencies = () => rename(inCheckout, inPackage)
export const showDependencies = () => rename(inPackage, inCheckout)

if (process.argv[2] === 'restore') showDependencies()
