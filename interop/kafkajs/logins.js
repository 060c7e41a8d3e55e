// DIR MECHANISM@ADDR...: see security_clients_test.go.
const { Kafka, logLevel } = require('kafkajs')

const [dir, ...targets] = process.argv.slice(2)
const read = name => require('fs').readFileSync(`${dir}/${name}`, 'utf8')

async function logIn(mechanism, addr) {
  const ssl = { ca: read('ca.pem'), key: read('alice.pem'), cert: read('alice.pem') }
  const sasl = mechanism === 'SSL' ? undefined : {
    mechanism, username: 'alice', password: 'alice-secret',
    oauthBearerProvider: async () => ({ value: read('token') }),
  }
  const producer = new Kafka({
    brokers: [addr], ssl, sasl, logLevel: logLevel.NOTHING, retry: { retries: 3 }, connectionTimeout: 10000,
    reauthenticationThreshold: 2000, // must be less than a session
  }).producer()
  await producer.connect()
  for (let n = mechanism === 'PLAIN' ? 60 : 1; n > 0; n--) {
    await producer.send({ topic: 'logins', messages: [{ value: 'kafkajs' }] })
    await new Promise(resolve => setTimeout(resolve, 100))
  }
  await producer.disconnect()
  return 'ok'
}

async function main() {
  for (const target of targets) {
    console.log(await logIn(...target.split('@')).catch(error => error.message))
  }
  process.exit(0)
}

main()
