package records

import (
	"encoding/base64"
	"maps"
	"testing"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
)

func TestLanePositions(t *testing.T) {
	const whole = "\x01\x06440106\x01\x01\xac\x02"
	seen, ok := parseLegacyPosition(base64.RawURLEncoding.EncodeToString([]byte(whole)))
	if want := (map[journal.Stream]uint64{
		{Origin: "440106", Epoch: 1, Class: wire.ClassAlert}: 300,
	}); !ok || !maps.Equal(seen, want) {
		t.Errorf("read as %v, %v", seen, ok)
	}
	for n := 2; n < len(whole); n++ {
		if _, ok := parseLegacyPosition(base64.RawURLEncoding.EncodeToString([]byte(whole[:n]))); ok {
			t.Errorf("its first %d bytes are taken for a position", n)
		}
	}
	if _, ok := parseLegacyPosition("1.1"); ok {
		t.Error("a position of today is taken for one that names lanes")
	}
}
