package controller

import (
	"path"

	"odradek/node/config"
	"odradek/node/logdir"
	"odradek/node/meta"
	"odradek/node/record"
)

// MetadataLogDir returns the directory with the files of the metadata log.
func MetadataLogDir(b *config.Broker) string { return path.Join(b.MetadataDir(), logdir.MetadataLog) }

// BootstrapFile returns the path of the file with the users of --add-scram and the level of --feature: batches of
// metadata records.
func BootstrapFile(b *config.Broker) string {
	return path.Join(b.MetadataDir(), "bootstrap.checkpoint")
}

func encodeBootstrapFile(f FormatOptions, wall int64) ([]byte, error) {
	records := meta.CredentialRecords(f.Users)
	if f.Level != nil {
		records = append(records, meta.LevelRecord(*f.Level))
	}
	b := record.NewBuilder(nil)
	for _, r := range records {
		b.Append(record.Record{Timestamp: wall, Value: meta.Encode(nil, r)})
	}
	return b.Build()
}

// LoadBootstrapFile sets FormatUsers and FormatLevel from the content of a BootstrapFile. Other records are ignored.
func LoadBootstrapFile(settings *config.Broker, file []byte) error {
	for b, err := range record.Batches(file) {
		if err == nil {
			err = record.Check(b)
		}
		if err != nil {
			return err
		}
		for r, err := range record.ReadOwn(b, nil) {
			if err != nil {
				return err
			}
			decoded, _ := meta.Decode(r.Value) // nil for control records
			if c, ok := decoded.(*meta.CredentialRecord); ok {
				settings.FormatUsers = append(settings.FormatUsers, c.Credential)
			}
			if f, ok := decoded.(*meta.FeatureLevelRecord); ok && f.Name == meta.LevelFeature {
				settings.FormatLevel = &f.Level
			}
		}
	}
	return nil
}
