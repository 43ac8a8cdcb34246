package backup

import (
	"bytes"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestContentsAreIncrementalAndDamageIsNamed(t *testing.T) {
	site, _, key := running(t)
	body, to := make([]byte, 4<<20), t.TempDir()
	_, _ = rand.NewChaCha8([32]byte{}).Read(body)
	site.AddContents = func(w *Writer) (any, error) {
		return nil, w.Add("item", func(w io.Writer) error { _, err := w.Write(body); return err })
	}
	first, err := Take(t.Context(), site, to)
	check(t, err)
	body = slices.Insert(body, 1<<20, []byte("shifts all that follows")...)
	second, err := Take(t.Context(), site, to)
	check(t, err)
	if first.newChunks < 6 || second.newChunks < 1 || second.newChunks > 2 {
		t.Errorf("%d chunks, then %d new ones", first.newChunks, second.newChunks)
	}
	c, err := Open(to)
	check(t, err)
	sealer, err := c.Verify(key)
	check(t, err)
	contents, err := c.OpenContents(sealer)
	check(t, err)
	if back, err := io.ReadAll(contents.Open("item")); err != nil || !bytes.Equal(back, body) {
		t.Errorf("%d bytes came back: %v", len(back), err)
	}
	check(t, os.WriteFile(contents.store.path(second.chunks[1]), []byte("damaged"), 0o600))
	if _, err := io.ReadAll(contents.Open("item")); err == nil || !strings.Contains(err.Error(), "is damaged") {
		t.Errorf("a damaged chunk: %v", err)
	}
	if third, err := Take(t.Context(), site, to); err != nil || third.newChunks != 1 {
		t.Errorf("the next backup does not replace it: %+v, %v", third, err)
	}
}
