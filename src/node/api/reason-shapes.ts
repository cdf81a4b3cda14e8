/**
 * Reason codes as they appear in API responses.
 */
import * as z from 'zod'
import { REASONS, type Reason } from '../../base/reasons.ts'

export const reasonSchema = z
  .enum(REASONS)
  .meta({ id: 'Reason', description: 'a stable code for the cause; later versions may add codes' })

/** Builds the second argument of zod's `refine`, for a validation failure that has a reason code. */
export function validationIssue(
  reason: Reason,
  message: string
): { message: string; params: { reason: Reason } } {
  return { message, params: { reason } }
}
