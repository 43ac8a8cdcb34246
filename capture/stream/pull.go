package stream

// The bytes of each direction have two independent readers. The protocol parser reads them with Ready and Consume, and
// pattern matching reads them with Raw. The methods below serve both.
//
// The bytes are held in the window (win) of their sender. A window has a contiguous part from base to end(), followed
// by any out-of-order segments. It keeps a separate read offset for each of the two readers.
//
// A suspect span is a range of bytes that the receiving host may not have accepted. A later segment may replace such
// bytes, but only until a reader has seen them. After that they are frozen.
//
// There are two kinds of offset. The sender's offsets (acked, next, fin) count all TCP bytes. The window's offsets
// leave out TCP urgent bytes, which the application does not see. streamOffset converts the first kind to the second.

// Ready returns the bytes of a direction that the parser has not consumed and may see: acknowledged ones, or all of
// them once the session has ended. They stay valid until the session's next call.
func (s *Session) Ready(dir Direction) []byte {
	sender := &s.side[dir]
	to := s.visibleEnd(sender)
	if sender.win.parserStopped || to <= sender.win.parserOffset {
		return nil
	}
	return sender.win.slice(sender.win.parserOffset, to)
}

// visibleEnd returns the window offset up to which the readers may see bytes. That is the end of the acknowledged
// contiguous bytes, or of all contiguous bytes after Flush.
func (s *Session) visibleEnd(sender *side) int64 {
	to := sender.win.end()
	if !s.flushed {
		to = min(sender.streamOffset(sender.acked), to)
	}
	// A TCP urgent byte is not part of the application's stream. Removing it shifts the offsets, so compute the end
	// again.
	if sender.hasUrgent && sender.streamOffset(sender.urgentOffset) < to {
		sender.removeUrgentByte(to)
		return s.visibleEnd(sender)
	}
	return max(to, sender.win.base)
}

// Position is the stream offset of the first byte Ready returns.
func (s *Session) Position(dir Direction) uint64 { return uint64(max(0, s.side[dir].win.parserOffset)) }

// Consume marks the first n bytes of Ready as consumed by the parser.
func (a *Assembler) Consume(s *Session, dir Direction, n int) {
	sender := &s.side[dir]
	sender.win.parserOffset += int64(n)
	sender.win.frozenBelow = max(sender.win.frozenBelow, s.visibleEnd(sender))
	sender.win.dropFrozenSuspectSpans()
	sender.win.trim(&a.cfg, &a.pool)
}

// Hole returns the number of bytes missing after the data that Ready returned, once it is certain that they will not
// arrive: either they are acknowledged and their sender has sent later bytes, or the session has ended and later bytes
// are stored. An acknowledgement alone is not enough, because with a separate tap for each direction it is often
// captured before the data.
func (s *Session) Hole(dir Direction) int64 {
	sender := &s.side[dir]
	holeStart := sender.win.end()
	// sender.next is the offset after the highest byte sent, and sender.fin is negative until a FIN is seen.
	holeEnd := min(sender.acked, sender.next)
	if sender.fin >= 0 {
		holeEnd = min(holeEnd, sender.fin)
	}
	holeEnd = sender.streamOffset(holeEnd)
	if len(sender.win.outOfOrderSegments) > 0 {
		nextSegment := sender.win.outOfOrderSegments[0].off
		if s.flushed {
			holeEnd = nextSegment
		} else {
			holeEnd = min(holeEnd, nextSegment)
		}
	}
	if sender.win.parserStopped && sender.win.rawStopped {
		return 0
	}
	// Bytes beyond the reassembly depth limit are not wanted, so they do not count as missing.
	if sender.depthReached {
		holeEnd = min(holeEnd, sender.depthAt)
	}
	return max(0, holeEnd-holeStart)
}

// Skip skips a hole of n bytes and discards the unconsumed bytes before it. The caller must call Raw first, or pattern
// matching never sees those bytes.
func (a *Assembler) Skip(s *Session, dir Direction, n int64) {
	sender := &s.side[dir]
	sender.lostBytes += n
	a.stats.Gaps++
	a.stats.GapBytes += uint64(n)
	sender.win.skip(n, &a.cfg, &a.pool)
	// Unlike the window's offsets, sender.next includes the urgent bytes that were removed.
	sender.next = max(sender.next, sender.win.end()+int64(len(sender.urgent)))
}

// Pending returns the number of new bytes that Raw would deliver.
func (s *Session) Pending(dir Direction) int {
	sender := &s.side[dir]
	if sender.win.rawStopped {
		return 0
	}
	return int(max(0, s.visibleEnd(sender)-sender.win.rawOffset))
}

// Raw fills c with the bytes not yet delivered, and marks them as delivered. They are preceded by the look-back: a few
// bytes that were delivered before, so that a pattern can match across two chunks. Raw returns false if there is
// nothing new.
func (a *Assembler) Raw(s *Session, dir Direction, c *Chunk) bool {
	sender := &s.side[dir]
	w := &sender.win
	to := s.visibleEnd(sender)
	if w.rawStopped || to <= w.rawOffset {
		return false
	}
	// The look-back reaches neither before the stored bytes nor into the previous message.
	from := max(w.base, w.messageEnd, w.rawOffset-int64(a.cfg.LookBack))
	// w.gap means that bytes were lost just before w.base. The chunk follows that gap if its new bytes start there.
	followsGap := w.gap && from == w.rawOffset && w.rawOffset == w.base
	*c = Chunk{
		Data:   w.slice(from, to),
		New:    int(to - w.rawOffset),
		Offset: uint64(from),
		Start:  from == 0 && !s.Midstream,
		Gap:    followsGap,
		End:    s.Finished(dir) && to == w.end() && len(w.outOfOrderSegments) == 0,
	}
	sender.rawDelivered = true
	w.frozenBelow = max(w.frozenBelow, to)
	// Suricata presents the data after a gap twice. Do the same, so that alert counts match: the first time, return
	// without advancing rawOffset.
	if c.Gap && !w.gapDeliveredOnce {
		w.gapDeliveredOnce = true
		return true
	}
	if followsGap {
		w.gap = false
	}
	w.gapDeliveredOnce = false
	w.rawOffset = to
	return true
}

// MarkMessageEnd marks a message boundary at the end of the data that Raw has delivered, so the next chunk has no
// look-back into it.
func (s *Session) MarkMessageEnd(dir Direction) {
	s.side[dir].win.messageEnd = s.side[dir].win.rawOffset
}

// Trim releases the bytes that neither Ready nor Raw needs. The slices that they returned stay valid until the next
// call to [Assembler.Packet], which adds a packet to a session.
func (a *Assembler) Trim(s *Session, dir Direction) {
	sender := &s.side[dir]
	sender.win.dropFrozenSuspectSpans()
	sender.win.trim(&a.cfg, &a.pool)
}

// StopApp records that the application protocol's parser no longer needs this direction.
func (a *Assembler) StopApp(s *Session, dir Direction) {
	w := &s.side[dir].win
	w.parserStopped = true
	a.releaseUnneeded(w)
}

// StopRaw records that pattern matching no longer needs this direction.
func (a *Assembler) StopRaw(s *Session, dir Direction) {
	w := &s.side[dir].win
	w.rawStopped = true
	a.releaseUnneeded(w)
}

func (a *Assembler) releaseUnneeded(w *window) {
	if w.parserStopped && w.rawStopped {
		w.release(&a.pool)
		return
	}
	w.trim(&a.cfg, &a.pool)
}

// Wanted reports whether the parser or pattern matching still needs the bytes of a direction.
func (s *Session) Wanted(dir Direction) bool {
	w := &s.side[dir].win
	return !w.parserStopped || !w.rawStopped
}

// Flush marks the session as ended, which makes unacknowledged bytes visible too. It does nothing after an orderly
// close, because bytes that are still unacknowledged then never reached the receiver.
func (s *Session) Flush() {
	if s.State != StateClosed || s.Reset {
		s.flushed = true
	}
}

// RawDelivered reports whether Raw has delivered any byte of the session.
func (s *Session) RawDelivered() bool { return s.side[0].rawDelivered || s.side[1].rawDelivered }
