package threatintel

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/document"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/feed"
	"fengsui/analyze/intel/threat"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/threatintel/taxii"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/docstore"
)

const (
	pullTimeout       = 10 * time.Minute
	maxObjectsPerPull = 200_000          // the next pull continues from there
	pullRetryDelay    = 15 * time.Minute // after a failure
	month             = 31 * claim.Day
)

// ErrFeed means that pulling a feed failed.
var ErrFeed = errors.New("the feed returned no data")

// isSilent reports whether a feed has delivered nothing for a day, or a file source has not been updated for a month.
// These limits come from the standards T/DSAG 003 §6.6.2 and LD/T 04 §10. A feed is a source that is pulled from a URL,
// whereas a file source is imported by a user.
func (d *sourceDoc) isSilent(clock *clockguard.Guard) bool {
	sinceUpdate := clock.Age(cmp.Or(d.LastUpdate, d.CreatedAt))
	// isPulled requires a URL. A source of one of these kinds counts as a feed here even without a URL.
	if d.isPulled() || slices.Contains([]string{KindURL, KindTAXII, KindMISP}, d.Kind) {
		return sinceUpdate >= claim.Day
	}
	return d.Kind == KindFile && sinceUpdate >= month
}

// pullDueFeeds pulls the feeds that are due, and raises alerts for silent sources: daily for a feed, and once for a
// file. It is a background task, and returns the delay until its next run. A delay of 0 means that it runs again only
// when the intelligence store or the leader changes.
func (svc *Service) pullDueFeeds(ctx context.Context, _ *view) (time.Duration, error) {
	sources, errs := svc.sources.All()
	if len(sources) == 0 {
		return 0, errs
	}
	for name, doc := range sources {
		interval := time.Duration(doc.PullHours) * time.Hour
		_, loaded := svc.view.Load().findSource(svc.cfg.Site, name)
		// A source's claims (its statements about addresses, domains and other values) are stored in files called
		// parts. A part that is missing here may still arrive from another node. It counts as lost once pullRetryDelay
		// has passed since the source's last update.
		partsLost := loaded.partsMissing && time.Since(doc.LastUpdate) >= pullRetryDelay
		// Pull sooner if the last pull failed, if it stopped before the end of the feed, or if parts are lost.
		if doc.Error != "" || doc.HasMorePages || partsLost {
			interval = pullRetryDelay
		}
		// With Abs, a timestamp from a clock that ran ahead does not delay the next attempt.
		if doc.isPulled() && time.Since(doc.LastAttempt).Abs() >= interval {
			// ErrFeed is the feed's failure rather than this task's. Pull has already recorded it in the source's
			// document.
			if _, err := svc.Pull(ctx, name); !errors.Is(err, ErrFeed) {
				errs = errors.Join(errs, err)
			}
			continue
		}
		// Alert if the source is silent, or has lost parts that cannot be pulled again. Do so once since its last
		// update, and then daily if it is a feed.
		lostForGood := partsLost && !doc.isPulled()
		needsAttention := doc.isSilent(svc.cfg.Docs.Clock) || lostForGood
		notYetAlerted := !doc.LastAlert.After(doc.LastUpdate)
		reminderDue := doc.isPulled() && time.Since(doc.LastAlert).Abs() >= claim.Day
		if needsAttention && (notYetAlerted || reminderDue) {
			errs = errors.Join(errs, svc.raiseSilentAlert(ctx, *doc, partsLost))
		}
	}
	return time.Minute, errs
}

func (svc *Service) raiseSilentAlert(ctx context.Context, doc sourceDoc, partsLost bool) error {
	doc.LastAlert = time.Now()
	if err := svc.commit(ctx, "intelligence source "+doc.Name, "is silent", svc.sources.Put(&doc)); err != nil {
		return err
	}
	a := &alert.Alert{
		// Collection marks an alert about a source of data rather than about an attack.
		Detector: alert.Collection,
		Rule:     "intel-source-silent",
		Class:    "Intelligence source silent",
		// A lower number is more severe.
		Severity: 3,
		Entity:   "source:" + doc.Name,
	}
	a.Msg = fmt.Sprintf("no intelligence from %s for %.0f hours", doc.Name,
		time.Since(cmp.Or(doc.LastUpdate, doc.CreatedAt)).Hours())
	a.Metadata = map[string][]string{"title_zh": {"情报来源 " + doc.Name + " 停止更新"}}
	if doc.isPulled() {
		a.Severity = 2
		a.Metadata["error"] = []string{doc.Error}
	} else if partsLost {
		a.Severity = 2
		a.Msg = fmt.Sprintf(
			"intelligence from %s is missing, as after a restore: import its file again with --replace", doc.Name)
		a.Metadata["title_zh"] = []string{"情报来源 " + doc.Name + " 的内容已丢失，请重新导入"}
	}
	svc.cfg.Raise(a)
	return nil
}

// Pull fetches a feed now. If that fails, the feed's earlier claims are kept.
func (svc *Service) Pull(ctx context.Context, name string) (u Update, err error) {
	if err := svc.pullMu.Lock(ctx); err != nil {
		return u, err
	}
	defer svc.pullMu.Unlock()
	old, err := svc.sources.Get(name)
	if err != nil {
		return u, err
	}
	if !old.isPulled() {
		return u, docstore.Invalidf("%s is not a feed", name)
	}
	doc := *old
	// Cursor is the position at which the last pull stopped. If parts are missing, as after a restore, clear it to pull
	// everything again. Do the same without statements, which show what a new version of an object replaces.
	if _, s := svc.view.Load().findSource(svc.cfg.Site, name); s.partsMissing || !svc.hasStatements(&doc) {
		doc.Cursor = ""
	}
	// A delivery collects the data of one pull. It replaces the source's claims if the feed is a plain list at a URL,
	// which is always fetched whole, or if the feed is read again from the start. Otherwise it adds to them.
	readsFromStartAgain := doc.Cursor == "" && len(doc.Parts) > 0
	d := &delivery{format: doc.Kind, replacesAll: doc.Kind == KindURL || readsFromStartAgain, mayBeEmpty: true}
	if err = d.pull(ctx, &doc); err == nil {
		if err := svc.writeMu.Lock(ctx); err != nil {
			return u, err
		}
		defer svc.writeMu.Unlock()
		u, err = svc.update(ctx, doc, d)
		if !errors.Is(err, docstore.ErrInvalid) && !errors.Is(err, docstore.ErrFull) {
			return u, err
		}
	}
	// The pull failed or its content was refused. Discard the changes to doc, and record only the attempt and the
	// error.
	doc = *old
	doc.LastAttempt, doc.Error = time.Now(), fmt.Sprintf("%.300s", err)
	return u, cmp.Or(svc.commit(ctx, "intelligence source "+name, "has not delivered", svc.sources.Put(&doc)),
		fmt.Errorf("%w: %s", ErrFeed, doc.Error))
}

// errorNotice matches the words with which a server explains why it has sent no list.
var errorNotice = lazyregexp.New(`(?i)\b(error|rate.?limit|too many|exceeded|try again|unauthori[sz]ed|forbidden|` +
	`denied|invalid|expired|maintenance|unavailable)|错误|失败|频繁|超限|过期|无权|维护`)

// mayBeEmptyList reports whether a file without entries would be a list that is rightly empty. Such a list still has its
// header. A blank file, or an error that is written as a comment, is a fault.
func mayBeEmptyList(body []byte) bool {
	const maxHeaderBytes = 4096
	return len(bytes.TrimSpace(body)) > 0 && !errorNotice.Match(body[:min(len(body), maxHeaderBytes)])
}

// pull fetches the feed into d, and advances the cursor in doc.
func (d *delivery) pull(ctx context.Context, doc *sourceDoc) (err error) {
	ctx, cancel := context.WithTimeout(ctx, pullTimeout)
	defer cancel()
	// Open an HTTP client for the source. Its byte budget is the size limit for untrusted files.
	client := doc.Open(document.UntrustedLimits().Bytes)
	defer client.Close()
	// A warning list names values that are likely false positives. It is fetched whole and is not parsed here.
	if doc.Kind == KindWarnings {
		d.warningList, _, err = client.Get(ctx, doc.URL, "")
		return err
	}
	doc.HasMorePages = false
	if doc.Kind == KindMISP {
		return d.pollMISP(ctx, client, doc)
	}
	// d.parse provides an empty collection, and takes over the objects that the callback reads into it.
	return d.parse(func(all *threat.Collection) (summary feed.Reading, err error) {
		// handlePage parses one response of the feed. If it returns true for enough, no further page is requested.
		handlePage := func(body []byte) (enough bool, err error) {
			reading, err := feed.Read(bytes.NewReader(body), all)
			d.losses.Merge(reading.Losses)
			summary.Format = reading.Format
			// A feed that can resume stops after enough objects, or once half of its byte or time budget is spent.
			doc.HasMorePages = doc.Kind != KindURL && (len(all.Objects) >= maxObjectsPerPull || client.HalfSpent(ctx))
			return doc.HasMorePages, err
		}
		var body []byte
		switch doc.Kind {
		case KindTAXII:
			doc.Cursor, err = taxii.Poll(ctx, client, doc.URL, doc.Cursor, handlePage)
		default:
			body, _, err = client.Get(ctx, doc.URL, "")
			d.mayBeEmpty = mayBeEmptyList(body)
			if err == nil {
				_, err = handlePage(body)
			}
		}
		summary.Format = cmp.Or(summary.Format, doc.Kind)
		return summary, err
	})
}
