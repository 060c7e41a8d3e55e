package record

// Record is one record. Offset is absolute, Timestamp is in ms.
type Record struct {
	Offset    int64
	Timestamp int64
	Key       []byte // nil: null
	Value     []byte // nil: null
	Headers   []Header
}

// Header is a header that an application added to a record (KIP-82).
type Header struct {
	Key   string
	Value []byte // nil: null
}
