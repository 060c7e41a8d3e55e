package tools

import (
	"cmp"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
)

// recordSource creates the records of kafka-producer-perf-test.
type recordSource struct {
	random        *rand.Rand
	payloads      [][]byte // of --payload-file
	valueBytes    int      // size of the largest value; 0 for --payload-monotonic
	keyRange      int64    // 0: no keys
	hasRandomKeys bool
}

func newRecordSource(c *call) (s *recordSource, err error) {
	s = &recordSource{
		random: rand.New(rand.NewPCG(uint64(c.Long("random-seed")), 0)), valueBytes: int(c.Int("record-size")),
		keyRange: c.Long("record-key-range"), hasRandomKeys: c.Text("key-distribution") == "random",
	}
	if c.Has("payload-file") {
		err = s.readPayloads(c)
	}
	return s, err
}

func (s *recordSource) readPayloads(c *call) error {
	c.println("Reading payloads from: " + absolutePath(c.Text("payload-file")))
	text, readErr := os.ReadFile(c.Text("payload-file"))
	delimiter, err := regexp.Compile(c.Text("payload-delimiter"))
	if err := cmp.Or(
		err,
		ignore(readErr, fs.ErrNotExist),
		failIf(len(text) == 0, "File does not exist or empty file provided."),
	); err != nil {
		return err
	}
	parts := delimiter.Split(string(text), -1)
	for i, part := range parts {
		if part != "" || (i > 0 && i < len(parts)-1) {
			s.payloads, s.valueBytes = append(s.payloads, []byte(part)), max(s.valueBytes, len(part))
		}
	}
	c.printf("Number of records read: %d\n", len(s.payloads))
	return failIf(s.payloads == nil, "No payload file, record size or payload-monotonic option provided.")
}

// absolutePath is for messages. It returns the name as it is if the working directory is unknown.
func absolutePath(file string) string {
	path, err := filepath.Abs(file)
	return choose(err == nil, path, file)
}

func (s *recordSource) record(index int64) *kgo.Record {
	r := &kgo.Record{Value: s.value(index)}
	if s.keyRange > 0 {
		r.Key = strconv.AppendInt(nil, choose(s.hasRandomKeys, s.random.Int64(), index)%s.keyRange, 10)
	}
	return r
}

func (s *recordSource) value(index int64) []byte {
	switch {
	case s.payloads != nil:
		return s.payloads[s.random.IntN(len(s.payloads))]
	case s.valueBytes == 0:
		return strconv.AppendInt(nil, index, 10)
	}
	return s.randomLetters()
}

// randomLetters returns capital letters, which compress like those of Kafka's tool.
func (s *recordSource) randomLetters() []byte {
	letters, digits := make([]byte, s.valueBytes), uint64(0)
	for i := range letters {
		if i%8 == 0 {
			digits = s.random.Uint64()
		}
		letters[i], digits = 'A'+byte(digits%26), digits/26
	}
	return letters
}
