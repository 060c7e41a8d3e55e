package tools

import (
	"cmp"
	"errors"
	"fmt"

	"odradek/cmd/odradek/internal/java"
	"odradek/cmd/odradek/internal/schema"
	"odradek/node/record"
)

// recordParser returns the text for the key and the value of a record.
type recordParser func(record.Record) (string, error)

// newRecordParser returns nil if keys and values are not to be printed.
func newRecordParser(c *call) (recordParser, error) {
	switch {
	case c.Has("offsets-decoder"):
		return coordinatorParser(schema.Groups), nil
	case c.Has("transaction-log-decoder"):
		return coordinatorParser(schema.Transactions), nil
	case c.Has("share-group-state-decoder"):
		return coordinatorParser(schema.ShareState), nil
	case c.Has("cluster-metadata-decoder"):
		return parseMetadataRecord, nil
	}
	keys, keyErr := builtInClass(c.Text("key-decoder-class"), decoders)
	values, valueErr := builtInClass(c.Text("value-decoder-class"), decoders)
	return choose(c.Has("print-data-log", "key-decoder-class", "value-decoder-class"), dataParser(keys, values), nil),
		cmp.Or(keyErr, valueErr)
}

func dataParser(keys, values deserializer) recordParser {
	return func(r record.Record) (string, error) {
		key, keyErr := keys.apply(r.Key)
		value, valueErr := values.apply(r.Value)
		return choose(key == nil, "", " key: "+string(key)) + choose(value == nil, "", " payload: "+string(value)),
			cmp.Or(keyErr, valueErr)
	}
}

func coordinatorParser(log schema.Log) recordParser {
	return func(r record.Record) (string, error) {
		key, value, err := log.Decode(r.Key, r.Value)
		switch {
		case r.Key == nil:
			return "", failf("the record at offset %d has no key, so this decoder does not apply", r.Offset)
		case errors.Is(err, schema.ErrUnknownType):
			return fmt.Sprintf(" key: Unknown record type %d at offset %d, skipping.", key.Type, r.Offset), nil
		case err != nil:
			return fmt.Sprintf(" key: Error at offset %d, skipping. %v", r.Offset, err), nil
		}
		value.Expand()
		return fmt.Sprintf(" key: %s payload: %s", java.Object{"type", fmt.Sprint(key.Type), "data", key.Data},
			choose[any](r.Value == nil,
				"<DELETE>", java.Object{"version", fmt.Sprint(value.Version), "data", value.Data})), nil
	}
}

func parseMetadataRecord(r record.Record) (string, error) {
	m, err := schema.Metadata(r.Value)
	if err != nil {
		return fmt.Sprintf(" payload: Error at %d, skipping. %v", r.Offset, err), nil
	}
	return fmt.Sprint(" payload: ", java.Object{"type", m.Name, "version", m.Version, "data", m.Data}), nil
}
