package issue

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const (
	// maxLargeBodies limits the bodies of several chunks that children hand back at once. After a restore, every child
	// offers the same ones.
	maxLargeBodies = 2
	// maxPredecessors is more than a table keeps of one document.
	maxPredecessors = 256
	// collectTimeout is how long a child waits for its parent to store a document.
	collectTimeout = 10 * wire.ReceiptTimeout
)

// Collector receives the documents that a child holds and this site has lost.
type Collector interface {
	// Wants reports whether a version that a child holds should be fetched.
	Wants(ctx context.Context, v *wire.DocumentVersion) (bool, error)
	// Collect gets a document with its body. Nothing about it has been verified. An error ends the session, so that
	// the child offers the document again.
	Collect(ctx context.Context, child identity.Site, d *wire.Document) error
	// Done is called when the child has nothing more to hand back.
	Done(child identity.Site)
}

// VersionOf describes a version as a child's hello does.
func VersionOf(d *wire.Document) *wire.DocumentVersion {
	return &wire.DocumentVersion{
		Issuer:   d.GetIssuer(),
		Kind:     d.GetKind(),
		Name:     d.GetName(),
		Version:  d.GetVersion(),
		Created:  d.GetCreated(),
		BodySize: d.GetBodySize(),
	}
}

// HasSameScope reports whether two versions end up in force at the same sites and times.
func HasSameScope(a, b *wire.Document) bool {
	finalTerms := func(d *wire.Document) *wire.Terms {
		terms := TermsOf(d)
		terms.Rollout = nil
		terms.Base = 0
		terms.Endorsed = nil
		return terms
	}
	return slices.Equal(a.GetTargets(), b.GetTargets()) && proto.Equal(finalTerms(a), finalTerms(b))
}

// CloneDocument returns a deep copy of a document.
func CloneDocument(d *wire.Document) *wire.Document { return proto.CloneOf(d) }

// EncodeDocument encodes a document with its body, for storage outside the table.
func EncodeDocument(d *wire.Document) ([]byte, error) { return proto.Marshal(d) }

// DecodeDocument reverses EncodeDocument. It verifies nothing.
func DecodeDocument(encoded []byte, d *wire.Document) error { return proto.Unmarshal(encoded, d) }

// VerifySignature checks that key has signed the document and the body in it. It ignores the certificates.
func VerifySignature(d *wire.Document, key *gmcrypto.PublicKey) error {
	digest := Digest(d)
	if err := key.Verify(Label, digest[:], d.GetSignature()); err != nil {
		return wire.Refuse(wire.CodeSignature, "signature of %s: %w", d.GetIssuer(), err)
	}
	return verifyBody(d, d.GetBody())
}

// TakeBack commits a document that this site has signed and lost. The caller must have verified it. TakeBack fails with
// CodeConflict unless the version is higher than the stored ones.
func (p *Publisher) TakeBack(ctx context.Context, d *wire.Document) error {
	err := committer{site: p.cfg.Site, ledger: p.cfg.Ledger, sealer: p.cfg.Sealer}.commit(ctx, d, d.GetBody())
	if errors.Is(err, errNotNewer) {
		return wire.Refuse(wire.CodeConflict, "%w", err)
	}
	return err
}

// collectLost fetches those of the child's versions that the collector wants.
func (ss *serverSession) collectLost(ctx context.Context, held map[Key]*wire.DocumentVersion) error {
	collector := ss.cfg.Collector
	if collector == nil {
		return nil
	}
	for _, v := range held {
		// An older release gives no time, and would not understand the request.
		if v.GetCreated() == 0 {
			continue
		}
		wanted, err := collector.Wants(ctx, v)
		if err == nil && wanted {
			err = ss.collectVersion(ctx, v)
		}
		if err != nil {
			return err
		}
	}
	collector.Done(ss.peer.Site)
	return nil
}

// collectVersion passes a version to the collector, after its predecessors (see [Store.ListPredecessors]).
func (ss *serverSession) collectVersion(ctx context.Context, v *wire.DocumentVersion) error {
	holdsSlot := false
	defer func() {
		if holdsSlot {
			<-ss.largeBodies
		}
	}()
	readChunk := func() (*wire.DocumentChunk, error) {
		if !holdsSlot {
			select {
			case ss.largeBodies <- struct{}{}:
				holdsSlot = true
			default:
				return nil, wire.Refuse(wire.CodeBusy, "other children are handing large policies back")
			}
		}
		var up wire.IssueUp
		err := ss.conn.ReadWithin(wire.ReceiptTimeout, &up)
		return up.GetChunk(), err
	}
	if err := ss.conn.Write(&wire.IssueDown{Body: &wire.IssueDown_Want{Want: v}}); err != nil {
		return err
	}
	for range maxPredecessors + 1 {
		d, err := ss.readHandedBack(v, readChunk)
		if err != nil || d == nil {
			return err
		}
		err = ss.cfg.Collector.Collect(ctx, ss.peer.Site, d)
		if err != nil || d.GetVersion() == v.GetVersion() {
			return err
		}
	}
	return wire.Refuse(wire.CodeMalformed, "document: want version %d of %s", v.GetVersion(), KeyOf(v))
}

// readHandedBack reads a wanted version or an earlier one, with its body. It returns nil if the child holds none.
func (ss *serverSession) readHandedBack(
	want *wire.DocumentVersion, readChunk func() (*wire.DocumentChunk, error),
) (d *wire.Document, err error) {
	var up wire.IssueUp
	if err := ss.conn.ReadWithin(wire.ReceiptTimeout, &up); err != nil || up.GetResult() != nil {
		return nil, err
	}
	d = up.GetDocument()
	if KeyOf(d) != KeyOf(want) || d.GetVersion() > want.GetVersion() {
		return nil, wire.Refuse(wire.CodeMalformed, "document: want version %d of %s", want.GetVersion(), KeyOf(want))
	}
	if uint64(len(d.GetBody())) != d.GetBodySize() {
		d.Body, err = readChunks(d, readChunk)
	}
	return d, err
}

// answerWants sends the parent the versions that it asks for, and returns the first other frame.
func (s *session) answerWants() (*wire.IssueDown, error) {
	timeout := wire.HelloTimeout
	for {
		down := &wire.IssueDown{}
		if err := s.conn.ReadWithin(timeout, down); err != nil || down.GetWant() == nil {
			return down, err
		}
		if err := s.handBack(down.GetWant()); err != nil {
			return nil, err
		}
		timeout = collectTimeout
	}
}

func (s *session) handBack(want *wire.DocumentVersion) error {
	store := Store{Ledger: s.cfg.Ledger, Sealer: s.cfg.Sealer}
	info, err := store.DocumentInfo(KeyOf(want))
	if err != nil {
		return err
	}
	stored := info.Version(want.GetVersion())
	// The parent may not read this site's own documents.
	if stored == nil || !s.cfg.Tree.Above(KeyOf(want).Issuer, s.cfg.Site) {
		result := &wire.DocumentResult{
			Issuer: want.Issuer, Kind: want.Kind, Name: want.Name, Version: want.Version, Code: wire.CodeNotFound,
		}
		return s.conn.Write(&wire.IssueUp{Body: &wire.IssueUp_Result{Result: result}})
	}
	versions, err := store.ListPredecessors(stored.GetHeader())
	if err != nil {
		return err
	}
	for _, v := range append(versions, stored) {
		if err := s.sendVersion(store, v); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) sendVersion(store Store, stored *wire.StoredDocument) error {
	body, err := store.Body(stored)
	if err != nil {
		return err
	}
	header := stored.GetHeader()
	if len(body) <= wire.DocumentChunkBytes {
		header.Body = body
		body = nil
	}
	if err := s.conn.Write(&wire.IssueUp{Body: &wire.IssueUp_Document{Document: header}}); err != nil {
		return err
	}
	chunk := &wire.DocumentChunk{}
	for chunk.Data = range slices.Chunk(body, wire.DocumentChunkBytes) {
		if err := s.conn.Write(&wire.IssueUp{Body: &wire.IssueUp_Chunk{Chunk: chunk}}); err != nil {
			return err
		}
		chunk.Index++
	}
	return nil
}
