package quorum

import "odradek/node/record"

// KafkaVoters returns the voters in a checkpoint that Apache Kafka wrote; a static quorum has none there. ok
// is false if the file is damaged, or is one of Odradek: those have a raft index in their header.
func KafkaVoters(file []byte) (voters []Voter, ok bool) {
	values := map[record.ControlType][]byte{}
	for b, err := range record.Batches(file) {
		if err != nil || record.Check(b) != nil {
			return nil, false
		}
		for r := range record.ReadOwn(b, nil) {
			if kind, err := record.ParseControl(r.Key); err == nil && b.IsControl() {
				values[kind] = r.Value
			}
		}
	}
	if _, _, err := decodeSnapshotHeader(values[snapshotHeader]); err == nil || values[snapshotHeader] == nil ||
		values[snapshotFooter] == nil {
		return nil, false
	}
	if values[kraftVoters] == nil {
		return nil, true
	}
	voters, err := decodeVoters(values[kraftVoters])
	return voters, err == nil
}
