package wire

import (
	"bytes"
	"testing"
)

func TestTagsFollowTheBodyOfOurOwnMessages(t *testing.T) {
	sent := *pullRequest
	sent.Tags.Set(300, []byte("unknown"))
	sent.Tags.Set(VersionTag, []byte{7})
	if body := sent.AppendTo(nil); !bytes.HasPrefix(body, pullRequest.AppendTo(nil)) {
		t.Errorf("the tags change the body: % x", body)
	}
	got, err := ParseControllerRequest(AppendRequest(nil, 5, "", &sent)[sizePrefixLen:], DefaultLimits)
	if err != nil {
		t.Fatal(err)
	}
	tags := got.Body.(*MetadataPullRequest).Tags
	if !bytes.Equal(tags.Get(VersionTag), []byte{7}) || tags.Get(1) != nil {
		t.Errorf("% x", tags)
	}
	for n := range tags {
		if value := tags[:n].Get(VersionTag); value != nil {
			t.Errorf("cut at %d: % x", n, value)
		}
	}
}
