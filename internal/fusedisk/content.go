package fusedisk

const (
	pageBytes   = 4096
	sectorBytes = 512
)

// content is the data of a file. Missing pages are zeros, so that a large sparse file is cheap.
//
// Invariant, except during a power cut: all bytes after size are zero.
type content struct {
	size  int64
	pages map[int64]*[pageBytes]byte // by number
}

func (c *content) apply(op Op) {
	if op.Kind == Write {
		c.write(op.Data, op.Offset)
	} else {
		c.truncate(op.Offset)
	}
}

func (c *content) write(data []byte, offset int64) {
	if c.pages == nil {
		c.pages = map[int64]*[pageBytes]byte{}
	}
	for len(data) > 0 {
		page := c.pages[offset/pageBytes]
		if page == nil {
			page = new([pageBytes]byte)
			c.pages[offset/pageBytes] = page
		}
		n := copy(page[offset%pageBytes:], data)
		data, offset = data[n:], offset+int64(n)
		c.size = max(c.size, offset)
	}
}

func (c *content) truncate(size int64) {
	c.size = size
	for number, page := range c.pages {
		if kept := size - number*pageBytes; kept <= 0 {
			delete(c.pages, number)
		} else if kept < pageBytes {
			clear(page[kept:])
		}
	}
}

// read fills the buffer, and returns the part of it that is before the end of the file.
func (c *content) read(buffer []byte, offset int64) []byte {
	buffer = buffer[:max(0, min(int64(len(buffer)), c.size-offset))]
	clear(buffer)
	for done := int64(0); done < int64(len(buffer)); done += pageBytes - (offset+done)%pageBytes {
		if page := c.pages[(offset+done)/pageBytes]; page != nil {
			copy(buffer[done:], page[(offset+done)%pageBytes:])
		}
	}
	return buffer
}

func (c *content) bytes() []byte { return c.read(make([]byte, c.size), 0) }

func (c *content) clone() content {
	clone := content{size: c.size, pages: make(map[int64]*[pageBytes]byte, len(c.pages))}
	for number, page := range c.pages {
		clone.pages[number] = new(*page)
	}
	return clone
}
