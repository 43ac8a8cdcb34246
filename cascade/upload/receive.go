package upload

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
)

// receive handles the parent's replies until the connection ends, and then cancels the session.
//
// A session uploads the streams of one class of records, such as alerts, to the parent site. The records of a stream
// have consecutive sequence numbers, and form a hash chain. A head is the chain's hash at one record.
//
// A site may hold only parts of a stream. Each unbroken range that it holds is a branch. The list of its branches is
// called its ends. The wire format and package journal call a stream a Lane, and a branch a Strand or Link.
//
// Locally, the records of all streams are interleaved in the journal. A position is the number of a record in the
// journal, starting at 1. stream.firstSkipped is the lowest position of a stream that must be retried, or 0 if there is
// none.
func (s *session) receive() {
	defer s.cancel()
	for {
		var down wire.UploadDown
		err := s.conn.Read(&down)
		if err == nil {
			err = s.handleReply(&down)
		}
		if err != nil {
			s.mu.Lock()
			s.receiveErr = err
			s.mu.Unlock()
			return
		}
		task.Signal(s.wake)
	}
}

func (s *session) handleReply(down *wire.UploadDown) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replyWaitStart = time.Now()
	switch body := down.GetBody().(type) {
	case *wire.UploadDown_Ends:
		// Handled is the number of the last batch that the reply covers. It is 0 in the reply to a hello, which covers
		// no batch.
		if body.Ends.GetHandled() == 0 {
			return s.handleHelloReply(body.Ends)
		}
		return s.handleBatchAck(body.Ends)
	case *wire.UploadDown_Held:
		return s.handleHeld(body.Held)
	case *wire.UploadDown_Receipt:
		return s.handleReceipt(body.Receipt)
	case *wire.UploadDown_End:
		return fmt.Errorf("the parent ended the session: %w", body.End.Err())
	}
	return nil
}

// handleHelloReply handles the parent's reply to a hello, the message in which this site announces streams. The reply
// lists the parent's ends for each of those streams.
func (s *session) handleHelloReply(m *wire.UploadEnds) error {
	if len(s.pendingHellos) == 0 || len(m.GetLanes()) != len(s.pendingHellos[0]) {
		return wire.Refuse(wire.CodeMalformed, "ends: %d lanes, not as asked", len(m.GetLanes()))
	}
	// The session's first reply also carries the parent's protocol version, and gives the first round-trip time.
	if !s.versionChecked {
		if _, err := wire.CheckVersion(m.GetVersion()); err != nil {
			return err
		}
		s.versionChecked = true
		s.pacer.baseRTT = time.Since(s.pacer.helloSentAt)
		s.stats.sessions.Add(1)
	}
	for i, stream := range s.pendingHellos[0] {
		reply := m.GetLanes()[i]
		if streamFromWire(reply, s.class) != stream.Lane {
			return wire.Refuse(wire.CodeMalformed, "ends.lanes[%d]: %s/%d, asked for %s", i, reply.GetOrigin(),
				reply.GetEpoch(), stream.Lane)
		}
		// suspendStream pauses the stream until the next retry, which resumes at the given position.
		if reply.GetCode() != wire.CodeOK {
			s.suspendStream(stream, stream.firstSkipped, "the parent takes nothing of it",
				(&wire.Status{Code: reply.GetCode(), Text: cmp.Or(reply.GetReason(), "asked for its ends")}).Err())
			continue
		}
		// A grant is the parent's signed statement that it recognizes the stream.
		for _, g := range reply.GetGrants() {
			if err := s.handleGrant(stream, g); err != nil {
				return err
			}
		}
		if err := s.reconcileStream(stream, endsFromWire(reply.GetStrands())); err != nil {
			return err
		}
	}
	s.pendingHellos = slices.Delete(s.pendingHellos, 0, 1)
	return nil
}

// reconcileStream compares the parent's ends of a stream with the deliveries that this site has recorded.
func (s *session) reconcileStream(stream *streamState, parentEnds journal.Ends) error {
	info, err := readStream(s.cfg.Ledger, stream.Lane)
	if err != nil {
		return err
	}
	if delivered, isUnsaved := s.unsavedDeliveries[stream.Lane]; isUnsaved {
		info.Above = delivered
		delete(s.unsavedDeliveries, stream.Lane)
	}
	// info.Above lists the ranges that this site has recorded as held by the parent. If the parent's ends do not span
	// all of them, the parent has lost records. stream.delivered is the session's copy of that list, which grows with
	// each acknowledged batch.
	stream.delivered = info.Above
	regressed := slices.ContainsFunc(info.Above, func(link journal.Link) bool { return !parentEnds.Spans(link) })
	if regressed {
		s.cfg.Logger.Warn("upload: the parent has fewer records than before: it was restored or replaced; the missing records will be uploaded again",
			"lane", stream.Lane.String())
	}
	// Forget the recorded deliveries if the parent has lost records. Do the same if the local branches overlap, because
	// sequence numbers then do not show which branch was delivered.
	if regressed || info.Ends.HasOverlap() {
		stream.delivered = nil
		// skip marks a position for a retry. Marking the first position makes the session examine the whole journal
		// again.
		stream.skip(1)
	}
	if err := s.resyncStream(stream, parentEnds); err != nil {
		return err
	}
	if stream.phase == phaseReady && !info.Ends.HasOverlap() && !parentEnds.HasOverlap() {
		stream.markSharedBranches(info.Ends)
	}
	return nil
}

// markSharedBranches counts as delivered the parent's branches that lie within this site's. Examining the journal
// again would not find the records that have expired here.
func (s *streamState) markSharedBranches(ownEnds journal.Ends) {
	for _, branch := range s.parentEnds {
		if s.sharedHeads[branch.After] && ownEnds.Spans(branch) {
			s.delivered = s.delivered.With(branch)
		}
	}
}

// resyncStream adopts the parent's ends as the basis for further batches, and resumes the stream from its first skipped
// position. For each of the parent's branches, it first looks up whether the branch's last head is also in this site's
// copy of the chain.
func (s *session) resyncStream(stream *streamState, parentEnds journal.Ends) error {
	isOwnHead, err := s.matchOwnHeads(stream.Lane, parentEnds)
	if err != nil {
		s.suspendStream(stream, stream.firstSkipped, "what the parent holds of it cannot be looked up here", err)
		return nil
	}
	// reset makes the stream ready for sending, and stores the heads that both sites hold in stream.sharedHeads.
	stream.reset(parentEnds, isOwnHead)
	// Clear the recorded reason for which the parent refused the stream, if any.
	s.rejections.set(stream.Lane, "")
	// The stream is this site's own, but the parent holds records of it that this site does not have. Another copy of
	// this site may have written them, which would be a fork.
	if stream.Origin == s.cfg.Origin && slices.Contains(isOwnHead, false) {
		s.suspectedForks = append(s.suspectedForks, stream)
	}
	if retryFrom := stream.firstSkipped; retryFrom > 0 {
		stream.firstSkipped = 0
		s.rewind(retryFrom)
	}
	return nil
}

// rewind makes the session examine all journal entries from position onwards again.
//
// Normally backlogCursor reads the whole journal, and its end is 0. A nonzero end splits the journal: backlogCursor
// reads the positions before that end, and newestCursor reads the rest. The split lets the newest records go ahead of a
// large backlog.
func (s *session) rewind(position uint64) {
	if s.backlogCursor.backlogEnd == 0 || position < s.backlogCursor.backlogEnd {
		s.backlogCursor.rewind(position)
	}
	if s.backlogCursor.backlogEnd > 0 {
		s.newestCursor.rewind(max(position, s.backlogCursor.backlogEnd))
	}
}

// handleBatchAck handles the reply to batches, which lists the parent's ends after it committed them.
func (s *session) handleBatchAck(m *wire.UploadEnds) error {
	parentEnds := map[journal.Stream]journal.Ends{}
	for _, reply := range m.GetLanes() {
		parentEnds[streamFromWire(reply, s.class)] = endsFromWire(reply.GetStrands())
	}
	for _, r := range m.GetRefused() {
		for i := range s.inFlight {
			if batch := &s.inFlight[i]; batch.number == r.GetNumber() {
				s.suspendStream(batch.stream, batch.position, "the parent refused a batch",
					(&wire.Status{Code: r.GetCode(), Text: r.GetReason()}).Err())
			}
		}
	}
	affected := []*streamState{}
	deliveredRecords := uint64(0)
	for len(s.inFlight) > 0 && s.inFlight[0].number <= m.GetHandled() {
		batch := s.inFlight[0]
		s.inFlight = s.inFlight[1:]
		// source is the mechanism that sent the batch, such as one of the two cursors. Each source has its own share of
		// the bytes that may be in flight.
		s.inFlightBytes[batch.source] -= batch.bytes
		s.pacer.onAck(&batch, s.lastBatchNumber)
		stream := batch.stream
		stream.inFlight--
		if !slices.Contains(affected, stream) {
			affected = append(affected, stream)
		}
		reportedEnds, hasReportedEnds := parentEnds[stream.Lane]
		// The batch was delivered if one of the parent's branches contains it, and that branch's last head (After) is
		// also in this site's chain. Otherwise the batch's position is marked for a retry. batch.link is the range of
		// the chain that the batch covers.
		containsBatch := func(branch journal.Link) bool {
			return branch.First <= batch.link.First && batch.link.Last <= branch.Last &&
				stream.sharedHeads[branch.After]
		}
		if hasReportedEnds && slices.ContainsFunc(reportedEnds, containsBatch) {
			stream.delivered = stream.delivered.With(batch.link)
			deliveredRecords += batch.link.Records()
			continue
		}
		stream.skip(batch.position)
		if stream.phase == phaseReady {
			// Send no more of this stream until its batches in flight are answered and it is resynchronized below.
			stream.phase = phaseResync
			s.stats.rewinds.Add(1)
		}
	}
	if deliveredRecords > 0 {
		s.parentCommitted = true
		s.stats.delivered.Add(deliveredRecords)
	}
	for _, stream := range affected {
		// Resynchronize a stream if the parent's ends are not as expected, but only once none of its batches is in
		// flight. A suspended stream (phaseRefused) is resynchronized later instead. So is a stream that is waiting for
		// the reply that handleHeld processes (phaseAsking).
		reportedEnds, hasReportedEnds := parentEnds[stream.Lane]
		resyncsLater := stream.phase == phaseRefused || stream.phase == phaseAsking
		unexpectedEnds := stream.phase == phaseResync || !slices.Equal(reportedEnds, stream.parentEnds)
		if hasReportedEnds && stream.inFlight == 0 && !resyncsLater && unexpectedEnds {
			if err := s.resyncStream(stream, reportedEnds); err != nil {
				return err
			}
		}
		// Queue the progress for saving. The parent holds everything before ackedPosition. deliveredRecords is the
		// total for all streams, so it is passed only with the first.
		s.acks.add(stream.Lane, stream.delivered, s.ackedPosition(), deliveredRecords)
		deliveredRecords = 0
	}
	return nil
}

// handleHeld handles the parent's reply to a request that asked which chain points the parent holds. A chain point is a
// sequence number with its head. s.pendingChainQueries lists the streams with such a request outstanding, and
// stream.asked lists the chain points of the request.
//
// This site sends such a request when the branches of the two sites do not show whether the parent holds a batch.
func (s *session) handleHeld(h *wire.UploadHeld) error {
	// The reply must match the oldest pending request: the same stream, and one result for each chain point.
	if len(s.pendingChainQueries) == 0 || streamFromWire(h.GetEnds(), s.class) != s.pendingChainQueries[0].Lane ||
		len(h.GetHeld()) != len(s.pendingChainQueries[0].asked) {
		return wire.Refuse(wire.CodeMalformed, "held: %d places, not as asked", len(h.GetHeld()))
	}
	stream := s.pendingChainQueries[0]
	s.pendingChainQueries = s.pendingChainQueries[1:]
	if code := h.GetEnds().GetCode(); code != wire.CodeOK {
		s.suspendStream(stream, stream.firstSkipped, "the parent cannot tell now what it holds of it",
			(&wire.Status{Code: code, Text: "asked for places"}).Err())
		return nil
	}
	asked := stream.asked
	previouslyHeld := stream.heldByParent
	endsUnchanged := slices.Equal(stream.parentEnds, endsFromWire(h.GetEnds().GetStrands()))
	if err := s.resyncStream(stream, endsFromWire(h.GetEnds().GetStrands())); err != nil {
		return err
	}
	stream.asked = nil
	stream.heldByParent = map[journal.Hash]bool{}
	// Earlier replies remain valid only if the parent's ends have not changed.
	if endsUnchanged {
		for head, held := range previouslyHeld {
			stream.heldByParent[head] = held
		}
	}
	for i, p := range asked {
		stream.heldByParent[p.head] = h.GetHeld()[i]
	}
	return nil
}
