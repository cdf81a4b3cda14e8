import assert from 'node:assert/strict'
import {
  DEPARTED_PEER_TTL_MS,
  EMPTY_SUMMARY,
  MAX_PENDING_QUERIES,
  MAX_REJECTED_MESSAGES
} from '../../../src/aggregate/index.ts'
import { formatDecimal, parseDecimal } from '../../../src/base/decimal.ts'
import {
  type AggregateMessage,
  aggregateQueryId,
  bytesToSign,
  encodeValueSummaries,
  type SignedContribution,
  type SubtreeAnswer,
  type ValueSummary
} from '../../../src/wire/aggregate-message.ts'
import { MAX_SUBTOTAL_NODES } from '../../../src/wire/limits.ts'
import { line, peerId, ring, star } from '../search/flood/virtual-network.ts'
import { EchoNetwork, signature } from './echo-network.ts'

const summaryOf = (text: string): ValueSummary => {
  const value = parseDecimal(text)
  return { values: 1, sum: value, min: value, max: value }
}
const sumOf = ({ figures }: { figures: ValueSummary[] }) => formatDecimal((figures[0] as ValueSummary).sum)

/** Builds a contribution of `peer` to question `id`, signed by `signer`. */
function contribution(peer: string, id: string, text: string, signer = peer): SignedContribution {
  const statement = encodeValueSummaries([summaryOf(text)])
  return { peer, statement, signature: signature(signer, bytesToSign(id, statement)) }
}

function anAnswer(id: string, given: Partial<SubtreeAnswer>): AggregateMessage {
  return { type: 'answer', id, contributions: [], subtotal: null, failed: [], moreFailed: 0, ...given }
}

let questions = 0
function aQuestion(
  given: { hops?: number; timeLeftMs?: number } = {}
): Extract<AggregateMessage, { type: 'question' }> {
  const nonce = new Uint8Array(16)
  new DataView(nonce.buffer).setUint32(0, ++questions)
  const names = ['value']
  return {
    type: 'question',
    id: aggregateQueryId(nonce, names),
    nonce,
    names,
    hops: 0,
    timeLeftMs: 5_000,
    ...given
  }
}

/** Runs a question on the chain 0 - 1 - 2 - 3, where `forge` replaces the honest answer of node 2. */
function runWithForgery(forge: (answer: SubtreeAnswer, net: EchoNetwork) => AggregateMessage | undefined) {
  const net: EchoNetwork = new EchoNetwork({
    nodes: 4,
    edges: line(4),
    tamper: (from, _to, message) => (from === 2 && message.type === 'answer' ? forge(message, net) : message)
  })
  return { net, outcome: net.runQuestion(0, ['value'], 2_000) }
}

describe('an aggregate query (echo algorithm) with malicious nodes', () => {
  const refused: [
    name: string,
    reason: string,
    lie: (answer: SubtreeAnswer, net: EchoNetwork) => AggregateMessage
  ][] = [
    [
      'with an all-zero signature',
      'bad-signature',
      answer =>
        anAnswer(answer.id, {
          contributions: answer.contributions.map(one => ({ ...one, signature: new Uint8Array(64) }))
        })
    ],
    [
      'signed for another question',
      'bad-signature',
      ({ id }, net) => {
        const own = net.keys[2] as string
        const other = contribution(own, 'ab'.repeat(16), '2')
        return anAnswer(id, { contributions: [other] })
      }
    ],
    [
      'signed by a different peer than it names',
      'bad-signature',
      ({ id }, { keys }) =>
        anAnswer(id, {
          contributions: [
            contribution(keys[2] as string, id, '2'),
            contribution(keys[3] as string, id, '9', keys[2])
          ]
        })
    ],
    [
      'that was changed after it was signed',
      'bad-signature',
      answer =>
        anAnswer(answer.id, {
          contributions: answer.contributions.map(one => ({
            ...one,
            statement: encodeValueSummaries([summaryOf('1000')])
          }))
        })
    ],
    [
      'forged in the name of the initiator',
      'bad-signature',
      ({ id }, { keys }) =>
        anAnswer(id, {
          contributions: [
            contribution(keys[2] as string, id, '2'),
            contribution(keys[0] as string, id, '9', keys[2])
          ]
        })
    ],
    [
      'list that omits its sender',
      'bad-answer',
      ({ id }, { keys }) => anAnswer(id, { contributions: [contribution(keys[3] as string, id, '3')] })
    ],
    [
      'with more value summaries than requested names',
      'bad-answer',
      ({ id }, { keys }) => {
        const statement = encodeValueSummaries([summaryOf('2'), summaryOf('2')])
        const peer = keys[2] as string
        return anAnswer(id, {
          contributions: [{ peer, statement, signature: signature(peer, bytesToSign(id, statement)) }]
        })
      }
    ],
    [
      'with a malformed statement',
      'bad-answer',
      ({ id }, { keys }) => {
        const statement = Uint8Array.of(255, 1)
        const peer = keys[2] as string
        return anAnswer(id, {
          contributions: [{ peer, statement, signature: signature(peer, bytesToSign(id, statement)) }]
        })
      }
    ],
    [
      'given as a subtotal with more value summaries than requested names',
      'bad-answer',
      ({ id }) => anAnswer(id, { subtotal: { nodes: 2, figures: [EMPTY_SUMMARY, EMPTY_SUMMARY] } })
    ]
  ]
  for (const [name, reason, forge] of refused) {
    it(`refuses a contribution ${name}, records a protocol violation by the sender and reports the connection as failed`, () => {
      const { net, outcome } = runWithForgery(forge)
      assert.deepEqual([outcome.nodes, sumOf(outcome)], [2, '1'])
      assert.deepEqual(net.failures(outcome), [[1, 2, 'bad']])
      assert.deepEqual(net.strikes, [{ node: 1, peer: 2, reason }])
    })
  }

  it("accepts a neighbour's subtotal, and reports the nodes that it covers as unverified", () => {
    const { net, outcome } = runWithForgery(({ id }) =>
      anAnswer(id, { subtotal: { nodes: MAX_SUBTOTAL_NODES - 2, figures: [summaryOf('7')] } })
    )
    assert.deepEqual(
      [outcome.nodes, outcome.trusted, sumOf(outcome)],
      [MAX_SUBTOTAL_NODES, MAX_SUBTOTAL_NODES - 2, '8']
    )
    assert.deepEqual(net.strikes, [])
  })

  it('refuses subtotals whose node counts together exceed the limit', () => {
    const net: EchoNetwork = new EchoNetwork({
      nodes: 4,
      edges: star(4),
      tamper: (from, _to, message) =>
        from === 0 || message.type !== 'answer'
          ? message
          : anAnswer(message.id, { subtotal: { nodes: MAX_SUBTOTAL_NODES - 2, figures: [EMPTY_SUMMARY] } })
    })
    const outcome = net.runQuestion(0, ['value'], 2_000)
    assert.equal(outcome.nodes, MAX_SUBTOTAL_NODES - 1)
    assert.deepEqual(net.failures(outcome), [
      [0, 2, 'bad'],
      [0, 3, 'bad']
    ])
    assert.deepEqual(net.strikes, [], 'who brings it may have been told so')
  })

  it('ignores a duplicate answer from a node', () => {
    const { net, outcome } = runWithForgery((answer, net) => {
      net.at(net.now, () => net.inject(2, 1, { type: 'answer', ...answer }))
      return { type: 'answer', ...answer }
    })
    assert.deepEqual([outcome.nodes, sumOf(outcome), outcome.failed], [4, '6', []])
    assert.equal(net.engine(1).drops.get('late-answer'), 1)
  })

  it('counts a node once, with one of its values, if its contribution arrives by several routes', () => {
    // Nodes 1 and 3 are both queried by node 0, and both add a contribution signed by node 2.
    const net: EchoNetwork = new EchoNetwork({
      nodes: 4,
      edges: star(4),
      tamper: (from, _to, message) => {
        if (from === 0 || message.type !== 'answer') return message
        const [own] = message.contributions as [SignedContribution]
        const borrowed = contribution(net.keys[2] as string, message.id, from === 2 ? '2' : '100')
        return from === 2 ? message : anAnswer(message.id, { contributions: [own, borrowed] })
      }
    })
    const outcome = net.runQuestion(0)
    assert.equal(outcome.nodes, 4)
    assert.equal(outcome.contributions.filter(({ peer }) => peer === net.keys[2]).length, 1)
    assert.equal(net.engine(0).drops.get('counted-twice'), 2)
    assert.ok(['6', '104'].includes(sumOf(outcome)))
  })

  it('ignores an answer that reaches a node after that node has sent its own answer', () => {
    const { net, outcome } = runWithForgery((answer, net) => {
      net.at(3_000, () => net.inject(2, 1, { type: 'answer', ...answer }))
      return undefined
    })
    assert.deepEqual([outcome.nodes, net.failures(outcome)], [2, [[1, 2, 'silent']]])
    assert.equal(net.engine(1).drops.get('late-answer'), 1)
  })

  it('ignores an answer from a neighbour that it did not query, or to an unknown query', () => {
    const net = new EchoNetwork({ nodes: 3, edges: line(3) })
    const id = net.startQuestion(0)
    net.join(0, 2)
    const answer = anAnswer(id, { contributions: [contribution(net.keys[2] as string, id, '50')] })
    net.inject(2, 0, answer)
    net.inject(2, 0, { ...answer, id: 'ab'.repeat(16) } as AggregateMessage)
    net.run()
    assert.equal(sumOf(net.outcomeOf(id) as never), '3')
    assert.deepEqual(net.engine(0).drops.toJSON(), { 'unasked-answer': 1, 'unknown-question': 1 })
  })

  it('ignores a reported connection failure if the result includes the nodes at both ends', () => {
    const { net, outcome } = runWithForgery((answer, { keys }) => {
      const [a, b, c] = [keys[0], keys[1], keys[3]] as [string, string, string]
      const failed = [
        { from: b, to: a, reason: 'gone' as const },
        { from: a, to: b, reason: 'gone' as const },
        { from: b, to: c, reason: 'gone' as const }
      ]
      return { type: 'answer', ...answer, failed }
    })
    assert.deepEqual([outcome.nodes, outcome.failed], [4, []])
    assert.deepEqual(net.strikes, [])
  })

  it('lists 64 failed connections individually, and reports only the number of further failures', () => {
    const unknownPeers = Array.from({ length: 64 }, (_, i) => peerId(1_000 + i))
    const { outcome } = runWithForgery((answer, { keys }) => {
      const failed = unknownPeers.map(to => ({ from: keys[2] as string, to, reason: 'silent' as const }))
      return { type: 'answer', ...answer, failed, moreFailed: 7 }
    })
    assert.deepEqual([outcome.failed.length, outcome.moreFailed], [64, 7])
  })

  it('does not respond to a repeated query, and records a protocol violation by a neighbour that keeps repeating it', () => {
    const net = new EchoNetwork({ nodes: 3, edges: line(3) })
    const question = aQuestion()
    net.inject(0, 1, question)
    net.run()
    const before = net.sent.length
    for (let i = 0; i < MAX_REJECTED_MESSAGES + 1; i++) net.inject(0, 1, question)
    assert.equal(net.sent.length, before, 'each repetition is met with silence')
    assert.deepEqual(net.strikes, [{ node: 1, peer: 0, reason: 'flooding' }])
  })

  it('is dropped if it loops back to its initiator', () => {
    const net = new EchoNetwork({ nodes: 3, edges: ring(3) })
    const id = net.startQuestion(0)
    net.run()
    const question = net.sent.find(({ message }) => message.type === 'question')?.message
    assert.ok(question?.type === 'question')
    net.inject(1, 0, { ...question, hops: 2 })
    net.inject(1, 0, { ...question, hops: 63 })
    net.run()
    assert.equal(net.outcomeOf(id)?.nodes, 3)
    assert.equal(net.mostPerLink, 2)
    assert.equal(net.engine(0).drops.get('repeated'), 2)
  })

  it('is declined immediately over the rate limit, and accepted again a second later', () => {
    const net = new EchoNetwork({ nodes: 2, edges: line(2) })
    for (let i = 0; i < 55; i++) net.inject(0, 1, aQuestion())
    const declined = net.sent.filter(
      ({ message }) => message.type === 'declined' && message.reason === 'over-rate'
    )
    assert.equal(declined.length, 5)
    assert.equal(net.engine(1).drops.get('over-rate'), 5)
    net.run(1_000)
    const before = net.sent.length
    net.inject(0, 1, aQuestion())
    assert.equal(net.sent[before]?.message.type, 'answer')
  })

  it('does not reset the rate limit of a neighbour that reconnects', () => {
    const net = new EchoNetwork({ nodes: 2, edges: line(2) })
    for (let i = 0; i < 50; i++) net.inject(0, 1, aQuestion())
    net.run(DEPARTED_PEER_TTL_MS / 100)
    net.apply(1, net.engine(1).removeNeighbour(0, net.now))
    net.engine(1).addNeighbour(0, net.now)
    net.inject(0, 1, aQuestion())
    assert.equal(net.engine(1).drops.get('over-rate'), 1)
  })

  it('is declined while too many queries are open @slow', () => {
    const initiators = 8
    const net = new EchoNetwork({ nodes: 20, edges: star(initiators + 1) })
    for (let i = 0; i < MAX_PENDING_QUERIES + 1; i++) {
      // Add a neighbour with an unused rate limit, so that every question is forwarded and stays open.
      if (i % 40 === 0) net.join(0, initiators + 1 + i / 40)
      net.inject(1 + (i % initiators), 0, aQuestion())
    }
    assert.equal(net.engine(0).drops.get('busy'), 1)
    net.run()
    assert.equal(net.engine(0).nextDeadline, undefined)
  })

  it('ignores messages from a peer that is not a neighbour', () => {
    const net = new EchoNetwork({ nodes: 3, edges: line(3) })
    net.inject(2, 0, aQuestion())
    assert.equal(net.sent.length, 0)
    assert.equal(net.engine(0).drops.get('not-neighbour'), 1)
  })

  it('reports the connection to a node that declined the query as failed', () => {
    const net: EchoNetwork = new EchoNetwork({
      nodes: 3,
      edges: line(3),
      tamper: (from, _to, message) =>
        from === 2 && message.type === 'answer'
          ? { type: 'declined', id: message.id, reason: 'busy' }
          : message
    })
    const outcome = net.runQuestion(0)
    assert.deepEqual([outcome.nodes, net.failures(outcome)], [2, [[1, 2, 'declined']]])
  })

  it('completes without the value of a node that falsely claims to have answered through another neighbour', () => {
    const net: EchoNetwork = new EchoNetwork({
      nodes: 3,
      edges: line(3),
      tamper: (from, _to, message) =>
        from === 2 && message.type === 'answer'
          ? { type: 'declined', id: message.id, reason: 'counted' }
          : message
    })
    const outcome = net.runQuestion(0)
    assert.deepEqual([outcome.nodes, sumOf(outcome)], [2, '1'])
  })

  it('does not wait for slow signature checks beyond the deadline', () => {
    const net = new EchoNetwork({ nodes: 3, edges: line(3), checkMs: 5_000 })
    const outcome = net.runQuestion(0, ['value'], 1_000)
    assert.deepEqual([outcome.nodes, outcome.at], [1, 1_000])
    assert.deepEqual(net.failures(outcome), [[0, 1, 'silent']])
  })

  it('reports a connection as failed if sending the query fails', () => {
    const net = new EchoNetwork({ nodes: 3, edges: line(3) })
    const { id, actions } = net.engine(0).query({ names: ['value'], timeMs: 1_000 }, 0)
    for (const action of actions) {
      if (action.kind === 'send') net.apply(0, net.engine(0).onSendFailed(action.to, action.message, 0))
    }
    assert.deepEqual(net.failures(net.outcomeOf(id) as never), [[0, 1, 'gone']])
    assert.equal(net.engine(0).rateLimitWaitMs(0), 0, 'what was not sent costs nothing')
  })
})
