package wire

import "encoding/binary"

// Sizes and limits of the Splitter, in bytes.
const (
	minFrame      = 8 // API key, version and correlation id
	minResponse   = 4 // correlation id
	sizePrefixLen = 4
	keyLen        = 2              // the API key decides the limit
	stagingLen    = 8 << 10        // small frames are collected here, many by one read
	minStaged     = stagingLen / 2 // of a larger frame must have arrived before it gets memory
	initialAlloc  = 128 << 10      // a frame of up to twice this size is allocated at once
	growthFactor  = 8              // memory is at most 2*growthFactor times the bytes that arrived

	initialResponseAlloc = 8 << 20 // replaces initialAlloc for responses, so that fetched records are not copied
)

// FrameLimits bound the sizes of frames of one connection, in bytes without the size prefix.
type FrameLimits struct {
	Produce   int // socket.request.max.bytes
	Raft      int // messages of the metadata quorum, if more than Other
	Forwarded int // requests that a broker forwards, if more than Other
	Other     int // all other APIs
}

// DefaultFrameLimits are the default of Kafka's socket.request.max.bytes, and for the other APIs
// enough for tens of thousands of topics, or a fetch session of 100,000 partitions.
var DefaultFrameLimits = FrameLimits{Produce: 104857600, Other: 8 << 20}

// ControllerFrameLimits are for the listener of a controller. Snapshots of the metadata log are
// sent in one frame of up to quorum.MaxFrame (100 MiB) and a header. A ForwardedRequest adds the principal
// to the largest request of a client.
var ControllerFrameLimits = FrameLimits{Raft: 100<<20 + 1<<10, Forwarded: 9 << 20, Other: 8 << 20}

// Splitter splits a stream of bytes into frames:
//
//	+------------+-----------+--------------------------+
//	| size int32 | key int16 | ... size - 2 more bytes  |
//	+------------+-----------+--------------------------+
//	             `------- the frame returned -----------'
//
// The caller calls Frame until there is no complete frame, reads from the connection into Buffer,
// and calls Advance with the number of bytes read. Large frames are read directly into the buffer
// that Frame returns.
type Splitter struct {
	limits    FrameLimits
	minSize   int    // smallest size of a frame
	initial   int    // initialAlloc or initialResponseAlloc
	staging   []byte // bytes read that belong to no frame yet: staging[r:w]
	r, w      int
	frame     []byte // current frame: len bytes have arrived, cap are allocated
	frameSize int    // size of the current frame; 0: none
	allocate  func(room int) []byte
	// direct means that the last Buffer was the rest of the frame itself.
	direct bool
	err    error
}

// NewSplitter returns a Splitter for the requests of one connection.
func NewSplitter(caps FrameLimits) *Splitter {
	return &Splitter{limits: caps, minSize: minFrame, initial: initialAlloc, allocate: newBuffer}
}

// SetAllocator sets the function that returns buffers for frames: empty ones with at least the
// given capacity. Frame returns a slice of such a buffer, and the Splitter does not write beyond
// its length.
func (s *Splitter) SetAllocator(allocate func(size int) []byte) { s.allocate = allocate }

// newBuffer allocates an empty buffer.
func newBuffer(size int) []byte { return make([]byte, 0, size) }

// MaxResponse bounds a response from another node, in bytes without the size prefix. The largest
// one is a Fetch response whose first batch exceeds replica.fetch.response.max.bytes (10 MiB): a
// batch can be as large as a request (socket.request.max.bytes, 100 MiB).
const MaxResponse = 128 << 20

// NewResponseSplitter returns a Splitter for the responses of another node.
func NewResponseSplitter() *Splitter {
	return &Splitter{
		limits: FrameLimits{Produce: MaxResponse, Other: MaxResponse}, minSize: minResponse,
		initial: initialResponseAlloc, allocate: newBuffer,
	}
}

// Buffer returns the buffer for the next read. It is empty only if Frame has complete frames to
// return, or after an error.
func (s *Splitter) Buffer() []byte {
	s.direct = s.frameSize-len(s.frame) >= stagingLen && s.r == s.w
	if s.err != nil {
		return nil
	}
	if s.direct {
		s.grow()
		return s.frame[len(s.frame):s.capacity()]
	}
	if s.staging == nil {
		s.staging = make([]byte, stagingLen)
	}
	s.w = copy(s.staging, s.staging[s.r:s.w])
	s.r = 0
	return s.staging[s.w:]
}

// Advance notes that n bytes were read into the last Buffer.
func (s *Splitter) Advance(n int) {
	if s.direct {
		s.frame = s.frame[:len(s.frame)+n]
		return
	}
	s.w += n
}

// Frame returns the next complete frame, which then belongs to the caller. It returns false if more
// bytes are needed. After an error, a *FrameError, there are no more frames.
func (s *Splitter) Frame() ([]byte, bool, error) {
	if s.err == nil && s.frameSize == 0 {
		s.err = s.readPrefix()
	}
	if s.err != nil || s.frameSize == 0 {
		return nil, false, s.err
	}
	if s.frame == nil && s.w-s.r < min(s.frameSize, minStaged) {
		return nil, false, nil
	}
	s.copyStaged()
	if len(s.frame) < s.frameSize {
		return nil, false, nil
	}
	whole := s.frame
	s.frame, s.frameSize = nil, 0
	return whole, true, nil
}

// Feed takes bytes that were already read, and calls each for every frame that they complete.
func (s *Splitter) Feed(p []byte, each func(frame []byte)) error {
	for {
		n := copy(s.Buffer(), p)
		s.Advance(n)
		p = p[n:]
		if err := s.takeFrames(each); err != nil || len(p) == 0 {
			return err
		}
	}
}

// takeFrames calls each for every complete frame.
func (s *Splitter) takeFrames(each func(frame []byte)) error {
	for {
		frame, ok, err := s.Frame()
		if !ok {
			return err
		}
		each(frame)
	}
}

// readPrefix reads the size and the key of the next frame, when they have arrived.
func (s *Splitter) readPrefix() error {
	have := s.staging[s.r:s.w]
	if len(have) < sizePrefixLen {
		return nil
	}
	size := int32(binary.BigEndian.Uint32(have))
	most := max(s.limits.Produce, s.limits.Raft, s.limits.Forwarded, s.limits.Other)
	if int(size) < s.minSize || int(size) > most {
		return &FrameError{Size: size, Min: s.minSize, Key: -1, Limit: most}
	}
	if len(have) < sizePrefixLen+keyLen {
		return nil
	}
	if err := s.checkSize(size, int16(binary.BigEndian.Uint16(have[sizePrefixLen:]))); err != nil {
		return err
	}
	s.r += sizePrefixLen
	s.frameSize = int(size)
	return nil
}

// checkSize returns an error if a frame is too large for its API.
func (s *Splitter) checkSize(size int32, key int16) error {
	limit := s.limits.Other
	switch key {
	case Produce:
		limit = s.limits.Produce
	case Raft:
		limit = max(limit, s.limits.Raft)
	case Forwarded:
		limit = max(limit, s.limits.Forwarded)
	}
	if int(size) > limit {
		return &FrameError{Size: size, Key: key, Limit: limit}
	}
	return nil
}

// copyStaged copies staged bytes to the frame they belong to.
func (s *Splitter) copyStaged() {
	for s.r < s.w && len(s.frame) < s.frameSize {
		s.grow()
		at := len(s.frame)
		n := copy(s.frame[at:s.capacity()], s.staging[s.r:s.w])
		s.frame = s.frame[:at+n]
		s.r += n
	}
}

// grow allocates more memory for the frame when it is full. The memory depends on the bytes that
// have arrived, so that a large size without data costs little. Frames of ordinary size are
// allocated once; of large ones at most an eighth is copied.
func (s *Splitter) grow() {
	if len(s.frame) < s.capacity() {
		return
	}
	room := max(s.initial, growthFactor*len(s.frame))
	if s.frameSize <= 2*room {
		room = s.frameSize
	}
	s.frame = append(s.allocate(room), s.frame...)
}

// capacity returns how many bytes of the frame its memory can hold.
func (s *Splitter) capacity() int { return min(cap(s.frame), s.frameSize) }
