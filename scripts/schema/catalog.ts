/** Reads the schema from PostgreSQL's catalog, because the embedded server has no `pg_dump`. */
import type { Sql } from '../../coordinator/store/db/connection.ts'
import { appRole } from '../../coordinator/store/db/roles.ts'
import { serverRole } from '../../coordinator/store/db/server-role.ts'

export type Column = {
  name: string
  type: string
  is_nullable: boolean
  is_generated: boolean
  /** The default, or what a generated column is computed from. */
  expression: string | null
  /** As an SQL literal. */
  comment: string | null
}

/** `kind`: check, foreign key, primary key, unique or exclusion. */
export type Constraint = {
  name: string
  kind: 'c' | 'f' | 'p' | 'u' | 'x'
  columns: string[]
  definition: string
}

export type Policy = {
  name: string
  is_permissive: boolean
  command: string
  roles: string[]
  using: string | null
  with_check: string | null
}

/** A table or a view. */
export type Relation = {
  name: string
  /** Null for a table. */
  query: string | null
  options: string[]
  partition_key: string | null
  default_partition: string | null
  has_row_security: boolean
  forces_row_security: boolean
  columns: Column[]
  constraints: Constraint[]
  indexes: string[]
  triggers: string[]
  policies: Policy[]
  /** What the application's role may do. */
  privileges: string[]
}

export type Routine = { name: string; definition: string; is_public: boolean; is_granted: boolean }

export type Catalog = { relations: Relation[]; routines: Routine[] }

/** Names are of the type `name`, which sorts the same in every locale. */
export async function readCatalog(sql: Sql): Promise<Catalog> {
  await refuseOtherObjects(sql)
  return { relations: await readRelations(sql), routines: await readRoutines(sql) }
}

/** Partitions are left out, because their names depend on the date. */
const readRelations = (sql: Sql) => sql<Relation[]>`
  select c.relname as name,
    case when c.relkind = 'v' then pg_get_viewdef(c.oid, true) end as query,
    coalesce(c.reloptions, '{}') as options,
    pg_get_partkeydef(c.oid) as partition_key,
    (select nullif(partdefid, 0)::regclass::text from pg_partitioned_table where partrelid = c.oid)
      as default_partition,
    c.relrowsecurity as has_row_security,
    c.relforcerowsecurity as forces_row_security,
    (${columnsOf(sql)}) as columns,
    (${constraintsOf(sql)}) as constraints,
    array(
      select pg_get_indexdef(i.oid, 0, true) from pg_index join pg_class i on i.oid = indexrelid
      where indrelid = c.oid
        and not exists (select from pg_constraint where conrelid = c.oid and conindid = i.oid
          and contype <> 'f')
      order by i.relname) as indexes,
    array(
      select pg_get_triggerdef(oid, true) from pg_trigger
      where tgrelid = c.oid and not tgisinternal order by tgname) as triggers,
    (${policiesOf(sql)}) as policies,
    array(
      select privilege from unnest('{select,insert,update,delete,truncate}'::text[]) privilege
      where has_table_privilege(${appRole}, c.oid, privilege)) as privileges
  from pg_class c
  where c.relnamespace = 'public'::regnamespace and c.relkind in ('r', 'p', 'v') and not c.relispartition
  order by c.relname`

const columnsOf = (sql: Sql) => sql`
  select json_agg(json_build_object(
    'name', attname,
    'type', format_type(atttypid, atttypmod),
    'is_nullable', not attnotnull,
    'is_generated', attgenerated <> '',
    'comment', quote_literal(col_description(attrelid, attnum)),
    'expression', pg_get_expr(adbin, adrelid, true)) order by attnum)
  from pg_attribute left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
  where attrelid = c.oid and attnum > 0 and not attisdropped`

/** Since version 18, `not null` is listed as a constraint too. */
const constraintsOf = (sql: Sql) => sql`
  select coalesce(json_agg(json_build_object(
    'name', conname,
    'kind', contype,
    'columns', array(
      select attname from unnest(conkey) with ordinality as key(number, place)
      join pg_attribute on (attrelid, attnum) = (conrelid, number) order by place),
    'definition', pg_get_constraintdef(oid, true)) order by strpos('pufxc', contype::text), conname), '[]')
  from pg_constraint where conrelid = c.oid and conparentid = 0 and contype <> 'n'`

/** The server role's policies come from no migration, and exist only where that role may be created. */
const policiesOf = (sql: Sql) => sql`
  select coalesce(json_agg(json_build_object(
    'name', polname,
    'is_permissive', polpermissive,
    'command', cmd,
    'roles', roles,
    'using', pg_get_expr(polqual, polrelid, true),
    'with_check', pg_get_expr(polwithcheck, polrelid, true)) order by polname), '[]')
  from pg_policy join pg_policies on (schemaname, tablename, policyname) = ('public', c.relname, polname)
  where polrelid = c.oid and ${serverRole} <> all(roles)`

const readRoutines = (sql: Sql) => sql<Routine[]>`
  select proname as name, pg_get_functiondef(oid) as definition,
    has_function_privilege('public', oid, 'execute') as is_public,
    has_function_privilege(${appRole}, oid, 'execute') as is_granted
  from pg_proc where pronamespace = 'public'::regnamespace
  order by proname, pg_get_function_identity_arguments(oid) collate "C"`

/** A type, sequence or extension would otherwise be missing from schema.sql unnoticed. */
async function refuseOtherObjects(sql: Sql): Promise<void> {
  const others = await sql<{ name: string }[]>`
    select type || ' ' || identity as name from pg_depend, pg_identify_object(classid, objid, objsubid)
    where refclassid = 'pg_namespace'::regclass and refobjid = 'public'::regnamespace
      and type not in ('table', 'view', 'function')`
  if (others.length === 0) return
  throw new Error(`Extend scripts/schema to describe: ${others.map(({ name }) => name).join(', ')}`)
}
