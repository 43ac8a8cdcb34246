package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/agent"
	"fengsui/capture/normalize"
	"fengsui/federation/link"
	"fengsui/node/api"
	"fengsui/node/collect"
	"fengsui/node/config"
	"fengsui/node/exchange"
	"fengsui/node/intake"
	"fengsui/node/monitor"
	"fengsui/node/policy"
)

const (
	positionsDir = "positions"
	sendersShown = 100 // of an input, in its status
)

// inputZone is the zone of an input, nil when it says none.
func inputZone(s string) (*time.Location, error) {
	if s == "" {
		return nil, nil
	}
	return config.ParseZone(s)
}

// openLogs joins inputs with mapping packs, the event journal and the ledger.
func (n *Node) openLogs() error {
	cfg := collect.Config{
		Journal: n.events, Packs: n.packs.packs, Dir: filepath.Join(n.cfg.Data, positionsDir),
		Kept: time.Duration(n.cfg.History.Days) * 24 * time.Hour, Silent: n.senderSilent, Judge: n.judgeLogs, Logger: n.log.With("part", "logs"),
	}
	cfg.TLS = func() (*tls.Config, error) { return n.proofs.TLS() } // it needs the ledger, which has no leader yet
	cfg.Address = func(e *event.Event) {
		n.known.zones.Tag(e)
		n.known.places.Tag(e)
		n.known.tag(e)
		n.detect.rules.mark(e)
	}
	n.mesh.link.Handle(link.KindAgent, func(ctx context.Context, s *link.Stream) {
		if err := n.agents.serve(ctx, s); err != nil && ctx.Err() == nil {
			n.log.Info("an agent was not served to its end", "error", err)
		}
	})
	n.logs = collect.New(cfg)
	return nil
}

// checkInput finds what the configuration alone cannot tell of an input.
func (n *Node) checkInput(in config.Input) error {
	if in.Pack != "" && !n.packs.packs.Has(in.Pack) {
		return fmt.Errorf("there is no mapping pack %q; `fengsui normalize packs` lists them", in.Pack)
	}
	_, err := inputZone(in.Zone)
	return err
}

func (n *Node) addInput(ctx context.Context, in config.Input) error {
	if a, ok := in.Run.(*agent.Config); ok && a.Streams == nil {
		a.Streams = n.agents.run
	}
	zone, _ := inputZone(in.Zone) // checkInput has seen it
	return n.logs.Add(ctx, collect.Input{Name: in.Name, Kind: in.Type, Unit: in.Unit, Pack: in.Pack, Zone: zone, Run: in.Run})
}

// agentInput is the input that takes what hosts send, nil while there is none.
func (n *Node) agentInput() (found *agent.Config) {
	for _, in := range n.logs.Inputs() {
		if a, ok := in.Run.(*agent.Config); ok {
			found = a
		}
	}
	return found
}

// judgeLogs makes what looks at collected events: the same rules and the same way out as for traffic.
func (n *Node) judgeLogs() collect.Judge { return n.sensor.NewJudge() }

// senderSilent raises an alert: a device that has stopped logging is broken, or somebody has silenced it.
func (n *Node) senderSilent(s collect.Silence) {
	now, from, since := time.Now(), s.From, s.Since
	who := from.Name
	if s.Others > 0 {
		who = fmt.Sprintf("%s and %d others", who, s.Others)
	}
	a := &alert.Alert{
		ID: n.intake.NewID(), Time: now, Detector: alert.Collection, Msg: fmt.Sprintf("no logs from %s (%s) since %s", who, from.Input, since.In(logs.China()).Format(time.DateTime)),
		Class: "Log source silent", Severity: 2, Action: "allowed", Src: netip.AddrPortFrom(from.Addr, 0), Count: 1, First: since, Last: now,
	}
	class, r, err := exchange.AlertRecord(a, n.site, n.cfg.Node, now)
	if err != nil || !n.intake.Offer(intake.Record{Class: class, Record: r}) {
		n.log.Error("the silence of a sender could not be reported", "input", from.Input, "error", err)
	}
}

func (n *Node) inputsStatus() []api.InputStatus {
	out := []api.InputStatus{}
	for _, in := range n.logs.Status() {
		s := api.InputStatus{Name: in.Name, Type: in.Kind, State: in.State, Listens: in.At, Count: len(in.Senders), Senders: []api.SenderStatus{}}
		if in.Fault != nil {
			s.Error = in.Fault.Error()
		}
		for _, from := range in.Silent {
			s.Silent = append(s.Silent, api.SenderStatus{Name: from.Name, Lines: from.Lines, Shed: from.Shed, Unread: from.Unread, Last: from.Last})
		}
		for _, from := range in.Senders {
			s.Lines, s.Bytes, s.Shed, s.Cut, s.Unread = s.Lines+from.Lines, s.Bytes+from.Bytes, s.Shed+from.Shed, s.Cut+from.Cut, s.Unread+from.Unread
			one := api.SenderStatus{Name: from.Name, Lines: from.Lines, Shed: from.Shed, Unread: from.Unread, Last: from.Last}
			for _, f := range from.Faults {
				s.Malformed += f.Count
				one.Malformed = append(one.Malformed, api.Malformed{Kind: f.Kind, Count: f.Count, Sample: f.Sample, At: f.At})
			}
			if len(s.Senders) < sendersShown {
				s.Senders = append(s.Senders, one)
			}
		}
		out = append(out, s)
	}
	return out
}

// countInputs publishes what every input has taken and given up.
func (n *Node) countInputs() {
	for _, c := range []struct {
		name, help string
		read       func(api.InputStatus) uint64
	}{
		{"fengsui_log_lines_total", "Logs taken by an input.", func(s api.InputStatus) uint64 { return s.Lines }},
		{"fengsui_log_bytes_total", "Their size.", func(s api.InputStatus) uint64 { return s.Bytes }},
		{"fengsui_log_shed_total", "Logs of an input that found no room.", func(s api.InputStatus) uint64 { return s.Shed }},
		{"fengsui_log_malformed_total", "What came to an input and was no log.", func(s api.InputStatus) uint64 { return s.Malformed }},
		{"fengsui_log_unread_total", "Logs of an input that no mapping pack knew.", func(s api.InputStatus) uint64 { return s.Unread }},
	} {
		n.addFamily(monitor.Family{Name: c.name, Help: c.help, Kind: monitor.Counter, Labels: []string{"input"}, Read: func(emit func(float64, ...string)) {
			for _, s := range n.inputsStatus() {
				emit(float64(c.read(s)), s.Name)
			}
		}})
	}
}

// agents brings streams of agents from the secure port to the input that takes them.
type agents struct {
	mu      sync.Mutex
	handle  agent.Handler // nil while no input takes agents
	ctx     context.Context
	serving sync.WaitGroup
}

var errNoAgents = errors.New("this node has no input of type agent")

// run is the input's time to take streams.
func (a *agents) run(ctx context.Context, handle agent.Handler) error {
	a.mu.Lock()
	a.handle, a.ctx = handle, ctx
	a.mu.Unlock()
	<-ctx.Done()
	a.mu.Lock()
	a.handle = nil
	a.mu.Unlock()
	a.serving.Wait()
	return nil
}

// serve hands one stream on.
func (a *agents) serve(ctx context.Context, s *link.Stream) error {
	a.mu.Lock()
	handle, input := a.handle, a.ctx
	if handle != nil {
		a.serving.Add(1)
	}
	a.mu.Unlock()
	if handle == nil {
		return errNoAgents
	}
	defer a.serving.Done()
	defer context.AfterFunc(input, func() { _ = s.Close() })()
	return handle(ctx, s, s.Vouch)
}

// packBook keeps the mapping packs in use: those that come with the program, then those of the directory in the configuration, then the site's
// documents. Of several packs with one name the last counts.
type packBook struct {
	packs *normalize.Packs
	own   []normalize.Source // of the directory
}

// openPacks compiles the packs of this node alone. A pack that is wrong keeps the node from starting: its logs would be read by none.
func (n *Node) openPacks() error {
	b := &packBook{}
	if n.cfg.Packs != "" {
		more, err := normalize.Directory(n.cfg.Packs)
		if err != nil {
			return err
		}
		b.own = more
	}
	set, err := normalize.CompileOverBuiltin(b.own)
	if err != nil {
		return fmt.Errorf("packs: %w", err)
	}
	b.packs = normalize.NewPacks(set)
	n.packs = b
	return nil
}

// Build compiles each document beside the node's own packs, to name the one that is wrong, and then all together.
func (b *packBook) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	refused := map[policy.Key]string{}
	sources := b.own
	for _, d := range docs {
		s := normalize.Source{File: d.Name, Text: d.Body}
		if _, err := normalize.CompileOverBuiltin(append(b.own[:len(b.own):len(b.own)], s)); err != nil {
			refused[d.Key] = err.Error()
		}
		sources = append(sources[:len(sources):len(sources)], s)
	}
	if len(refused) > 0 {
		return nil, refused
	}
	set, err := normalize.CompileOverBuiltin(sources)
	return func(context.Context) (int, error) {
		if err != nil {
			return 0, err
		}
		b.packs.Use(set) // readers take it up with their next line
		return len(set.Names()), nil
	}, nil
}
