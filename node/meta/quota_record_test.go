package meta

import (
	"testing"

	"odradek/node/access/quota"
)

func TestQuotasSurviveASnapshot(t *testing.T) {
	entity := []quota.Component{{Type: "user", Name: new("alice")}, {Type: "client-id"}}
	im := NewImage()
	im.MustReplay(0, &ClientQuotaRecord{entity, "request_percentage", 12.5, false},
		&ClientQuotaRecord{entity, "producer_byte_rate", 7, false},
		&ClientQuotaRecord{entity, "producer_byte_rate", 7, true})
	var records []Record
	for r := range im.Records() {
		back, err := Decode(Encode(nil, r))
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, back)
	}
	got := ImageFromSnapshot("", 3, records).Quotas().Find(quota.Request,
		quota.Client{Principal: "User:alice", ID: "app"})
	if len(records) != 1 || got.Rate != 12.5 || got.ClientID.Value != "app" {
		t.Errorf("%d records give %#v", len(records), got)
	}
}
