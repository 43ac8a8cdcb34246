package wire

// Check implements Message.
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

// Check implements Checker.
func (p *LogPlace) Check() error {
	return firstError(checkPositive("seq", p.GetSeq()), checkDigest("head", p.GetHead()))
}

// Check implements Checker. An act is something that a person did about a case, at the case's home site or at a site
// above it.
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
