package tail

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ulikunitz/xz"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

var errKilled = errors.New("killed")

// mortal is a node that dies after a number of steps. Any of the lines that were not committed may then be on its disk.
type mortal struct {
	*logstest.Intake
	logs.Out
	rand          *rand.Rand
	steps         int
	stored, batch []tagged
}

type tagged struct {
	line string
	tag  uint64
}

func (m *mortal) step() error {
	if m.steps--; m.steps != 0 {
		return nil
	}
	m.stored, m.batch = append(m.stored,
		slices.DeleteFunc(m.batch, func(tagged) bool { return m.rand.IntN(3) == 0 })...), nil
	return errKilled
}

func (m *mortal) Open(logs.Full) logs.Out { return m }
func (m *mortal) Log() *slog.Logger       { return slog.New(slog.DiscardHandler) }
func (m *mortal) Next() uint64            { return uint64(len(m.stored)) + 1 }

func (m *mortal) Line(from *logs.Sender, raw []byte) error {
	m.batch = append(m.batch, tagged{string(raw), from.Tag()})
	return m.step()
}

func (m *mortal) Commit(context.Context) error {
	m.stored, m.batch = append(m.stored, m.batch...), nil
	return m.step()
}

func (m *mortal) Keep(key string, position []byte) error {
	return errors.Join(m.Intake.Keep(key, position), m.step())
}

func (m *mortal) Since(point uint64) (tags []uint64, err error) {
	for _, s := range m.stored[point-1:] {
		tags = append(tags, s.tag)
	}
	return tags, nil
}

// byPath is a place that knows no inodes, like SFTP.
type byPath struct{ localFiles }

func (p byPath) List() ([]Entry, error) {
	list, err := p.localFiles.List()
	for i := range list {
		list[i].ID = list[i].Path
	}
	return list, err
}

// rotator writes and rotates a.log, and lets the node look between any two of its steps.
type rotator struct {
	folder
	rand    *rand.Rand
	pause   func()
	clock   time.Time
	header  string
	wide    bool
	dated   bool
	lines   int
	rotated []string // oldest first
}

func (r *rotator) must(err error) {
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rotator) path(name string) string { return filepath.Join(r.dir, name) }

// put appends, with a time of its own: the test is faster than the clock of the file system.
func (r *rotator) put(name, text string) {
	r.add(name, text)
	r.clock = r.clock.Add(time.Second)
	r.must(os.Chtimes(r.path(name), r.clock, r.clock))
	r.pause()
}

func (r *rotator) encode(text string) string {
	if r.wide {
		return strings.Join(strings.Split(text, ""), "\x00") + strings.Repeat("\x00", min(1, len(text)))
	}
	return text
}

func (r *rotator) write(name string) {
	text := ""
	for range 1 + r.rand.IntN(6) {
		r.lines++
		text += fmt.Sprintf("line %d %s\r\n", r.lines, strings.Repeat("x", r.rand.IntN(200)))
	}
	text = r.encode(text)
	half := r.rand.IntN(len(text))
	r.put(name, text[:half])
	r.put(name, text[half:])
}

func (r *rotator) rotate() {
	name := fmt.Sprintf("a.log-202601%02d", len(r.rotated)+1)
	if !r.dated {
		name = "a.log.1"
		for i, old := range r.rotated {
			r.rotated[i] = "a.log." + strconv.Itoa(len(r.rotated)-i+1) + packedSuffix.FindString(old)
			r.move(old, r.rotated[i])
			r.pause()
		}
	}
	r.rotated = append(r.rotated, name)
	if r.rand.IntN(2) == 0 {
		r.move("a.log", name)
		r.pause()
		r.write(name)
	} else {
		text, err := os.ReadFile(r.path("a.log"))
		r.must(err)
		half := r.rand.IntN(len(text) + 1)
		r.put(name, string(text[:half]))
		r.put(name, string(text[half:]))
		r.must(os.Truncate(r.path("a.log"), 0))
		r.put("a.log", "")
	}
	r.put("a.log", r.encode(r.header))
	r.write("a.log")
}

func (r *rotator) compress(i int) {
	name := r.rotated[i]
	text, err := os.ReadFile(r.path(name))
	r.must(err)
	var b bytes.Buffer
	var w io.WriteCloser
	if r.rand.IntN(2) == 0 {
		w, err = gzip.NewWriterLevel(&b, gzip.HuffmanOnly)
		r.rotated[i] += ".gz"
	} else {
		w, err = xz.WriterConfig{DictCap: 4096}.NewWriter(&b)
		r.rotated[i] += ".xz"
	}
	r.must(err)
	_, err = w.Write(text)
	r.must(errors.Join(err, w.Close()))
	r.put(r.rotated[i], string(b.Next(r.rand.IntN(b.Len()))))
	r.put(r.rotated[i], b.String())
	r.must(os.Remove(r.path(name)))
	r.pause()
}

// ROTATION_SEEDS sets the number of seeds.
func TestEveryLineOnceThroughRotationsAndKills(t *testing.T) {
	seeds, _ := strconv.Atoi(os.Getenv("ROTATION_SEEDS"))
	for seed := range cmp.Or(seeds, 16) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) { rotateAndKill(t, seed) })
	}
}

func rotateAndKill(t *testing.T, seed int) {
	random := rand.New(rand.NewPCG(uint64(seed), 24))
	r := &rotator{
		folder: folder{t, t.TempDir()},
		rand:   random,
		clock:  time.Unix(1e9, 0),
		wide:   random.IntN(4) == 0,
		dated:  random.IntN(2) == 0,
	}
	r.header = []string{"", "# header\n", strings.Repeat("# header\n", 150)}[random.IntN(3)]
	var place Place = localFiles{r.path([]string{"a.log", "a.log*"}[seed%2])}
	if seed%4 >= 2 {
		place = byPath{place.(localFiles)}
	}
	node := &mortal{Intake: logstest.New(t), rand: random}
	var f *follower
	look := func() {
		for more := true; more; {
			var err error
			if f == nil {
				f = newFollower(logs.WithReceipts(t.Context(), node), node, place, DefaultRules())
				r.must(f.loadPosition())
			}
			if more, err = f.poll(); errors.Is(err, errKilled) {
				f.close()
				f = nil
			} else {
				r.must(err)
			}
		}
	}
	r.pause = look
	r.put("a.log", r.encode(r.header))
	rarely := []int{1, 3, 20}[random.IntN(3)]
	r.pause = func() {
		if random.IntN(rarely) == 0 {
			if node.steps = -1; random.IntN(3) == 0 {
				node.steps = 1 + random.IntN(8)
			}
			look()
		}
	}
	for range 12 {
		switch i := random.IntN(len(r.rotated) + 1); {
		case random.IntN(3) == 0:
			r.write("a.log")
		case i < len(r.rotated) && !packedSuffix.MatchString(r.rotated[i]):
			r.compress(i)
		default:
			r.rotate()
		}
	}
	node.steps = -1
	look()
	look()
	f.close()
	count := make([]int, r.lines+1)
	for _, s := range node.stored {
		var n int
		if _, err := fmt.Sscanf(s.line, "line %d", &n); err == nil {
			count[n]++
		} else if s.line != "# header" {
			t.Errorf("stored %q", s.line)
		}
	}
	if i := slices.IndexFunc(count[1:], func(n int) bool { return n != 1 }); i >= 0 {
		t.Errorf("line %d is stored %d times; all: %v (header %d, wide %v, dated %v, rarely %d)", i+1, count[i+1],
			count[1:], len(r.header), r.wide, r.dated, rarely)
	}
}
