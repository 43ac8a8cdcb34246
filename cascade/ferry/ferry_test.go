package ferry

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/ferry/feed"
	"fengsui/cascade/ferry/ferrytest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/tampertest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// lineLog is a feed whose positions are lines.
type lineLog struct {
	lines     []string
	received  map[string]bool
	confirmed uint64
}

func (l *lineLog) Feeds(identity.Site, func(string) bool) ([]feed.Feed, error) {
	return []feed.Feed{{End: uint64(len(l.lines))}}, nil
}

func (l *lineLog) Read(_ context.Context, _ identity.Site, _ string, first, last uint64) (feed.Part, error) {
	return feed.Part{First: first, Last: last, Data: []byte(strings.Join(l.lines[first-1:last], "\n"))}, nil
}

func (l *lineLog) Apply(_ context.Context, _ identity.Peer, _ string, data []byte) error {
	for line := range strings.SplitSeq(string(data), "\n") {
		l.received[line] = true
	}
	return nil
}

func (l *lineLog) Confirm(_ context.Context, _ identity.Site, _ string, through uint64) error {
	l.confirmed = through
	return nil
}

type memoryStore map[string][]byte

func (s memoryStore) List(prefix string) (map[string][]byte, error) {
	found := maps.Clone(s)
	maps.DeleteFunc(found, func(key string, _ []byte) bool { return !strings.HasPrefix(key, prefix) })
	return found, nil
}

func (s memoryStore) Put(key string, value []byte) error { s[key] = value; return nil }
func (s memoryStore) Delete(key string) error            { delete(s, key); return nil }

type testSite struct {
	*Ferry
	run *runner
	log *lineLog
}

func (s *testSite) restart() { s.run = must(s.start()) }

// pair is a city and a county, whose rounds the test plays.
type pair struct {
	t            *testing.T
	city, county *testSite
	up, down     *ferrytest.Gateway
	written      int
}

// newSigner returns a node of a new site below parent, or of a top site if parentKey is nil.
func newSigner(site identity.Site, parentKey *gmcrypto.PrivateKey, parent Signer) (*gmcrypto.PrivateKey, Signer) {
	const validity = 1000 * time.Hour
	from := time.Now().Add(-time.Hour)
	key := must(gmcrypto.GenerateKey())
	chain := []*identity.Certificate{must(identity.NewRoot(key, site, "test", from, validity))}
	if parentKey != nil {
		certificate := must(identity.IssueSite(parentKey, parent.Chain[1], site, "test", key.Public(), from, validity))
		chain = append([]*identity.Certificate{certificate}, parent.Chain[1:]...)
	}
	nodeKey := must(gmcrypto.GenerateKey())
	leaf := must(identity.IssueNode(key, chain[0], "n1", nodeKey.Public(), from, validity))
	return key, Signer{Key: nodeKey, Chain: append([]*identity.Certificate{leaf}, chain...)}
}

func newPair(t *testing.T, twoWay bool) *pair {
	cityKey, citySigner := newSigner("440100", nil, Signer{})
	countyKey, countySigner := newSigner("440106", cityKey, citySigner)
	trust := identity.NewTrust(citySigner.Chain[1])
	newSite := func(key *gmcrypto.PrivateKey, signer Signer, parent identity.Site, settings Settings) *testSite {
		settings.Every = 10 * time.Second
		settings.MaxBytes = 1 << 30
		s := &testSite{log: &lineLog{received: map[string]bool{}}}
		s.Ferry = New(Config{
			Site:     signer.Chain[0].Site(),
			Settings: settings,
			Store:    memoryStore{},
			Logger:   slog.New(slog.DiscardHandler),
			Sources:  map[string]feed.Source{"lines": s.log},
			Signer:   func() Signer { return signer },
			Parent:   func() (identity.Site, *gmcrypto.PublicKey) { return parent, cityKey.Public() },
			SiteKey:  func(gmcrypto.Fingerprint) *gmcrypto.PrivateKey { return key },
			Admit:    func(c []*identity.Certificate) (identity.Peer, error) { return trust.Verify(c, time.Now()) },
			HasLeft:  func(identity.Site) bool { return false },
		})
		s.restart()
		return s
	}
	toChildren := t.TempDir()
	p := &pair{
		t:    t,
		up:   &ferrytest.Gateway{From: t.TempDir(), To: t.TempDir()},
		down: &ferrytest.Gateway{From: filepath.Join(toChildren, "440106")},
	}
	if twoWay {
		p.down.To = t.TempDir()
	}
	p.city = newSite(cityKey, citySigner, "", Settings{FromChildren: p.up.To, ToChildren: toChildren})
	p.county = newSite(countyKey, countySigner, "440100", Settings{ToParent: p.up.From, FromParent: p.down.To})
	return p
}

// play runs rounds. Unless carry is set, the files stay where they are.
func (p *pair) play(rounds int, carry bool) {
	for range rounds {
		p.county.run.runRound(p.t.Context())
		if carry {
			check(p.t, errors.Join(p.up.Carry(), p.down.Carry()))
		}
		p.city.run.runRound(p.t.Context())
		<-time.After(10 * time.Second)
	}
}

func (p *pair) write(lines int) {
	for range lines {
		p.written++
		p.county.log.lines = append(p.county.log.lines, fmt.Sprint("secret line ", p.written))
	}
}

// takeFiles empties the county's outbox.
func (p *pair) takeFiles() (files [][]byte) {
	check(p.t, p.up.Take(func(_ string, data []byte) error {
		files = append(files, data)
		return nil
	}))
	return files
}

func (p *pair) missing() Ranges {
	for _, l := range must(p.city.Status()).Links {
		return l.Missing["lines"]
	}
	return nil
}

// lacking returns the county's lines up to last that the city really lacks.
func (p *pair) lacking(last uint64) (set Ranges) {
	for i, line := range p.county.log.lines[:last] {
		if !p.city.log.received[line] {
			set = set.with(Range{First: uint64(i + 1), Last: uint64(i + 1)})
		}
	}
	return set
}

func TestMissingIsExactUnderFaults(t *testing.T) {
	for seed := range uint64(4) {
		synctest.Test(t, func(t *testing.T) {
			twoWay := seed%2 == 0
			p := newPair(t, twoWay)
			chance := rand.New(rand.NewPCG(seed, 1))
			p.up.Chance = chance
			p.down.Chance = chance
			for range 40 {
				p.write(chance.IntN(4))
				if chance.IntN(10) == 0 {
					[]*testSite{p.city, p.county}[chance.IntN(2)].restart()
				}
				p.play(1, true)
				if l := p.city.run.links["440106"]; l != nil {
					if want := p.lacking(l.In.Feeds["lines"].End); !slices.Equal(p.missing(), want) {
						t.Fatalf("seed %d: shown as missing: %v, really missing: %v", seed, p.missing(), want)
					}
				}
				if lacking := p.lacking(p.county.log.confirmed); len(lacking) > 0 {
					t.Fatalf("seed %d: %v was confirmed, and has not come", seed, lacking)
				}
			}
			p.up.Chance = nil
			p.down.Chance = nil
			p.play(2*mediumWait+2, true)
			if len(p.city.log.received) != p.written || len(p.missing()) > 0 {
				t.Errorf("seed %d: %d of %d have come, missing: %v", seed, len(p.city.log.received), p.written,
					p.missing())
			}
			if twoWay && p.county.log.confirmed != uint64(p.written) {
				t.Errorf("seed %d: %d of %d are confirmed", seed, p.county.log.confirmed, p.written)
			}
		})
	}
}

func TestALossBeyondAllRepeatsIsShownAndCanBeResent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, false)
		p.write(3)
		p.play(1, true)
		p.write(4)
		for range 4 {
			p.play(1, false)
			<-time.After(longWait * 10 * time.Second)
		}
		p.play(1, false)
		p.takeFiles()
		if p.county.log.confirmed != 7 {
			t.Errorf("confirmed after the last repetition: %d", p.county.log.confirmed)
		}
		p.play(shortWait+1, true)
		if got := p.missing().String(); got != "4-7" {
			t.Fatalf("missing: %q", got)
		}
		for _, invalid := range []map[string]Ranges{{"lines": {{4, 8}}}, {"other": {{1, 1}}}} {
			if err := p.county.Resend("440100", invalid); !errors.Is(err, ErrCannotResend) {
				t.Errorf("%v: %v", invalid, err)
			}
		}
		check(t, p.county.Resend("440100", map[string]Ranges{"lines": p.missing()}))
		p.play(1, true)
		if len(p.missing()) > 0 || len(p.city.log.received) != 7 {
			t.Errorf("missing: %v, received: %v", p.missing(), p.city.log.received)
		}
	})
}

func TestARestoredSenderUsesPositionsAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, true)
		p.write(2)
		p.play(2, true)
		backup := maps.Clone(p.county.cfg.Store.(memoryStore))
		p.write(5)
		p.play(3, true)

		p.county.log.lines = p.county.log.lines[:2]
		p.county.cfg.Store = backup
		p.county.restart()
		p.write(3)
		p.play(1, false)
		p.takeFiles()
		p.write(1)
		p.play(1, true)
		if got := p.missing().String(); got != "3-5" {
			t.Errorf("missing: %q", got)
		}
		p.play(shortWait, true)
		if lacking := p.lacking(6); len(lacking) > 0 {
			t.Errorf("%v has not come", lacking)
		}
	})
}

func TestBadFilesAreNamedAndCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, false)
		unknownSite := newPair(t, false)
		p.write(1)
		p.play(1, false)
		unknownSite.play(1, false)
		good := p.takeFiles()[0]
		if bytes.Contains(good, []byte("secret")) {
			t.Error("the file is not encrypted")
		}
		altered := bytes.Clone(good)
		altered[len(altered)-100]++
		elsewhere := &envelope{label: label{kind: kindData, from: "440106", to: "440300"}}
		check(t, os.Mkdir(filepath.Join(p.up.To, "stick"), 0o700))
		files := map[string]struct {
			data    []byte
			outcome Outcome
			reason  string
		}{
			"stick/A~1.DAT": {good, Taken, ""},
			"z-replay.fsx":  {good, Repeated, "before"},
			"altered.fsx":   {altered, Refused, "altered"},
			"longer.fsx":    {append(bytes.Clone(good), 0), Refused, "altered"},
			"short.fsx":     {good[:len(good)/2], Refused, "cut off"},
			"empty.fsx":     {nil, Refused, "cut off"},
			"unknown.fsx":   {unknownSite.takeFiles()[0], Refused, "trust"},
			"elsewhere.fsx": {must(elsewhere.seal(p.county.cfg.Signer(), make([]byte, 16), nil)), Ignored, "440300"},
			"Thumbs.db":     {[]byte("thumbnails"), Ignored, "not a file of a link"},
		}
		counts := map[Outcome]uint64{Waiting: 0}
		for name, f := range files {
			check(t, p.up.Put(name, f.data))
			counts[f.outcome]++
		}
		p.play(2*mediumWait+2, false)
		status := must(p.city.Status())
		if !maps.Equal(status.Counts, counts) || len(status.Notices) != len(files)-1 {
			t.Errorf("%+v, want %v", status, counts)
		}
		for _, n := range status.Notices {
			want := files[n.File]
			_, err := os.Stat(filepath.Join(p.up.To, n.File))
			isInRightPlace := (err == nil) == (n.Outcome == Ignored)
			if n.Outcome != want.outcome || !strings.Contains(n.Reason, want.reason) || !isInRightPlace {
				t.Errorf("%+v, in its place: %v", n, err == nil)
			}
		}
	})
}

func TestTheOutboxStaysWithinItsLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t, false)
		p.play(5*shortWait, false)
		if files := must(os.ReadDir(p.up.From)); len(files) != 1 {
			t.Errorf("a quiet site has left %d files", len(files))
		}
		p.county.run.Settings.MaxBytes = 8 << 10
		for range 20 {
			p.write(1)
			p.play(1, false)
		}
		l := must(p.county.Status()).Links[0]
		if !strings.Contains(l.Fault, "is full") || l.LyingBytes > 12<<10 {
			t.Errorf("%+v", l)
		}
		p.play(3, true)
		if len(p.city.log.received) != p.written {
			t.Errorf("%d of %d have come", len(p.city.log.received), p.written)
		}

		p.county.run.Settings.Keep = time.Minute
		p.write(1)
		p.play(1, false)
		written := filepath.Join(p.up.From, must(os.ReadDir(p.up.From))[0].Name())
		p.play(8, false)
		if _, err := os.Stat(written); err == nil {
			t.Error("an old file was kept")
		}
	})
}

func TestRangesAgreeWithASet(t *testing.T) {
	chance := rand.New(rand.NewPCG(1, 2))
	var ranges Ranges
	var model [64]bool
	for range 2000 {
		first := 1 + chance.Uint64N(55)
		r := Range{First: first, Last: first + chance.Uint64N(8)}
		add := chance.IntN(2) == 0
		ranges = ranges.without(r)
		if add {
			ranges = ranges.with(r)
		}
		count := uint64(0)
		for i := range uint64(len(model)) {
			if r.First <= i && i <= r.Last {
				model[i] = add
			}
			if model[i] {
				count++
			}
			if ranges.contains(i) != model[i] {
				t.Fatalf("%v is wrong about %d", ranges, i)
			}
		}
		if parsed, _ := ParseRanges(ranges.String()); !slices.Equal(parsed, ranges) || ranges.Count() != count {
			t.Fatalf("%v is read as %v, and should count %d", ranges, parsed, count)
		}
	}
}

// sampleFile returns a valid file and its content, whose key is all zeros.
func sampleFile() (file, content []byte) {
	_, signer := newSigner("440106", nil, Signer{})
	m := &manifest{
		Series: "a", Number: 1, Feeds: map[string]announcement{"lines": {End: 2}},
		Parts: []part{{Feed: "lines", Range: Range{1, 2}, data: []byte("a\nb")}},
	}
	content = must(m.encode())
	e := &envelope{label: label{kind: kindData, from: "440106", to: "440100"}}
	return must(e.seal(signer, make([]byte, 16), content)), content
}

func TestEveryChangeToAFileIsNoticed(t *testing.T) {
	file, content := sampleFile()
	if got := must(must(parseEnvelope(file)).open(make([]byte, 16))); !bytes.Equal(got, content) {
		t.Fatalf("read %q", got)
	}
	chance := rand.New(rand.NewPCG(3, 4))
	for i := range file {
		if _, err := parseEnvelope(file[:i]); !errors.Is(err, errCutOff) {
			t.Fatalf("cut at %d: %v", i, err)
		}
		if i > labelBytesMax && chance.IntN(8) > 0 {
			continue
		}
		changed := bytes.Clone(file)
		changed[i] ^= 1 << chance.IntN(8)
		if _, err := parseEnvelope(changed); err == nil {
			t.Fatalf("a change of byte %d is not noticed", i)
		}
	}
}

// A file has no digest without a key, so the most that can be recomputed is its length, or a signature by a stranger.
func TestNoEditedFileIsTaken(t *testing.T) {
	file, _ := sampleFile()
	original := must(parseEnvelope(file))
	signed, signature := file[:original.signedBytes], file[original.signedBytes:]
	_, stranger := newSigner("440106", nil, Signer{})
	random := rand.New(rand.NewPCG(5, 6))
	for round := range 300 {
		edited := tampertest.EditBytes(random, signed)
		if lengthAt := len(magic) + 2; len(edited) >= lengthAt+4 {
			binary.BigEndian.PutUint32(edited[lengthAt:], uint32(len(edited)))
		}
		digest := gmcrypto.SM3(edited)
		forged := must(stranger.Key.Sign(signatureLabel, digest[:]))
		for _, end := range [][]byte{
			signature, nil, {0}, tampertest.EditBytes(random, signature), append([]byte{byte(len(forged))}, forged...),
		} {
			candidate := append(bytes.Clone(edited), end...)
			if _, err := parseEnvelope(candidate); err == nil && !bytes.Equal(candidate, file) {
				t.Fatalf("round %d: got no error for %x, want one", round, candidate)
			}
		}
	}
	// Another node, even an admitted one, cannot present the content as its own.
	original.chain = stranger.Chain
	if _, err := original.open(make([]byte, 16)); !errors.Is(err, errAltered) {
		t.Errorf("content under another signer: got %v, want %v", err, errAltered)
	}
}

func FuzzFile(f *testing.F) {
	file, content := sampleFile()
	f.Add(file)
	f.Add(content)
	f.Add([]byte("3,7-9"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if e, err := parseEnvelope(data); err == nil && e.from != e.chain[0].Site() {
			t.Errorf("a file of %s is signed by %s", e.from, e.chain[0].Site())
		}
		ranges, err := ParseRanges(string(data))
		if err == nil && !slices.Equal(must(ParseRanges(ranges.String())), ranges) {
			t.Errorf("%v does not survive printing", ranges)
		}
		m, err := decodeManifest(data)
		if err != nil {
			return
		}
		var l link
		l.In.adoptAnnouncements(m)
		for _, p := range m.Parts {
			l.In.markStored(m, p)
			if l.In.Feeds[p.Feed].missing().contains(p.First) && len(m.Parts) <= rangesMax {
				t.Errorf("%v is stored and missing", p.Range)
			}
		}
	})
}
