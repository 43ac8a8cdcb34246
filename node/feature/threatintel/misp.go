package threatintel

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"fengsui/gmcrypto"
	"fengsui/node/feature/threatintel/client"
)

const (
	mispEventsMax   = 20_000 // remembered one by one: 210 KiB of the source's document
	mispDigestBytes = 8
)

// mispEvents says which events of a MISP feed were read. A high-water mark cannot: publishing an event leaves its timestamp as it was.
type mispEvents struct {
	Digests []byte `json:"digests,omitempty"` // of the UUID and timestamp of each
	Floor   string `json:"floor,omitempty"`   // in a feed of more than mispEventsMax, all up to this place count as read
}

// mispEvent is an entry of a manifest.
type mispEvent struct {
	id      string
	sortKey string // sorts by time; a cursor is one
	read    bool
}

func (e *mispEvent) digest() string {
	sum := gmcrypto.SM3([]byte(e.sortKey))
	return string(sum[:mispDigestBytes])
}

// parseManifest returns the events, the oldest first.
func parseManifest(body []byte) ([]*mispEvent, error) {
	var manifest map[string]struct{ Timestamp json.Number }
	if err := json.Unmarshal(body, &manifest); err != nil && string(bytes.TrimSpace(body)) != "[]" { // how PHP writes an empty one
		return nil, err
	}
	events := make([]*mispEvent, 0, len(manifest))
	for id, e := range manifest {
		events = append(events, &mispEvent{id: id, sortKey: fmt.Sprintf("%012.12s %.64s", e.Timestamp, id)})
	}
	slices.SortFunc(events, func(a, b *mispEvent) int { return cmp.Compare(a.sortKey, b.sortKey) })
	return events, nil
}

// unread marks the events that were read, and returns the others.
func (m mispEvents) unread(events []*mispEvent) (list []*mispEvent) {
	known := map[string]bool{}
	for digest := range slices.Chunk(m.Digests, mispDigestBytes) {
		known[string(digest)] = true
	}
	for _, e := range events {
		if e.read = e.sortKey <= m.Floor || known[e.digest()]; !e.read {
			list = append(list, e)
		}
	}
	return list
}

// updated is the state once the marked events are read. Those that have left the manifest are forgotten.
func (m mispEvents) updated(events []*mispEvent) mispEvents {
	next := mispEvents{Floor: m.Floor}
	for _, e := range slices.Backward(events) {
		switch {
		case !e.read || e.sortKey <= next.Floor:
		case len(next.Digests) == mispEventsMax*mispDigestBytes:
			next.Floor = e.sortKey
		default:
			next.Digests = append(next.Digests, e.digest()...)
		}
	}
	return next
}

// pollMISP takes the events that are new or changed. One that is missing or broken does not stop the others, and is asked for again at the next pull.
func (d *delivery) pollMISP(ctx context.Context, from *client.Client, c *sourceDoc, handle func([]byte) (bool, error)) error {
	folder := strings.TrimSuffix(strings.TrimSuffix(c.URL, "manifest.json"), "/") + "/"
	body, _, err := from.Get(ctx, folder+"manifest.json", "")
	events, errManifest := parseManifest(body)
	if err = cmp.Or(err, errManifest); err != nil {
		return fmt.Errorf("read the manifest: %w", err)
	}
	if c.Cursor == "" {
		c.Events = mispEvents{}
	}
	unread, cursor, now := c.Events.unread(events), c.Cursor, fmt.Sprintf("%012d~", time.Now().Unix())
	// Those past the cursor come first, so that broken ones cannot use up every pull.
	late, _ := slices.BinarySearchFunc(unread, cursor, func(e *mispEvent, cursor string) int { return cmp.Compare(e.sortKey, cursor+"\x00") })
	if c.Events.Digests == nil { // an earlier release kept only the cursor: all is read again, in order, which brings what it has missed
		late = 0
	}
	for _, e := range slices.Concat(unread[late:], unread[:late]) {
		body, _, err := from.Get(ctx, folder+url.PathEscape(e.id)+".json", "")
		enough := false
		if err == nil {
			enough, err = handle(body)
		} else if !errors.Is(err, client.ErrNotFound) {
			return err
		}
		if e.read = err == nil; !e.read {
			d.losses.Add("event", "is in the manifest and cannot be read", e.id+": "+err.Error())
		}
		if d.late = d.late || e.read && e.sortKey <= cursor; e.sortKey < now { // to an earlier release, one event from the future would hide all before it
			c.Cursor = max(c.Cursor, e.sortKey)
		}
		if enough {
			break
		}
	}
	c.Events = c.Events.updated(events)
	return nil
}
