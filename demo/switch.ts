/** Something that a visitor can break and repair. */
export type Switch = { isBroken(): boolean; set(isBroken: boolean): Promise<void> }

/** Changes run one after the other, so that a quick second press cannot start what is still stopping. */
export function createSwitch(onChange?: (isBroken: boolean) => void | Promise<void>): Switch {
  let state = false
  let changing = Promise.resolve()
  return {
    isBroken: () => state,
    set(isBroken) {
      const change = async () => {
        if (isBroken !== state) await onChange?.(isBroken)
        state = isBroken
      }
      changing = changing.then(change, change)
      return changing
    },
  }
}
