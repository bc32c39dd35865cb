import type { Child } from '../../bin/demo-child.ts'
import type { Person } from './person.ts'
import type { Site } from './site.ts'

export type World = { ann: Person; site: Site; another: () => Promise<Person>; mailSystem?: Child }

/** Named steps, run in order. */
export type Steps = Record<string, (world: World) => Promise<void>>

/** Thrown by a step that cannot run on this machine. */
export class Skipped extends Error {}
