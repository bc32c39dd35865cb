import { type Static, Type } from 'typebox'
import { hopsMax } from '../limits.ts'
import { literals, nullable, strict, TimeMs } from './schema.ts'

const Name = nullable(Type.String({ maxLength: 100 }))

/** One `Received` header. `at` is by the clock of the server that wrote it. */
export const Hop = strict({
  /** `out`: the test message on its way to the responder, as the reply quotes it. */
  leg: literals('out', 'back'),
  from: Name,
  by: Name,
  protocol: Name,
  at: nullable(TimeMs),
})
export type Hop = Static<typeof Hop>

/** Oldest first. */
export const Hops = Type.Array(Hop, { maxItems: hopsMax })
