package journal

import (
	"fmt"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Note is a record that a site's ledger writes itself while it applies a command, so every node writes the same bytes.
// The record has the command's time. Its first part holds the field What, which is the encoded event. Its second part,
// tagged TagParties, describes who requested the command, and was encrypted by the proposing node.
type Note struct {
	Origin identity.Site
	Class  wire.Class
	Type   string
	What   []byte
}

// Encode returns the body of a KindNote command.
func (n *Note) Encode() []byte {
	b := append(appendStr8(nil, string(n.Origin)), byte(n.Class))
	b = appendStr8(b, n.Type)
	return append(b, n.What...)
}

// applyNote decodes a KindNote command, and appends its record to this site's own stream.
func (s store) applyNote(c *ledger.Command) error {
	r := reader{b: c.Body}
	n := Note{Origin: identity.Site(r.str8("origin")), Class: wire.Class(r.u8("class")), Type: r.str8("type")}
	n.What = r.take(len(r.b)-r.off, "what")
	own, err := s.ownSite()
	if err != nil {
		return err
	}
	rec := Record{ID: ID(c.ID), At: c.At.UnixNano(), Type: n.Type, Parts: []Part{{Tag: TagEvent, Data: n.What}}}
	if len(c.Detail) > 0 {
		// c.Detail is the encrypted description of the requester. Every node must compute the same salt for this part's
		// hash. A predictable salt is safe, because the part is encrypted.
		salt := gmcrypto.SM3(c.ID[:], c.Detail)
		rec.Parts = append(rec.Parts, Part{Tag: TagParties, Data: c.Detail, salt: salt[:saltBytes]})
	}
	if err := r.end(); err != nil {
		return fmt.Errorf("note: %w", err)
	}
	if err := rec.Check(); err != nil {
		return fmt.Errorf("note: %w", err)
	}
	fromOtherSite := own.origin != "" && own.origin != n.Origin
	if !n.Class.Valid() || n.Origin == "" || fromOtherSite {
		return fmt.Errorf("note: class %d of %q, this site is %q", n.Class, n.Origin, own.origin)
	}
	// An epoch is one continuous numbering of a site's records. The site's first record begins its first epoch.
	if own.epoch == 0 {
		own, err = s.beginEpoch(ownSite{origin: n.Origin}, c.At, c.ID)
		if err != nil {
			return err
		}
	}
	records := []Record{rec}
	e := &Entry{Outline: outline(records), plain: appendRecords(nil, records)}
	e.Size = len(e.plain)
	if err := s.appendOwn(own, n.Class, e, c.At.UnixNano()); err != nil {
		return err
	}
	// A run is a range of the journal that is archived once it is closed. Close the largest run if the open runs
	// together have grown too large.
	return s.closeLargestRun()
}
