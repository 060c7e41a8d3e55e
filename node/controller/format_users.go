package controller

import (
	"path"

	"odradek/node/config"
	"odradek/node/env"
	"odradek/node/meta"
	"odradek/node/record"
)

// MetadataLogDir returns the directory with the files of the metadata log.
func MetadataLogDir(b *config.Broker) string { return path.Join(b.MetadataDir(), metadataLog) }

// BootstrapFile returns the path of the file with the users of --add-scram: batches of metadata records.
func BootstrapFile(b *config.Broker) string {
	return path.Join(b.MetadataDir(), "bootstrap.checkpoint")
}

func encodeBootstrapUsers(users []env.Credential, wall int64) ([]byte, error) {
	b := record.NewBuilder(nil)
	for _, r := range meta.CredentialRecords(users) {
		b.Append(record.Record{Timestamp: wall, Value: meta.Encode(nil, r)})
	}
	return b.Build()
}

// BootstrapUsers returns the SCRAM credentials in a BootstrapFile. Other records are ignored.
func BootstrapUsers(file []byte) (users []env.Credential, _ error) {
	for b, err := range record.Batches(file) {
		if err == nil {
			err = record.Check(b)
		}
		if err != nil {
			return nil, err
		}
		for r, err := range record.Records(b, nil, len(file)) {
			if err != nil {
				return nil, err
			}
			decoded, _ := meta.Decode(r.Value) // nil for control records
			if c, ok := decoded.(*meta.CredentialRecord); ok {
				users = append(users, c.Credential)
			}
		}
	}
	return users, nil
}
