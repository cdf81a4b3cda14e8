/** Two connected in-memory streams, for a node that is both the sender and the receiver of a transfer. */
import type { SendMessage } from '../../../wire/send-message.ts'
import { ChangeSignal } from '../../timing/change-signal.ts'
import type { SendStream } from './send-ports.ts'

export function streamPair(): [SendStream, SendStream] {
  const changes = new ChangeSignal()
  let isClosed = false
  const end = (inbox: SendMessage[], outbox: SendMessage[]): SendStream => ({
    async read({ signal }) {
      while (inbox.length === 0 && !isClosed) {
        signal.throwIfAborted()
        await changes.waitForChange(changes.count, signal)
      }
      return inbox.shift()
    },
    async write(message) {
      outbox.push(message)
      changes.notify()
    },
    async close() {
      isClosed = true
      changes.notify()
    }
  })
  const forward: SendMessage[] = []
  const backward: SendMessage[] = []
  return [end(backward, forward), end(forward, backward)]
}
