/** The API's routes as types, so that a wrong path, parameter or body fails the type check. */
import type { paths } from '../../../.types/api.ts'
import { withQuery } from '../links.ts'

type Path = keyof paths
export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'

type Operation<M extends Method, P extends Path> = NonNullable<paths[P][Lowercase<M>]>
type PathFor<M extends Method> = { [P in Path]: [Operation<M, P>] extends [never] ? never : P }[Path]

/** A path with its parameters filled in. Only the type knows `route`. */
export type Url<P extends Path> = string & { readonly route: P }
/** A path without parameters is a URL as it stands. */
type UrlOf<P extends Path> = Url<P> | Exclude<P, `${string}:${string}`>
type PathOf<U> = U extends { route: infer P extends Path } ? P : U & Path
export type UrlFor<M extends Method> = UrlOf<PathFor<M>>

type Json<T> = T extends { content: { 'application/json': infer Content } } ? Content : undefined
type Success<O> = O extends { responses: infer R } ? Json<R[keyof R & (200 | 201 | 202 | 204)]> : never
/** JSON leaves out a field that is undefined, and does not change what it is given. */
type Sendable<T> = unknown extends T
  ? T
  : { readonly [K in keyof T]: Sendable<T[K]> | (undefined extends T[K] ? undefined : never) }
type Sent<O> = O extends { requestBody?: unknown } ? Sendable<Json<O['requestBody']>> : never

export type Answer<M extends Method, U> = Success<Operation<M, PathOf<U>>>
export type Body<M extends Method, U> = Sent<Operation<M, PathOf<U>>>

type ListPath = {
  [P in PathFor<'GET'>]: Answer<'GET', P> extends { data: unknown[]; next_cursor: unknown } ? P : never
}[PathFor<'GET'>]
export type ListUrl = UrlOf<ListPath>
export type ItemOf<U> = Answer<'GET', U> extends { data: (infer Item)[] } ? Item : never

/** As in `PATCH /contacts/:id`. */
export type ApiRequest = { [M in Method]: `${M} ${PathFor<M>}` }[Method]
export type AnswerTo<R> = R extends `${infer M extends Method} ${infer P}` ? Answer<M, P> : never
/** A form fills in the query of a GET. */
type FormValues<M extends Method, P> = M extends 'GET' ? Record<string, unknown> : NonNullable<Body<M, P>>
export type BodyOf<R> = R extends `${infer M extends Method} ${infer P}` ? FormValues<M, P> : never

type OrNothing<T> = [NonNullable<T>] extends [never] ? unknown : NonNullable<T>
/** A query is text, often from the address bar, so only its names are checked. */
type Query<T> = { [K in keyof T]?: string | number | boolean | undefined }
type ParamsOf<O> = O extends { parameters: { path?: unknown; query?: unknown } }
  ? OrNothing<O['parameters']['path']> & Query<OrNothing<O['parameters']['query']>>
  : never
export type UrlParams<P extends Path> = Exclude<ParamsOf<Operation<Method, P>>, Record<string, never>>

/** Parameters that the path does not name go into the query, unless they are empty. */
export function apiUrl<P extends Path>(path: P, params: UrlParams<P>): Url<P> {
  const given = new Map(Object.entries(params as object).map(([name, value]) => [name, String(value ?? '')]))
  const filled = path.replaceAll(/:(\w+)/g, (_, name) => {
    const value = given.get(name) ?? ''
    given.delete(name)
    return encodeURIComponent(value)
  })
  return withQuery(filled, Object.fromEntries(given)) as Url<P>
}
