package website

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/analyze/webpage"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/feature/website/checks"
	"fengsui/node/feature/website/fetch"
	"fengsui/node/feature/website/vulnscan"
)

// heartbeat is how often a sighting is shelved, and so climbs, while it has no news.
const heartbeat = 30 * time.Minute

// memory is how a website is when nothing is wrong. It stays at the site that looks.
type memory struct {
	URL          string              `json:"url"`
	Page         webpage.Baseline    `json:"page"`
	Around       webpage.Baseline    `json:"around"`
	Browser      webpage.Baseline    `json:"browser"`
	Surroundings checks.Surroundings `json:"surroundings"`
	Whereabouts  checks.Whereabouts  `json:"whereabouts"`
}

// post is this node's watch over one website.
type post struct {
	Sighting
	w      *Watcher
	key    Key
	known  *knowledge
	memory *memory // during a job

	digest     uint32        // of the page in the last round; 0: none came
	urgent     map[Lens]bool // looks that do not wait for their turn
	considered time.Time     // when it was last asked whether a checkup is due and allowed
	kept       []time.Time   // when evidence was, in the last day
	shelved    time.Time     // zero: there is news
}

func (w *Watcher) newPost(key Key) *post {
	w.mu.Lock()
	defer w.mu.Unlock()
	return &post{Sighting: *cmp.Or(w.seen[key][w.Site], &Sighting{}), w: w, key: key, urgent: map[Lens]bool{}}
}

// instruct takes in the documents in force.
func (p *post) instruct(k *knowledge) {
	if p.known == k {
		return
	}
	e := *k.entries[p.key]
	if p.known, e.document = k, ""; reflect.DeepEqual(e, p.Entry) {
		return
	}
	if e.URL != p.Entry.URL {
		p.Sighting, p.digest = Sighting{}, 0
	} else if p.hurry(); e.Asked != p.Entry.Asked {
		p.Next, p.considered = time.Time{}, time.Time{}
	}
	p.Entry, p.urgent[byPage], p.shelved = e, true, time.Time{}
}

func (p *post) hurry() { p.urgent[byAround], p.urgent[byBrowser] = true, true }

func (p *post) looker() checks.Looker {
	site, _ := fetch.ParseURL(p.Entry.URL) // the entry has been checked
	return checks.Looker{
		Client:  fetch.Client{Network: &p.w.Network, Site: site, Inside: p.Entry.Inside},
		Lexicon: p.known.lexicon().With(webpage.Lexicon{Trusted: p.Entry.Trusted}),
		Listed:  p.w.Listed,
		Parsers: p.w.Parsers,
	}
}

// work does a job with the memory at hand, and keeps what has changed.
func (p *post) work(ctx context.Context, job func(*post, context.Context) error) error {
	m, _, errRead := p.w.memories.Get(p.w.Site, p.key.String())
	if m.URL != p.Entry.URL {
		m = memory{URL: p.Entry.URL}
	}
	p.memory = &m
	defer func() { p.memory = nil }()
	before, _ := json.Marshal(m) // it has just been JSON
	p.accept()
	err := errors.Join(errRead, job(p, ctx))
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if after, _ := json.Marshal(m); errRead == nil && !slices.Equal(before, after) {
		err = errors.Join(err, p.w.memories.Put(p.key.String(), m))
	}
	if time.Since(p.shelved) >= heartbeat {
		p.shelved, err = time.Now(), errors.Join(err, p.w.sightings.Put(p.key.String(), p.Sighting))
	}
	p.w.show(p.key, p.w.Site, new(p.Sighting))
	return err
}

// accept teaches every baseline what a person has called harmless.
func (p *post) accept() {
	m := p.memory
	p.Findings = slices.DeleteFunc(slices.Clone(p.Findings), func(f Finding) bool {
		accepted := f.ofContent() && slices.Contains(p.Entry.Accepted, f.ID)
		if accepted {
			for _, b := range []*webpage.Baseline{&m.Page, &m.Around, &m.Browser} {
				b.Accept(f.Sign)
			}
		}
		return accepted
	})
}

func (p *post) roundDue(now time.Time) time.Time {
	if p.urgent[byPage] || p.At.After(now) { // the clock was set back
		return atOnce()
	}
	return p.At.Add(p.Entry.interval())
}

// atOnce is a time before all others that are due.
func atOnce() time.Time { return time.Time{}.Add(1) }

// round is plain HTTP and DNS.
func (p *post) round(ctx context.Context) error {
	if !p.shelved.IsZero() && time.Since(p.At) > 2*p.Entry.interval() {
		p.w.Late.Add(1)
	}
	if p.At, p.urgent[byPage], p.digest = time.Now(), false, 0; p.Entry.Paused {
		return nil
	}
	l := p.looker()
	a := l.Get(ctx)
	if !a.OK() && !p.has(checks.Down) && !p.has(checks.TurnedAway) { // one failure is no outage
		select {
		case <-ctx.Done():
		case <-time.After(p.w.patience):
			a = l.Get(ctx)
		}
	}
	v, where := l.Read(ctx, a), &p.memory.Whereabouts
	shown := v
	notice, closed := p.standIn(l, &p.memory.Page, &v)
	where.Page = cmp.Or(p.memory.Page.Outline, v.Outline)
	where.Declared, _ = p.Entry.networks() // the entry has been checked
	names, signs := l.Names(ctx, p.Entry.Resolvers, where)
	if ctx.Err() != nil {
		return nil
	}
	if p.Status, p.Phases, p.Certificate, p.Names = a.Status, a.Phases, a.Certificate, names; a.Address.IsValid() {
		p.Address = a.Address.String()
	}
	var keep func([]webpage.Sign) string
	if closed {
		signs = append(signs, webpage.NewSign(checks.Down, webpage.Sure, "a notice stands in for the website", "网站被维护或停用公告代替", notice))
		keep = func(signs []webpage.Sign) string { return p.keep(signs, p.memory.Page.Outline, shown) }
	} else if a.OK() && !strings.Contains(v.Source, p.Entry.Expect) && !strings.Contains(strings.Join(v.Page.Lines, " "), p.Entry.Expect) {
		signs = append(signs, webpage.NewSign(checks.Down, webpage.Sure, "the page lacks the words", "页面缺少应有内容", p.Entry.Expect))
	}
	p.settle(byReach, append(signs, checks.Reach(a, p.At)...), keep)
	p.count(p.has(checks.Down))
	if p.w.Rounds.Add(1); p.has(checks.Down) {
		p.w.Failed.Add(1)
	}
	if a.OK() || p.has(checks.TurnedAway) { // a browser may be let in
		p.digest = v.Page.Digest() | 1
	}
	if p.judge(byPage, &p.memory.Page, v, a.OK() && !closed) {
		p.hurry()
	}
	return nil
}

// standIn tells whether a view is a notice in place of the website, and makes it one that is not whole: it is neither a defacement nor a baseline.
func (p *post) standIn(l checks.Looker, b *webpage.Baseline, v *checks.View) (notice string, ok bool) {
	if v.Outline == nil {
		return "", false
	}
	if notice, ok = b.StandIn(l.Lexicon, l.Client.Site, v.Page); ok {
		v.Outline, v.Signs = nil, slices.DeleteFunc(slices.Clone(v.Signs), func(s webpage.Sign) bool { return s.Weight == webpage.Common })
	}
	return notice, ok
}

// judge holds a view against its baseline, and tells whether the findings have changed. A view that is not whole closes none and teaches nothing.
func (p *post) judge(lens Lens, b *webpage.Baseline, v checks.View, whole bool) bool {
	if !whole {
		b = &webpage.Baseline{Seen: b.Seen, Outline: b.Outline, Marks: slices.Clone(b.Marks)}
		v.Signs = slices.DeleteFunc(v.Signs, func(s webpage.Sign) bool { return s.Kind == webpage.Injected }) // error pages are other people's
	}
	was := b.Outline
	alarms := b.Evaluate(v.Outline, checks.Mask(v.Signs))
	for _, f := range p.Findings {
		if !whole && f.Lens == lens {
			alarms = append(alarms, f.Sign)
		}
	}
	return p.settle(lens, alarms, func(signs []webpage.Sign) string { return p.keep(signs, was, v) })
}

// passDue says when a costly look is due: after a change, though at most in every third round, and else after its period.
func (p *post) passDue(lens Lens, last Pass, period time.Duration) time.Time {
	switch {
	case p.digest == 0 || p.urgent[byPage]:
		return time.Time{}
	case p.urgent[lens]:
		return atOnce()
	case last.Digest != p.digest || slices.ContainsFunc(p.Findings, func(f Finding) bool { return f.Lens == lens }):
		period = min(period, 3*p.Entry.interval())
	}
	return last.At.Add(period)
}

func (p *post) aroundDue(time.Time) time.Time { return p.passDue(byAround, p.Around, time.Hour) }

// around looks at what the page shows to others, at its files and at its links.
func (p *post) around(ctx context.Context) error {
	p.Around, p.urgent[byAround] = Pass{At: time.Now(), Digest: p.digest}, false
	reading, stop := context.WithTimeout(ctx, 5*time.Minute) // which leaves the first attachment all its time
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	l, known := p.looker(), &p.memory.Surroundings
	usual := l.Read(ctx, l.Get(ctx))
	if p.standIn(l, &p.memory.Page, &usual); usual.Outline == nil {
		return nil
	}
	v, files := l.Cloaked(ctx, usual), known.Digest
	v.Signs = slices.Concat(v.Signs, l.Files(ctx, usual.Page, known), l.Links(ctx, usual.Page, known))
	whole := ctx.Err() == nil
	v.Signs = append(v.Signs, l.Attachments(reading, known)...)
	p.noteUnread(known)
	if p.memory.Around.Seen && files != known.Digest {
		p.Browser.Digest = 0
	}
	if p.judge(byAround, &p.memory.Around, v, whole) {
		p.urgent[byBrowser] = true
	}
	return nil
}

// noteUnread shows the attachments that were not read. While some wait for their turn, the next pass comes as after a change.
func (p *post) noteUnread(known *checks.Surroundings) {
	const shown = 20
	all := known.Unread()
	if list := all[:min(len(all), shown)]; len(all) != p.Unreads || !slices.Equal(list, p.Unread) {
		p.Unread, p.Unreads, p.shelved = list, len(all), time.Time{}
	}
	if known.Waiting() {
		p.Around.Digest = 0
	}
}

func (p *post) renderDue(time.Time) time.Time {
	if p.Browser.Error != "" {
		return p.passDue(byBrowser, p.Browser, time.Hour)
	}
	return p.passDue(byBrowser, p.Browser, day)
}

func (p *post) render(ctx context.Context) error {
	if p.Browser.At.IsZero() || p.urgent[byBrowser] {
		p.shelved = time.Time{}
	}
	p.Browser, p.urgent[byBrowser] = Pass{At: time.Now(), Digest: p.digest}, false
	l := p.looker()
	l.Browser = p.w.Browser()
	v, err := l.Render(ctx)
	if err != nil {
		p.Browser.Error = webpage.Clip(err.Error())
	}
	if l.Browser == "" || ctx.Err() != nil {
		return nil
	}
	// What the rounds hold to be bad must not become the browser's idea of the page.
	b := p.memory.Browser
	p.standIn(l, &webpage.Baseline{Outline: cmp.Or(b.Outline, p.memory.Page.Outline), Marks: slices.Concat(b.Marks, p.memory.Page.Marks)}, &v)
	if p.judge(byBrowser, &b, v, v.Outline != nil); !p.has(webpage.Defaced) {
		p.memory.Browser = b
	}
	return errors.Join(err, p.keepPicture(v))
}

func (p *post) checkupDue(time.Time) time.Time {
	if p.digest == 0 || p.urgent[byPage] {
		return time.Time{}
	}
	return p.considered.Add(p.Entry.interval())
}

// checkup runs once a week, in a key period once a day, and only as an authorisation on file allows.
func (p *post) checkup(ctx context.Context) error {
	now, period := time.Now(), 7*day
	if p.w.KeyPeriod() {
		period = day
	}
	if p.considered = now; now.Before(p.Next) && now.Sub(p.Checkups[0].At).Abs() < period {
		return nil
	}
	client := p.looker().Client
	allowed, err := p.w.Allows(scanpermit.Vulnerabilities, client.Site.Hostname(), now)
	if at, wrong := netip.ParseAddrPort(p.Address); err == nil && wrong == nil {
		if _, byAddress := p.w.Allows(scanpermit.Vulnerabilities, at.Addr().String(), now); errors.Is(byAddress, scanpermit.ErrExcluded) {
			err = byAddress
		}
	}
	if err == nil && p.has(checks.DNSHijack) {
		err = errors.New("the name leads to somebody else's server")
	}
	if err != nil {
		p.Forbidden = err.Error()
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, min(4*time.Minute, allowed.Until.Sub(now)))
	defer cancel()
	result, survey := vulnscan.Run(ctx, client, p.known.exposures, max(p.w.patience/4, time.Second/time.Duration(max(allowed.Rate, 1))))
	result.Permit = allowed.Reference
	p.Checkups = append([]vulnscan.Result{result}, p.Checkups[:min(len(p.Checkups), 1)]...)
	p.Next, p.Forbidden, p.shelved = now.Add(period), "", time.Time{}
	var grave []webpage.Sign
	for _, w := range result.Weaknesses {
		if w.Grade() >= vuln.High {
			grave = append(grave, webpage.NewSign(weak, webpage.Sure, w.Title, w.TitleZH, fmt.Sprint(w.ID, " ", w.Path)))
		}
	}
	if result.Error != "" {
		if p.Next = now.Add(day); len(grave) == 0 {
			return nil
		}
	}
	p.settle(byCheckup, grave, nil)
	return p.w.Survey(context.WithoutCancel(ctx), survey)
}
