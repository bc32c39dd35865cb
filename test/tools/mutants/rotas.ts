/** Mutations of the rules for editing a rota. */
import type { Mutant } from './mutant.ts'

const by = (test: string) => ({ file: 'test/unit/alerting/rota-edit.test.ts', test })

export const rotaMutants: Mutant[] = [
  {
    name: 'rota-forgets-past',
    file: 'coordinator/core/alerting/on-call/edit.ts',
    find: '[...history.rotations, ended]',
    replace: 'history.rotations',
    why: 'An edit must not change past shifts.',
    caughtBy: by(
      'no series of edits changes the past or the running shift, leaves a gap, or keeps who has left',
    ),
  },
  {
    name: 'rota-keeps-who-left',
    file: 'coordinator/core/alerting/on-call/edit.ts',
    find: '!atOnce && wanted.contact_ids.includes(running.contact_id)',
    replace: '!atOnce',
    why: 'Somebody who is removed is no longer on call.',
    caughtBy: by('the person on call leaves'),
  },
  {
    name: 'rota-repeats-turn',
    file: 'coordinator/core/alerting/on-call/edit.ts',
    find: 'return own + 1',
    replace: 'return own',
    why: 'The next person follows the one on call.',
    caughtBy: by('a newcomer follows the person on call'),
  },
  {
    name: 'rota-starts-a-turn-early',
    file: 'coordinator/core/alerting/on-call/shifts.ts',
    find: 'isHandedOver ? today : today - dayMs',
    replace: 'today - 2 * dayMs',
    why: 'A rota made on a Monday or Tuesday starts with the first person too.',
    caughtBy: by('a new rota starts with the first person, on whatever day it is made'),
  },
]
