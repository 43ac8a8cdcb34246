package wire

// Check implements Message. The frame must have exactly one valid body.
//
// A child site uploads records to its parent in UploadUp frames. A hello names the streams to upload, a batch carries
// records, and an ask queries which records the parent holds. A head is a signed statement of a stream's hash after a
// given record.
//
// A stream is a hash chain of records, and is represented by the type Lane. It holds the records of one class that one
// origin site wrote in one epoch. An epoch is a numbered generation of that site's journal.
func (u *UploadUp) Check() error {
	switch b := u.GetBody().(type) {
	case *UploadUp_Hello:
		return inField("hello", b.Hello.Check())
	case *UploadUp_Batch:
		return inField("batch", b.Batch.Check())
	case *UploadUp_Ask:
		return inField("ask", b.Ask.Check())
	case *UploadUp_Head:
		return inField("head", b.Head.Check())
	}
	return malformed("body", "missing or unknown")
}

// Check implements Message. UploadDown is a frame from the parent to the child. "ends" lists the ranges of records that
// the parent holds, and "held" answers an ask. "end" is the final status of the session. "receipt" is the parent's
// signed acknowledgement of records.
func (d *UploadDown) Check() error {
	switch b := d.GetBody().(type) {
	case *UploadDown_Ends:
		return inField("ends", b.Ends.Check())
	case *UploadDown_Held:
		return inField("held", b.Held.Check())
	case *UploadDown_End:
		return inField("end", b.End.Check())
	case *UploadDown_Receipt:
		return inField("receipt", b.Receipt.Check())
	}
	return malformed("body", "missing or unknown")
}

// Check implements Checker.
func (h *UploadHello) Check() error {
	return firstError(
		checkClass("class", h.GetClass()),
		checkMax("lanes", len(h.GetLanes()), HelloStreamsMax),
		checkEach("lanes", h.GetLanes()),
	)
}

// Check implements Checker. A Lane names a stream by its origin and epoch number. Different epochs of a site can have
// the same number, so Lives lists the unique IDs of all epochs with this number. Normally there is only one.
func (l *Lane) Check() error {
	return firstError(
		checkSite("origin", l.GetOrigin()),
		checkPositive("epoch", uint64(l.GetEpoch())),
		checkPositive("lives", uint64(len(l.GetLives()))),
		checkMax("lives", len(l.GetLives()), EpochsMax),
		checkEach("lives", l.GetLives()),
	)
}

// Check implements Checker. The type Life identifies one epoch, by the unique ID in its field of the same name. Grant
// is the signed statement by which the origin's parent accepts the epoch. It is absent until the parent has done so.
func (l *Life) Check() error {
	return firstError(checkDigest("life", l.GetLife()), checkOptional("grant", l.GetGrant()))
}

// Check implements Checker. UploadEnds is the parent's answer to a hello or to batches. It says which records the
// parent holds, and which batches it refused.
func (e *UploadEnds) Check() error {
	return firstError(
		checkPositive("version", uint64(e.GetVersion())),
		checkMax("lanes", len(e.GetLanes()), HelloStreamsMax),
		checkEach("lanes", e.GetLanes()),
		checkMax("refused", len(e.GetRefused()), WindowBatches),
		checkEach("refused", e.GetRefused()),
	)
}

// Check implements Checker. LaneEnds lists the ranges (Strands) of one stream that the parent holds. Its code is OK, or
// else says why the parent accepts nothing from this stream.
func (e *LaneEnds) Check() error {
	if e.GetCode() <= 0 {
		return malformed("code", "missing")
	}
	return firstError(
		checkSite("origin", e.GetOrigin()),
		checkPositive("epoch", uint64(e.GetEpoch())),
		checkMax("strands", len(e.GetStrands()), BranchesMax),
		checkEach("strands", e.GetStrands()),
		checkMax("grants", len(e.GetGrants()), EpochsMax),
		checkEach("grants", e.GetGrants()),
		checkText("reason", e.GetReason(), TextBytesMax),
	)
}

// Check implements Checker. A Strand is an unbroken range of a stream's hash chain. "before" and "after" are the
// chain's hashes before its first record and after its last.
func (s *Strand) Check() error {
	if s.GetLast() < s.GetFirst() {
		return malformed("last", "%d is before %d", s.GetLast(), s.GetFirst())
	}
	return firstError(checkPositive("first", s.GetFirst()), checkDigest("before", s.GetBefore()),
		checkDigest("after", s.GetAfter()))
}

// Check implements Checker. A Refusal says why the parent refused the batch with the given number.
func (r *Refusal) Check() error {
	if r.GetCode() <= 0 {
		return malformed("code", "missing")
	}
	return firstError(checkPositive("number", r.GetNumber()), checkText("reason", r.GetReason(), TextBytesMax))
}

// Check implements Checker. UploadAsk asks whether the parent holds the given positions (Places) of one stream.
func (a *UploadAsk) Check() error {
	return firstError(
		checkSite("origin", a.GetOrigin()),
		checkPositive("epoch", uint64(a.GetEpoch())),
		checkPositive("places", uint64(len(a.GetPlaces()))),
		checkMax("places", len(a.GetPlaces()), AskPlacesMax),
		checkEach("places", a.GetPlaces()),
	)
}

// Check implements Checker. A Place is a sequence number with the hash of the chain up to that record.
func (p *Place) Check() error {
	return firstError(checkPositive("seq", p.GetSeq()), checkDigest("head", p.GetHead()))
}

// Check implements Checker. UploadHeld answers an UploadAsk, with one boolean for each position.
func (h *UploadHeld) Check() error {
	return firstError(checkMax("held", len(h.GetHeld()), AskPlacesMax), inField("ends", h.GetEnds().Check()))
}

// Check implements Checker. A Statement is a site's signed assertion about a stream. Only its size is checked here;
// cascade/journal decodes the content.
func (s *Statement) Check() error {
	return firstError(checkPositive("signed", uint64(len(s.GetSigned()))),
		checkMax("signed: bytes", len(s.GetSigned()), StatementBytesMax))
}

// Check implements Checker. A Batch carries consecutive records of one stream. "number" counts the batches of the
// session from 1, and "before" is the chain's hash before the first record. The records are validated when they are
// unpacked.
func (b *Batch) Check() error {
	// This limit ensures that adding a record count to the sequence number cannot overflow.
	if b.GetFirstSeq() > 1<<62 {
		return malformed("first_seq", "%d is out of range", b.FirstSeq)
	}
	hasGap := b.GetGap() != nil
	hasRecords := len(b.GetPacked()) > 0
	if hasGap == hasRecords {
		return malformed("packed", "a batch has either records or a gap")
	}
	// "seen" is an optional hash of the ranges that the sender last saw the parent report.
	if len(b.GetSeen()) != 0 && len(b.GetSeen()) != DigestBytes {
		return malformed("seen", "%d bytes, want none or %d", len(b.Seen), DigestBytes)
	}
	return firstError(
		checkPositive("number", b.GetNumber()),
		checkSite("origin", b.GetOrigin()),
		checkPositive("epoch", uint64(b.GetEpoch())),
		checkPositive("first_seq", b.GetFirstSeq()),
		checkDigest("before", b.GetBefore()),
		checkMax("packed: bytes", len(b.GetPacked()), PackedBytesMax),
		checkOptional("gap", b.GetGap()),
	)
}

// Check implements Checker. A Gap stands in for records that the site "by" has discarded.
func (g *Gap) Check() error {
	if g == nil {
		return malformed("", "missing")
	}
	return firstError(
		checkPositive("records", uint64(g.Records)),
		checkDigest("after", g.After),
		checkSite("by", g.By),
		checkText("reason", g.Reason, GapReasonBytesMax),
	)
}
