package conformance

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// encodedRequest is a request that is ready to be sent.
type encodedRequest struct {
	frame      []byte
	req        kmsg.Request // nil if the script contains the bytes of the request
	noResponse bool         // Kafka sends no response (acks=0)
}

// parseRequest parses "> Name v1 {...}", "> key 1 v2 hex" or "> raw hex". saved are the values
// of @save.
func parseRequest(lines []string, saved map[string]any) (encodedRequest, error) {
	text := strings.TrimPrefix(lines[0], "> ")
	for _, line := range lines[1:] {
		text += "\n" + line
	}
	word, rest, _ := strings.Cut(text, " ")
	switch word {
	case "raw":
		frame, err := parseHex(rest)
		return encodedRequest{frame: frame}, err
	case "key":
		frame, err := frameWithHeader(rest)
		return encodedRequest{frame: frame}, err
	}
	return parseNamedRequest(word, rest, saved)
}

func parseHex(s string) ([]byte, error) {
	b, err := hex.DecodeString(strings.Join(strings.Fields(s), ""))
	if err != nil {
		return nil, fmt.Errorf("hexadecimal: %w", err)
	}
	return b, nil
}

// frameWithHeader returns a request with the header that all requests have in common:
//
//	int16 key | int16 version | int32 correlation id | int16 length, client id
//
// If the header is flexible, the script has to contain its tag section.
func frameWithHeader(text string) ([]byte, error) {
	words := strings.Fields(text)
	if len(words) < 2 {
		return nil, fmt.Errorf("key and version are needed: %q", text)
	}
	key, err := strconv.ParseInt(words[0], 10, 16)
	if err != nil {
		return nil, fmt.Errorf("key: %w", err)
	}
	version, err := parseVersion(words[1])
	if err != nil {
		return nil, err
	}
	body, err := parseHex(strings.Join(words[2:], ""))
	frame := binary.BigEndian.AppendUint16(nil, uint16(key))
	frame = binary.BigEndian.AppendUint16(frame, uint16(version))
	frame = binary.BigEndian.AppendUint32(frame, correlationID)
	frame = binary.BigEndian.AppendUint16(frame, uint16(len(clientID)))
	return append(append(frame, clientID...), body...), err
}

// parseVersion parses the version of an API, such as v3.
func parseVersion(word string) (int16, error) {
	n, err := strconv.ParseInt(strings.TrimPrefix(word, "v"), 10, 16)
	if err != nil || word[0] != 'v' {
		return 0, fmt.Errorf("not a version: %q", word)
	}
	return int16(n), nil
}

func parseNamedRequest(name, rest string, saved map[string]any) (encodedRequest, error) {
	key := apiKey(name)
	if key < 0 {
		return encodedRequest{}, fmt.Errorf("no request is named %q", name)
	}
	word, fields, _ := strings.Cut(rest, " ")
	version, err := parseVersion(strings.TrimSpace(word))
	if err != nil {
		return encodedRequest{}, err
	}
	req := kmsg.RequestForKey(key)
	setDefault(reflect.ValueOf(req))
	req.SetVersion(version)
	if err := fillRequest(req, fields, saved); err != nil {
		return encodedRequest{}, err
	}
	c := encodedRequest{frame: requestFrame(req), req: req}
	if p, ok := req.(*kmsg.ProduceRequest); ok {
		c.noResponse = p.Acks == 0
	}
	return c, nil
}

func fillRequest(req kmsg.Request, fields string, saved map[string]any) error {
	v, err := parseJSON(fields)
	if err != nil {
		return err
	}
	v, err = substitute(v, saved)
	if err != nil {
		return err
	}
	return fill(reflect.ValueOf(req).Elem(), v)
}

// apiKey returns the API key of a request's name, or -1.
func apiKey(name string) int16 {
	for key := range int16(kmsg.MaxKey + 1) {
		if kmsg.NameForKey(key) == name {
			return key
		}
	}
	return -1
}
