package journalfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ulikunitz/xz"
)

// The samples were written by systemd-journal-remote of Debian 12 and 13. Each holds these messages, of which the
// second is compressed. "wide" has the layout from before systemd 252.
var (
	samples  = []string{"zstd", "xz", "lz4", "wide"}
	messages = []string{"Accepted password for li from 10.0.0.9 port 4000 ssh2", strings.Repeat("很长", 400), "two\nlines"}
)

func readSample(tb testing.TB, name string) []byte {
	tb.Helper()
	packed, err := os.ReadFile("testdata/" + name + ".journal.xz")
	if err != nil {
		tb.Fatal(err)
	}
	unpacked, err := xz.NewReader(bytes.NewReader(packed))
	if err != nil {
		tb.Fatal(err)
	}
	file, err := io.ReadAll(unpacked)
	if err != nil {
		tb.Fatal(err)
	}
	return file
}

func readMessages(file []byte) (got []string, err error) {
	err = Read(bytes.NewReader(file), func(e Entry) error {
		got = append(got, e.Fields["MESSAGE"])
		return nil
	})
	return got, err
}

func TestReadsWhatSystemdWrites(t *testing.T) {
	for _, name := range samples {
		file := readSample(t, name)
		if got, err := readMessages(file); err != nil || !slices.Equal(got, messages) {
			t.Errorf("%s: got %.80q and %v", name, got, err)
		}
		errEnough := errors.New("enough")
		err := Read(bytes.NewReader(file), func(e Entry) error {
			if !e.Time.Equal(time.Unix(1772416800, 0)) || e.Fields["_HOSTNAME"] != "web1" {
				t.Errorf("%s: the first entry is %v", name, e)
			}
			return errEnough
		})
		if !errors.Is(err, errEnough) {
			t.Errorf("%s: got %v, want the visitor's error", name, err)
		}
	}
}

func TestDamageCostsOnlyWhatFollowsIt(t *testing.T) {
	file := readSample(t, "zstd")
	last := int(binary.LittleEndian.Uint64(file[lastObjectAt:]))
	const entriesBytes = 3000 // they lie at the end, after the hash tables
	random := rand.New(rand.NewPCG(1, 2))
	for range 50 {
		end := last - random.IntN(entriesBytes)
		got, err := readMessages(file[:end])
		if err == nil || !strings.Contains(err.Error(), "at byte") || !slices.Equal(got, messages[:len(got)]) {
			t.Errorf("cut at %d: got %.80q and %v", end, got, err)
		}
	}
	if _, err := readMessages([]byte("a text log")); !errors.Is(err, ErrFormat) {
		t.Errorf("got %v, want ErrFormat", err)
	}
}

// FuzzRead overwrites the end of a sample, because a whole journal is too large for a corpus.
func FuzzRead(f *testing.F) {
	sample := readSample(f, "lz4")
	last := int(binary.LittleEndian.Uint64(sample[lastObjectAt:]))
	f.Add(uint16(1000), []byte{0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, distance uint16, damage []byte) {
		file := slices.Clone(sample[:last+4096])
		copy(file[last-int(distance%4096):], damage)
		got, _ := readMessages(file)
		for _, message := range got {
			if len(message) > MaxFieldBytes {
				t.Errorf("a message has %d bytes", len(message))
			}
		}
	})
}
