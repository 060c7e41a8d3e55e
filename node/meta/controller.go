package meta

import (
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kerr"

	"odradek/node/access/quota"
	"odradek/node/config"
	"odradek/node/env"
)

// Controller makes the decisions of the active controller. It has one method for each API.
// A method reads the request and the image, changes nothing, and returns records and the
// response that is true once these are replayed. The caller appends the records of one
// decision atomically, replays them, and then sends the response. A response without
// records can be sent at once.
//
// The caller must replay the records of a decision before it asks for the next one. Only
// AllocateProducerIDs is safe without.
//
// The sessions of brokers are not in the log. A node that becomes the active controller
// starts them with Activate.
type Controller struct {
	// SupportedLevels returns the highest Level of each node that is known outside the log, by node id. It is
	// negative for a voter that does not respond. nil: only the registrations of brokers count.
	SupportedLevels func() map[int32]Level
	// Knobs are those of the node.
	Knobs env.Knobs

	image          *Image
	config         *config.Broker // static settings of the controller's node
	random         *rand.Rand
	nextProducerID int64 // lower ids were given to brokers, whether their record is replayed or not

	settings   *nodeSettings
	configs    configChanger
	assigner   replicaAssigner
	sessions   brokerSessions
	mutations  mutationLimiter
	partitions partitionLimiter
}

// NewController returns a controller for the image. settings are the static settings of its
// node; random is used for ids and for the placement of replicas.
func NewController(image *Image, settings *config.Broker, random *rand.Rand) *Controller {
	windows := settings.Int(config.ControllerQuotaWindowNum)
	seconds := settings.Int(config.ControllerQuotaWindowSizeSeconds)
	c := &Controller{image: image, config: settings, random: random}
	c.settings = &nodeSettings{image: image, static: settings}
	c.configs = configChanger{image: image, settings: c.settings}
	c.assigner = replicaAssigner{image, settings, random}
	c.sessions = brokerSessions{settings.Duration(config.BrokerSessionTimeoutMs), map[int32]*brokerSession{}}
	c.mutations.usage = quota.NewUsage(windows, seconds)
	c.partitions.image = image
	return c
}

// maxPartitionsPerRequest is the greatest number of partitions that one request may create.
const maxPartitionsPerRequest = 10000

// maxItemsPerRequest is the greatest number of topics, resources or reassignments in one request. Kafka has the same
// limit for the records of one request.
const maxItemsPerRequest = 10000

var errTooManyItems = errorf(kerr.PolicyViolation,
	"a request cannot have more than %d changes: split it", maxItemsPerRequest)

// Directory ids without a directory (KIP-858, Kafka's DirectoryId).
var (
	dirMigrating  = env.UUID{}      // the broker reports no directories
	dirUnassigned = env.UUID{15: 1} // the broker has several and will report which it uses
	dirLost       = env.UUID{15: 2} // a directory that went offline before the broker reported it
)

// LostDir returns the id to which a broker assigns a replica that is in one of several offline directories.
func LostDir() env.UUID { return dirLost }

// isUnknownDir reports whether the controller does not know the replica's directory.
func isUnknownDir(dir env.UUID) bool { return dir == dirMigrating || dir == dirUnassigned }

// isReservedDir reports whether the id cannot be that of a directory. Kafka reserves the
// first hundred ids.
func isReservedDir(dir env.UUID) bool {
	return [15]byte(dir[:15]) == [15]byte{} && dir[15] < 100
}
