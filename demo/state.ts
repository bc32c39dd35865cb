/** The demo's key and ports, which are chosen at the first start and kept, because monitors use them. */
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setAside, writeDurably } from '../common/data-files.ts'
import { freePort } from './free-port.ts'
import { demoRegions } from './setup.ts'

export type DemoState = { operatorKey: string; ports: Record<string, number> }

const servers = ['customer', 'reference', ...demoRegions]
const pathIn = (dataDir: string): string => join(dataDir, 'trial.json')

/** Undefined if there is none. A damaged file is set aside, and `tell` gets a sentence about it. */
export function readState(dataDir: string, tell: (sentence: string) => void): DemoState | undefined {
  const path = pathIn(dataDir)
  if (!existsSync(path)) return undefined
  const state = parse(readFileSync(path, 'utf8'))
  if (state === undefined)
    tell(`${path} was damaged, and is kept as ${setAside(path)}. The operator's key is new.`)
  return state
}

function parse(text: string): DemoState | undefined {
  try {
    const state = JSON.parse(text) as DemoState
    const hasPorts = servers.every((name) => Number.isInteger(state.ports[name]))
    return hasPorts && typeof state.operatorKey === 'string' ? state : undefined
  } catch {
    return undefined
  }
}

export async function newState(): Promise<DemoState> {
  const ports: Record<string, number> = {}
  for (const name of servers) ports[name] = await freePort()
  return { operatorKey: randomBytes(32).toString('base64url'), ports }
}

export const saveState = (dataDir: string, state: DemoState): void =>
  writeDurably(pathIn(dataDir), JSON.stringify(state, null, 2))
