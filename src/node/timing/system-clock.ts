import type { Clock } from '../../base/ports.ts'
import { systemTimers } from './timers.ts'

export const systemClock: Clock = { now: () => Date.now(), timers: systemTimers }
