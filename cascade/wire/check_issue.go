package wire

import (
	"fmt"

	"google.golang.org/protobuf/proto"
)

// Check implements Message. IssueDown messages carry documents to a child site, and IssueUp messages carry its replies.
// A document is a signed policy that a site issues to the sites below it.
func (u *IssueUp) Check() error {
	switch b := u.GetBody().(type) {
	case *IssueUp_Hello:
		return inField("hello", b.Hello.Check())
	case *IssueUp_Result:
		return inField("result", b.Result.Check())
	case *IssueUp_Report:
		return inField("report", b.Report.Check())
	case *IssueUp_Document:
		return inField("document", b.Document.Check())
	case *IssueUp_Chunk:
		return inField("chunk", b.Chunk.Check())
	}
	return malformed("body", "missing or unknown")
}

// Check implements Message.
func (d *IssueDown) Check() error {
	switch b := d.GetBody().(type) {
	case *IssueDown_Welcome:
		return inField("welcome", b.Welcome.Check())
	case *IssueDown_Document:
		return inField("document", b.Document.Check())
	case *IssueDown_Chunk:
		return inField("chunk", b.Chunk.Check())
	case *IssueDown_StateAck:
		return nil
	case *IssueDown_End:
		return inField("end", b.End.Check())
	case *IssueDown_Want:
		return inField("want", b.Want.Check())
	}
	return malformed("body", "missing or unknown")
}

// checkDocumentKey checks the three fields that identify a document.
func checkDocumentKey(issuer, kind, name string) error {
	return firstError(checkSite("issuer", issuer), checkName("kind", kind), checkName("name", name))
}

// Check implements Checker. The body is either complete, or absent with a size that announces chunks.
func (d *Document) Check() error {
	err := firstError(
		checkDocumentKey(d.GetIssuer(), d.GetKind(), d.GetName()),
		checkPositive("version", d.GetVersion()),
		checkMax("targets", len(d.GetTargets()), DocumentTargetsMax),
		checkLen("body_digest", d.GetBodyDigest(), DigestBytes),
		checkPositive("signature", uint64(len(d.GetSignature()))),
		checkMax("signature: bytes", len(d.GetSignature()), 256),
		// The certificate chain is required.
		checkChain("chain", d.GetChain(), true),
		checkMax("terms: bytes", len(d.GetTerms()), TermsBytesMax),
	)
	if err != nil {
		return err
	}
	for i, t := range d.Targets {
		if err := checkSite(fmt.Sprintf("targets[%d]", i), t); err != nil {
			return err
		}
	}
	switch {
	// The terms say where and when the document is in force.
	case proto.Unmarshal(d.Terms, &Terms{}) != nil:
		return malformed("terms", "do not decode")
	case d.BodySize > DocumentBodyBytesMax:
		return malformed("body_size", "%d bytes, at most %d", d.BodySize, DocumentBodyBytesMax)
	case len(d.Body) > DocumentChunkBytes:
		return malformed("body", "%d bytes in one piece, at most %d", len(d.Body), DocumentChunkBytes)
	case len(d.Body) > 0 && uint64(len(d.Body)) != d.BodySize:
		return malformed("body", "%d bytes, announced %d", len(d.Body), d.BodySize)
	case d.Endorser.GetEndorser() != nil:
		return malformed("endorser", "has an endorser of its own")
	case d.Endorser != nil:
		return d.Endorser.Check()
	}
	return nil
}

// Check implements Checker.
func (c *DocumentChunk) Check() error {
	return firstError(
		checkPositive("data", uint64(len(c.GetData()))),
		checkMax("data: bytes", len(c.GetData()), DocumentChunkBytes),
		checkMax("index", int(c.GetIndex()), DocumentBodyBytesMax/DocumentChunkBytes),
	)
}

// Check implements Checker.
func (v *DocumentVersion) Check() error {
	return firstError(checkDocumentKey(v.GetIssuer(), v.GetKind(), v.GetName()),
		checkPositive("version", v.GetVersion()))
}

// Check implements Checker. It does not check the protocol version. A child may send several hellos, and only the first
// must carry that version; see CheckVersion.
func (h *IssueHello) Check() error {
	return firstError(
		// Have lists the versions of the documents that the child already holds.
		checkMax("have", len(h.GetHave()), HelloVersionsMax),
		checkEach("have", h.GetHave()),
		// Log is the ID of the sender's log of document states. A state records how a node or site handled a document.
		checkLen("log", h.GetLog(), IDBytes),
	)
}

// Check implements Checker.
func (w *IssueWelcome) Check() error { return checkPositive("version", uint64(w.GetVersion())) }

// Check implements Checker.
func (r *DocumentResult) Check() error {
	if r.GetCode() <= 0 {
		return malformed("code", "missing")
	}
	return firstError(
		checkDocumentKey(r.Issuer, r.Kind, r.Name),
		checkPositive("version", r.Version),
		sanitizeField("text", &r.Text, TextBytesMax),
	)
}

// Check implements Checker.
func (s *DocumentState) Check() error {
	if s.GetState() <= 0 {
		return malformed("state", "missing")
	}
	return firstError(
		checkDocumentKey(s.Issuer, s.Kind, s.Name),
		checkPositive("version", s.Version),
		checkSite("site", s.Site),
		checkText("node", s.Node, NameBytesMax),
		sanitizeField("reason", &s.Reason, TextBytesMax),
	)
}

// Check implements Checker.
func (r *StateReport) Check() error {
	return firstError(
		checkLen("log", r.GetLog(), IDBytes),
		// Through is the number of the last change in the sender's log that the report covers.
		checkPositive("through", r.GetThrough()),
		checkMax("states", len(r.GetStates()), ReportStatesMax),
		checkEach("states", r.GetStates()),
	)
}
