// follow ADDR TOPIC OFFSET FETCH_BYTES ISOLATION, without the verb: see doc.go.
const { Kafka, logLevel } = require('kafkajs')

const [addr, topic, offset, fetchBytes, isolation] = process.argv.slice(2)

async function main() {
  const kafka = new Kafka({ brokers: [addr], logLevel: logLevel.NOTHING })
  const admin = kafka.admin()
  await admin.connect()
  const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
  const consumer = kafka.consumer({
    groupId: `follow-${process.pid}`,
    maxBytesPerPartition: Number(fetchBytes),
    maxWaitTimeInMs: 50,
    readUncommitted: isolation === 'read_uncommitted'
  })
  await consumer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  const running = consumer.run({
    autoCommit: false,
    eachMessage: async ({ partition, message }) => { process.stdout.write(`${partition}\t${message.offset}\n`) }
  })
  topics[0].partitions.forEach(p => consumer.seek({ topic, partition: p.partitionId, offset }))
  await running
}

main().catch(error => {
  console.error(error)
  process.exit(1)
})
