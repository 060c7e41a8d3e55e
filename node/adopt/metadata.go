package adopt

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"odradek/node/env"
	"odradek/node/meta"
)

// Types of Kafka's metadata records that package meta does not have.
const (
	fenceBroker          = 7
	unfenceBroker        = 8
	delegationToken      = 10
	zkMigrationState     = 21
	beginTransaction     = 23 // KIP-868: the records up to its end count all or not at all
	endTransaction       = 24
	abortTransaction     = 25
	removeToken          = 26
	registerController   = 27
	unregisterController = 29

	firstOwnType = 20000 // Kafka has none from here on
)

// readType returns the type of a record, and a reader of its fields.
func readType(value []byte) (uint32, *kbin.Reader) {
	r := &kbin.Reader{Src: value}
	r.Uvarint() // version of the frame
	kind := r.Uvarint()
	r.Uvarint() // version of the fields
	return kind, r
}

// kafkaMetadata replays the records of Kafka.
type kafkaMetadata struct {
	image       *meta.Image
	tokenOwners map[string]string // by token id

	inTransaction bool
	pending       [][]byte
}

func newKafkaMetadata(image *meta.Image) *kafkaMetadata {
	return &kafkaMetadata{image: image, tokenOwners: map[string]string{}}
}

// replay applies the next record. Those of a transaction wait for its end.
func (m *kafkaMetadata) replay(value []byte) error {
	switch kind, _ := readType(value); {
	case kind == beginTransaction || kind == abortTransaction:
		m.inTransaction, m.pending = kind == beginTransaction, nil
	case kind == endTransaction:
		for _, value := range m.pending {
			if err := m.apply(value); err != nil {
				return err
			}
		}
		m.inTransaction, m.pending = false, nil
	case m.inTransaction:
		m.pending = append(m.pending, value)
	default:
		return m.apply(value)
	}
	return nil
}

func (m *kafkaMetadata) apply(value []byte) error {
	kind, fields := readType(value)
	switch kind {
	case zkMigrationState, registerController, unregisterController: // Kafka's controllers register again
		return nil
	case delegationToken:
		m.addToken(fields)
		return fields.Complete()
	case removeToken:
		delete(m.tokenOwners, fields.CompactString())
		return fields.Complete()
	case fenceBroker, unfenceBroker:
		change := &meta.BrokerRegistrationChangeRecord{BrokerID: fields.Int32(), BrokerEpoch: fields.Int64(), Fenced: 1}
		if kind == unfenceBroker {
			change.Fenced = -1
		}
		return m.image.Replay(m.image.Version()+1, change)
	}
	r, err := meta.Decode(value)
	if err != nil {
		return err
	}
	return m.image.Replay(m.image.Version()+1, r)
}

func (m *kafkaMetadata) addToken(fields *kbin.Reader) {
	owner, _ := fields.CompactString(), fields.CompactString() // the second one has requested it
	for renewers := fields.CompactArrayLen(); renewers > 0 && fields.Ok(); renewers-- {
		fields.CompactString()
	}
	fields.Span(3 * 8) // times
	m.tokenOwners[fields.CompactString()] = owner
}

// owners returns the principals that have delegation tokens.
func (m *kafkaMetadata) owners() []string {
	return slices.Compact(slices.Sorted(maps.Values(m.tokenOwners)))
}

// shareMetadataVersion is the first metadata.version of Kafka 4.2. Odradek has share groups at any level, but Kafka 4.0
// does not start with share.version.
const shareMetadataVersion = 28

// adoptedRecords returns the records with which Odradek continues the metadata of Kafka. All nodes change together, so
// each broker has the features of this binary even before it registers.
func adoptedRecords(image *meta.Image) (values [][]byte) {
	for r := range image.Records() {
		if broker, ok := r.(*meta.RegisterBrokerRecord); ok {
			broker.Features, broker.StorageMark = meta.SupportedFeatures(meta.LatestLevel), env.UUID{}
		}
		values = append(values, meta.Encode(nil, r))
	}
	if image.FeatureLevel("metadata.version") >= shareMetadataVersion && image.FeatureLevel("share.version") == 0 {
		values = append(values, meta.Encode(nil, &meta.FeatureLevelRecord{Name: "share.version", Level: 1}))
	}
	return append(values, meta.Encode(nil, meta.LevelRecord(meta.LatestLevel)))
}

// recordForKafka returns a record without what only Odradek knows, or nil if nothing is left. It also drops the
// cordoned directories, which an older metadata.version does not allow: brokers report them again.
func recordForKafka(value []byte) []byte {
	if kind, _ := readType(value); kind >= firstOwnType {
		return nil
	}
	decoded, _ := meta.Decode(value) // the plan has read all records
	switch r := decoded.(type) {
	case *meta.FeatureLevelRecord:
		if r.Name == meta.LevelFeature {
			return nil
		}
	case *meta.RegisterBrokerRecord:
		r.StorageMark, r.FullDirs, r.MissingDirs, r.CordonedLogDirs = env.UUID{}, meta.FullDirs{}, nil, nil
		return meta.EncodeVersion(nil, r, 3) // as Kafka 4.0 does
	case *meta.BrokerRegistrationChangeRecord:
		r.StorageMark, r.FullDirs, r.CordonedLogDirs = env.UUID{}, nil, nil
		return meta.EncodeVersion(nil, r, 2)
	}
	return value
}
