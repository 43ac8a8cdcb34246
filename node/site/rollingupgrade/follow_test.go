package rollingupgrade

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/cascade/blob"
	"fengsui/deploy/bundle"
	"fengsui/deploy/upgrade"
	"fengsui/gmcrypto"
	"fengsui/internal/ability"
	"fengsui/node/infra/telemetry"
)

// site is three nodes that run 1.0.0 and are ordered to run 2.0.0.
type site struct {
	order                   StoredOrder
	bundle                  []byte
	signer                  string
	ill, distrusts, cutsOff string // a node each
	cutFor                  time.Duration
	knownOrders             map[string]int64

	mu    sync.Mutex
	nodes []Progress
	turns []string
}

type member struct {
	*site
	i     int
	name  string
	began time.Time
}

func (s *site) StoredOrder() (*StoredOrder, error)  { return &s.order, nil }
func (s *site) OrderIDs() (map[string]int64, error) { return s.knownOrders, nil }
func (*site) Changed() <-chan struct{}              { return nil }

func (s *site) Nodes(context.Context, *StoredOrder) ([]Progress, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.nodes), nil
}

func (m member) ReportStage(_ context.Context, _ *StoredOrder, stage, detail string) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.nodes[m.i].Stage, m.nodes[m.i].Detail = stage, detail
	if stage == Trying || len(m.turns) > 0 && stage != Ready {
		m.turns = append(m.turns, m.name+" "+stage)
	}
	return nil
}

func (m member) Fetch(context.Context, blob.Ref) error {
	if time.Since(m.began) < m.cutFor {
		return errors.New("no line")
	}
	return nil
}

func (m member) Check(_ blob.Ref, use func(*bundle.Bundle) error) error {
	if m.distrusts == m.name {
		return bundle.ErrSigner
	}
	b, err := bundle.Open(bytes.NewReader(m.bundle), int64(len(m.bundle)), []string{m.signer})
	if err != nil {
		return err
	}
	return use(b)
}

// live starts the node again whenever it asks for it, as the supervisor does.
func (m member) live(ctx context.Context, dir upgrade.Dir) error {
	for {
		s, err := dir.State()
		if err != nil {
			return err
		}
		f := Follower{Node: m.name, Version: "1.0.0", Dir: dir, Site: m, Logger: slog.New(slog.DiscardHandler)}
		f.Coverage = func(context.Context) (upgrade.Coverage, error) { return upgrade.Coverage{}, nil }
		f.CheckPeers = func(ability.Level) error {
			if m.cutsOff == m.name {
				return errors.New("440106 is too old")
			}
			return nil
		}
		f.Confirmed = func() {
			if now, err := dir.State(); err != nil || now.Trial != nil {
				panic("confirmed during the trial")
			}
		}
		if r := s.Running(); r != nil {
			f.Version = r.Version
		}
		f.Health = func(context.Context) []telemetry.Finding {
			checks := []telemetry.Finding{
				{Name: "parent", State: telemetry.Degraded}, {Name: "capture", Detail: "eth1 is lost"},
			}
			if f.Version != "1.0.0" && m.ill == m.name && time.Now().Second()%4 == 0 { // never well for long enough
				checks[1].State = telemetry.Failing
			}
			return checks
		}
		if err := f.Run(ctx); !errors.Is(err, upgrade.ErrSwitch) {
			return err
		}
	}
}

func TestASiteIsUpgradedOneNodeAtATime(t *testing.T) {
	key, err := gmcrypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	data, err := bundle.Make(bundle.Content{Version: "2.0.0", Arch: runtime.GOARCH, Program: []byte("program")}, key)
	if err != nil {
		t.Fatal(err)
	}
	const all = "n1 trying, n1 done, n2 trying, n2 done, n3 trying, n3 done"
	for name, c := range map[string]struct {
		arrange     func(*site)
		turns, says string // the latter is n2's last word
	}{
		"all is well":     {func(*site) {}, all, "runs 2.0.0"},
		"the line is cut": {func(s *site) { s.cutFor = 20 * time.Second }, all, "runs 2.0.0"},
		"a peer would be cut off": {
			func(s *site) { s.cutsOff = "n2" },
			"n1 trying, n1 done, n2 trying, n2 failed",
			"back on 1.0.0: 2.0.0 would cut off an older release (440106 is too old)",
		},
		"health fails": {
			func(s *site) { s.ill = "n2" },
			"n1 trying, n1 done, n2 trying, n2 failed",
			"back on 1.0.0: 2.0.0 was not healthy within 20s (capture: eth1 is lost)",
		},
		"a node is down":   {func(s *site) { s.nodes[0].Alive = false }, "", "waits for n1, which is down"},
		"the last refuses": {func(s *site) { s.distrusts = "n3" }, "", "stays as it is, since n3 has failed"},
		"an older version": {func(s *site) { s.order.Version = "0.9.0" }, "", "runs 1.0.0, which is newer"},
		"an older commit":  {func(s *site) { s.order.Version = "e345e9c0" }, "", "runs 1.0.0, which is newer"},
		"an unknown commit": {
			func(s *site) { s.order.Version = "9a456dfa" },
			"",
			incomparableVersionsError("9a456dfa", "1.0.0", "n2").Error(),
		},
		"the order lies": {func(s *site) { s.order.Version = "3.0.0" }, "", "the bundle holds 2.0.0, not 3.0.0"},
		"another processor": {
			func(s *site) { s.order.Bundles = map[string]blob.Ref{"vax": {}} },
			"",
			"no bundle for " + runtime.GOARCH + " was given",
		},
		"called off": {func(s *site) { s.order.Bundles = nil }, "", "runs 1.0.0"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := &site{bundle: data, signer: key.Public().Fingerprint().String()}
				s.order.Order = Order{
					Terms{HealthyFor: 5 * time.Second, Within: 20 * time.Second},
					1,
					"2.0.0",
					map[string]blob.Ref{runtime.GOARCH: {}},
				}
				for i := range 3 {
					s.nodes = append(s.nodes, Progress{Node: fmt.Sprint("n", i+1), Stage: Unknown, Alive: true})
				}
				c.arrange(s)
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				var nodes sync.WaitGroup
				for i, p := range slices.Clone(s.nodes) {
					if p.Alive {
						nodes.Go(func() {
							if err := (member{s, i, p.Node, time.Now()}).live(ctx,
								upgrade.In(t.TempDir())); err != nil {
								t.Error(err)
							}
						})
					}
				}
				nodes.Wait()
				if turns := strings.Join(s.turns, ", "); turns != c.turns || s.nodes[1].Detail != c.says {
					t.Errorf("turns: %s\n%+v", turns, s.nodes)
				}
			})
		})
	}
}

func TestWhatASiteAboveCannotOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now().UnixNano()
		upgraded := upgrade.State{Installed: "1.0.0", Current: &upgrade.Release{Version: "2.0.0"}}
		for name, c := range map[string]struct {
			version string
			own     bool
			state   upgrade.State
			want    string
		}{
			"back to the package":         {"1.0.0", false, upgraded, ""},
			"behind the package":          {"0.9.0", false, upgraded, Failed},
			"behind a package that runs":  {"1.0.0", false, upgrade.State{}, Failed},
			"the site itself may":         {"0.9.0", true, upgraded, ""},
			"after a later order":         {"3.0.0", false, upgrade.State{LastRequestID: now + 1}, Failed},
			"after one that is far ahead": {"3.0.0", false, upgrade.State{LastRequestID: 1<<63 - 1}, ""},
		} {
			o := &StoredOrder{own: c.own}
			o.Order = Order{
				Terms{AllowOlder: true, HealthyFor: time.Second, Within: time.Minute},
				now,
				c.version,
				map[string]blob.Ref{runtime.GOARCH: {}},
			}
			if stage, detail := (&Follower{Version: "2.0.0"}).finalStage(o, c.state); stage != c.want {
				t.Errorf("%s: %q (%s), want %q", name, stage, detail, c.want)
			}
		}
	})
}
