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

// serverSession is the parent's side of one upload session, in which a child site sends records. The parent stores them
// by proposing commands to its ledger, the site's replicated state.
//
// A stream holds the records of one class (such as alerts) that one site, the origin, wrote in one epoch. The wire and
// journal types call a stream a Lane. An epoch is an unbroken period of the origin's history, numbered by the second in
// which it began.
//
// The records of a stream form a hash chain. A head is the chain's hash after a record. A chain point (Place on the
// wire) is a sequence number together with its head.
//
// A branch (Strand on the wire) is an unbroken range of a stream. The ends of a stream are the first and last chain
// points of each branch that a site holds. They tell the child which records are still missing.
//
// An offer is a batch of records that is proposed to the ledger. A gap stands in for records that were discarded.
type serverSession struct {
	*Server
	conn             *wire.Conn
	peer             identity.Peer
	budget           *budget // the child's limits on proposals and uncommitted bytes, shared by all its sessions
	class            wire.Class
	version          uint32
	queue            chan incoming
	uncommittedBytes atomic.Int64 // acquired from the child's budget, and not yet released
}

// incoming is a queued frame: a hello, a request about chain points (ask), a signed head or a batch. For a batch,
// either offer or refusal is set. Frames are answered in order of arrival.
type incoming struct {
	hello       *wire.UploadHello
	ask         *wire.UploadAsk
	head        *journal.Signed
	offer       *journal.Offer // validated and encrypted
	refusal     *wire.Refusal  // set if the batch will not be proposed
	batchNumber uint64         // batch number, counted from 1; 0 if the frame is not a batch
	bytes       int64          // acquired from the child's budget of uncommitted bytes
}

// mayUpload reports whether the child may upload the records of site, which it may if they are routed through it.
func (ss *serverSession) mayUpload(site identity.Site) bool {
	return ss.cfg.Tree.Carries(ss.peer.Site, site)
}

// mayInspect reports whether the child may ask which records of site are held here. A child that used to relay the
// site's records may still ask, so that it can finish reconciling them, but it cannot add records.
func (ss *serverSession) mayInspect(site identity.Site) bool {
	return ss.cfg.Tree.EverCarried(ss.peer.Site, site)
}

// readLoop reads and queues frames until the connection ends.
func (ss *serverSession) readLoop(ctx context.Context) error {
	var frame wire.UploadUp
	if err := ss.conn.ReadWithin(wire.HelloTimeout, &frame); err != nil {
		return err
	}
	hello := frame.GetHello()
	if hello == nil {
		return wire.Refuse(wire.CodeMalformed, "hello: the first frame is another")
	}
	var err error
	ss.version, err = wire.CheckVersion(hello.GetVersion())
	if err != nil {
		return err
	}
	ss.class = hello.GetClass()
	// Each iteration queues the current frame, starting with the hello above, and then reads the next one.
	var lastBatchNumber uint64 // batches must be numbered consecutively from 1
	for {
		var in incoming
		switch body := frame.GetBody().(type) {
		case *wire.UploadUp_Hello:
			in.hello = body.Hello
			if in.hello.GetClass() != ss.class {
				return wire.Refuse(wire.CodeMalformed, "hello.class: %d, this session is for %d", in.hello.GetClass(),
					ss.class)
			}
		case *wire.UploadUp_Ask:
			in.ask = body.Ask
		case *wire.UploadUp_Head:
			in.head, err = journal.DecodeSigned(body.Head.GetSigned())
			if err != nil {
				return wire.Refuse(wire.CodeMalformed, "head: %w", err)
			}
		case *wire.UploadUp_Batch:
			lastBatchNumber++
			if body.Batch.GetNumber() != lastBatchNumber {
				return wire.Refuse(wire.CodeMalformed, "batch.number: %d, want %d", body.Batch.GetNumber(),
					lastBatchNumber)
			}
			in = ss.prepareBatch(body.Batch)
			if err := ss.budget.uncommitted.Acquire(ctx, in.bytes); err != nil {
				return err
			}
			ss.uncommittedBytes.Add(in.bytes)
		}
		select {
		case ss.queue <- in:
		case <-ctx.Done():
			return ctx.Err()
		}
		frame = wire.UploadUp{}
		if err := ss.conn.Read(&frame); err != nil {
			return err
		}
	}
}

// prepareBatch validates and encrypts a batch. An invalid batch is refused in order of arrival and does not affect the
// session's other streams.
func (ss *serverSession) prepareBatch(b *wire.Batch) incoming {
	ss.stats.batches.Add(1)
	// The 256 extra bytes allow for the batch's fields other than its records.
	in := incoming{batchNumber: b.GetNumber(), bytes: int64(len(b.GetPacked()) + 256)}
	stream := streamFromWire(b, ss.class)
	refuse := func(code wire.Code, format string, args ...any) incoming {
		in.refusal = &wire.Refusal{Number: in.batchNumber, Code: code, Reason: wire.Clip(fmt.Sprintf(format, args...))}
		return in
	}
	if !ss.mayUpload(stream.Origin) {
		return refuse(wire.CodeOutOfScope, "%s is not below %s", stream.Origin, ss.peer.Site)
	}
	// Waits returns a reason if there is no space for more of the child's records. A gap carries no records, so it is
	// accepted anyway.
	if reason := ss.cfg.Waits(ss.peer.Site, ss.class); reason != "" && b.GetGap() == nil {
		ss.stats.waits.Add(1)
		return refuse(wire.CodeBusy, "%s", reason)
	}
	// before is the stream's head before the batch's first record. The batch's Ingest, which is copied to the offer, is
	// the time at which the origin's ledger accepted it.
	before := hashFromWire(b.GetBefore())
	// A batch that opens a new branch carries the hash of the ends that the child expects this site to have.
	expectedEndsHash := hashFromWire(b.GetSeen())
	if g := b.GetGap(); g != nil {
		gap := journal.Gap{
			After:  hashFromWire(g.GetAfter()),
			By:     identity.Site(g.GetBy()),
			Reason: g.GetReason(),
			At:     g.GetAt(),
		}
		if !ss.mayUpload(gap.By) || g.GetRecords() > journal.GapRecordsMax {
			return refuse(wire.CodeMalformed, "a gap of %d records by %s", g.GetRecords(), gap.By)
		}
		in.offer = journal.NewGapOffer(stream, b.GetFirstSeq(), before, b.GetIngest(), int(g.GetRecords()), gap,
			expectedEndsHash)
		return in
	}
	// Receive validates every record of the packed batch, and Seal encrypts the batch for storage.
	received, err := ss.cfg.Codec.Receive(b.GetPacked())
	if err != nil {
		return refuse(wire.CodeMalformed, "%v", err)
	}
	in.offer = journal.NewOffer(stream, b.GetFirstSeq(), before, b.GetIngest(), received,
		received.Seal(ss.cfg.Sealer, ss.class), expectedEndsHash)
	return in
}

// commitLoop answers the queued frames in order. Batches that queued up during the previous proposal are committed
// together. It never waits for more to arrive.
func (ss *serverSession) commitLoop(ctx context.Context) error {
	var next *incoming // already dequeued, for the next iteration
	for {
		var in incoming
		if next != nil {
			in, next = *next, nil
		} else {
			var more bool
			in, more = <-ss.queue
			if !more {
				return nil
			}
		}
		var err error
		switch {
		case in.hello != nil:
			err = ss.handleHello(ctx, in.hello)
		case in.ask != nil:
			err = ss.handleAsk(ctx, in.ask)
		case in.head != nil:
			err = ss.handleHead(ctx, in.head)
		default:
			var group []incoming
			group, next = ss.gatherBatches(in)
			err = ss.commitBatches(ctx, group)
		}
		if err != nil {
			return err
		}
	}
}

// gatherBatches groups first with the batches that are already queued. next is a dequeued frame that does not belong to
// the group, or nil.
func (ss *serverSession) gatherBatches(first incoming) (group []incoming, next *incoming) {
	group = []incoming{first}
	size := first.bytes
	for len(group) < journal.AcceptOffersMax {
		select {
		case in, more := <-ss.queue:
			if !more {
				return group, nil
			}
			isBatch := in.batchNumber != 0
			if !isBatch || size+in.bytes > proposalBytesMax {
				return group, &in
			}
			group = append(group, in)
			size = size + in.bytes
		default:
			return group, nil
		}
	}
	return group, nil
}

// commitBatches commits a group of batches and replies with the ends of their streams.
func (ss *serverSession) commitBatches(ctx context.Context, group []incoming) error {
	offers := []*journal.Offer{}
	numbers := []uint64{}
	answer := &wire.UploadEnds{Version: ss.version}
	bytes := int64(0)
	for _, in := range group {
		answer.Handled = in.batchNumber // the last batch that the reply covers, whether accepted or refused
		bytes += in.bytes
		if in.refusal != nil {
			if in.refusal.GetCode() != wire.CodeBusy {
				// sessionEnder also keeps the counts of malformed and refused requests.
				ss.sessionEnder.CountMalformed()
			}
			answer.Refused = append(answer.Refused, in.refusal)
			continue
		}
		offers = append(offers, in.offer)
		numbers = append(numbers, in.batchNumber)
	}
	defer func() {
		ss.uncommittedBytes.Add(-bytes)
		ss.budget.uncommitted.Release(bytes)
	}()
	if len(offers) > 0 {
		accepted, err := ss.proposeOffers(ctx, offers)
		if err != nil {
			return err
		}
		for i, outcome := range accepted.Outcomes {
			// OfferTaken means that the offer was committed, and OfferSkipped that it changed nothing. OfferHalted
			// means that its stream is halted (see haltIfDiverged). The only other outcome is that no recorded epoch
			// matches the start of the stream.
			switch outcome {
			case journal.OfferTaken:
				ss.stats.records.Add(uint64(offers[i].Records))
			case journal.OfferSkipped:
				ss.stats.passed.Add(1)
			case journal.OfferHalted:
				ss.sessionEnder.CountRefused()
				answer.Refused = append(answer.Refused, &wire.Refusal{
					Number: numbers[i],
					Code:   wire.CodeConflict,
					Reason: ss.haltedMessage(offers[i].Lane),
				})
			default:
				ss.sessionEnder.CountRefused()
				answer.Refused = append(answer.Refused, &wire.Refusal{
					Number: numbers[i],
					Code:   wire.CodeConflict,
					Reason: "no life on record here begins its lane so",
				})
			}
		}
		for _, l := range accepted.Lanes {
			answer.Lanes = append(answer.Lanes, &wire.LaneEnds{
				Origin:  string(l.Origin),
				Epoch:   l.Epoch,
				Strands: branchesToWire(l.Ends),
				Code:    wire.CodeOK,
			})
		}
	}
	return ss.conn.Write(&wire.UploadDown{Body: &wire.UploadDown_Ends{Ends: answer}})
}

func (ss *serverSession) proposeOffers(ctx context.Context, offers []*journal.Offer) (*journal.Accepted, error) {
	// Delay the proposal while archiving falls behind, so that the ledger stays small.
	ss.backlog.Wait(ctx, ss.class)
	value, err := ss.proposeThrottled(ctx, ledger.Command{
		Kind: journal.KindAccept,
		Body: journal.AcceptBody(ss.peer.Site, ss.class, offers),
	})
	if err != nil {
		return nil, ss.unavailableError(ctx, fmt.Sprintf("%d batches", len(offers)), err)
	}
	return journal.DecodeAccepted(value, ss.class, len(offers))
}

// proposeThrottled proposes a command once the child has a free proposal slot. Every proposal that a child causes goes
// through it.
func (ss *serverSession) proposeThrottled(ctx context.Context, c ledger.Command) ([]byte, error) {
	if err := ss.budget.proposals.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer ss.budget.proposals.Release(1)
	return ss.cfg.Ledger.Propose(ctx, c)
}

// unavailableError logs a failed proposal and returns an error that is safe to send to the child.
func (ss *serverSession) unavailableError(ctx context.Context, what string, err error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	ss.cfg.Logger.Warn("upload: not committed, the child will send again", "child", ss.peer.Site, "what", what,
		"err", err)
	return wire.Refuse(wire.CodeUnavailable, "cannot commit now")
}

// handleAsk replies with the requested chain points that are held here, and with the stream's ends from the same
// snapshot.
func (ss *serverSession) handleAsk(ctx context.Context, ask *wire.UploadAsk) error {
	stream := streamFromWire(ask, ss.class)
	if !ss.mayInspect(stream.Origin) {
		return wire.Refuse(wire.CodeOutOfScope, "ask: %s is not below %s", stream.Origin, ss.peer.Site)
	}
	points := make([]chainPoint, 0, len(ask.GetPlaces()))
	for _, p := range ask.GetPlaces() {
		points = append(points, chainPoint{seq: p.GetSeq(), head: hashFromWire(p.GetHead())})
	}
	held, ends, archived, err := readChainPoints(ss.cfg.Ledger, stream, points)
	if err != nil {
		return err
	}
	code := wire.CodeOK
	for i, p := range points {
		// A point that is not in the ledger may be in the archive (Away).
		if archived && !held[i] && ss.cfg.Away != nil {
			held[i], err = ss.cfg.Away.Holds(ctx, stream, p.seq, p.head)
			if err != nil {
				if ctx.Err() != nil {
					return ctx.Err()
				}
				ss.cfg.Logger.Error(
					"upload: a head cannot be looked up in the archive; this stream waits, others continue",
					"child", ss.peer.Site, "lane", stream.String(), "err", err)
				code = wire.CodeUnavailable
				break
			}
		}
	}
	return ss.conn.Write(&wire.UploadDown{Body: &wire.UploadDown_Held{Held: &wire.UploadHeld{
		Held: held,
		Ends: &wire.LaneEnds{
			Origin:  string(stream.Origin),
			Epoch:   stream.Epoch,
			Strands: branchesToWire(ends),
			Code:    code,
		},
	}}})
}

// handleHead stores a head signed by the origin, if it matches the chain held here, and replies with a receipt.
func (ss *serverSession) handleHead(ctx context.Context, head *journal.Signed) error {
	if head.Kind != journal.StatementHead || head.Class != ss.class || !ss.mayInspect(head.Origin) {
		return wire.Refuse(wire.CodeMalformed, "head: a statement of kind %d about lane %s", head.Kind, head.Lane)
	}
	// The child is only a former parent of the origin, so ignore the head.
	if !ss.mayUpload(head.Origin) {
		return nil
	}
	if err := head.Verify(ss.cfg.Trust); err != nil {
		return wire.Refuse(wire.CodeSignature, "head of lane %s: %w", head.Lane, err)
	}
	held, archived, err := ss.waitForHead(ctx, head)
	if err != nil {
		return err
	}
	// No receipt is sent for a head that is not held. Unless the head may be in the archive, check for a conflict.
	if !held {
		if !archived {
			return ss.haltIfDiverged(ctx, head)
		}
		return nil
	}
	receipt, err := journal.Statement{
		Kind: journal.StatementReceipt,
		By:   ss.cfg.Site,
		Lane: head.Lane,
		Seq:  head.Seq,
		Head: head.Head,
		At:   time.Now().UnixNano(),
	}.Sign(ss.cfg.Signer)
	if err != nil {
		return err
	}
	if _, err := ss.proposeThrottled(ctx, ledger.Command{
		Kind: journal.KindAttest,
		Body: journal.AttestBody(head),
	}); err != nil {
		return ss.unavailableError(ctx, "a signed head", err)
	}
	return ss.conn.Write(&wire.UploadDown{
		Body: &wire.UploadDown_Receipt{Receipt: &wire.Statement{Signed: receipt.Encode()}},
	})
}

// waitForHead waits until this node's replica has reached a signed head. It reports whether the head is held in the
// ledger, and whether it may be in the archive instead. The wait is needed because a follower acknowledges a batch
// before it applies it. The child sends each head only once per session, so a replica that does not catch up ends the
// session.
func (ss *serverSession) waitForHead(ctx context.Context, head *journal.Signed) (held, archived bool, err error) {
	timeout := time.After(wire.ReceiptTimeout / 2)
	point := chainPoint{seq: head.Seq, head: head.Head}
	for {
		changed := ss.cfg.Ledger.Watch()
		found, ends, archived, err := readChainPoints(ss.cfg.Ledger, head.Lane, []chainPoint{point})
		if err != nil {
			return false, false, err
		}
		if found[0] || archived || ends.Last() >= head.Seq {
			return found[0], archived, nil
		}
		select {
		case <-changed:
		case <-timeout:
			return false, false, wire.Refuse(wire.CodeUnavailable, "this node does not have lane %s up to %d yet",
				head.Lane, head.Seq)
		case <-ctx.Done():
			return false, false, ctx.Err()
		}
	}
}

// haltedMessage returns the instructions for operators about a disputed stream.
func (ss *serverSession) haltedMessage(stream journal.Stream) string {
	return wire.Clip(fmt.Sprintf("%s is halted: %s signed another head of its records than the one %s got through %s, so somebody has changed records on the way. "+
		"Compare exports of these sites; then, at %s: fengsui ledger resume %s --reason TEXT", stream, stream.Origin,
		ss.cfg.Site,
		ss.peer.Site, ss.cfg.Site, stream))
}

// haltIfDiverged halts a stream if the chain held here cannot be the one that its origin signed. A halted stream
// accepts no records until an operator resumes it.
func (ss *serverSession) haltIfDiverged(ctx context.Context, head *journal.Signed) error {
	differs, state, err := readHeadConflict(ss.cfg.Ledger, head)
	// Disputed is nonzero if the stream is already halted.
	if err != nil || !differs || state.Disputed > 0 {
		return err
	}
	if _, err := ss.proposeThrottled(ctx, ledger.Command{
		Kind: journal.KindHalt,
		Body: journal.HaltBody(head),
	}); err != nil {
		return ss.unavailableError(ctx, "that a lane is halted", err)
	}
	ss.stats.disputed.Add(1)
	ss.cfg.Logger.Error("upload: a stream is halted and no more of its records are accepted", "child", ss.peer.Site,
		"seq", head.Seq,
		"why", ss.haltedMessage(head.Lane))
	return nil
}

// handleHello replies with the ends of the streams that the child announces, read from this node's replica. A lagging
// replica does no harm: the child then resends batches that are already stored, and they are skipped.
func (ss *serverSession) handleHello(ctx context.Context, hello *wire.UploadHello) error {
	answer := &wire.UploadEnds{Version: ss.version}
	// waitReason is nonempty if there is no space for more of the child's records.
	waitReason := ss.cfg.Waits(ss.peer.Site, ss.class)
	for _, announced := range hello.GetLanes() {
		stream := streamFromWire(announced, ss.class)
		out := &wire.LaneEnds{Origin: announced.GetOrigin(), Epoch: announced.GetEpoch(), Code: wire.CodeOutOfScope}
		answer.Lanes = append(answer.Lanes, out)
		if !ss.mayInspect(stream.Origin) {
			continue
		}
		if waitReason != "" {
			ss.stats.waits.Add(1)
			out.Code, out.Reason = wire.CodeBusy, wire.Clip(waitReason)
			continue
		}
		info, err := readStream(ss.cfg.Ledger, stream)
		if err != nil {
			return err
		}
		if info.Halted() {
			out.Code, out.Reason = wire.CodeConflict, ss.haltedMessage(stream)
			continue
		}
		// Lives lists the epochs that write to this stream. Normally there is one. But a stream is identified by the
		// epoch's number, and two distinct epochs of an origin can have the same number.
		for _, epoch := range announced.GetLives() {
			var grant *journal.Signed
			grant, err = ss.ensureEpoch(ctx, info, epoch)
			if err != nil {
				break
			}
			if grant != nil {
				out.Grants = append(out.Grants, &wire.Statement{Signed: grant.Encode()})
			}
		}
		out.Code = wire.CodeOK
		if err != nil {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			ss.sessionEnder.CountRefused()
			ss.cfg.Logger.Warn("upload: an epoch of a site was rejected", "child", ss.peer.Site,
				"lane", stream.String(), "err", err)
			out.Code, out.Reason = wire.CodeOf(err), wire.StatusOf(err).GetText()
			continue
		}
		out.Strands = branchesToWire(info.Ends)
	}
	return ss.conn.Write(&wire.UploadDown{Body: &wire.UploadDown_Ends{Ends: answer}})
}

// ensureEpoch makes sure that an announced epoch of a stream is recorded in the ledger. It returns the grant to send to
// the child, or nil if the child needs none.
//
// An epoch needs a grant, a signed statement in which its origin's parent recognizes it. This site grants the epochs of
// a direct child. The epoch of a site further down must come with its grant.
//
// Fields named Life hold an epoch ID, a hash that distinguishes two epochs with the same number. A grant stores this ID
// in its Head field.
func (ss *serverSession) ensureEpoch(
	ctx context.Context, info streamInfo, announced *wire.Life,
) (*journal.Signed, error) {
	epochID := hashFromWire(announced.GetLife())
	for _, recorded := range info.epochs {
		if recorded.Life == epochID {
			if info.Origin == ss.peer.Site && announced.GetGrant() == nil {
				return recorded.Grant, nil // the child has not received its grant yet
			}
			return nil, nil
		}
	}
	if !ss.mayUpload(info.Origin) {
		return nil, wire.Refuse(wire.CodeOutOfScope, "%s has moved away from %s", info.Origin, ss.peer.Site)
	}
	var grant *journal.Signed
	var err error
	if info.Origin == ss.peer.Site {
		about := journal.Stream{Origin: info.Origin, Epoch: info.Epoch}
		grant, err = journal.Statement{
			Kind: journal.StatementGrant,
			By:   ss.cfg.Site,
			Lane: about,
			Head: epochID,
			At:   time.Now().UnixNano(),
		}.Sign(ss.cfg.Signer)
	} else {
		grant, err = ss.verifyRelayedGrant(info, epochID, announced.GetGrant())
	}
	if err != nil {
		return nil, err
	}
	// checkGrant checks whether the ledger would accept the grant now, and returns the kind of command with which to
	// record it.
	kind, err := checkGrant(ss.cfg.Ledger, grant, info.Origin == ss.peer.Site)
	if err != nil { // avoid a commit that would be refused anyway
		return nil, wire.Refuse(wire.CodeBusy, "%w", err)
	}
	_, err = ss.proposeThrottled(ctx, ledger.Command{Kind: kind, Body: journal.AttestBody(grant)})
	var refusal *ledger.Refusal
	// For a direct child, the kind of command depends on whether a limit on the number of children has been reached.
	// Other children may have reached that limit since the check, so that the ledger refuses the command. In that case
	// check again, and retry once if checkGrant now selects another kind.
	if errors.As(err, &refusal) && info.Origin == ss.peer.Site {
		retryKind, checkErr := checkGrant(ss.cfg.Ledger, grant, true /* isDirectChild */)
		if checkErr == nil && retryKind != kind {
			_, err = ss.proposeThrottled(ctx, ledger.Command{Kind: retryKind, Body: journal.AttestBody(grant)})
		}
	}
	if errors.As(err, &refusal) {
		return nil, wire.Refuse(wire.CodeBusy, "%s", refusal.Text)
	}
	if err != nil {
		return nil, ss.unavailableError(ctx, "a grant", err)
	}
	if info.Origin != ss.peer.Site {
		return nil, nil // the child supplied the grant itself
	}
	return grant, nil
}

// verifyRelayedGrant decodes the grant that a child presents for an epoch of a site below it. The grant must name that
// epoch, and its signer must be allowed to relay the origin's records, now or in the past.
func (ss *serverSession) verifyRelayedGrant(
	info streamInfo, epochID journal.Hash, statement *wire.Statement,
) (*journal.Signed, error) {
	if statement == nil {
		return nil, wire.Refuse(wire.CodeConflict, "no grant comes with it")
	}
	grant, err := journal.DecodeSigned(statement.GetSigned())
	if err != nil {
		return nil, err
	}
	if err := grant.Verify(ss.cfg.Trust); err != nil {
		return nil, wire.Refuse(wire.CodeSignature, "its grant: %w", err)
	}
	namesEpoch := grant.Origin == info.Origin && grant.Epoch == info.Epoch && grant.Head == epochID
	if grant.Kind != journal.StatementGrant || !namesEpoch {
		return nil, wire.Refuse(wire.CodeMalformed, "the grant is for another life")
	}
	if !ss.cfg.Tree.EverCarried(grant.By, info.Origin) {
		return nil, wire.Refuse(wire.CodeSignature, "its grant: %s has nothing to say about %s", grant.By, info.Origin)
	}
	return grant, nil
}
