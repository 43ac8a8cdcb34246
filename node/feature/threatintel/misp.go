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

	"fengsui/analyze/intel/feed"
	"fengsui/analyze/intel/threat"
	"fengsui/gmcrypto"
	"fengsui/node/feature/threatintel/client"
)

const (
	// events that are tracked individually; their digests take 210 KiB in the feed's stored state (sourceDoc)
	mispEventsMax   = 20_000
	mispDigestBytes = 8
)

// mispEvents records which events of a MISP feed have been read. Remembering only the newest timestamp is not enough:
// publishing an event does not change its timestamp, so an event may appear in the feed after newer ones.
type mispEvents struct {
	Digests []byte `json:"digests,omitempty"` // concatenated digests of each event's UUID and timestamp
	// Floor bounds the size of Digests in a feed of more than mispEventsMax events. Only the newest events keep a
	// digest. All events whose sortKey is at or below Floor count as read.
	Floor string `json:"floor,omitempty"`
}

// mispEvent is an entry of a manifest. The manifest is the index file of a MISP feed, which lists the ID and timestamp
// of each event.
type mispEvent struct {
	id      string
	sortKey string // the zero-padded timestamp followed by the ID, so that text order is time order
	read    bool
}

func (e *mispEvent) digest() string {
	sum := gmcrypto.SM3([]byte(e.sortKey))
	return string(sum[:mispDigestBytes])
}

// parseManifest returns the events, the oldest first.
func parseManifest(body []byte) ([]*mispEvent, error) {
	var manifest map[string]struct{ Timestamp json.Number }
	// PHP encodes an empty manifest as []
	if err := json.Unmarshal(body, &manifest); err != nil && string(bytes.TrimSpace(body)) != "[]" {
		return nil, err
	}
	events := make([]*mispEvent, 0, len(manifest))
	hasTimestamp := false
	for id, e := range manifest {
		hasTimestamp = hasTimestamp || e.Timestamp != ""
		events = append(events, &mispEvent{id: id, sortKey: fmt.Sprintf("%012.12s %.64s", e.Timestamp, id)})
	}
	// Other JSON, such as an error message, must not pass for a manifest from which every event was dropped.
	if len(events) > 0 && !hasTimestamp || string(bytes.TrimSpace(body)) == "null" {
		return nil, errors.New("it lists no event with a timestamp")
	}
	slices.SortFunc(events, func(a, b *mispEvent) int { return cmp.Compare(a.sortKey, b.sortKey) })
	return events, nil
}

// markReadAndListUnread sets the read flag of each event, and returns the unread ones.
func (m mispEvents) markReadAndListUnread(events []*mispEvent) (list []*mispEvent) {
	known := map[string]bool{}
	for digest := range slices.Chunk(m.Digests, mispDigestBytes) {
		known[string(digest)] = true
	}
	for _, e := range events {
		e.read = e.sortKey <= m.Floor || known[e.digest()]
		if !e.read {
			list = append(list, e)
		}
	}
	return list
}

// updated returns the new state, given the events' read flags. Events that have left the manifest are dropped.
func (m mispEvents) updated(events []*mispEvent) mispEvents {
	next := mispEvents{Floor: m.Floor}
	for _, e := range slices.Backward(events) {
		coveredByFloor := e.sortKey <= next.Floor
		if !e.read || coveredByFloor {
			continue
		}
		if len(next.Digests) == mispEventsMax*mispDigestBytes {
			// Digests is full. The loop runs from newest to oldest, so this Floor covers all remaining events.
			next.Floor = e.sortKey
		} else {
			next.Digests = append(next.Digests, e.digest()...)
		}
	}
	return next
}

// pollMISP fetches the events that are new or changed. It ends early once enough has been fetched. A missing or broken
// event does not stop the others, and is retried at the next poll.
//
// d collects the content of this poll, and its losses list the items that could not be read. doc is the feed's stored
// state, which pollMISP updates. Its Cursor is the highest sortKey that has been tried.
func (d *delivery) pollMISP(ctx context.Context, session *client.Client, doc *sourceDoc) error {
	folder := strings.TrimSuffix(strings.TrimSuffix(doc.URL, "manifest.json"), "/") + "/"
	body, _, err := session.Get(ctx, folder+"manifest.json", "")
	events, errManifest := parseManifest(body)
	if err = cmp.Or(err, errManifest); err != nil {
		return fmt.Errorf("read the manifest: %w", err)
	}
	d.revisions.listedEvents = make(map[originID]bool, len(events))
	for _, e := range events {
		d.revisions.listedEvents[originOf(e.id)] = true
	}
	// Without a cursor, the feed is read from the beginning.
	if doc.Cursor == "" {
		doc.Events = mispEvents{}
	}
	unread := doc.Events.markReadAndListUnread(events)
	cursor := doc.Cursor
	// The "~" makes this key sort after that of every event up to the current second.
	nowKey := fmt.Sprintf("%012d~", time.Now().Unix())
	// Fetch the events after the cursor first. The unread events before it may be broken, and retrying them first could
	// use up every poll.
	//
	// The cursor with a zero byte appended is the smallest string greater than the cursor. The search therefore finds
	// the first event strictly after it.
	firstAfterCursor, _ := slices.BinarySearchFunc(unread, cursor, func(e *mispEvent, cursor string) int {
		return cmp.Compare(e.sortKey, cursor+"\x00")
	})
	// Older releases of this program stored the cursor but no digests. With such a state, read everything again in
	// order, to get the events that the older release missed.
	if doc.Events.Digests == nil {
		firstAfterCursor = 0
	}
	for _, e := range slices.Concat(unread[firstAfterCursor:], unread[:firstAfterCursor]) {
		body, _, err := session.Get(ctx, folder+url.PathEscape(e.id)+".json", "")
		if err == nil {
			err = d.readMISPEvent(e.id, body)
		} else if !errors.Is(err, client.ErrNotFound) {
			return err
		}
		e.read = err == nil
		if !e.read {
			d.losses.Add("event", "is in the manifest and cannot be read", e.id+": "+err.Error())
			d.incomplete = true
		}
		// Never move the cursor into the future, or new events would wait behind the broken ones.
		if e.sortKey < nowKey {
			doc.Cursor = max(doc.Cursor, e.sortKey)
		}
		doc.HasMorePages = d.reading.Objects >= maxObjectsPerPull || session.HalfSpent(ctx)
		if doc.HasMorePages {
			break
		}
	}
	doc.Events = doc.Events.updated(events)
	return nil
}

// readMISPEvent adds the event that the manifest lists under id to the delivery.
func (d *delivery) readMISPEvent(id string, body []byte) error {
	all := threat.NewCollection(time.Now())
	reading, err := feed.Read(bytes.NewReader(body), all)
	if err != nil {
		return err
	}
	if reading.Format != feed.MISP {
		return errors.New("the file is not a MISP event")
	}
	d.format = reading.Format
	d.losses.Merge(reading.Losses)
	d.reading.Objects += reading.Objects
	d.addClaims(all, reading.Format, id)
	d.incomplete = d.incomplete || all.Skipped() > 0
	return nil
}
