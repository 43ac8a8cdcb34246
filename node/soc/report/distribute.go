package report

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
)

// These are the topics under which reports and their receipts are stored in the log of acts. Sites exchange that log
// along the tree. Each entry of the log (an act) is filed under an acts.Case, which consists of a topic, a home site
// and a key. Here the key is a report's ID.
//
// An edition is an issued report in the form in which it is sent to other sites. A receipt records that a receiver has
// read the report.
const (
	// The home of an edition is the issuing site, and the prefix acts.Down sends it to all sites below. An edition is
	// split into parts, one for each act. An act's body holds one byte for the part number, one for the number of
	// parts, and then that part of the packed report.
	topicEdition = acts.Down + "report"
	topicReceipt = "report.read" // its home is the site that read the report
)

const (
	partBytes = 16 << 10
	partsMax  = 64
	// editionTTL is how long an edition stays in the log. The issuing site also has the report in its own store, where
	// it is kept permanently.
	editionTTL = 3 * 365 * 24 * time.Hour
)

// editionOf returns the topic, home and key under which a report's edition is filed. A report's ID begins with the code
// of the issuing site.
func editionOf(id string) acts.Case {
	site, _, _ := strings.Cut(id, "-")
	return acts.Case{Topic: topicEdition, Home: identity.Site(site), Key: id}
}

// isSent reports whether an issued report is in the log of acts, or is so old that its edition has expired. The age is
// counted from the workflow's first step, the submission. A unit reads its report at this site, so that needs no
// sending.
func (svc *Service) isSent(w *workflow) bool {
	if w.isForUnit() {
		return true
	}
	held, _ := svc.ActLog.Holds(editionOf(w.ID)) // an error counts as not sent; the attempt to send then reports it
	return held || time.Since(w.Steps[0].At) > editionTTL
}

// send distributes a report that this site has issued to the sites below. It then passes the report's summary (Head) to
// OnIssued, which records that the report was issued.
func (svc *Service) send(ctx context.Context, who Caller, id string) error {
	r, err := svc.loadOwn(id)
	// An edition reaches every site above and below, and a unit's report does not meet a deadline of the site's plan.
	if err == nil && r.Workflow.isForUnit() {
		return nil
	}
	if err == nil {
		err = svc.postEdition(ctx, r)
	}
	if err != nil {
		return fmt.Errorf("%s is issued but was not sent: send it again: %w", id, err)
	}
	svc.OnIssued(ctx, who, r.Workflow.Head)
	return nil
}

func (svc *Service) postEdition(ctx context.Context, r *report) error {
	// A site of an earlier release does not know every placeholder, so the texts travel with their numbers filled in.
	sent := *r
	sent.Workflow.Texts = maps.Clone(r.Workflow.Texts)
	numbers := placeholderValues(&r.Content.Stats)
	for id, text := range sent.Workflow.Texts {
		text.Body = Fill(text.Body, numbers)
		sent.Workflow.Texts[id] = text
	}
	packed, err := pack(&sent)
	if err != nil {
		return err
	}
	parts := slices.Collect(slices.Chunk(packed, partBytes))
	if len(parts) > partsMax {
		return fmt.Errorf("it has %d bytes, over the transfer limit", len(packed))
	}
	var drafts []acts.Draft
	for i, part := range parts {
		drafts = append(drafts, acts.Draft{
			Case: editionOf(r.Workflow.ID),
			Body: append([]byte{byte(i), byte(len(parts))}, part...),
		})
	}
	return svc.appendActs(ctx, Send, drafts)
}

// appendActs appends drafts to the log of acts, and then removes expired editions. action, such as Send or Read, names
// the operation in the audit trail.
func (svc *Service) appendActs(ctx context.Context, action string, drafts []acts.Draft) error {
	if _, err := svc.ActLog.Append(ctx, action, drafts...); err != nil {
		return err
	}
	if err := svc.releaseExpiredEditions(ctx); err != nil {
		svc.ActLog.Logger.Warn("old reports stay in the ledger until the next one is sent or read", "error", err)
	}
	// Wait until this node has applied the new acts.
	svc.WaitApplied(ctx)
	return nil
}

// releaseExpiredEditions removes a batch of editions that are older than editionTTL.
func (svc *Service) releaseExpiredEditions(ctx context.Context) error {
	const batchSize = 1000
	var old []acts.Act
	// Read the log from its start. The first callback selects editions until the batch is full, and the second collects
	// those that have expired.
	_, err := svc.ActLog.Follow(0, func(topic string) bool { return topic == topicEdition && len(old) < batchSize },
		func(a acts.Act) {
			// Release does not need the body, so do not keep it in memory.
			a.Body = nil
			if svc.Clock.Age(a.At) > editionTTL {
				old = append(old, a)
			}
		})
	if err != nil || old == nil {
		return err
	}
	return svc.ActLog.Release(ctx, old)
}

// errForged is treated like a missing report, but is also logged.
var errForged = fmt.Errorf("%w: the content received under its name is not trusted", ErrUnknown)

// loadReceived returns another site's report, once all its parts have arrived. Read returns one list of acts for each
// requested case, so found[0] holds the acts of this edition.
func (svc *Service) loadReceived(id string) (*report, error) {
	edition := editionOf(id)
	found, err := svc.ActLog.Read(edition)
	if err != nil {
		return nil, err
	}
	var parts [partsMax][]byte
	count := 0
	for _, a := range slices.Backward(found[0]) { // the earliest act for each part wins
		// Accept only acts from the issuing site with a valid header: Body[0] is the part number, and Body[1] the
		// number of parts.
		if a.Origin == edition.Home && len(a.Body) > 2 && a.Body[0] < a.Body[1] && a.Body[1] <= partsMax {
			parts[a.Body[0]] = a.Body[2:]
			count = int(a.Body[1])
		}
	}
	incomplete := count == 0 || slices.ContainsFunc(parts[:count], func(p []byte) bool { return p == nil })
	if edition.Home == svc.Site || incomplete {
		return nil, ErrUnknown
	}
	r := &report{}
	if err = unpack(slices.Concat(parts[:count]...), r); err == nil {
		err = r.verify(id, svc.Trust)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errForged, err)
	}
	return r, nil
}

// inbox caches the verified reports of other sites, with only the fields that a list needs.
type inbox struct {
	sync.Mutex
	logPosition uint64
	reports     map[string]workflow
}

// listReceived returns the reports of other sites. It first updates the inbox with the editions that have changed in
// the log since the last call.
func (svc *Service) listReceived() (list []workflow, err error) {
	cache := &svc.inbox
	changed := map[string]bool{}
	cache.Lock()
	defer cache.Unlock()
	newPosition, err := svc.ActLog.Changes(cache.logPosition, func(c acts.Case, _ identity.Site) {
		if c.Topic == topicEdition {
			changed[c.Key] = true
		}
	})
	if err != nil {
		return nil, err
	}
	if cache.reports == nil {
		cache.reports = map[string]workflow{}
	}
	for id := range changed {
		switch r, err := svc.loadReceived(id); {
		case err == nil:
			// Of the steps, keep only the time of the last one. It decides whether a notification is still due.
			cache.reports[id] = workflow{
				Head:      r.Workflow.Head,
				Receivers: svc.relevantReceivers(&r.Workflow),
				Steps:     []Step{{At: r.Workflow.lastStep().At}},
			}
		case errors.Is(err, errForged):
			svc.ActLog.Logger.Warn("a report of another site is not shown", "report", id, "error", err)
		case !errors.Is(err, ErrUnknown):
			return nil, err
		}
	}
	cache.logPosition = newPosition
	for id, w := range cache.reports {
		// Forget a report whose edition has left the log.
		if held, err := svc.ActLog.Holds(editionOf(id)); held || err != nil {
			list = append(list, w)
		} else {
			delete(cache.reports, id)
		}
	}
	return list, nil
}

// relevantReceivers returns the receivers whose receipts concern this site. For a report that this site issued, these
// are all receivers. For another site's report, it is only this site itself.
//
// A receiver is a unit (a supervised organization) of a site or, if Unit is empty, the site itself.
func (svc *Service) relevantReceivers(w *workflow) (list []Receiver) {
	for _, r := range w.Receivers {
		ownReport := w.Site == svc.Site
		firstEntryForThisSite := r.Site == svc.Site && r.Unit == "" && list == nil
		if ownReport || firstEntryForThisSite {
			list = append(list, Receiver{Site: r.Site, Unit: r.Unit, Name: r.Name})
		}
	}
	return list
}

type receipt struct {
	Unit string `json:"unit,omitempty"`
	Who  string `json:"who"`
}

// receiversWithReceipts returns the receivers that the caller may see, each with its first receipt. A receipt is
// matched by the site that created it, so no site can give a receipt in another site's name.
func (svc *Service) receiversWithReceipts(who Caller, w *workflow) ([]Receiver, error) {
	list := slices.DeleteFunc(svc.relevantReceivers(w), func(r Receiver) bool {
		return !who.Staff && !svc.mayAcknowledgeFor(who, r)
	})
	var receiptCases []acts.Case
	type receiverKey struct{ site, unit string }
	waiting := map[receiverKey]*Receiver{}
	for i, r := range list {
		receiptCases = append(receiptCases, acts.Case{Topic: topicReceipt, Home: r.Site, Key: w.ID})
		waiting[receiverKey{site: r.Site.String(), unit: r.Unit}] = &list[i]
	}
	// The receivers of one site share a case. Compact removes the repeats of a case that are adjacent.
	found, err := svc.ActLog.Read(slices.Compact(receiptCases)...)
	for _, a := range slices.Concat(found...) {
		var rec receipt
		if json.Unmarshal(a.Body, &rec) != nil {
			continue
		}
		if r := waiting[receiverKey{site: a.Origin.String(), unit: rec.Unit}]; r != nil && r.Read.IsZero() {
			r.Read = a.At
			r.Who = rec.Who
		}
	}
	return list, err
}

// mayAcknowledgeFor reports whether the caller may acknowledge a report for r. The site's staff acknowledge for the
// site. The users of a unit acknowledge for their unit.
func (svc *Service) mayAcknowledgeFor(who Caller, r Receiver) bool {
	if r.Site != svc.Site {
		return false
	}
	if r.Unit == "" {
		return who.Staff
	}
	return slices.Contains(who.Units, r.Unit)
}

// owedReceipts returns the receivers that have no receipt yet and for which the caller may give one.
func (svc *Service) owedReceipts(who Caller, receivers []Receiver) (list []Receiver) {
	for _, r := range receivers {
		if r.Read.IsZero() && svc.mayAcknowledgeFor(who, r) {
			list = append(list, r)
		}
	}
	return list
}

// acknowledge records that the caller has read a report. It appends every receipt that the caller still owes.
func (svc *Service) acknowledge(ctx context.Context, who Caller, w *workflow) error {
	receivers, err := svc.receiversWithReceipts(who, w)
	if err != nil {
		return err
	}
	var drafts []acts.Draft
	for _, r := range svc.owedReceipts(who, receivers) {
		body, err := json.Marshal(receipt{Unit: r.Unit, Who: cmp.Or(who.FullName, who.Name)})
		if err != nil {
			return fmt.Errorf("write a receipt: %w", err)
		}
		drafts = append(drafts, acts.Draft{
			Case: acts.Case{Topic: topicReceipt, Home: svc.Site, Key: w.ID},
			Body: body,
			// Normally an append fails if other acts were added to the case in the meantime (optimistic locking).
			// Unjudged turns that check off.
			Unjudged: true,
		})
	}
	return svc.appendActs(ctx, Read, drafts)
}
