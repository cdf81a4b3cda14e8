/**
 * Whether somebody chooses a folder to share, or something to send.
 */

import { signal } from '@preact/signals'
import type { TargetDevice } from './sending.ts'

export const picking = signal<'share' | 'send' | undefined>(undefined)
/** Who gets what is chosen for sending; undefined for a code. */
export const pickedDevice = signal<TargetDevice | undefined>(undefined)

export const pickToShare = (): void => {
  picking.value = 'share'
}
export const pickToSend = (): void => pickForDevice(undefined)

export function pickForDevice(device: TargetDevice | undefined): void {
  pickedDevice.value = device
  picking.value = 'send'
}
