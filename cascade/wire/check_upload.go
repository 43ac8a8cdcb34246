package wire

// Check implements Message. The frame must have exactly one valid body.
//
// A child site uploads records to its parent in UploadUp frames. The records form streams, called lanes in the
// protocol. A stream is the hash chain of the records of one class from one origin site in one epoch (a numbered
// generation of that site's journal). A "head" is the chain's hash after a given record.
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

// Check implements Message. UploadDown is a frame from the parent to the child.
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

// Check implements Checker. A Lane names a stream. Its Lives identify the epochs that use the stream's epoch number;
// normally there is only one.
func (l *Lane) Check() error {
	return firstError(
		checkSite("origin", l.GetOrigin()),
		checkPositive("epoch", uint64(l.GetEpoch())),
		checkPositive("lives", uint64(len(l.GetLives()))),
		checkMax("lives", len(l.GetLives()), EpochsMax),
		checkEach("lives", l.GetLives()),
	)
}

// Check implements Checker. A Life holds the unique ID of an epoch. It also holds the grant, once there is one: the
// signed statement by which the origin's parent accepts the epoch.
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

// Check implements Checker. LaneEnds lists the ranges (Strands) of one stream that the parent holds.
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

// Check implements Checker.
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

// Check implements Checker. The records are validated when they are unpacked.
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
