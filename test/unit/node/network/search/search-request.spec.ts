import assert from 'node:assert/strict'
import { linkToCidQuery } from '../../../../../src/node/network/search/search-request.ts'

const CID = 'bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku'

describe('linkToCidQuery', () => {
  for (const [given, text] of [
    [CID, `cid:${CID}`],
    [`p2p:${CID}+p=ip4/10.0.0.1/tcp/4801+size=7`, `cid:${CID}`],
    [`p2p:${CID}?name=a.txt`, `cid:${CID}`],
    [`ipfs://${CID}`, `cid:${CID}`],
    [`cid:${CID}`, `cid:${CID}`],
    [`${CID} ext:jpg`, `${CID} ext:jpg`],
    ['banana', 'banana'],
    ['p2p: how it works', 'p2p: how it works']
  ] as const)
    it(`returns the query “${text}” for the search text “${given}”`, () =>
      assert.equal(linkToCidQuery(given), text))
})
