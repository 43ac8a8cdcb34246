package wire

// Check implements Message. Two sites exchange ActsFrames to replicate their logs of acts (see [Act.Check]). In a
// hello, "held" is how far the sender has received the other site's log. A page carries the next acts of the sender's
// log, the certificate chains for their signatures, and the log position that it has "reached".
func (f *ActsFrame) Check() error {
	switch b := f.GetBody().(type) {
	case *ActsFrame_Hello:
		return inField("hello", firstError(checkPositive("version", uint64(b.Hello.GetVersion())),
			checkOptional("held", b.Hello.GetHeld())))
	case *ActsFrame_Page:
		acts := b.Page.GetActs()
		return inField("page", firstError(checkMax("acts", len(acts), PageActsMax), checkEach("acts", acts),
			checkMax("chains", len(b.Page.GetChains()), PageActsMax),
			inField("reached", b.Page.GetReached().Check())))
	case *ActsFrame_End:
		return inField("end", b.End.Check())
	}
	return malformed("body", "missing or unknown")
}

// Check implements Checker. A LogPlace is a position in a site's log of acts: a sequence number, and the digest
// ("head") of the log up to there.
func (p *LogPlace) Check() error {
	return firstError(checkPositive("seq", p.GetSeq()), checkDigest("head", p.GetHead()))
}

// Check implements Checker. An act records something that a person did about a case. "home" is the site that owns the
// case, and "key" identifies the case there. "topic" names the feature that reads the body, such as triage. "origin" is
// the site where the act was done: the home site or a site above it. "mark" is a tag by which only the origin can
// recognize the act as its own.
func (a *Act) Check() error {
	return firstError(
		checkName("topic", a.GetTopic()),
		checkSite("home", a.GetHome()),
		checkName("key", a.GetKey()),
		checkSite("origin", a.GetOrigin()),
		checkMax("body: bytes", len(a.GetBody()), ActBodyBytesMax),
		checkMax("mark: bytes", len(a.GetMark()), DigestBytes),
	)
}
