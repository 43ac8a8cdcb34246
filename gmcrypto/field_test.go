package gmcrypto

import (
	"encoding/hex"
	"testing"
)

// The first multiplication of this point's X sets the overflow flag, which the x86 assembly of emmansun/gmsm 0.41.0
// takes for a carry. By chance, that happens in one of two billion multiplications.
func TestAPointThatSetsTheOverflowFlagIsOnTheCurve(t *testing.T) {
	point, err := hex.DecodeString("04" +
		"0000000000123400000000000000000000000000000000009c71c71b55555557" +
		"be63a114011e3f390917fdd9f6b85218339fb0938afc60ad2574af2107d87791")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ParsePublicKey(point); err != nil {
		t.Errorf("ParsePublicKey() = %v, want a key", err)
	}
}
