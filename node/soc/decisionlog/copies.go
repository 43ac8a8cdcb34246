package decisionlog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

const (
	// These precede the topic of a copy's original.
	sharedPrefix = "standing."
	localPrefix  = acts.Local + sharedPrefix

	copyLabel = "keep standing decisions"
	// copyOverheadBytes is about what the log stores for a copy besides its body.
	copyOverheadBytes = 220
	// maxCopiedBodyBytes is far more than a decision needs. With it, a copy always fits into an act.
	maxCopiedBodyBytes = wire.ActBodyBytesMax / 2
)

// actCopy is the body of a copy. Sites exchange it as JSON, so fields may only be added.
type actCopy struct {
	ID    string `json:"id"`
	At    int64  `json:"at"`
	Order int64  `json:"order"`
	Body  []byte `json:"body"`
	// Origin and Unsigned count only in a local copy.
	Origin   identity.Site `json:"origin,omitempty"`
	Unsigned bool          `json:"unsigned,omitempty"`
}

func prefixTopic(prefix string, c acts.Case) acts.Case {
	c.Topic = prefix + c.Topic
	return c
}

func isCopyTopic(topic string) bool {
	return strings.HasPrefix(topic, sharedPrefix) || strings.HasPrefix(topic, localPrefix)
}

func isLocalCopy(a acts.Act) bool { return strings.HasPrefix(a.Case.Topic, localPrefix) }

// decodeCopy returns the act of which stored is a copy.
func decodeCopy(stored acts.Act) (original acts.Act, ok bool) {
	var c actCopy
	ok = json.Unmarshal(stored.Body, &c) == nil && len(c.ID) == len(stored.ID)
	original = stored
	_, original.Case.Topic, _ = strings.Cut(stored.Case.Topic, sharedPrefix)
	if !ok {
		return original, false
	}
	original.ID = c.ID
	original.At = time.Unix(0, c.At).UTC()
	original.Order = c.Order
	original.Body = c.Body
	if isLocalCopy(stored) {
		original.Origin = c.Origin
		original.Unsigned = c.Unsigned
	}
	return original, true
}

// isOwn reports whether this site made an act. An unsigned one in its name may be forged.
func (l *Log) isOwn(a acts.Act) bool { return a.Origin == l.Lasting.Site && !a.Unsigned }

// appendCopies stores copies of acts. The caller has checked the quota, unless they end a decision.
func (l *Log) appendCopies(ctx context.Context, auditLabel string, originals []acts.Act) error {
	var drafts []acts.Draft
	size := 0
	for i, a := range originals {
		c := actCopy{ID: a.ID, At: a.At.UnixNano(), Order: a.Order, Body: a.Body}
		prefix := sharedPrefix
		if !l.isOwn(a) {
			prefix = localPrefix
			c.Origin = a.Origin
			c.Unsigned = a.Unsigned
		}
		body, err := json.Marshal(c)
		if err != nil {
			return err
		}
		// With At, a copy that is made again after a restore is the same act.
		drafts = append(drafts, acts.Draft{
			Case: prefixTopic(prefix, a.Case), Body: body, At: a.At, Unjudged: true, UsesReserve: true,
		})
		size += len(body)
		if size < wire.PageBytesMax && i < len(originals)-1 {
			continue
		}
		if _, err := l.Lasting.Append(ctx, auditLabel, drafts...); err != nil {
			return err
		}
		drafts = nil
		size = 0
	}
	return nil
}

// copyEntry describes a stored copy.
type copyEntry struct {
	stored       acts.Act // without its body
	originalCase acts.Case
	originalID   string
	origin       identity.Site
	share        string // empty if another site has made the copy
	bytes        uint64
}

// copyIndex lists the copies in the lasting log, which mostly holds other acts.
type copyIndex struct {
	entries            []copyEntry // by position
	cases              map[acts.Case]bool
	usedBytes          map[string]uint64 // by share
	position, released uint64
}

// shareOf returns the name under which a copy of an act is counted. A county gains no quota by inventing sites below it.
func (l *Log) shareOf(original acts.Act) string {
	if l.isOwn(original) {
		return original.Origin.String()
	}
	return fmt.Sprintf("%s%.6s", acts.Local, original.Origin)
}

func (ix *copyIndex) addEntry(e copyEntry) {
	if ix.cases == nil {
		ix.cases = map[acts.Case]bool{}
		ix.usedBytes = map[string]uint64{}
	}
	ix.entries = append(ix.entries, e)
	ix.cases[e.originalCase] = true
	if e.share != "" {
		ix.usedBytes[e.share] += e.bytes
	}
}

// listAfter returns the entries after a position. They are never modified, so they may be read without the lock.
func (ix *copyIndex) listAfter(position uint64) []copyEntry {
	i, _ := slices.BinarySearchFunc(ix.entries, position+1, func(e copyEntry, place uint64) int {
		return cmp.Compare(e.stored.Place, place)
	})
	return ix.entries[i:]
}

// readIndex calls read with the index locked and up to date.
func (l *Log) readIndex(read func(*copyIndex)) (err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	ix := &l.index
	ix.released, err = l.Lasting.Released(ix.released, func(isHeld func(uint64) bool) {
		entries := ix.entries
		*ix = copyIndex{position: ix.position}
		for _, e := range entries {
			if isHeld(e.stored.Place) {
				ix.addEntry(e)
			}
		}
	})
	if err != nil {
		return err
	}
	ix.position, err = l.Lasting.Follow(ix.position, isCopyTopic, func(a acts.Act) {
		original, _ := decodeCopy(a) // a malformed copy is listed too, so that it is released
		e := copyEntry{stored: a, originalCase: original.Case, originalID: original.ID, origin: original.Origin}
		e.stored.Body = nil
		if a.Origin == l.Lasting.Site {
			e.share = l.shareOf(original)
			e.bytes = uint64(len(a.Body)) + copyOverheadBytes
		}
		ix.addEntry(e)
	})
	if err == nil {
		read(ix)
	}
	return err
}
