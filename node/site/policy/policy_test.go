package policy

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
)

// lines is a builder that takes every line but "bad" ones.
type lines struct {
	builds    int
	installed []string
	fail      error
}

func (l *lines) Build(docs []Document) (func(context.Context) (int, error), map[Key]string) {
	l.builds++
	refused := map[Key]string{}
	var set []string
	for _, d := range docs {
		var problems []string
		for n, line := range strings.Fields(string(d.Body)) {
			if line == "bad" {
				problems = append(problems, fmt.Sprintf("line %d: bad", n+1))
			}
			set = append(set, line)
		}
		if len(problems) > 0 {
			refused[d.Key] = JoinReasons(problems)
		}
	}
	return func(context.Context) (int, error) {
		if l.fail != nil {
			return 0, l.fail
		}
		l.installed = set
		return len(set), nil
	}, refused
}

// head makes a head of bodies, oldest first.
func head(kind, name string, bodies ...string) DocumentVersions {
	h := DocumentVersions{Key: Key{"440000", kind, name}}
	for v := len(bodies); v > 0; v-- {
		h.Versions = append(h.Versions, uint64(v))
	}
	h.Load = func(_ context.Context, v uint64) ([]byte, error) {
		if bodies[v-1] == "unreadable" {
			return nil, errors.New("disk")
		}
		return []byte(bodies[v-1]), nil
	}
	return h
}

func TestARefusedVersionLeavesTheOlderOneInForce(t *testing.T) {
	b := &lines{}
	a := New(map[string]Builder{KindRuleset: b}, nil)
	v, err := a.Apply(t.Context(), []DocumentVersions{
		head(KindRuleset, "x", "a1", "a2 bad bad bad bad", "a3 bad"),
		head(KindRuleset, "y", "b1"),
		head(KindRuleset, "z", "bad"),
	})
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(b.installed, []string{"a1", "b1"}) {
		t.Errorf("in force: %v", b.installed)
	}
	want := []Verdict{
		{Key{"440000", KindRuleset, "x"}, 3, false, "line 2: bad", 1},
		{Key{"440000", KindRuleset, "y"}, 1, true, "", 1},
		{Key{"440000", KindRuleset, "z"}, 1, false, "line 1: bad", 0},
	}
	if !slices.Equal(v, want) {
		t.Errorf("verdicts: %+v", v)
	}
	if s := a.Summary(); s.Sizes[KindRuleset] != 2 || len(s.Verdicts) != 3 {
		t.Errorf("summary: %+v", s)
	}
}

func TestOnlyWhatChangedIsBuilt(t *testing.T) {
	rules, intel := &lines{}, &lines{}
	a := New(map[string]Builder{KindRuleset: rules, KindIndicators: intel}, nil)
	heads := []DocumentVersions{head(KindRuleset, "x", "a"), head(KindIndicators, "i", "1")}
	for range 3 {
		if _, err := a.Apply(t.Context(), heads); err != nil {
			t.Fatal(err)
		}
	}
	heads[1] = head(KindIndicators, "i", "1", "2")
	v, err := a.Apply(t.Context(), heads)
	if err != nil || len(v) != 2 || v[1].Version != 2 {
		t.Fatalf("%+v, %v", v, err)
	}
	if rules.builds != 1 || intel.builds != 2 || !slices.Equal(intel.installed, []string{"2"}) {
		t.Errorf("builds %d and %d", rules.builds, intel.builds)
	}
	if _, err := a.Apply(t.Context(), nil); err != nil || len(rules.installed) != 0 {
		t.Errorf("withdrawn: %v, %v", rules.installed, err)
	}
}

func TestFailuresAreVerdictsOrErrorsAndAreTriedAgain(t *testing.T) {
	b := &lines{fail: errors.New("operation not permitted: run with CAP_NET_ADMIN")}
	a := New(map[string]Builder{KindBlocklist: b}, nil)
	heads := []DocumentVersions{head(KindBlocklist, "x", "10.1.1.1"), head(KindRuleset, "r", "a")}
	v, err := a.Apply(t.Context(), heads)
	if err != nil || len(v) != 2 || v[0].Applied || !strings.Contains(v[0].Reason, "CAP_NET_ADMIN") ||
		!strings.Contains(v[1].Reason, "does not apply") {
		t.Fatalf("%+v, %v", v, err)
	}
	b.fail = nil
	if v, err = a.Apply(t.Context(), heads); err != nil || !v[0].Applied {
		t.Fatalf("again: %+v, %v", v, err)
	}
	heads[0] = head(KindBlocklist, "x", "10.1.1.1", "unreadable")
	if v, err = a.Apply(t.Context(), heads); err == nil || len(b.installed) != 1 || len(v) != 2 {
		t.Fatalf("unreadable: %+v, %v", v, err)
	}
	heads[0] = head(KindBlocklist, "x", "10.1.1.1", "\xff\xfe")
	if v, err = a.Apply(t.Context(),
		heads); err != nil || v[0].Applied || v[0].Reason != "the body is not UTF-8 text" ||
		len(b.installed) != 1 {
		t.Fatalf("not text: %+v, %v", v, err)
	}
}

func TestGzip(t *testing.T) {
	var z bytes.Buffer
	w := gzip.NewWriter(&z)
	if _, err := w.Write([]byte("a b")); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	b := &lines{}
	a := New(map[string]Builder{KindRuleset: b}, nil)
	v, err := a.Apply(t.Context(), []DocumentVersions{
		head(KindRuleset, "x", z.String()), head(KindRuleset, "y", z.String()[:z.Len()-9]),
	})
	if err != nil || !v[0].Applied || v[1].Applied || !slices.Equal(b.installed, []string{"a", "b"}) {
		t.Fatalf("%+v, %v, %v", v, b.installed, err)
	}
}

func TestEmpty(t *testing.T) {
	var z bytes.Buffer
	w := gzip.NewWriter(&z)
	if _, err := w.Write([]byte("# packed\n")); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]bool{
		"": true, "\n \t\r\n": true, "# a\r\n  # b": true, "\ufeff# from an editor\n": true, z.String(): true,
		"# a\n192.0.2.1": false, "192.0.2.1 # why": false, "\xff": false, z.String()[:z.Len()-9]: false,
	} {
		if Empty([]byte(body)) != want {
			t.Errorf("%q: empty is %t", body, !want)
		}
	}
}

type firewall struct {
	now  []netip.Prefix
	fail error
}

func (f *firewall) Apply(_ context.Context, p []Block) error {
	if f.fail == nil {
		f.now = prefixesOf(p)
	}
	return f.fail
}

func TestBlocklists(t *testing.T) {
	fw := &firewall{}
	b := &Blocklists{Enforcer: fw}
	f := func(body string, want ...string) {
		t.Helper()
		install, refused := b.Build([]Document{{Key: Key{Name: "x"}, Body: []byte(body)}})
		if len(refused) > 0 {
			t.Errorf("%q refused: %v", body, refused)
			return
		}
		n, err := install(t.Context())
		var have []string
		for _, p := range fw.now {
			have = append(have, p.String())
		}
		if err != nil || n != len(want) || !slices.Equal(have, want) {
			t.Errorf("%q: %v, %v", body, have, err)
		}
	}
	f("# comment\n\n203.0.113.7\n198.51.100.0/24 # why\n203.0.113.7\n", "198.51.100.0/24", "203.0.113.7/32")
	f("2001:db8::1\n::ffff:203.0.113.9", "203.0.113.9/32", "2001:db8::1/128")
	f("")
	bad := func(body, part string) {
		t.Helper()
		_, refused := b.Build([]Document{{Key: Key{Name: "x"}, Body: []byte(body)}})
		if r := refused[Key{Name: "x"}]; !strings.Contains(r, part) {
			t.Errorf("%q: %q, want %q", body, r, part)
		}
	}
	bad("# comment\nbogus", "line 2: \"bogus\" is neither")
	bad("0.0.0.0/0", "wider than /8")
	bad("2000::/3", "wider than /16")
	bad("127.0.0.1", "not an address a peer can have")
	bad("198.51.100.1/24", "host bits set, write 198.51.100.0/24")
	bad("fe80::1%eth0", "zone")
	bad("a\nb\nc\nd\ne", "and 2 more")
	fw.fail = errors.New("no right")
	install, _ := b.Build(nil)
	if _, err := install(t.Context()); err != nil {
		t.Errorf("nothing to enforce: %v", err)
	}
}

func FuzzBlocklist(f *testing.F) {
	f.Add([]byte("203.0.113.7\n198.51.100.0/24 # why\n\n2001:db8::/32"))
	f.Fuzz(func(t *testing.T, b []byte) {
		list := parseBlocklist(Document{Key: listKey(TriagePrefix), Body: b}, "440106")
		for _, e := range list.entries {
			if !e.Prefix.IsValid() || e.Prefix.Masked() != e.Prefix {
				t.Fatalf("got %v, want a masked prefix", e.Prefix)
			}
		}
		for _, e := range list.invalid {
			if e.Line == 0 || e.Reason == "" {
				t.Fatalf("got %+v, want a line and a reason", e)
			}
		}
	})
}

// Rules over what a node compiles are refused before anything is compiled, and the smaller documents stand.
func TestTooManyRules(t *testing.T) {
	doc := func(name string, rules int) Document {
		return Document{
			Key:     Key{"440000", KindRuleset, name},
			Version: 1,
			Body:    []byte("# a comment\n\n" + strings.Repeat("alert ip any any -> any any (sid:1;)\n", rules)),
		}
	}
	got := RefuseExcessRules([]Document{doc("base", 40_000), doc("flood", 400_000), doc("own", 60_000)})
	if len(got) != 1 ||
		got[Key{
			"440000", KindRuleset, "flood",
		}] != "400000 rules, 500000 in all documents together: a node takes 100000" {
		t.Errorf("%v", got)
	}
	if got := RefuseExcessRules([]Document{doc("base", 100_000)}); len(got) != 0 {
		t.Errorf("%v", got)
	}
}

// slow is a builder that has not finished yet.
type slow struct{ began, end chan struct{} }

func (s slow) Build([]Document) (func(context.Context) (int, error), map[Key]string) {
	close(s.began)
	<-s.end
	return func(context.Context) (int, error) { return 1, nil }, nil
}

// A block list does not wait while rules are compiled.
func TestKindsDoNotWaitForEachOther(t *testing.T) {
	s := slow{make(chan struct{}), make(chan struct{})}
	a := New(map[string]Builder{KindRuleset: s, KindBlocklist: &lines{}}, nil)
	heads := []DocumentVersions{head(KindRuleset, "x", "a"), head(KindBlocklist, "y", "b")}
	done := make(chan error, 1)
	go func() {
		_, err := a.ApplyKind(t.Context(), KindRuleset, heads)
		done <- err
	}()
	<-s.began
	if v, err := a.ApplyKind(t.Context(), KindBlocklist, heads); err != nil || len(v) != 1 || !v[0].Applied {
		t.Errorf("%+v, %v", v, err)
	}
	close(s.end)
	if err := <-done; err != nil || len(a.Summary().Verdicts) != 2 {
		t.Errorf("%+v, %v", a.Summary(), err)
	}
}

func TestADocumentThatUnpacksWithoutEndIsRefused(t *testing.T) {
	var z bytes.Buffer
	w := gzip.NewWriter(&z)
	if _, err := w.Write(make([]byte, 1<<20)); err != nil || w.Close() != nil {
		t.Fatal("no gzip")
	}
	bomb := append(bytes.Repeat(z.Bytes(), 80), "whoever reads this far finds it damaged"...)
	if _, err := decodeBody(bomb); err == nil || !strings.Contains(err.Error(), "is over") {
		t.Error(err)
	}
}
