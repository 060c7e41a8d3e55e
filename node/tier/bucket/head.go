package bucket

import (
	"encoding/json"
	"errors"
	"fmt"

	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/quorum"
	"odradek/node/storage/diskio"
	"odradek/node/tier"
)

// HeadKey is the key of the Head. Its content is a line of JSON, and a line with the CRC-32C of that one.
const HeadKey = "head"

// copiesDir has a copy of the latest heads. Without one, a cluster that only reads the store could take it for its own
// when the head is deleted.
const copiesDir = "heads/"

// headFormat is the version of the head and of checkpoints.
const headFormat = 1

// Head says which cluster owns the store, and what a restore would get.
type Head struct {
	Format    int
	ClusterID string
	Owner     quorum.Position

	Checkpoint                     // the newest one
	Earlier    []Checkpoint        `json:",omitempty"` // the oldest first; see thin
	Damage     []meta.RemoteDamage `json:",omitempty"` // that the last audit has found

	etag     string // "": the store has no head
	checksum uint32 // of its JSON
}

// ReadHead returns the head, or its latest copy, or nil if the store has neither.
func ReadHead(t *env.Task, r tier.Requests) (*Head, error) {
	h, err := readHead(t, r, HeadKey)
	if !errors.Is(err, env.ErrNoObject) {
		return h, err
	}
	names, err := r.ListAll(t, copiesDir)
	if len(names) == 0 {
		return nil, err
	}
	h, err = readHead(t, r, copiesDir+names[len(names)-1])
	if err == nil {
		h.etag = ""
	}
	return h, err
}

func readHead(t *env.Task, r tier.Requests, key string) (*Head, error) {
	done, err := r.Do(t, env.Store{Kind: env.GetObject, Key: key})
	if err != nil {
		return nil, err
	}
	h, err := DecodeHead(done.Data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", key, err)
	}
	h.etag = done.ETag
	return h, nil
}

// Warning returns a line for an operator if ReadHead has found only a copy, or else "".
func (h *Head) Warning() string {
	if h.etag != "" {
		return ""
	}
	return fmt.Sprintf("WARNING: the object %q is missing. Its last copy is of %s; later uploads are unknown.\n",
		HeadKey, FormatTime(h.Time))
}

// checksumLine returns what follows the JSON of a head.
func checksumLine(text []byte) string { return fmt.Sprintf("\n%08x\n", diskio.Checksum(text)) }

// DecodeHead decodes the content of HeadKey.
func DecodeHead(data []byte) (*Head, error) {
	h, text := &Head{}, data[:max(len(data)-len(checksumLine(nil)), 0)]
	if string(data[len(text):]) != checksumLine(text) || json.Unmarshal(text, h) != nil {
		return nil, fmt.Errorf("%w. If this lasts, delete it: there is a copy", tier.ErrDamaged)
	}
	if h.Format != headFormat {
		return nil, fmt.Errorf("its format %d needs a newer release", h.Format)
	}
	h.checksum = diskio.Checksum(text)
	return h, nil
}

// swap writes the head, if the store still has the one with its etag. Otherwise the error wraps env.ErrCondition.
func (h *Head) swap(t *env.Task, r tier.Requests) error {
	text, err := json.Marshal(h)
	if err != nil {
		return err
	}
	data := append(text, checksumLine(text)...)
	_, err = r.Do(t, env.Store{Kind: env.PutObject, Key: HeadKey, ETag: h.etag, Data: data})
	if err != nil {
		now, _ := readHead(t, r, HeadKey) // only the response may have been lost
		if now == nil || now.Owner != h.Owner || now.Key != h.Key || now.checksum != diskio.Checksum(text) {
			return err
		}
	}
	name := tier.Name{Version: h.Version, Base: int64(h.Owner.Generation), Nonce: int64(diskio.Checksum(text))}
	return r.Create(t, copiesDir+name.String(), data)
}

// TakeOver makes a recovered metadata log the owner. The error wraps env.ErrCondition if the head has changed since it
// was read: the old owner may then have deleted what its checkpoint names.
func (h Head) TakeOver(t *env.Task, r tier.Requests, owner quorum.Identity) error {
	h.Owner = quorum.Position{Identity: owner}
	return h.swap(t, r)
}

// errOtherCluster returns the error for a node of another cluster than the owner.
func (h *Head) errOtherCluster() error {
	return fmt.Errorf("%w: it has the data of another cluster, with the id %.100s. Give each cluster a prefix of its "+
		"own. To restore that cluster here, stop all nodes, empty their directories, and run "+
		"'odradek cluster recover --config FILE --from URL'", ErrNotOwned, h.ClusterID)
}

// ErrNotOwned means that this cluster must not change the store.
var ErrNotOwned = errors.New("the object store does not belong to this cluster")

// checkOwner returns an error that wraps ErrNotOwned unless the owner is the metadata log with this history.
func (h *Head) checkOwner(clusterID string, history *quorum.History) error {
	switch err := history.Check(h.Owner); {
	case h.ClusterID != clusterID || errors.Is(err, quorum.ErrForeignLog):
		return h.errOtherCluster()
	case errors.Is(err, quorum.ErrSuperseded):
		return fmt.Errorf("%w: a restored cluster has taken it over. Stop this one: "+
			"what it acknowledges from now on is never uploaded", ErrNotOwned)
	case errors.Is(err, quorum.ErrOldGeneration):
		return fmt.Errorf("%w, which was restored as a trial, and only reads it", ErrNotOwned)
	case err != nil:
		return fmt.Errorf("%w: %w. Stop all nodes and run 'odradek cluster recover'", ErrNotOwned, err)
	}
	return nil
}
