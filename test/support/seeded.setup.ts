/** Gives property tests without their own seed a fixed one, so that failures are reproducible. */
import * as fc from 'fast-check'

fc.configureGlobal({ seed: 20_261_218 })
