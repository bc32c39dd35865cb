/**
 * Some routes declare "any object", because they check it themselves or return it as it is stored. Clients
 * get the real shape.
 */
import { type TSchema, Type } from 'typebox'
import * as report from '../../../common/wire/server-report.ts'
import { nodeOf } from '../../contract/expectation.ts'
import { Target } from '../../contract/monitors/target.ts'
import { nameSchemas } from '../../contract/names.ts'
import { Reporter } from '../../contract/reporters/reporters.ts'
import { partial, query } from '../../contract/schemas.ts'
import { pascalCase } from '../../core/text/camel-case.ts'
import { Config, entrySchemas, NamedContact } from '../../features/configuration/contract/config.ts'
import { type List, nouns, ownedLists, teamLists } from '../../features/configuration/core/entries.ts'

function exactConfig(): TSchema {
  // The entry has an identical copy of the target, which would be published without its name.
  const monitor = nodeOf(entrySchemas.monitors)
  const entries = {
    ...entrySchemas,
    monitors: { ...monitor, properties: { ...monitor.properties, target: Target } },
  }
  const listsOf = (lists: readonly List[]) =>
    Object.fromEntries(lists.map((list) => [list, Type.Optional(Type.Array(entries[list]))]))
  const { properties, required } = nodeOf(entrySchemas.customers)
  const customer = { ...query({ ...properties, ...listsOf(ownedLists) }), required }
  const config = partial({
    ...listsOf(['service_levels']),
    team: query(listsOf(teamLists)),
    customers: Type.Array(customer),
    operator_contact: Type.Union([NamedContact, Type.Null()]),
  })
  const { description, examples } = nodeOf(Config)
  const described = { ...config, description, examples }
  for (const list of [...ownedLists, 'service_levels'] as const)
    nameSchemas({ [pascalCase(`config ${nouns[list]}`)]: entries[list] })
  nameSchemas({ Config: described, ConfigCustomer: customer })
  return described
}

function exactState(): TSchema {
  const { v: _, tests: __, ...state } = report.ServerReport.properties
  const ServerState = Type.Object(state)
  nameSchemas({
    ServerState,
    ServerReport: report.ServerReport,
    ReportedQueue: report.QueueFigures,
    ReportedSpool: report.Spool,
    ReportedProblem: report.ServerProblem,
    ReportedRefusal: report.Refusal,
    ReportedTest: report.ReportedTest,
    ReportedTrace: report.Trace,
  })
  const { type, description, examples } = nodeOf(Reporter.properties.state)
  return { ...ServerState, type, description, examples }
}

/** Maps each declared schema to the one that is published instead. */
export const exactSchemas = (): Map<TSchema, TSchema> =>
  new Map<TSchema, TSchema>([
    [Config, exactConfig()],
    [Reporter.properties.state, exactState()],
  ])
