package cases

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/cases/archive"
)

// archiveAfter is how long a closed case stays in the ledger, the site's replicated state. During that time a
// neighbouring site (the parent or a child) that was restored from a backup can still get the case back.
const archiveAfter = 7 * 24 * time.Hour

// archivedEvent is an event in the archive. While a case is in the ledger, each of its events is stored as an act, an
// entry in the log that is replicated between sites. The fields other than Event preserve that act's metadata. Home is
// the site that the case belongs to, and Origin is the site that recorded the event. The JSON names are part of the
// storage format.
type archivedEvent struct {
	ID      string        `json:"id"`
	Topic   string        `json:"topic"`
	Home    identity.Site `json:"home"`
	Origin  identity.Site `json:"origin"`
	Entered time.Time     `json:"entered"`
	Event   event         `json:"event"`
}

// archivedEvents returns the events of a case that are in the vault, the archive of closed cases.
func (e *Engine) archivedEvents(ctx context.Context, number string) (events []*event, err error) {
	content, err := e.Vault.Get(ctx, archiveKeyPrefix+number)
	if errors.Is(err, archive.ErrUnknown) {
		return nil, nil
	}
	var stored []archivedEvent
	if err == nil {
		err = json.Unmarshal(content, &stored)
	}
	for _, archived := range stored {
		archived.Event.act = acts.Act{
			ID:     archived.ID,
			Case:   acts.Case{Topic: archived.Topic, Home: archived.Home, Key: number},
			Origin: archived.Origin,
			At:     archived.Entered,
		}
		events = append(events, &archived.Event)
	}
	return events, err
}

// archiveKeyPrefix distinguishes cases from their attached files in the vault.
const archiveKeyPrefix = "case "

// mergeEvents returns the archived events that are not among the live ones, followed by the live ones.
func mergeEvents(live, archived []*event) []*event {
	have := map[string]bool{}
	for _, e := range live {
		have[e.id()] = true
	}
	return append(slices.DeleteFunc(archived, func(e *event) bool { return have[e.id()] }), live...)
}

// archiveCases moves cases from the ledger to the vault. It releases a case's acts, which deletes them from the ledger,
// only after the neighbouring sites have all of them and the case has been read back from the vault.
func (e *Engine) archiveCases(ctx context.Context, candidates []*caseState) error {
	tree, err := e.Tree()
	if err != nil {
		return err
	}
	eventsByNumber := map[string][]*event{}
	if err := e.withIndex(ctx, func(idx *index) {
		for _, c := range candidates {
			entry := idx.entries[c.number]
			if entry == nil {
				continue
			}
			// Schedule another attempt in advance, in case the case is still in the ledger after this one.
			entry.retryAt = time.Now().Add(archiveRetryDelay)
			// Mark the entry as stale, so that the index recomputes its row in the list of cases.
			idx.stale[entry] = true
			// A case number consists of a series and a sequence number. The newest case of a series stays, because the
			// next number is derived from it. A register (a list of records that is stored like a case) has the
			// sequence number 0, and never needs to stay.
			series, sequence := splitNumber(c.number)
			isNewest := sequence != 0 && idx.highestNumber[series] == sequence
			if !isNewest {
				eventsByNumber[c.number] = entry.events
			}
		}
	}); err != nil {
		return err
	}
	var releasable []acts.Act
	for number, events := range eventsByNumber {
		stored, storeErr := e.archiveCase(ctx, number, events, tree.Neighbours)
		releasable = append(releasable, stored...)
		err = errors.Join(err, storeErr)
	}
	if len(releasable) == 0 {
		return err
	}
	return errors.Join(err, e.Log.Release(ctx, releasable))
}

// archiveCase stores a case and its files in the vault. It returns the case's acts, so that the caller can release them
// from the ledger. It returns none while the neighbouring sites still lack some of them.
func (e *Engine) archiveCase(
	ctx context.Context, number string, events []*event, neighbours []identity.Site,
) (releasable []acts.Act, err error) {
	for _, ev := range events {
		releasable = append(releasable, ev.act)
	}
	// Log.Passed reports whether the neighbouring sites have committed all of the case's acts. Until then the case must
	// stay.
	if replicated, err := e.Log.Passed(releasable, neighbours); err != nil || !replicated {
		return nil, err
	}
	c, err := e.replayCase(ctx, number, events)
	if err != nil {
		return nil, err
	}
	// Archive the files that were attached at this site.
	for _, added := range c.ownFiles() {
		fileKey := c.contentKey(added.File.SM3)
		// pieces are the acts that hold the file's content.
		content, pieces, err := e.readFileContent(fileKey)
		if err == nil && content != nil {
			err = e.putVerified(ctx, archive.Item{Name: fileKey.Key, Content: content})
		}
		if err != nil {
			return nil, err
		}
		releasable = append(releasable, pieces...)
	}
	item, err := c.archiveItem()
	if err == nil {
		err = e.putVerified(ctx, item)
	}
	if err != nil {
		return nil, err
	}
	// The act that reserved the case's number is released too. Log.Read returns one list of acts for each key.
	claimActs, err := e.Log.Read(numberClaim(c.localSite, number))
	return append(releasable, claimActs[0]...), err
}

// archiveItem encodes the case for the vault. If this site shows the case, the item also gets a list row and search
// tags, so that it appears in lists. A site shows its own cases, those that it has relayed and those addressed to it.
func (c *caseState) archiveItem() (item archive.Item, err error) {
	var stored []archivedEvent
	for _, e := range c.allEvents {
		stored = append(stored, archivedEvent{
			ID:      e.id(),
			Topic:   e.act.Case.Topic,
			Home:    e.act.Case.Home,
			Origin:  e.origin(),
			Entered: e.act.At,
			Event:   *e,
		})
	}
	item.Name = archiveKeyPrefix + c.number
	item.Content, err = json.Marshal(stored)
	if err != nil || !c.isShownAt(c.localSite) {
		return item, err
	}
	row := c.row(c.allDeadlines())
	item.Order = row.sortKey()
	item.Tags = row.tags()
	// An archived case is closed, so its row shows no pending deadline.
	row.NextDeadline = nil
	item.Summary, err = json.Marshal(row)
	return item, err
}

func (e *Engine) putVerified(ctx context.Context, item archive.Item) error {
	if err := e.Vault.Put(ctx, item); err != nil {
		return err
	}
	readBack, err := e.Vault.Get(ctx, item.Name)
	if err == nil && !bytes.Equal(readBack, item.Content) {
		err = errors.New("it differs")
	}
	if err != nil {
		return fmt.Errorf("read %s back from the archive: %w", item.Name, err)
	}
	return nil
}
