package tier

import (
	"errors"
	"strings"

	"odradek/node/env"
	"odradek/node/meta"
)

// scanAttempts is how often a Scanner sends a request before it believes an error. A scan has many requests, and the
// network may damage a response.
const scanAttempts = 5

// Scanner reads the store as a whole, to verify it and to find unused objects. It sends one request at a time, and has
// no cache.
type Scanner struct {
	Task     *env.Task
	Requests Requests
}

// IsDamage reports whether an error means that an object is missing or damaged, not that the store has failed.
func IsDamage(err error) bool { return errors.Is(err, env.ErrNoObject) || errors.Is(err, ErrDamaged) }

// Retry calls a function that sends requests, until it succeeds or has had its attempts.
func Retry(try func() error) (err error) {
	for range scanAttempts {
		err = try()
		if err == nil || errors.Is(err, env.ErrNoObject) || errors.Is(err, env.ErrCancelled) {
			break
		}
	}
	return err
}

// Listed is an object that a listing has found.
type Listed struct {
	Name
	IsPage bool
	Size   int64 // in bytes
}

// Key returns the key of an object of a partition.
func (o Listed) Key(p meta.PartitionKey) string {
	return dirOf(p) + subdirOf(o.IsPage) + o.Name.String()
}

// EachPartition calls visit with the objects of each partition below a directory, which is TopicsDir or one in it. It
// leaves out the objects of other programs.
func (s Scanner) EachPartition(dir string, visit func(meta.PartitionKey, []Listed) error) error {
	var current meta.PartitionKey
	var objects []Listed
	err := s.eachName(dir, func(name string, size int64) error {
		p, o, isOurs := parseKey(dir + name)
		if !isOurs {
			return nil
		}
		if p != current && len(objects) > 0 {
			if err := visit(current, objects); err != nil {
				return err
			}
			objects = nil
		}
		o.Size = size
		current, objects = p, append(objects, o)
		return nil
	})
	if err != nil || len(objects) == 0 {
		return err
	}
	return visit(current, objects)
}

// eachName calls visit for each object below a directory, with its name in it and its size in bytes.
func (s Scanner) eachName(dir string, visit func(name string, size int64) error) error {
	for after, isLast := "", false; !isLast; {
		var page *env.StoreDone
		err := Retry(func() (err error) {
			page, isLast, err = s.Requests.list(s.Task, dir, after)
			return err
		})
		if err != nil {
			return err
		}
		for i, name := range page.Names {
			after = name
			if err := visit(name, page.Sizes[i]); err != nil {
				return err
			}
		}
	}
	return nil
}

// parseKey is the inverse of Listed.Key.
func parseKey(key string) (p meta.PartitionKey, o Listed, ok bool) {
	topic, rest, _ := strings.Cut(strings.TrimPrefix(key, TopicsDir), "/")
	index, rest, _ := strings.Cut(rest, "/")
	p = parsePartition(topic, index)
	o.Name, _ = ParseName(key)
	o.IsPage = strings.HasPrefix(rest, pagesDir)
	return p, o, o.Key(p) == key
}

// Walk calls visit for some objects of a partition and for all below them, in the order of their offsets. damage is
// the error of a page that is missing or damaged. Other errors end the walk.
func (s Scanner) Walk(
	p meta.PartitionKey, objects []meta.RemoteObject, visit func(o *meta.RemoteObject, damage error) error,
) error {
	for i := range objects {
		if err := s.walkOne(p, &objects[i], visit); err != nil {
			return err
		}
	}
	return nil
}

func (s Scanner) walkOne(p meta.PartitionKey, o *meta.RemoteObject, visit func(*meta.RemoteObject, error) error) error {
	if o.Level == 0 {
		return visit(o, nil)
	}
	var entries []meta.RemoteObject
	page := pageSpan(o)
	err := s.read(KeyOf(p, o), 0, int(page.size), func(key string, data []byte) error {
		value, err := page.verify(key, data)
		entries, _ = value.([]meta.RemoteObject)
		return err
	})
	if err == nil || IsDamage(err) {
		err = visit(o, err)
	}
	if err != nil {
		return err
	}
	return s.Walk(p, entries, visit)
}

// ReadSegment returns all batches of a segment, and verifies their checksums.
func (s Scanner) ReadSegment(p meta.PartitionKey, o *meta.RemoteObject) (r Records, err error) {
	err = s.read(KeyOf(p, o), int64(o.Position), int(o.Bytes)+int(o.IndexBytes), func(key string, data []byte) error {
		whole := indexSpan(o)
		value, err := whole.verify(key, data[min(int(o.Bytes), len(data)):])
		if err != nil {
			return err
		}
		x := value.(*index)
		for i := range x.blocks {
			b := blockSpan(o, &x.blocks[i])
			if _, err := b.verify(key, data[b.position:][:b.size]); err != nil {
				return err
			}
		}
		r = Records{Batches: data[:o.Bytes], End: o.End, Aborted: x.aborted}
		return nil
	})
	return r, err
}

// read passes a range of an object to check.
func (s Scanner) read(key string, position int64, size int, check func(key string, data []byte) error) error {
	return Retry(func() error {
		done, err := s.Requests.Do(s.Task, env.Store{Kind: env.GetObject, Key: key, Off: position, Len: size})
		if err != nil {
			return err
		}
		return check(key, done.Data)
	})
}
