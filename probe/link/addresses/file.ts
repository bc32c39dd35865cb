/** A file of its own, because the doctor and the installer read it, and a damaged store is set aside. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { writeDurably } from '../../../common/data-files.ts'
import { checker } from '../../../common/wire/schema.ts'
import { KnownAddresses } from './known.ts'

export const knownAddressesFile = 'coordinators.json'
const pathIn = (dataDir: string): string => join(dataDir, knownAddressesFile)
const check = checker(KnownAddresses, 'DOCUMENT_MALFORMED')

/** Undefined if there is none or it is damaged. The host's addresses still work then. */
export function readKnownAddresses(dataDir: string): KnownAddresses | undefined {
  try {
    return check(JSON.parse(readFileSync(pathIn(dataDir), 'utf8')))
  } catch {
    return undefined
  }
}

export const saveKnownAddresses = (dataDir: string, known: KnownAddresses): void =>
  writeDurably(pathIn(dataDir), `${JSON.stringify(known, undefined, 2)}\n`)
