package archive

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/gmcrypto"
)

type journal [][]byte

func (j *journal) Append(_ context.Context, records [][]byte) error {
	*j = append(*j, records...)
	return nil
}

func (j *journal) Read(_ context.Context, from uint64, each func(uint64, []byte) bool) (uint64, error) {
	for more := true; more && from <= uint64(len(*j)); from++ {
		more = each(from, (*j)[from-1])
	}
	return from, nil
}

func TestTheCatalogueFollowsFromTheJournal(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	sealer, err := gmcrypto.NewSealer([]byte("0123456789abcdef"))
	check(err)
	file, j := filepath.Join(t.TempDir(), "catalogue"), &journal{}
	item := func(name, card string, size int) Item {
		return Item{
			Name:    name,
			Order:   name,
			Tags:    []string{"a secret"},
			Summary: []byte(card),
			Content: make([]byte, size),
		}
	}
	restart := func(cards string, size int, put ...Item) {
		t.Helper()
		v, got := New(file, j, sealer), ""
		check(v.Put(t.Context(), put...))
		check(v.ScanSummaries("", "~", []string{"a secret"}, func(card []byte) bool {
			got += string(card)
			return true
		}))
		content, err := v.Get(t.Context(), "a")
		if check(errors.Join(err, v.Close())); got != cards || len(content) != size {
			t.Errorf("cards %s and %d bytes, want %s and %d", got, len(content), cards, size)
		}
	}
	restart(`"a secret"1`, 5, item("a", "1", 5), item("b", `"a secret"`, 5))
	raw, err := os.ReadFile(file)
	if check(err); strings.Contains(string(raw), "a secret") {
		t.Error("the catalogue is not sealed")
	}
	restart("23", pieceBytes+1, item("b", "2", 6), item("a", "3", pieceBytes+1))
	*j = (*j)[:len(*j)-1] // a backup from the middle of the last item
	restart("21", 5)
	check(os.WriteFile(file, []byte("damaged"), 0o600))
	restart("21", 5)
}
