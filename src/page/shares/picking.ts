/**
 * The state of the path picker: whether the user is choosing a folder to share or an item to send.
 */

import { signal } from '@preact/signals'
import type { TargetDevice } from './sending.ts'

export const picking = signal<'share' | 'send' | undefined>(undefined)
/** The device that will receive the chosen item. Undefined for a send with a code. */
export const pickedDevice = signal<TargetDevice | undefined>(undefined)

export const pickToShare = (): void => {
  picking.value = 'share'
}
export const pickToSend = (): void => pickForDevice(undefined)

export function pickForDevice(device: TargetDevice | undefined): void {
  pickedDevice.value = device
  picking.value = 'send'
}
