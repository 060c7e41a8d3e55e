package console

import "testing"

func TestSizesAreParsedAndPrintedWithUnits(t *testing.T) {
	for text, want := range map[string]string{
		"0": "0 B", "1000B": "1000 B", "1536": "1.5 KiB", "50MiB": "50 MiB", "2048TiB": "2048 TiB",
		"": "", "-1": "", "50MB": "", "MiB": "", "9000000TiB": "",
	} {
		var size Bytes
		got := ""
		if size.UnmarshalText([]byte(text)) == nil {
			got = size.String()
		}
		if got != want {
			t.Errorf("%q is %q, want %q", text, got, want)
		}
	}
}
