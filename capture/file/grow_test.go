package file

import (
	"bytes"
	"testing"

	"fengsui/capture/flow"
)

func TestDataGrowsTowardsTheDeclaredSize(t *testing.T) {
	const size = 150_000
	body := bytes.Repeat([]byte("0123456789"), size/10)
	for _, declared := range []int64{0, 10, size - 1, size, 1 << 40} {
		f := New(&Config{Keep: 1 << 20}, flow.ToClient, nil)
		f.Expect(declared)
		for at := 0; at < size; at += 1000 {
			f.Write(body[at : at+1000])
			if cap(f.Data) > max(maxPreallocBytes, 4*len(f.Data)) {
				t.Fatalf("declared %d: room for %d bytes after %d", declared, cap(f.Data), len(f.Data))
			}
		}
		if !bytes.Equal(f.Data, body) || f.charged != cap(f.Data) || declared == size && cap(f.Data) != size {
			t.Errorf("declared %d: %d bytes kept in %d, %d charged", declared, len(f.Data), cap(f.Data), f.charged)
		}
	}
}
