/**
 * The state of the path picker: whether the user is choosing a folder to share or an item to send.
 */

import { signal } from '@preact/signals'
import type { TargetDevice } from './sending.ts'

export const pickerMode = signal<'share' | 'send' | 'phone' | undefined>(undefined)
/** The device that will receive the chosen item. Undefined if the item is sent with a transfer code. */
export const pickedDevice = signal<TargetDevice | undefined>(undefined)

export const openSharePicker = (): void => {
  pickerMode.value = 'share'
}
export const openSendPicker = (): void => openSendPickerFor(undefined)

export function openSendPickerFor(device: TargetDevice | undefined): void {
  pickedDevice.value = device
  pickerMode.value = 'send'
}
