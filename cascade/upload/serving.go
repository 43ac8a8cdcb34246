package upload

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// serving is one session.
type serving struct {
	*Server
	conn    *wire.Conn
	peer    identity.Peer
	budget  *budget
	class   wire.Class
	version uint32
	queue   chan incoming
	unread  atomic.Int64 // taken from the budget and not given back
}

// incoming is a frame in its turn: everything is answered in the order in which it came.
type incoming struct {
	hello   *wire.UploadHello
	ask     *wire.UploadAsk
	head    *journal.Signed
	offer   *journal.Offer // checked and sealed
	refusal *wire.Refusal  // of a batch that is not proposed
	number  uint64         // of the batch
	bytes   int64          // taken from the child's unread budget
}

// carries tells whether the child may bring what is a site's.
func (v *serving) carries(site identity.Site) bool { return v.cfg.Tree.Carries(v.peer.Site, site) }

// carried tells whether the child may ask what is held of a site. A former parent may, to close its books; it adds nothing.
func (v *serving) carried(site identity.Site) bool { return v.cfg.Tree.Carried(v.peer.Site, site) }

// read takes frames in until the stream ends.
func (v *serving) read(ctx context.Context) error {
	var up wire.UploadUp
	if err := v.conn.ReadWithin(wire.HelloTimeout, &up); err != nil {
		return err
	}
	hello := up.GetHello()
	if hello == nil {
		return wire.Refuse(wire.CodeMalformed, "hello: the first frame is another")
	}
	var err error
	if v.version, err = wire.CheckVersion(hello.GetVersion()); err != nil {
		return err
	}
	v.class = hello.GetClass()
	for number := uint64(0); ; {
		var in incoming
		switch body := up.GetBody().(type) {
		case *wire.UploadUp_Hello:
			if in.hello = body.Hello; in.hello.GetClass() != v.class {
				return wire.Refuse(wire.CodeMalformed, "hello.class: %d, this session is for %d", in.hello.GetClass(), v.class)
			}
		case *wire.UploadUp_Ask:
			in.ask = body.Ask
		case *wire.UploadUp_Head:
			if in.head, err = journal.DecodeSigned(body.Head.GetSigned()); err != nil {
				return wire.Refuse(wire.CodeMalformed, "head: %w", err)
			}
		case *wire.UploadUp_Batch:
			if number++; body.Batch.GetNumber() != number {
				return wire.Refuse(wire.CodeMalformed, "batch.number: %d, want %d", body.Batch.GetNumber(), number)
			}
			in = v.batch(body.Batch)
			if err := v.budget.unread.Acquire(ctx, in.bytes); err != nil {
				return err
			}
			v.unread.Add(in.bytes)
		}
		select {
		case v.queue <- in:
		case <-ctx.Done():
			return ctx.Err()
		}
		up = wire.UploadUp{}
		if err := v.conn.Read(&up); err != nil {
			return err
		}
	}
}

// batch checks and seals a batch. What is wrong with it is said in its turn; other lanes of the session have nothing to do with that.
func (v *serving) batch(b *wire.Batch) incoming {
	v.stats.batches.Add(1)
	in := incoming{number: b.GetNumber(), bytes: int64(len(b.GetPacked()) + 256)}
	lane := laneOf(b, v.class)
	refuse := func(code wire.Code, format string, args ...any) incoming {
		in.refusal = &wire.Refusal{Number: in.number, Code: code, Reason: wire.Clip(fmt.Sprintf(format, args...))}
		return in
	}
	if !v.carries(lane.Origin) {
		return refuse(wire.CodeOutOfScope, "%s is not below %s", lane.Origin, v.peer.Site)
	}
	if why := v.cfg.Waits(v.peer.Site, v.class); why != "" && b.GetGap() == nil {
		v.stats.waits.Add(1)
		return refuse(wire.CodeBusy, "%s", why)
	}
	before, seen := hashOf(b.GetBefore()), hashOf(b.GetSeen())
	if g := b.GetGap(); g != nil {
		gap := journal.Gap{After: hashOf(g.GetAfter()), By: identity.Site(g.GetBy()), Reason: g.GetReason(), At: g.GetAt()}
		if !v.carries(gap.By) || g.GetRecords() > journal.GapRecordsMax {
			return refuse(wire.CodeMalformed, "a gap of %d records by %s", g.GetRecords(), gap.By)
		}
		in.offer = journal.NewGapOffer(lane, b.GetFirstSeq(), before, b.GetIngest(), int(g.GetRecords()), gap, seen)
		return in
	}
	received, err := v.cfg.Codec.Receive(b.GetPacked())
	if err != nil {
		return refuse(wire.CodeMalformed, "%v", err)
	}
	in.offer = journal.NewOffer(lane, b.GetFirstSeq(), before, b.GetIngest(), received, received.Seal(v.cfg.Sealer, v.class), seen)
	return in
}

// commit answers what has been read, in order. Batches that queued up while the proposal before was under way go together; nothing waits for more to
// gather.
func (v *serving) commit(ctx context.Context) error {
	var next *incoming // taken from the queue, for the turn after this one
	for {
		var in incoming
		if next != nil {
			in, next = *next, nil
		} else {
			var more bool
			if in, more = <-v.queue; !more {
				return nil
			}
		}
		var err error
		switch {
		case in.hello != nil:
			err = v.hello(ctx, in.hello)
		case in.ask != nil:
			err = v.ask(ctx, in.ask)
		case in.head != nil:
			err = v.head(ctx, in.head)
		default:
			var group []incoming
			group, next = v.gather(in)
			err = v.propose(ctx, group)
		}
		if err != nil {
			return err
		}
	}
}

// gather adds the batches that are already there, and returns what did not belong to them.
func (v *serving) gather(first incoming) (group []incoming, next *incoming) {
	group, size := []incoming{first}, first.bytes
	for len(group) < journal.AcceptOffersMax {
		select {
		case in, more := <-v.queue:
			if !more {
				return group, nil
			}
			if in.number == 0 || size+in.bytes > turnBytes {
				return group, &in
			}
			group, size = append(group, in), size+in.bytes
		default:
			return group, nil
		}
	}
	return group, nil
}

// propose commits a group and answers with the ends of its lanes.
func (v *serving) propose(ctx context.Context, group []incoming) error {
	offers, numbers, answer, bytes := []*journal.Offer{}, []uint64{}, &wire.UploadEnds{Version: v.version}, int64(0)
	for _, in := range group {
		answer.Handled = in.number
		bytes += in.bytes
		if in.refusal != nil {
			if in.refusal.GetCode() != wire.CodeBusy {
				v.ends.Garbled()
			}
			answer.Refused = append(answer.Refused, in.refusal)
			continue
		}
		offers, numbers = append(offers, in.offer), append(numbers, in.number)
	}
	defer func() {
		v.unread.Add(-bytes)
		v.budget.unread.Release(bytes)
	}()
	if len(offers) > 0 {
		accepted, err := v.accept(ctx, offers)
		if err != nil {
			return err
		}
		for i, outcome := range accepted.Outcomes {
			switch outcome {
			case journal.OfferTaken:
				v.stats.records.Add(uint64(offers[i].Records))
			case journal.OfferPassed:
				v.stats.passed.Add(1)
			case journal.OfferHalted:
				v.ends.Refuse()
				answer.Refused = append(answer.Refused, &wire.Refusal{Number: numbers[i], Code: wire.CodeConflict, Reason: v.halted(offers[i].Lane)})
			default:
				v.ends.Refuse()
				answer.Refused = append(answer.Refused, &wire.Refusal{Number: numbers[i], Code: wire.CodeConflict, Reason: "no life on record here begins its lane so"})
			}
		}
		for _, l := range accepted.Lanes {
			answer.Lanes = append(answer.Lanes, &wire.LaneEnds{Origin: string(l.Origin), Epoch: l.Epoch, Strands: strandsOf(l.Ends), Code: wire.CodeOK})
		}
	}
	return v.conn.Write(&wire.UploadDown{Body: &wire.UploadDown_Ends{Ends: answer}})
}

func (v *serving) accept(ctx context.Context, offers []*journal.Offer) (*journal.Accepted, error) {
	v.backlog.Wait(ctx, v.class)
	value, err := v.turn(ctx, ledger.Command{Kind: journal.KindAccept, Body: journal.AcceptBody(v.peer.Site, v.class, offers)})
	if err != nil {
		return nil, v.unavailable(ctx, fmt.Sprintf("%d batches", len(offers)), err)
	}
	return journal.DecodeAccepted(value, v.class, len(offers))
}

// turn commits a command for the child when it has a turn free. Whatever a child makes this site propose goes through here.
func (v *serving) turn(ctx context.Context, c ledger.Command) ([]byte, error) {
	if err := v.budget.turns.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer v.budget.turns.Release(1)
	return v.cfg.Ledger.Propose(ctx, c)
}

// unavailable turns a failed proposal into what the child may know.
func (v *serving) unavailable(ctx context.Context, what string, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	v.cfg.Logger.Warn("upload: not committed, the child will send again", "child", v.peer.Site, "what", what, "err", err)
	return wire.Refuse(wire.CodeUnavailable, "cannot commit now")
}

// ask tells which places of a lane are held. The ends come from the same moment.
func (v *serving) ask(ctx context.Context, m *wire.UploadAsk) error {
	lane := laneOf(m, v.class)
	if !v.carried(lane.Origin) {
		return wire.Refuse(wire.CodeOutOfScope, "ask: %s is not below %s", lane.Origin, v.peer.Site)
	}
	places := make([]place, 0, len(m.GetPlaces()))
	for _, p := range m.GetPlaces() {
		places = append(places, place{p.GetSeq(), hashOf(p.GetHead())})
	}
	held, ends, away, err := readPlaces(v.cfg.Ledger, lane, places)
	if err != nil {
		return err
	}
	code := wire.CodeOK
	for i, p := range places {
		if away && !held[i] && v.cfg.Away != nil {
			if held[i], err = v.cfg.Away.Holds(ctx, lane, p.seq, p.head); err != nil {
				if ctx.Err() != nil {
					return ctx.Err()
				}
				v.cfg.Logger.Error("upload: a head cannot be looked up in the archive; the lane waits, others go on", "child", v.peer.Site, "lane", lane.String(), "err", err)
				code = wire.CodeUnavailable
				break
			}
		}
	}
	return v.conn.Write(&wire.UploadDown{Body: &wire.UploadDown_Held{Held: &wire.UploadHeld{
		Held: held, Ends: &wire.LaneEnds{Origin: string(lane.Origin), Epoch: lane.Epoch, Strands: strandsOf(ends), Code: code},
	}}})
}

// head keeps a head that the origin signed, if it is the one held here, and answers with a receipt.
func (v *serving) head(ctx context.Context, s *journal.Signed) error {
	if s.Kind != journal.Headed || s.Class != v.class || !v.carried(s.Origin) {
		return wire.Refuse(wire.CodeMalformed, "head: a statement of kind %d about lane %s", s.Kind, s.Lane)
	}
	if !v.carries(s.Origin) {
		return nil
	}
	if err := s.Verify(v.cfg.Trust); err != nil {
		return wire.Refuse(wire.CodeSignature, "head of lane %s: %w", s.Lane, err)
	}
	held, away, err := v.reach(ctx, s)
	if err != nil {
		return err
	}
	if !held {
		if !away {
			return v.dispute(ctx, s)
		}
		return nil
	}
	receipt, err := journal.Statement{Kind: journal.Receipts, By: v.cfg.Site, Lane: s.Lane, Seq: s.Seq, Head: s.Head, At: time.Now().UnixNano()}.Sign(v.cfg.Signer)
	if err != nil {
		return err
	}
	if _, err := v.turn(ctx, ledger.Command{Kind: journal.KindAttest, Body: journal.AttestBody(s)}); err != nil {
		return v.unavailable(ctx, "a signed head", err)
	}
	return v.conn.Write(&wire.UploadDown{Body: &wire.UploadDown_Receipt{Receipt: &wire.Statement{Signed: receipt.Encode()}}})
}

// reach tells whether a signed head is held, once this node's replica has got as far: a follower answers for a batch before it has applied it. The child shows
// a head once a session, so a replica that stays behind ends the session.
func (v *serving) reach(ctx context.Context, s *journal.Signed) (held, away bool, err error) {
	for late := time.After(wire.ReceiptTimeout / 2); ; {
		changed := v.cfg.Ledger.Watch()
		at, ends, away, err := readPlaces(v.cfg.Ledger, s.Lane, []place{{s.Seq, s.Head}})
		if err != nil {
			return false, false, err
		}
		if at[0] || away || ends.Last() >= s.Seq {
			return at[0], away, nil
		}
		select {
		case <-changed:
		case <-late:
			return false, false, wire.Refuse(wire.CodeUnavailable, "this node does not have lane %s up to %d yet", s.Lane, s.Seq)
		case <-ctx.Done():
			return false, false, ctx.Err()
		}
	}
}

// halted tells people what to do about a disputed lane.
func (v *serving) halted(l journal.Lane) string {
	return wire.Clip(fmt.Sprintf("%s is halted: %s signed another head of its records than the one %s got through %s, so somebody has changed records on the way. "+
		"Compare exports of these sites; then, at %s: fengsui ledger resume %s --why TEXT", l, l.Origin, v.cfg.Site, v.peer.Site, v.cfg.Site, l))
}

// dispute halts a lane when its chain here cannot be the one that its origin signed.
func (v *serving) dispute(ctx context.Context, s *journal.Signed) error {
	differs, state, err := readDispute(v.cfg.Ledger, s)
	if err != nil || !differs || state.Disputed > 0 {
		return err
	}
	if _, err := v.turn(ctx, ledger.Command{Kind: journal.KindHalt, Body: journal.HaltBody(s)}); err != nil {
		return v.unavailable(ctx, "that a lane is halted", err)
	}
	v.stats.disputed.Add(1)
	v.cfg.Logger.Error("upload: nothing more is taken of a lane", "child", v.peer.Site, "seq", s.Seq, "why", v.halted(s.Lane))
	return nil
}

// hello answers with the ends of the lanes, from this node's replica: if it lags, the child sends what changes nothing.
func (v *serving) hello(ctx context.Context, m *wire.UploadHello) error {
	answer, why := &wire.UploadEnds{Version: v.version}, v.cfg.Waits(v.peer.Site, v.class)
	for _, l := range m.GetLanes() {
		lane := laneOf(l, v.class)
		out := &wire.LaneEnds{Origin: l.GetOrigin(), Epoch: l.GetEpoch(), Code: wire.CodeOutOfScope}
		answer.Lanes = append(answer.Lanes, out)
		if !v.carried(lane.Origin) {
			continue
		}
		if why != "" {
			v.stats.waits.Add(1)
			out.Code, out.Reason = wire.CodeBusy, wire.Clip(why)
			continue
		}
		k, err := readLane(v.cfg.Ledger, lane)
		if err != nil {
			return err
		}
		if k.Halted() {
			out.Code, out.Reason = wire.CodeConflict, v.halted(lane)
			continue
		}
		for _, life := range l.GetLives() {
			var grant *journal.Signed
			if grant, err = v.life(ctx, k, life); err != nil {
				break
			}
			if grant != nil {
				out.Grants = append(out.Grants, &wire.Statement{Signed: grant.Encode()})
			}
		}
		if out.Code = wire.CodeOK; err != nil {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			v.ends.Refuse()
			v.cfg.Logger.Warn("upload: a life of a site is not let in", "child", v.peer.Site, "lane", lane.String(), "err", err)
			out.Code, out.Reason = wire.CodeOf(err), wire.StatusOf(err).GetText()
			continue
		}
		out.Strands = strandsOf(k.Ends)
	}
	return v.conn.Write(&wire.UploadDown{Body: &wire.UploadDown_Ends{Ends: answer}})
}

// life makes sure that the life a lane belongs to is on record: a child's own is granted here, others bring the grant of their parent.
func (v *serving) life(ctx context.Context, k known, l *wire.Life) (*journal.Signed, error) {
	life := hashOf(l.GetLife())
	for _, have := range k.lives {
		if have.Life == life {
			if k.Origin == v.peer.Site && l.GetGrant() == nil {
				return have.Grant, nil // the child has not heard of it yet
			}
			return nil, nil
		}
	}
	if !v.carries(k.Origin) {
		return nil, wire.Refuse(wire.CodeOutOfScope, "%s has moved away from %s", k.Origin, v.peer.Site)
	}
	var grant *journal.Signed
	var err error
	if k.Origin == v.peer.Site {
		about := journal.Lane{Origin: k.Origin, Epoch: k.Epoch}
		grant, err = journal.Statement{Kind: journal.Granted, By: v.cfg.Site, Lane: about, Head: life, At: time.Now().UnixNano()}.Sign(v.cfg.Signer)
	} else if l.GetGrant() == nil {
		err = wire.Refuse(wire.CodeConflict, "no grant comes with it")
	} else if grant, err = journal.DecodeSigned(l.GetGrant().GetSigned()); err == nil {
		if err = grant.Verify(v.cfg.Trust); err != nil {
			err = wire.Refuse(wire.CodeSignature, "its grant: %w", err)
		} else if grant.Kind != journal.Granted || grant.Origin != k.Origin || grant.Epoch != k.Epoch || grant.Head != life {
			err = wire.Refuse(wire.CodeMalformed, "the grant is for another life")
		} else if !v.cfg.Tree.Carried(grant.By, k.Origin) {
			err = wire.Refuse(wire.CodeSignature, "its grant: %s has nothing to say about %s", grant.By, k.Origin)
		}
	}
	if err != nil {
		return nil, err
	}
	kind, err := admits(v.cfg.Ledger, grant, k.Origin == v.peer.Site)
	if err != nil { // no commit for what is refused anyway
		return nil, wire.Refuse(wire.CodeBusy, "%w", err)
	}
	_, err = v.turn(ctx, ledger.Command{Kind: kind, Body: journal.AttestBody(grant)})
	var refusal *ledger.Refusal
	if errors.As(err, &refusal) && k.Origin == v.peer.Site { // other children may have taken the last places of KindVouch meanwhile
		if next, refused := admits(v.cfg.Ledger, grant, true); refused == nil && next != kind {
			_, err = v.turn(ctx, ledger.Command{Kind: next, Body: journal.AttestBody(grant)})
		}
	}
	if errors.As(err, &refusal) {
		return nil, wire.Refuse(wire.CodeBusy, "%s", refusal.Text)
	}
	if err != nil {
		return nil, v.unavailable(ctx, "a grant", err)
	}
	if k.Origin != v.peer.Site {
		grant = nil
	}
	return grant, nil
}
