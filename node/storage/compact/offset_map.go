package compact

import (
	"crypto/sha256"
	"math"
	"math/bits"

	"odradek/node/env"
)

// offsetMap has the offset of the last record of each key in a range of the log (Kafka's
// SkimpyOffsetMap). Its size is fixed.
//
// Keys are represented by 128 bits of their SHA-256. The hash has a random salt, so that a client
// cannot choose a key that deletes the records of another one.
type offsetMap struct {
	pages         [][]keySlot // open addressing; at least one slot is free
	pageBits      int         // a page has 1<<pageBits slots
	slots         uint        // in all pages
	keys, maxKeys int
	base          int64    // offset of the first record
	latest        []uint64 // one bit for each offset from base on: the record is the last of its key
	salted        []byte   // the salt, and the key that was hashed last
	prefetched    uint32   // has no meaning: it keeps the compiler from removing the reads of putAll
}

// keySlot is an entry of an offsetMap.
type keySlot struct {
	hash   [16]byte
	offset uint32 // relative to the base, plus one; 0: the slot is free
}

const (
	bytesPerKey       = 24 // a slot, and offsetsPerKey bits
	offsetsPerKey     = 32
	usualPageBits     = 12
	defaultLoadFactor = 0.9
	saltSize          = len(env.UUID{})
)

// newOffsetMap returns a map for a number of offsets that takes at most about maxBytes. It has room
// for at least one key. Before it is used, addPage must have returned false.
func newOffsetMap(offsets, maxBytes int64, loadFactor float64, salt env.UUID) *offsetMap {
	if isValid := loadFactor > 0; !isValid { // Kafka accepts any number
		loadFactor = defaultLoadFactor
	}
	slots := min(max(maxBytes/bytesPerKey, 2), math.MaxInt32/offsetsPerKey)
	keys := min(max(int64(float64(slots)*min(loadFactor, 0.99)), 1), slots-1)
	return &offsetMap{
		slots: uint(min(slots, 2*min(keys, offsets)+1)), maxKeys: int(keys),
		pageBits: usualPageBits, latest: make([]uint64, min(offsets, slots*offsetsPerKey)/64+1), salted: salt[:],
	}
}

// addPage allocates the next slots, and reports whether more are missing. To allocate all at once would
// stop the shard for tens of milliseconds.
func (m *offsetMap) addPage() (more bool) {
	slotsPerPage := uint(1) << m.pageBits
	missing := m.slots - uint(len(m.pages))*slotsPerPage
	page := make([]keySlot, min(missing, slotsPerPage))
	clear(page) // the system provides the memory now, and not to the first thousands of keys
	m.pages = append(m.pages, page)
	return missing > slotsPerPage
}

func (m *offsetMap) slot(i uint) *keySlot { return &m.pages[i>>m.pageBits][i&(1<<m.pageBits-1)] }

// hashedRecord is a record for putAll.
type hashedRecord struct {
	hash   [16]byte
	offset int64
}

func (m *offsetMap) hash(key []byte) [16]byte {
	m.salted = append(m.salted[:saltSize], key...)
	sum := sha256.Sum256(m.salted)
	return [16]byte(sum[:])
}

// firstSlot returns the index at which the search for a hash begins.
func (m *offsetMap) firstSlot(hash [16]byte) uint {
	i, _ := bits.Mul64(be.Uint64(hash[:]), uint64(m.slots))
	return uint(i)
}

// find returns the slot of a hash, or else the free slot where it belongs.
func (m *offsetMap) find(hash [16]byte) *keySlot {
	for i := m.firstSlot(hash); ; {
		if s := m.slot(i); s.offset == 0 || s.hash == hash {
			return s
		}
		i++
		if i == m.slots {
			i = 0
		}
	}
}

// putAll adds records until the map is full, and returns how many it has added. It first reads all
// their slots, so that the processor waits for these cache misses together.
func (m *offsetMap) putAll(records []hashedRecord) int {
	var sum uint32
	for i := range records {
		s := m.slot(m.firstSlot(records[i].hash))
		sum += uint32(s.hash[0]) + s.offset // a slot may be in two cache lines
	}
	m.prefetched = sum
	for i, r := range records {
		if !m.put(r.hash, r.offset) {
			return i
		}
	}
	return len(records)
}

// put adds a record above all earlier ones. It returns false, and changes nothing, if the map is full.
func (m *offsetMap) put(hash [16]byte, offset int64) bool {
	if m.keys == 0 {
		m.base = offset
	}
	slot := m.find(hash)
	at := offset - m.base
	switch {
	case at/64 >= int64(len(m.latest)), slot.offset == 0 && m.keys == m.maxKeys:
		return false
	case slot.offset == 0:
		m.keys++
	default:
		m.latest[(slot.offset-1)/64] &^= 1 << ((slot.offset - 1) % 64)
	}
	*slot = keySlot{hash, uint32(at + 1)}
	m.latest[at/64] |= 1 << (at % 64)
	return true
}

// has reports whether a record with this key was added.
func (m *offsetMap) has(key []byte) bool {
	return m.keys > 0 && m.find(m.hash(key)).offset != 0
}

// hasLatest reports whether a record in [from, to) was added and is the last of its key.
func (m *offsetMap) hasLatest(from, to int64) bool {
	end := min(to-m.base, 64*int64(len(m.latest)))
	for at := max(from-m.base, 0); at < end; at += 64 - at%64 {
		if word := m.latest[at/64] >> (at % 64); word != 0 {
			return at+int64(bits.TrailingZeros64(word)) < end
		}
	}
	return false
}
