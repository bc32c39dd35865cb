/** Reads OpenAPI documents. */
import type { Json } from './api.ts'

/** A copy in which each `$ref` is replaced by its target. What stands beside the reference wins. */
export function dereference(document: Json): Json {
  const targets = new Map<string, Json>()
  function targetOf(pointer: string): Json {
    const [, ...path] = pointer.split('/')
    if (!targets.has(pointer)) targets.set(pointer, copy(path.reduce((inner, name) => inner[name], document)))
    return targets.get(pointer)
  }
  function copy(node: Json): Json {
    if (typeof node !== 'object' || node === null) return node
    if (Array.isArray(node)) return node.map(copy)
    const { $ref, ...rest } = node
    const own = Object.fromEntries(Object.entries(rest).map(([name, value]) => [name, copy(value)]))
    return $ref === undefined ? own : { ...targetOf($ref), ...own }
  }
  return copy(document)
}

/** By names such as `GET /v1/monitors/{id}`. */
export const operationsOf = ({ paths }: Json): Map<string, Json> =>
  new Map(
    Object.entries<Json>(paths).flatMap(([path, methods]) =>
      Object.entries<Json>(methods).map(([method, operation]) => [
        `${method.toUpperCase()} ${path}`,
        operation,
      ]),
    ),
  )
