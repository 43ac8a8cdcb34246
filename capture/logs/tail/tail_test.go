package tail

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/capture/logs/logfile"
	"fengsui/capture/logs/logstest"
)

// folder is a directory that a test writes to.
type folder struct {
	t   *testing.T
	dir string
}

func (f folder) add(name, text string) {
	f.t.Helper()
	file, err := os.OpenFile(filepath.Join(f.dir, name), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err == nil {
		_, err = file.WriteString(text)
	}
	if err != nil {
		f.t.Fatal(err)
	}
	file.Close()
}

func (f folder) move(from, to string) {
	f.t.Helper()
	if err := os.Rename(filepath.Join(f.dir, from), filepath.Join(f.dir, to)); err != nil {
		f.t.Fatal(err)
	}
}

func config(f folder, more func(*Config)) *Config {
	c := New()
	c.Paths, c.Every = []string{filepath.Join(f.dir, "*.log*")}, 2*time.Millisecond
	if more != nil {
		more(c)
	}
	return c
}

// texts are the lines without their senders.
func texts(lines []string) (out []string) {
	for _, l := range lines {
		_, text, _ := strings.Cut(l, "|")
		out = append(out, text)
	}
	return out
}

func TestEveryLineOnceThroughRotations(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.add("a.log", "one\ntwo\n")
	in := logstest.New(t)
	in.Start(config(f, nil))
	in.Committed(2)

	f.move("a.log", "a.log.1") // renamed, and begun anew
	f.add("a.log.1", "three\n")
	long := "four" + strings.Repeat(" ", headBytes)
	f.add("a.log", long+"\n")
	in.Committed(4)

	old, err := os.ReadFile(filepath.Join(f.dir, "a.log")) // copied, then cut
	if err != nil {
		t.Fatal(err)
	}
	f.add("a.log.2", string(old))
	if err := os.Truncate(filepath.Join(f.dir, "a.log"), 0); err != nil {
		t.Fatal(err)
	}
	in.Stop()
	f.add("a.log", "5\n") // while nobody reads
	in.Start(config(f, nil))
	in.Committed(5)

	in.Stop()
	var packed bytes.Buffer // packed, with a line that nobody had read
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte("one\ntwo\nthree\nsix\n"))
	w.Close()
	if err := os.Remove(filepath.Join(f.dir, "a.log.1")); err != nil {
		t.Fatal(err)
	}
	f.add("a.log.3.gz", packed.String())
	in.Start(config(f, nil))
	in.Committed(6)
	f.add("a.log", "end\n")
	got := texts(in.Lines(7))
	slices.Sort(got)
	if want := []string{"5", "end", long, "one", "six", "three", "two"}; !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestWhatLeavesThePatternIsReadToItsEnd(t *testing.T) {
	f := folder{t, t.TempDir()}
	line := strings.Repeat("x", 32000) + "\n"
	lines := 3 * maxBytesPerPoll / len(line)
	f.add("a.log", strings.Repeat(line, lines))
	in, c := logstest.New(t), config(f, nil)
	follow := newFollower(t.Context(), in, localFiles(c.Paths), c.Rules)
	if more, err := follow.poll(); err != nil || !more {
		t.Fatalf("more %v, %v", more, err)
	}
	f.move("a.log", "old-a")
	if _, err := follow.poll(); err != nil {
		t.Fatal(err)
	}
	in.Committed(lines)
}

func TestLogsOfSeveralLines(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.add("a.log", "2026 x\n  at y\n  at z\n2026 b\n")
	f.add("skip.log.tmp", "no\n")
	in := logstest.New(t)
	in.Start(config(f, func(c *Config) { c.First, c.Exclude = `^\d{4}`, []string{"*.tmp"} }))
	if got := texts(in.Lines(2)); !slices.Equal(got, []string{"2026 x\n  at y\n  at z", "2026 b"}) {
		t.Errorf("got %q", got)
	}
}

func TestStartAtTheEnd(t *testing.T) {
	f := folder{t, t.TempDir()}
	f.add("a.log", "old\n")
	in := logstest.New(t)
	in.Start(config(f, func(c *Config) { c.Start = End }))
	in.Committed(0)
	for len(in.Positions()) == 0 {
		<-time.After(time.Millisecond)
	}
	f.add("a.log", "new\n")
	f.add("b.log", "young\n")
	got := texts(in.Lines(2))
	slices.Sort(got)
	if !slices.Equal(got, []string{"new", "young"}) {
		t.Errorf("got %q", got)
	}
}

func FuzzLines(f *testing.F) {
	f.Add([]byte("a\nb\n\nc"), false)
	f.Add([]byte("1 a\n b\n2"), true)
	first := regexp.MustCompile(`^\d`)
	f.Fuzz(func(t *testing.T, b []byte, several bool) {
		var split logfile.Splitter
		if several {
			split.First = first
		}
		var got []byte
		for rest := b; len(rest) > 0; {
			n, record, _ := split.Split(rest, true)
			if n == 0 {
				t.Fatalf("%d of %d bytes are done", len(b)-len(rest), len(b))
			}
			got, rest = append(got, record...), rest[n:]
		}
		clean := func(b []byte) string {
			return strings.ReplaceAll(strings.NewReplacer("\n", "", "\r", "", "\x00", "").Replace(string(b)), "\ufeff",
				"")
		}
		if len(b) < 60000 && clean(got) != clean(b) {
			t.Errorf("%q became %q", b, got)
		}
	})
}

func TestTwoStarsStandForAnyFolders(t *testing.T) {
	f := folder{t, t.TempDir()}
	if err := os.MkdirAll(filepath.Join(f.dir, "web", "2027"), 0o700); err != nil {
		t.Fatal(err)
	}
	f.add("a.log", "top\n")
	f.add("web/a.log", "shallow\n")
	f.add("web/2027/a.log", "deep\n")
	in := logstest.New(t)
	in.Start(config(f, func(c *Config) { c.Paths = []string{f.dir + "/**/*.log"} }))
	if got := slices.Sorted(slices.Values(texts(in.Lines(3)))); !slices.Equal(got, []string{"deep", "shallow", "top"}) {
		t.Errorf("got %q, want the line of each file", got)
	}
}

func TestALastLineWithoutABreakIsReadOnceTheFileIsStill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := folder{t, t.TempDir()}
		f.add("a.log", "first\nlast")
		in := logstest.New(t)
		in.Start(config(f, func(c *Config) { c.Every = time.Second }))
		<-time.After(20 * time.Second)
		f.add("a.log", "next\n")
		if got := texts(in.Lines(3)); !slices.Equal(got, []string{"first", "last", "next"}) {
			t.Errorf("got %q, want each line once", got)
		}
	})
}
