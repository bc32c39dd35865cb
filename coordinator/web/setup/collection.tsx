/** The three generic pages for a configurable resource: list, create, and edit or delete. */

import type { ComponentChildren, ComponentType } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { teamId } from '../../core/access/team.ts'
import type { Destination } from '../api/resources.ts'
import { type ApiRequest, apiUrl, type ListUrl } from '../api/routes.ts'
import type { Cost } from '../costs/cost.ts'
import { Form } from '../forms/form.tsx'
import type { FieldError, Values } from '../forms/values.ts'
import { type Params, withQuery } from '../links.ts'
import { ConfirmDeletion } from '../parts/confirm-deletion.tsx'
import { CustomerFilter } from '../parts/filters.tsx'
import { useShowSecrets } from '../parts/new-secrets.tsx'
import { Page, PagedList } from '../parts/page.tsx'
import { Empty, Loaded } from '../parts/panel.tsx'
import { byId, type Column, Table } from '../parts/table.tsx'
import { useLoad, useNow } from '../state/hooks.ts'
import { useAll, useCustomers } from '../state/lists.ts'
import { type Session, useSession } from '../state/session.tsx'

type Item = { id: string; name?: string | null; title?: string | null; customer_id?: string | null }
export type FieldsProps = { customerId: string | undefined; isNew: boolean }

type Listed<U = ListUrl> = U extends `/${infer P}` ? P : never
type Previewed<R = ApiRequest> = R extends `GET /${infer P}/:id/deletion` ? P : never
type Created<R = ApiRequest> = R extends `POST /${infer P}` ? P : never
type CollectionPath = Listed & Created & Previewed

export type Collection<T extends Item> = {
  /** The path below /v1, and in the dashboard's URL. */
  path: CollectionPath
  title: string
  one: string
  about: string
  /** Whether an item belongs to a customer. */
  owned: 'always' | 'maybe' | 'never'
  /** The page size, if smaller than the default. */
  pageSize?: number
  blank: (params: Params, nowMs: number, session: Session) => object
  /** An item's destinations. Saving them may generate secrets and change whether alerts can be sent. */
  destinationsOf?: (item: T) => readonly Destination[]
  Fields: ComponentType<FieldsProps>
  /** Validation that the schema cannot express. */
  check?: (values: Values) => FieldError[]
  /** What an edit makes worse for alerts. `after` is the item as it would be saved. */
  costs?: (before: T, after: T, session: Session) => Promise<Cost[]> | Cost[]
  costsOfNew?: (item: T, session: Session) => Cost[]
  /** Creates what the request depends on, and returns the body to send. */
  prepare?: (body: Values, values: Values, customerId: string, session: Session) => Promise<Values>
  Summary: ComponentType<{ item: T }>
  /** Asks for what creating an item depends on, and then shows the form. */
  BeforeNew?: ComponentType<{ children: ComponentChildren }>
  /** Shown beside the button that deletes the item. */
  Actions?: ComponentType<{ item: T }>
  /** Shown above the edit form. */
  Lead?: ComponentType<{ item: T; reload: () => void }>
  /** Shown below the edit form. If set, saving leads to the item's page instead of the list. */
  Extra?: ComponentType<{ item: T; reload: () => void }>
  /** Shown last. Unlike with `Extra`, saving still leads to the list. */
  Related?: ComponentType<{ item: T }>
  /** Places the edit form among other content. Saving stays on the page. */
  Layout?: ComponentType<{ item: T; form: ComponentChildren }>
  AboveList?: ComponentType
  /** The item has a page of its own, to which its edit form returns. */
  hasHome?: true
  /** Shown after creation, for a secret that is displayed only once. */
  Created?: ComponentType<{ item: T }>
  /** Replaces the edit form and the removal, for an item that cannot be changed here. */
  fixed?: { is: (item: T) => boolean; Notice: ComponentType }
  /** For resources whose removal is not called "Delete". */
  deletion?: { verb: string; isDone?: (item: T) => boolean }
  /** What holds for every such deletion. The dialog gets the item's own consequences from the server. */
  DeleteWarning?: ComponentType<{ item: T }>
}

type Of<T extends Item> = { of: Collection<T> }

export function CollectionPages<T extends Item>({ of }: Of<T>) {
  const { id } = useSession().route
  return id === '' ? <List of={of} /> : id === 'new' ? <New of={of} /> : <One of={of} id={id} />
}

const nameOf = ({ name, title, id }: Item): string => name ?? title ?? `Unnamed (…${id.slice(-6)})`

/** Builds links that keep the selected customer. */
function useHref({ path }: { path: string }) {
  const { customer } = useSession().route.params
  return (id = '') =>
    customer === teamId && id === '' ? '#/team' : withQuery(`#/${path}${id && `/${id}`}`, { customer })
}

function List<T extends Item>({ of }: Of<T>) {
  const { route, mayAct } = useSession()
  const customers = useCustomers()
  const href = useHref(of)
  const path = apiUrl<`/${CollectionPath}`>(`/${of.path}`, {
    customer_id: of.owned === 'never' ? '' : route.params.customer,
  })
  const ownerOf = (item: T) => customers.find(({ id }) => id === item.customer_id)?.name
  const hasOwners = customers.length > 1 && of.owned !== 'never' && route.params.customer === undefined
  const columns: (Column<T> | false)[] = [
    { label: 'Name', cell: (item) => <a href={href(item.id)}>{nameOf(item)}</a> },
    hasOwners && { label: 'Customer', cell: ownerOf },
    { label: 'Details', cell: (item) => <of.Summary item={item} /> },
  ]
  const rows = (items: Item[]) => (
    <Table label={of.title} columns={columns} rows={items as T[]} keyOf={byId} />
  )
  return (
    <Page
      title={of.title}
      about={of.about}
      tools={
        mayAct && (
          <a class="button button-primary" href={href('new')}>
            Add {of.one}
          </a>
        )
      }
    >
      {of.AboveList && <of.AboveList />}
      <div class="filters">{of.owned !== 'never' && <CustomerFilter customers={customers} />}</div>
      <PagedList
        key={path}
        path={path}
        pageSize={of.pageSize}
        empty={`No ${of.one.replace(/cy$/, 'cie')}s yet.`}
      >
        {rows}
      </PagedList>
    </Page>
  )
}

function New<T extends Item>({ of }: Of<T>) {
  const session = useSession()
  const showSecrets = useShowSecrets()
  const now = useNow()
  const href = useHref(of)
  const [created, setCreated] = useState<T | null>(null)
  if (created !== null && of.Created)
    return (
      <Page title={nameOf(created)}>
        <of.Created item={created} />
        <p class="actions">
          <a class="button button-primary" href={href()}>
            Done
          </a>
          <button type="button" class="button" onClick={() => setCreated(null)}>
            Add another {of.one}
          </button>
        </p>
      </Page>
    )
  const onDone = (item: T) => {
    if (of.destinationsOf) showSecrets(of.destinationsOf(item))
    // A second customer changes the navigation.
    if (of.destinationsOf || of.path === 'customers') session.reload()
    if (of.Created) setCreated(item)
    else location.replace(href(of.Extra || of.Layout || of.hasHome ? item.id : ''))
  }
  const { prepare } = of
  const form = (customer_id?: string) => (
    <div class="panel" key={customer_id}>
      <Form<`POST /${CollectionPath}`, T>
        request={`POST /${of.path}`}
        initial={{ customer_id, ...of.blank(session.route.params, now, session) }}
        check={of.check}
        costs={(body) => of.costsOfNew?.(body as T, session) ?? []}
        prepare={prepare && ((body, values) => prepare(body, values, customer_id ?? '', session))}
        submit={`Add ${of.one}`}
        onDone={onDone}
        beside={
          <a class="button" href={href()}>
            Cancel
          </a>
        }
      >
        <of.Fields customerId={customer_id} isNew />
      </Form>
    </div>
  )
  const content = of.owned === 'always' ? <ForCustomer>{form}</ForCustomer> : form()
  return (
    <Page title={`Add ${of.one}`} about={of.about}>
      {of.BeforeNew ? <of.BeforeNew>{content}</of.BeforeNew> : content}
    </Page>
  )
}

/** Asks for the customer, unless there is only one. */
function ForCustomer({ children }: { children: (customerId: string) => ComponentChildren }) {
  const { route } = useSession()
  return (
    <Loaded of={useAll('/customers')} what="the form">
      {(customers) => {
        const id = route.params.customer ?? (customers.length === 1 ? customers[0]?.id : undefined)
        if (customers.length === 0 && id !== teamId)
          return (
            <Empty title="No customers yet.">
              <a href="#/customers/new">Add a customer</a>
            </Empty>
          )
        return (
          <>
            <div class="filters">
              <CustomerFilter customers={customers} none="Choose…" />
            </div>
            {id && children(id)}
          </>
        )
      }}
    </Loaded>
  )
}

function One<T extends Item>({ of, id }: Of<T> & { id: string }) {
  const session = useSession()
  const { api, dispatch, reload: reloadAll } = session
  const showSecrets = useShowSecrets()
  const href = useHref(of)
  const path = apiUrl<`/${CollectionPath}/:id`>(`/${of.path}/:id`, { id })
  const [loading, reload] = useLoad<Item>(() => api.get(path), path)
  const customers = useCustomers()
  const [saved, setSaved] = useState(false)
  const status = useRef<HTMLParagraphElement>(null)
  if (loading.state !== 'ready')
    return (
      <Page title={of.title}>
        <Loaded of={[loading, reload]} what={`the ${of.one}`}>
          {() => null}
        </Loaded>
      </Page>
    )
  const item = loading.value as T
  const owner = customers.length > 1 && customers.find((customer) => customer.id === item.customer_id)
  const about = (
    <>
      {owner && `${owner.name} · `}
      <of.Summary item={item} />
    </>
  )
  if (of.fixed?.is(item))
    return (
      <Page title={nameOf(item)} about={about}>
        <of.fixed.Notice />
      </Page>
    )
  const backHref = href(of.hasHome ? id : '')
  const { verb, isDone } = of.deletion ?? { verb: 'Delete' }
  const remove = async () => {
    await api.send('DELETE', path)
    dispatch({ type: 'deleted', id })
    location.replace(href())
    reloadAll()
  }
  const onSaved = (changed: T) => {
    showSecrets(of.destinationsOf?.(changed) ?? [])
    reloadAll()
    if (!of.Extra && !of.Layout) return location.assign(backHref)
    setSaved(true)
    status.current?.focus()
    reload()
  }
  const { check, costs, prepare } = of
  const form = (
    <div class="panel stack" onInput={() => setSaved(false)}>
      <Form<ApiRequest, T>
        key={item.id}
        request={`PATCH /${of.path}/:id` as ApiRequest}
        id={id}
        initial={item}
        check={check && ((body) => check({ ...item, ...body }))}
        costs={costs && ((body) => costs(item, { ...item, ...body }, session))}
        prepare={prepare && ((body, values) => prepare(body, values, item.customer_id ?? '', session))}
        submit="Save"
        onDone={onSaved}
        beside={
          <a class="button" href={backHref}>
            {of.hasHome ? 'Cancel' : 'Back to list'}
          </a>
        }
      >
        <of.Fields customerId={item.customer_id ?? undefined} isNew={false} />
      </Form>
      <p class={saved ? 'tone-good strong' : 'hidden'} role="status" ref={status} tabIndex={-1}>
        {saved && 'Saved.'}
      </p>
    </div>
  )
  return (
    <Page
      title={nameOf(item)}
      about={about}
      tools={
        !isDone?.(item) && (
          <>
            {of.Actions && <of.Actions item={item} />}
            <ConfirmDeletion
              button={verb}
              title={`${verb} ${nameOf(item)}?`}
              preview={apiUrl<`/${CollectionPath}/:id/deletion`>(`/${of.path}/:id/deletion`, { id })}
              act={remove}
            >
              {of.DeleteWarning ? <of.DeleteWarning item={item} /> : <p>This cannot be undone.</p>}
            </ConfirmDeletion>
          </>
        )
      }
    >
      {of.Lead && <of.Lead item={item} reload={reload} />}
      {of.Layout ? <of.Layout item={item} form={form} /> : form}
      {of.Extra && <of.Extra item={item} reload={reload} />}
      {of.Related && <of.Related item={item} />}
    </Page>
  )
}
