import type { Child } from '../../demo/child.ts'
import type { Person } from './person.ts'
import type { Site } from './site.ts'

export type World<Place = Site> = {
  ann: Person
  site: Place
  another: () => Promise<Person>
  mailSystem?: Child
}

/** Named steps, run in order. */
export type Steps<Place = Site> = Record<string, (world: World<Place>) => Promise<void>>

/** Thrown by a step that cannot run on this machine. */
export class Skipped extends Error {}
