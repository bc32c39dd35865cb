/** The environment variables of all programs. */
import { ofExamples, plainSettings, prefixedSettings } from '../../../common/setting-names.ts'
import { blocks, code } from '../markdown.ts'
import { ofCommands } from './variables/commands.ts'
import { coordinator, ofCoordinator } from './variables/coordinator.ts'
import { ofBoth, ofProbe, probe } from './variables/probe.ts'
import { requireSame, tableOf } from './variables/table.ts'

export function render(): string {
  const ofLibpq = [...coordinator.asked.keys()].filter((name) => name.startsWith('PG'))
  const coordinators = [ofBoth, ...Object.values(ofCoordinator)].flatMap(Object.keys)
  const probes = [ofBoth, ofProbe].flatMap(Object.keys)
  requireSame([...coordinator.asked.keys()], [...coordinators, ...ofLibpq])
  requireSame([...probe.asked.keys()], probes)
  // The commands and the responder have no common reader, but a test compares these names with the sources.
  requireSame(
    [...prefixedSettings, ...plainSettings, ...ofExamples],
    [...coordinators, ...probes, ...Object.keys(ofCommands)].filter((name) => !name.endsWith('_PROXY')),
  )
  return blocks(
    '## Coordinator and probe',
    tableOf(ofBoth, coordinator.asked),
    '## Coordinator',
    ...Object.entries(ofCoordinator).flatMap(([title, described]) => [
      `### ${title}`,
      tableOf(described, coordinator.asked),
      'DATABASE_URL' in described &&
        `These variables fill in what \`DATABASE_URL\` leaves out: ${ofLibpq.map(code).join(', ')}.`,
    ]),
    '## Probe',
    tableOf(ofProbe, probe.asked),
    '## Commands and the responder',
    tableOf(ofCommands, new Map()),
  )
}
