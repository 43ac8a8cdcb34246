package decoy

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"fengsui/federation/task"
	"fengsui/node/feature/decoy/child"
	"fengsui/node/feature/decoy/emulator"
)

const (
	visitsMax       = 128 // at once, on one node
	sourceVisitsMax = 16
	visitMost       = 10 * time.Minute
	silenceMost     = 2 * time.Minute
	tryAgain        = 5 * time.Second
)

// Run listens for this node's decoys, and writes reports while it leads, until ctx ends. Any change of the decoys ends the visits under way.
func (f *Service) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		f.untilChanged(ctx)
	}
	return nil
}

func (f *Service) untilChanged(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	all := task.Group{Stop: cancel}
	defer all.Wait()
	defer cancel()
	changed := f.decoys.Watch()
	cards, err := f.decoys.All()
	if err != nil {
		task.Sleep(ctx, tryAgain)
		return
	}
	var here []*card
	for _, c := range cards {
		if !c.Off && c.Node == f.cfg.Node {
			here = append(here, c)
		}
	}
	if len(cards) > 0 {
		all.Go(func() { f.writeReports(ctx) })
	}
	if len(here) > 0 {
		all.Go(func() {
			for err := f.stand(ctx, here); ctx.Err() == nil; err = f.stand(ctx, here) {
				for _, c := range here {
					f.say(c, State{Trouble: err.Error()})
				}
				task.Sleep(ctx, tryAgain)
			}
		})
	}
	select {
	case <-ctx.Done():
	case <-changed:
	}
}

// say tells the site how a decoy stands, when that is news.
func (f *Service) say(c *card, s State) {
	was, _, _ := f.states.Get(f.cfg.Site, c.ID) // in doubt it is news
	if s.For = was.For; s == was && was.For.Equal(c.Changed) {
		return
	}
	s.For = c.Changed
	if err := f.states.Put(c.ID, s); err != nil || s.Trouble != "" {
		f.cfg.Logger.Warn("a decoy is not well", "decoy", c.ID, "trouble", s.Trouble, "error", err)
	}
}

// post is a cell with its listeners and visits.
type post struct {
	*book
	cell *child.Process
	all  task.Group

	mu       sync.Mutex
	visitors []netip.Addr
}

// stand serves decoys for as long as their process lives.
func (f *Service) stand(ctx context.Context, cards []*card) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c, err := child.Start(ctx, f.cfg.Memory)
	if err != nil {
		return err
	}
	p := &post{book: &book{Service: f}, cell: c, all: task.Group{Stop: cancel}}
	for _, decoy := range cards {
		p.all.Go(func() {
			for err := p.listen(ctx, decoy); ctx.Err() == nil; err = p.listen(ctx, decoy) {
				f.say(decoy, State{Trouble: err.Error()})
				task.Sleep(ctx, tryAgain)
			}
		})
	}
	p.all.Go(func() {
		for task.Sleep(ctx, flushEvery) {
			p.flush()
		}
	})
	err = c.Wait()
	cancel()
	p.all.Wait()
	p.flush()
	return fmt.Errorf("the honeypot process has ended (%w), and is started again", err)
}

func (p *post) listen(ctx context.Context, c *card) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	at, _ := netip.ParseAddrPort(c.Listen) // Set has checked it
	listener, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(at))
	if err != nil {
		return fmt.Errorf("%w: choose a free port, on an address that %s has", err, c.Node)
	}
	defer func() { _ = listener.Close() }()
	defer context.AfterFunc(ctx, func() { _ = listener.SetDeadline(time.Now()) })()
	p.say(c, State{Address: listener.Addr().String(), Namespaces: p.cell.Namespaces})
	for {
		conn, err := listener.AcceptTCP()
		if err != nil {
			return err
		}
		switch v := newVisit(c, endOf(conn.RemoteAddr()), endOf(conn.LocalAddr())); {
		case slices.ContainsFunc(c.Ignore, func(text string) bool { return network(text).Contains(v.from.Addr()) }):
			_ = conn.Close()
		case p.admit(v.from.Addr()):
			p.all.Go(func() { p.receive(ctx, conn, c, v) })
		default:
			p.Shed.Add(1)
			p.end(v)
			_ = conn.Close()
		}
	}
}

func endOf(a net.Addr) netip.AddrPort {
	end := a.(*net.TCPAddr).AddrPort()
	return netip.AddrPortFrom(end.Addr().Unmap().WithZone(""), end.Port())
}

func (p *post) admit(from netip.Addr) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	same := 0
	for _, visitor := range p.visitors {
		if visitor == from {
			same++
		}
	}
	if len(p.visitors) == visitsMax || same == sourceVisitsMax {
		return false
	}
	p.visitors = append(p.visitors, from)
	return true
}

func (p *post) leave(from netip.Addr) {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.Index(p.visitors, from)
	p.visitors = slices.Delete(p.visitors, i, i+1)
}

func (p *post) receive(ctx context.Context, conn *net.TCPConn, c *card, v *visit) {
	defer func() { _ = conn.Close() }()
	defer p.leave(v.from.Addr())
	ctx, cancel := context.WithTimeout(ctx, visitMost)
	defer cancel()
	silence := time.AfterFunc(silenceMost, cancel)
	defer silence.Stop()
	p.begin(v)
	defer p.end(v)
	if err := p.cell.Play(ctx, conn, emulator.Role{Service: c.Service, Host: c.Host, Seed: c.Seed}, func(l emulator.Line) {
		silence.Reset(silenceMost)
		p.add(v, l)
	}); err != nil {
		p.Shed.Add(1)
	}
}
