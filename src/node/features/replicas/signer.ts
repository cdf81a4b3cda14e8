/**
 * Signs and verifies one kind of statement: replica orders or revocations.
 */
import type { ReplicaOrderKey } from '../../../wire/replica-order.ts'
import type { ErrorReporter, ReplicaOrderSigner } from './ports.ts'

export interface Signer<Statement> {
  sign(statement: Statement): Promise<Uint8Array>
  /** Returns undefined if the envelope is malformed or not signed by the statement's author. */
  verify(envelope: Uint8Array): Promise<Statement | undefined>
}

export function createSigner<Statement extends ReplicaOrderKey>(
  signer: ReplicaOrderSigner,
  codec: { encode(statement: Statement): Uint8Array; decode(payload: Uint8Array): Statement },
  onDebug: ErrorReporter['onDebug']
): Signer<Statement> {
  return {
    sign: statement => signer.sign(codec.encode(statement)),
    async verify(envelope) {
      const opened = await signer.open(envelope)
      try {
        const statement = opened && codec.decode(opened.payload)
        return statement?.author === opened?.signer ? statement : undefined
      } catch (error) {
        onDebug(error, `statement signed by ${opened?.signer}`)
        return undefined
      }
    }
  }
}
