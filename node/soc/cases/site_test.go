package cases

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/cascadetest"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
)

const (
	province, city, county, sibling = "440000", "440100", "440106", "440111"

	government, cityGovernment = "county government", "city government office"
	reportForm                 = "incident report"
	day                        = 24 * time.Hour
)

var (
	officer  = Caller{Person: Person{"zhou", "周晓雯"}, Staff: true, CanSign: true}
	analyst  = Caller{Person: Person{"huang", "黄伟"}, Staff: true, CanSign: true}
	archives = Caller{Person: Person{"li", "李敏"}, Units: []string{"archives"}}
	school   = Caller{Person: Person{"wu", "吴倩"}, Units: []string{"school"}}

	defaultPlans = sync.OnceValue(func() *activeplan.Service { return must(activeplan.Open("")) })
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// site is an engine on a real ledger, with a directory, a journal and people's telephones in memory.
type site struct {
	*Engine
	t      testing.TB
	line   *cascadetest.Link
	alerts atomic.Uint64 // in every group

	mu      sync.Mutex
	tree    Tree
	units   []Unit
	holders []string
	records [][]byte
	notices []Notice
	outcome *Outcome    // of every notice
	people  []Addressee // to whom every notice has gone
	groups  []Hop
	roles   map[string][]Unit // if set, who has which
}

func (s *site) locked() func() {
	s.mu.Lock()
	return s.mu.Unlock
}

// set changes what the running engine reads.
func (s *site) set(change func()) {
	defer s.locked()()
	change()
}

func (s *site) Units(_ identity.Site, roles ...string) []Unit {
	defer s.locked()()
	if s.roles != nil && len(roles) > 0 {
		return s.roles[roles[0]]
	}
	return s.units
}

func (s *site) HasHolder(role string) bool { defer s.locked()(); return oneOf(role, s.holders...) }

func (s *site) Outcome(string) (*Outcome, error) { defer s.locked()(); return s.outcome, nil }
func (s *site) Preview(Notice) (*Outcome, error) {
	defer s.locked()()
	return cmp.Or(s.outcome, &Outcome{}), nil
}

func (s *site) Asset(_ identity.Site, address string) Asset {
	return map[string]Asset{
		"10.0.0.8": {Name: "应用服务器", System: "档案查询", Place: "政务云", Unit: "archives", Important: true},
	}[address]
}

func (s *site) Append(_ context.Context, records [][]byte) error {
	defer s.locked()()
	s.records = append(s.records, records...)
	return nil
}

func (s *site) Read(_ context.Context, from uint64, each func(uint64, []byte) bool) (uint64, error) {
	defer s.locked()()
	for more := true; more && from <= uint64(len(s.records)); from++ {
		more = each(from, s.records[from-1])
	}
	return from, nil
}

// newSite makes a site below some others, the parent first.
func newSite(t testing.TB, code identity.Site, library *activeplan.Service, above ...*site) *site {
	s := &site{t: t, units: []Unit{{"archives", "档案馆"}, {"school", "教育局"}}, tree: Tree{Sites: []identity.Site{code}}}
	s.outcome = &Outcome{People: []Recipient{{Name: "李敏", Accepted: []string{"inbox"}}}}
	sealer := must(gmcrypto.NewSealer(fmt.Appendf(nil, "%16s", code)))
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()})
	s.Engine = New(Config{
		Log: &acts.Log{
			Site:    code,
			Ledger:  table.Handle,
			Sealer:  sealer,
			Logger:  slog.New(slog.DiscardHandler),
			Lasting: true,
		},
		Vault:       archive.New(filepath.Join(t.TempDir(), "cases.db"), s, sealer),
		Plans:       library,
		Directory:   s,
		Messenger:   s,
		Jobs:        &background.Runner{},
		WaitApplied: func(context.Context) {},
		ClockOffset: func() time.Duration { return 0 },
		Mask:        strings.NewReplacer("13812345678", "138****5678").Replace,
		Tree:        func() (Tree, error) { defer s.locked()(); return s.tree, nil },
		Alerts: func(_ context.Context, group string) (Hop, identity.Site, error) {
			return Hop{
				At:          time.Now().Add(-time.Minute),
				Source:      "198.51.100.88",
				Target:      "10.0.0.8",
				Description: "网页后门",
				Count:       s.alerts.Load(),
				Group:       group,
			}, county, nil
		},
		NoticeRecipients: func(string) ([]Addressee, error) { defer s.locked()(); return s.people, nil },
		Groups: func(_ context.Context, q GroupQuery) ([]Hop, error) {
			defer s.locked()()
			return slices.DeleteFunc(slices.Clone(s.groups), func(h Hop) bool {
				return time.Since(h.At) < q.UnclaimedFor || q.Severities != nil && !oneOf(h.Level, q.Severities...)
			}), nil
		},
		Notify: func(_ context.Context, list []Notice) error {
			defer s.locked()()
			s.notices = append(s.notices, list...)
			return nil
		},
		Sign: func(_ context.Context, who Caller, p Document) (Signature, error) {
			return Signature{sm3Of(fmt.Append(nil, p.Fields)), []byte(who.Name)}, nil
		},
		Verify: func(p Document, s *Signature) error {
			if s.Digest != sm3Of(fmt.Append(nil, p.Fields)) {
				t.Errorf("at %s this is no longer what was signed: %v", code, p.Fields)
			}
			return nil
		},
	})
	var running sync.WaitGroup
	ctx := t.Context()
	for i, a := range above {
		a.mu.Lock()
		if a.tree.Sites = append(a.tree.Sites, code); i == 0 {
			a.tree.Neighbours, s.tree.Neighbours = append(a.tree.Neighbours, code), []identity.Site{a.Log.Site}
			s.line = cascadetest.NewLink(func(ctx context.Context, c net.Conn) error {
				return a.Log.Serve(ctx, c, identity.Peer{Site: code})
			})
			running.Go(func() { _ = s.Log.Uplink(ctx, a.Log.Site, s.dial) })
		}
		a.mu.Unlock()
	}
	running.Go(func() { _ = s.Run(ctx) })
	t.Cleanup(func() {
		if s.line != nil {
			s.line.Close()
		}
		running.Wait()
		_ = s.Vault.Close()
	})
	return s
}

// dial is slow to fail, so that days without a line are cheap.
func (s *site) dial(ctx context.Context) (net.Conn, error) {
	conn, err := s.line.Open(ctx)
	if err != nil {
		select {
		case <-ctx.Done():
		case <-time.After(10 * time.Minute):
		}
	}
	return conn, err
}

func (s *site) mend() {
	s.line.Mend()
	pass(11 * time.Minute)
}

// inTree runs a test with a city and its county.
func inTree(t *testing.T, test func(t *testing.T, above, home *site)) {
	synctest.Test(t, func(t *testing.T) {
		above := newSite(t, city, defaultPlans())
		test(t, above, newSite(t, county, defaultPlans(), above))
	})
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func entry(what string, said ...string) Entry {
	in := Entry{What: what, Attrs: map[string]string{}}
	for pair := range slices.Chunk(said, 2) {
		in.Attrs[pair[0]] = pair[1]
	}
	return in
}

func (e Entry) by(role string) Entry     { e.By = role; return e }
func (e Entry) saying(text string) Entry { e.Text = text; return e }
func (e Entry) stated(name string) Entry { e.DecidedBy = name; return e }

func (s *site) open(in OpenRequest) string {
	defer pass(time.Second)
	return must(s.Open(s.t.Context(), officer, in)).Number
}

// incident opens one and grades it III.
func (s *site) incident() string {
	number := s.open(OpenRequest{Kind: KindIncident, Groups: []string{"g"}, Class: "后门植入事件"})
	s.enter(officer, number, entry("核实", "系统损失", "较大"))
	return number
}

func (s *site) view(number string) View { return must(s.View(s.t.Context(), officer, number)) }

func (s *site) list(who Caller, f Filter) (numbers []string) {
	for _, r := range must(s.List(s.t.Context(), who, f)).Rows {
		numbers = append(numbers, r.Number)
	}
	return numbers
}

func (s *site) enter(who Caller, number string, entries ...Entry) {
	s.t.Helper()
	for _, in := range entries {
		if _, err := s.Enter(s.t.Context(), who, number, in); err != nil {
			s.t.Fatalf("%s at %s: %v", in.What, s.Log.Site, err)
		}
		pass(time.Second)
	}
}

func (s *site) refuses(who Caller, number string, in Entry, why string) {
	s.t.Helper()
	if _, err := s.Enter(s.t.Context(), who, number, in); err == nil || !strings.Contains(err.Error(), why) {
		s.t.Errorf("%s at %s: %v, want %q", in.What, s.Log.Site, err, why)
	}
}

func find[T any](list []T, fits func(T) bool) (found T) {
	if i := slices.IndexFunc(list, fits); i >= 0 {
		return list[i]
	}
	return found
}

func (v View) clock(id string) Clock {
	return find(v.Clocks, func(k Clock) bool { return strings.HasPrefix(k.ID, id) })
}

func (v View) form(name string) Form {
	return find(v.Forms, func(f Form) bool { return f.Name.EN == name })
}

func (v View) line(what string) Line {
	return find(v.Timeline, func(l Line) bool { return l.What.EN == what })
}

// finish fills the gaps of a form and has it approved.
func (s *site) finish(number, form string) {
	s.t.Helper()
	gaps := map[string]string{}
	for _, name := range s.view(number).form(form).Missing {
		gaps[name] = "无"
	}
	for i := range must(s.Edit(s.t.Context(), officer, number, form, Edit{Fields: gaps})).form(form).Approvals {
		s.enter(analyst, number, s.view(number).form(form).Approvals[i].Offer.Entry)
	}
}

// approve takes every step of the last chain as it is offered.
func (s *site) approve(number string) {
	s.t.Helper()
	chains := s.view(number).Chains
	for i := range chains[len(chains)-1].Steps {
		if step := s.view(number).Chains[len(chains)-1].Steps[i]; step.At.IsZero() {
			s.enter(officer, number, step.Offer.Entry)
		}
	}
}

// told returns the notices with some text in their key.
func (s *site) told(key string) []Notice {
	defer s.locked()()
	return slices.DeleteFunc(slices.Clone(s.notices), func(n Notice) bool { return !strings.Contains(n.Key, key) })
}

// is compares values as they print.
func is(t testing.TB, want string, got ...any) {
	t.Helper()
	if text := strings.TrimSpace(fmt.Sprintln(got...)); text != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
}
