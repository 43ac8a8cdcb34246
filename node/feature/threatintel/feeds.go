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
	"fengsui/node/feature/threatintel/taxii"
	"fengsui/node/infra/clockguard"
	"fengsui/node/storage/docstore"
)

const (
	pullTime    = 10 * time.Minute
	pullObjects = 200_000          // the next pull goes on from there
	pullAgain   = 15 * time.Minute // after a failure
	month       = 31 * claim.Day
)

// ErrFeed is the error of a feed that has not delivered.
var ErrFeed = errors.New("the feed has not delivered")

// silent tells a feed that has not delivered for a day (T/DSAG 003 §6.6.2), and a file that nobody has renewed for a month (LD/T 04 §10).
func (c *sourceCard) silent(clock *clockguard.Guard) bool {
	quiet := clock.Age(cmp.Or(c.Heard, c.Since))
	return quiet >= claim.Day && (c.pulled() || slices.Contains([]string{KindURL, KindTAXII, KindMISP}, c.Kind)) || quiet >= month && c.Kind == KindFile
}

// pullDue pulls the feeds whose time has come, and raises the alarms of the silent: of a feed daily, of a file once.
func (l *Service) pullDue(ctx context.Context, _ *view) (time.Duration, error) {
	cards, failed := l.sources.All()
	if len(cards) == 0 || !l.cfg.Leads() {
		return 0, failed
	}
	for name, c := range cards {
		pause := time.Duration(c.Hours) * time.Hour
		_, held := l.view.Load().source(l.cfg.Site, name)
		lost := held.waiting && time.Since(c.Heard) >= pullAgain // another node would have brought the parts by now
		if c.Error != "" || c.More || lost {
			pause = pullAgain
		}
		// Abs keeps an attempt at a clock that was ahead from holding up the next one.
		switch {
		case c.pulled() && time.Since(c.Tried).Abs() >= pause:
			if _, err := l.Pull(ctx, name); !errors.Is(err, ErrFeed) {
				failed = errors.Join(failed, err)
			}
		case (c.silent(l.cfg.Docs.Clock) || lost && !c.pulled()) && (!c.Alarmed.After(c.Heard) || c.pulled() && time.Since(c.Alarmed).Abs() >= claim.Day):
			failed = errors.Join(failed, l.alarm(ctx, *c, lost))
		}
	}
	return time.Minute, failed
}

func (l *Service) alarm(ctx context.Context, c sourceCard, lost bool) error {
	c.Alarmed = time.Now()
	if err := l.commit(ctx, "intelligence source "+c.Name, "is silent", l.sources.Put(&c)); err != nil {
		return err
	}
	a := &alert.Alert{Detector: alert.Collection, Rule: "intel-source-silent", Class: "Intelligence source silent", Severity: 3, Entity: "source:" + c.Name}
	a.Msg = fmt.Sprintf("no intelligence from %s for %.0f hours", c.Name, time.Since(cmp.Or(c.Heard, c.Since)).Hours())
	a.Metadata = map[string][]string{"title_zh": {"情报来源 " + c.Name + " 停止更新"}}
	if c.pulled() {
		a.Severity, a.Metadata["error"] = 2, []string{c.Error}
	} else if lost {
		a.Severity, a.Msg = 2, fmt.Sprintf("intelligence from %s is missing, as after a restore: import its file again with --replace", c.Name)
		a.Metadata["title_zh"] = []string{"情报来源 " + c.Name + " 的内容已丢失，请重新导入"}
	}
	l.cfg.Raise(a)
	return nil
}

// Pull asks a feed now. One that fails keeps what it has said before.
func (l *Service) Pull(ctx context.Context, name string) (u Update, err error) {
	l.pulling.Lock()
	defer l.pulling.Unlock()
	old, err := l.sources.Get(name)
	if err != nil {
		return u, err
	}
	if !old.pulled() {
		return u, docstore.Invalidf("%s is no feed", name)
	}
	c := *old
	if _, s := l.view.Load().source(l.cfg.Site, name); s.waiting { // as after a restore: the feed has it all
		c.Cursor = ""
	}
	d := &delivery{format: c.Kind, whole: c.Kind == KindURL || c.Cursor == "" && len(c.Parts) > 0}
	if err = d.pull(ctx, &c); err == nil {
		l.writing.Lock()
		defer l.writing.Unlock()
		if u, err = l.update(ctx, c, d); !errors.Is(err, docstore.ErrInvalid) && !errors.Is(err, docstore.ErrFull) {
			return u, err
		}
	}
	c = *old
	c.Tried, c.Error = time.Now(), fmt.Sprintf("%.300s", err)
	return u, cmp.Or(l.commit(ctx, "intelligence source "+name, "has not delivered", l.sources.Put(&c)), fmt.Errorf("%w: %s", ErrFeed, c.Error))
}

// pull fills the delivery and moves the document's cursor.
func (d *delivery) pull(ctx context.Context, c *sourceCard) (err error) {
	ctx, cancel := context.WithTimeout(ctx, pullTime)
	defer cancel()
	client := c.Open(document.Foreign().Bytes)
	defer client.Close()
	if c.Kind == KindWarnings {
		d.list, _, err = client.Get(ctx, c.URL, "")
		return err
	}
	c.More = false
	return d.read(func(all *threat.Collection) (whole feed.Reading, err error) {
		take := func(body []byte) (enough bool, err error) {
			reading, err := feed.Read(bytes.NewReader(body), all)
			d.losses.Merge(reading.Losses)
			whole.Format = reading.Format
			c.More = c.Kind != KindURL && (len(all.Objects) >= pullObjects || client.HalfSpent(ctx))
			return c.More, err
		}
		var body []byte
		switch c.Kind {
		case KindTAXII:
			c.Cursor, err = taxii.Poll(ctx, client, c.URL, c.Cursor, take)
		case KindMISP:
			err = d.pollMISP(ctx, client, c, take)
		default:
			if body, _, err = client.Get(ctx, c.URL, ""); err == nil {
				_, err = take(body)
			}
		}
		whole.Format = cmp.Or(whole.Format, c.Kind)
		return whole, err
	})
}
