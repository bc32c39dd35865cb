import { type AddressPolicy, createAddressPolicy } from '../common/smtp/address-policy.ts'
import type { ProbeConfig } from './config.ts'

/** The addresses that this probe may test: public ones, and those of MAILSCOUT_ALLOW_TARGETS. */
export const targetPolicy = ({ allowTargets }: Pick<ProbeConfig, 'allowTargets'>): AddressPolicy =>
  createAddressPolicy(allowTargets.map(({ address, prefix }) => `${address}/${prefix}`))
