package broker

import "testing"

func TestHostOfAMemberIsWrittenAsJavaDoes(t *testing.T) {
	for peer, want := range map[string]string{"[::1]:5": "/0:0:0:0:0:0:0:1", "[::ffff:10.0.0.1]:5": "/10.0.0.1"} {
		k := call{conn: &conn{peer: peer}}
		if got := k.caller().Host; got != want {
			t.Errorf("%s: %s, want %s", peer, got, want)
		}
	}
}
