package controller

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strconv"

	"odradek/node/config"
	"odradek/node/controller/metalog"
	"odradek/node/env"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/quorum"
)

// FormatOptions are the options of "odradek format". They correspond to those of Kafka's
// kafka-storage (KIP-853). Only the controllers of a dynamic quorum have to be formatted.
type FormatOptions struct {
	ClusterID            string
	Standalone           bool     // this controller is the only initial voter
	InitialControllers   []string // the initial voters, each as id@host:port:directory-id
	NoInitialControllers bool     // this controller is not an initial voter
	AlreadyFormatted     []string // directories to leave unchanged

	Users []env.Credential // the first SCRAM users of the cluster
	Level *meta.Level      // with which the cluster starts; nil: see odradek.initial.version
}

// File is a file to write.
type File struct {
	Path string
	Data []byte
}

// errFormat is the prefix of all errors of Format.
var errFormat = errors.New("format")

// Format returns the files that format the directories of a new node. In each directory
// meta.properties comes last, because with it the directory counts as formatted. wall is the time in ms.
//
//	<log dir>/meta.properties
//	<metadata dir>/bootstrap.checkpoint                                             with SCRAM users or a level
//	<metadata dir>/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint  for an initial voter
func Format(b *config.Broker, f FormatOptions, wall int64, rng *rand.Rand) ([]File, error) {
	voters, err := f.voters(b, env.NewUUID(rng))
	if err != nil {
		return nil, err
	}
	var files []File
	for _, dir := range logdir.AllDirs(b) {
		if slices.Contains(f.AlreadyFormatted, dir) {
			continue
		}
		p := logdir.MetaProperties{ClusterID: f.ClusterID, NodeID: b.NodeID, DirectoryID: env.NewUUID(rng)}
		if dir == b.MetadataDir() && len(voters) > 0 {
			p.DirectoryID = voters[indexOf(voters, b.NodeID)].Dir
			name, data, err := quorum.BootstrapCheckpoint(wall, voters)
			if err != nil {
				return nil, fmt.Errorf("%w: %w", errFormat, err)
			}
			files = append(files, File{path.Join(dir, logdir.MetadataLog, name), data})
		}
		if dir == b.MetadataDir() && (len(f.Users) > 0 || f.Level != nil) {
			data, err := encodeBootstrapFile(f, wall)
			if err != nil {
				return nil, fmt.Errorf("%w: %w", errFormat, err)
			}
			files = append(files, File{BootstrapFile(b), data})
		}
		files = append(files, File{path.Join(dir, logdir.MetaPropertiesFile), p.Encode()})
	}
	return files, nil
}

// indexOf returns the index of the voter with a node id, or -1.
func indexOf(voters []quorum.Voter, id int32) int {
	return slices.IndexFunc(voters, func(v quorum.Voter) bool { return v.ID == id })
}

// voters returns the initial voters. There are none if the configuration names them
// (controller.quorum.voters) or this node is not one. ownDir is the directory id for this node if
// the options do not contain one.
func (f FormatOptions) voters(b *config.Broker, ownDir env.UUID) ([]quorum.Voter, error) {
	const options = "--standalone, --initial-controllers or --no-initial-controllers"
	given := 0
	for _, yes := range []bool{f.Standalone, len(f.InitialControllers) > 0, f.NoInitialControllers} {
		if yes {
			given++
		}
	}
	switch {
	case given > 0 && len(b.Voters) > 0:
		return nil, fmt.Errorf("%w: %s cannot be used with controller.quorum.voters, which names the voters already",
			errFormat, options)
	case given > 0 && !b.IsController():
		return nil, fmt.Errorf("%w: %s is only for controllers, and process.roles makes this node a broker only",
			errFormat, options)
	case given > 0 && !b.HasDynamicQuorum():
		return nil, fmt.Errorf("%w: %s requires controller.quorum.bootstrap.servers", errFormat, options)
	case given != 1 && b.IsController() && b.HasDynamicQuorum():
		return nil, fmt.Errorf("%w: a controller without controller.quorum.voters requires exactly one of %s",
			errFormat, options)
	case f.Standalone:
		return []quorum.Voter{{ID: b.NodeID, Dir: ownDir, Endpoints: metalog.VoterEndpoints(b)}}, nil
	}
	return f.parseInitialControllers(b)
}

var initialControllerForm = regexp.MustCompile(`^([0-9]+)@\[?([0-9a-zA-Z\-%._:]+?)\]?:([0-9]+):([0-9a-zA-Z_-]{22})$`)

// parseInitialControllers reads the option --initial-controllers.
func (f FormatOptions) parseInitialControllers(b *config.Broker) (all []quorum.Voter, err error) {
	for _, text := range f.InitialControllers {
		m := initialControllerForm.FindStringSubmatch(text)
		if m == nil {
			return nil, fmt.Errorf("%w: initial controller %q is not of the form id@host:port:directory-id",
				errFormat, text)
		}
		id, err1 := strconv.ParseInt(m[1], 10, 32)
		port, err2 := strconv.ParseUint(m[3], 10, 16)
		dir, err3 := env.ParseUUID(m[4])
		if err := errors.Join(err1, err2, err3); err != nil {
			return nil, fmt.Errorf("%w: %q: %w", errFormat, text, err)
		}
		all = append(all, quorum.Voter{ID: int32(id), Dir: dir,
			Endpoints: []quorum.Endpoint{{Name: b.ControllerListenerName, Host: m[2], Port: uint16(port)}}})
	}
	if len(all) > 0 && indexOf(all, b.NodeID) < 0 {
		return nil, fmt.Errorf("%w: node %d is not among the initial controllers", errFormat, b.NodeID)
	}
	return all, nil
}
