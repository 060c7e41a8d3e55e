package recovery

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"odradek/node/meta"
)

// surveyFile is a survey on its way to another node: JSON in gzip, which has a checksum.
type surveyFile struct {
	Version int
	Survey  *Survey
}

const (
	surveyVersion  = 1
	maxSurveyBytes = 2 << 30 // uncompressed
)

// Encode returns the survey as a file. It contains all metadata, with the credentials of SCRAM users.
func (s *Survey) Encode() ([]byte, error) {
	var file bytes.Buffer
	w := gzip.NewWriter(&file)
	err := json.NewEncoder(w).Encode(surveyFile{surveyVersion, s})
	err = errors.Join(err, w.Close())
	return file.Bytes(), err
}

// Decode reads the result of Encode. It refuses metadata of a level that is not supported.
func Decode(file []byte, supported meta.Level) (*Survey, error) {
	var f surveyFile
	text, err := decompress(file)
	if err == nil {
		err = json.Unmarshal(text, &f)
	}
	switch {
	case f.Version > surveyVersion:
		return nil, fmt.Errorf("the file has version %d: use the odradek that wrote it", f.Version)
	case err == nil && f.Survey == nil:
		err = errors.New("it has no survey")
		fallthrough
	case err != nil:
		return nil, fmt.Errorf("the file is damaged, or was not written by --save: %w", err)
	}
	return f.Survey, f.Survey.checkRecords(supported)
}

// checkRecords returns an error if the metadata in a survey need a newer binary.
func (s *Survey) checkRecords(supported meta.Level) error {
	for _, c := range s.Copies {
		for _, value := range c.Records {
			if reason := meta.NeedsNewerBinary(value, supported); reason != "" {
				return fmt.Errorf("the metadata in the file have %s: use the odradek that wrote it", reason)
			}
		}
	}
	return nil
}

func decompress(file []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(file))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(r, maxSurveyBytes))
}
