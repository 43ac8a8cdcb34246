package hosts

import (
	"context"
	"errors"
	"io"
	"math"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/storage/docstore"
)

const (
	seatsMax     = 48 // visits at once: fewer than the link keeps guests, so that hosts push out no node that enrols
	downloadsMax = 8
	visitTimeout = time.Minute
	visitsBurst  = 60 // of one host; beyond them it gets one a second
)

// refusal is an error that the host is told.
type refusal string

func (r refusal) Error() string { return string(r) }

const errBusy = refusal("the node is busy")

// Guest is who has opened a stream, as far as the link has proved it.
type Guest struct {
	Key   gmcrypto.Fingerprint
	From  netip.Addr
	Vouch func() // tells the link that it is no stranger
}

// visitor keeps one host from taking more than its share.
type visitor struct {
	turn chan struct{}
	paid time.Time // each visit moves it on by a second

	slowUntil atomic.Int64 // Unix nanoseconds; see slowFor
}

// Serve is one visit.
func (f *Service) Serve(ctx context.Context, conn net.Conn, g Guest) error {
	ctx, cancel := context.WithTimeout(ctx, visitTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	err := f.serve(ctx, conn, g)
	if errors.Is(err, docstore.ErrFull) {
		err = refusal(err.Error())
	}
	why, told := errors.AsType[refusal](err)
	if told || errors.Is(err, protocol.ErrMalformed) {
		f.refused.Add(1)
	}
	if told {
		return errors.Join(err, protocol.Write(conn, protocol.Welcome{Refusal: string(why)}))
	}
	return err
}

func (f *Service) serve(ctx context.Context, conn net.Conn, g Guest) error {
	var hello protocol.Hello
	if err := protocol.Read(conn, protocol.HelloMax, &hello); err != nil {
		return err
	}
	if hello.Invitation != "" {
		if in, err := f.invitations.Get(invitationID(hello.Invitation)); err == nil && !in.spent() {
			g.Vouch()
		}
		if err := f.enrol(ctx, hello, g.Key); err != nil {
			return err
		}
		return protocol.Write(conn, protocol.Welcome{})
	}
	m, err := f.recognise(ctx, hello.Host, g.Key)
	if err != nil {
		return err
	}
	v, ok := f.admit(m.ID)
	if !ok {
		return refusal("this host comes too often")
	}
	return occupy(v.turn, func() error {
		return f.seats.occupy(conn, v, func(conn net.Conn) error {
			g.Vouch()
			if hello.Fetch != "" {
				return occupy(f.downloads, func() error { return f.sendFile(ctx, conn, m, hello) })
			}
			return f.talk(ctx, conn, m, g.From)
		})
	})
}

// occupy does something in one of few places, for which it waits a moment.
func occupy(places chan struct{}, do func() error) error {
	select {
	case places <- struct{}{}:
		defer func() { <-places }()
		return do()
	case <-time.After(time.Second):
		return errBusy
	}
}

func (f *Service) admit(host string) (v *visitor, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	v = f.visitors[host]
	if v == nil {
		v = &visitor{turn: make(chan struct{}, 1)}
		f.visitors[host] = v
	}
	owes := max(time.Until(v.paid), 0)
	if ok = owes < visitsBurst*time.Second; ok {
		v.paid = time.Now().Add(owes + time.Second)
	}
	return v, ok
}

// Pace is the time between two visits of a host. It grows with the root of their number: 2 s for 5 hosts, 8 s for 100, a minute for 5 000.
func Pace(hosts int) time.Duration {
	return max(2*time.Second, time.Duration(math.Sqrt(float64(hosts)/5000)*float64(time.Minute)))
}

func (f *Service) talk(ctx context.Context, conn net.Conn, m *Member, from netip.Addr) error {
	due := f.cfg.Docs.Clock.Age(m.KeySince) > renewAfter
	if err := protocol.Write(conn, protocol.Welcome{Findings: f.statusOf(m).Findings, Renew: due, Events: f.takesEvents()}); err != nil {
		return err
	}
	var r protocol.Report
	if err := protocol.Read(conn, protocol.FrameMax, &r); err != nil {
		return err
	}
	r.Sanitize()
	d, err := f.decisions()
	if err != nil {
		return err
	}
	if m = d.members[m.ID]; m == nil || m.Revoked != "" {
		return errors.New("the host was revoked while it spoke")
	}
	answer := protocol.Answer{Taken: f.cfg.Docs.Clock.Age(m.KeySince) <= lapseAfter, Next: Pace(len(d.members)), Root: f.cfg.Authority.Root().Fingerprint(), Nodes: f.cfg.Nodes()}
	if due && r.NextKey != (gmcrypto.Fingerprint{}) && r.NextKey != m.Key {
		answer.Renewed = f.expectKey(ctx, *m, r.NextKey)
	}
	if !answer.Taken {
		return protocol.Write(conn, answer)
	}
	s, err := f.take(ctx, d, m, &r, from)
	if err != nil {
		return err
	}
	if r.Baseline != protocol.Digest(d.own.Text) {
		answer.Baseline = &d.own.Text
	}
	if o := d.orderFor(m, s); o != nil {
		o.Host, o.Nonce = m.ID, r.Nonce
		if answer.Order, err = o.Sign(f.cfg.Authority.SiteKey(), f.cfg.Authority.SiteChain()); err != nil {
			return err
		}
	}
	f.visits.Add(1)
	if err := protocol.Write(conn, answer); err != nil || !f.takesEvents() || answer.Order != nil {
		return err
	}
	return f.takeEvents(ctx, conn, m.ID)
}

// expectKey notes a host's next key. What fails is tried at the next visit; a host that keeps changing its mind does not keep the ledger busy.
func (f *Service) expectKey(ctx context.Context, m Member, next gmcrypto.Fingerprint) bool {
	if m.NextKey == next || m.NextKey != (gmcrypto.Fingerprint{}) && time.Since(m.Changed) < time.Hour {
		return m.NextKey == next
	}
	m.NextKey = next
	return f.cfg.Docs.Commit(ctx, "host "+m.ID, "name its next key", f.members.Put(&m)) == nil
}

func (f *Service) takeEvents(ctx context.Context, conn net.Conn, host string) error {
	for {
		batches, err := protocol.ReadFrame(conn, protocol.FrameMax)
		if errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) {
			return nil
		}
		if err == nil {
			err = f.cfg.Events(ctx, host, batches)
		}
		if err == nil {
			_, err = conn.Write([]byte{1})
		}
		if err != nil {
			return err
		}
	}
}

// sendFile gives a host the file of the order that it has now, and no other blob.
func (f *Service) sendFile(ctx context.Context, conn net.Conn, m *Member, hello protocol.Hello) error {
	d, err := f.decisions()
	if err != nil {
		return err
	}
	o := d.orderFor(m, f.statusOf(m))
	if o == nil || o.ID != hello.Fetch || o.File.Size == 0 || hello.Offset < 0 {
		return refusal("this host has no such order")
	}
	if err := f.cfg.Blobs.Fetch(ctx, o.File); err != nil {
		return errors.Join(refusal("no node of the site has the file now: if that lasts, announce the update again"), err)
	}
	file, err := f.cfg.Blobs.Open(o.File)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := protocol.Write(conn, protocol.Welcome{}); err != nil {
		return err
	}
	_, err = io.Copy(conn, io.NewSectionReader(file, hello.Offset, max(0, o.File.Size-hello.Offset)))
	return err
}
