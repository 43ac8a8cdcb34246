package sharing

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/threatintel"
	"fengsui/node/infra/paging"
	"fengsui/node/site/policy"
	"fengsui/node/storage/docstore"
)

// Kind and name of the policy in which a site passes lessons to the sites below. A policy is a signed, versioned
// document that a site issues to its subtree. A lesson records what was learned from a closed incident, and is
// identified by that incident's number (Lesson.Case).
//
// A site submits its own lessons to the sites above. There each one is a candidate, which a person adopts or rejects.
// A lesson from a trusted site may be adopted automatically. The policy holds the site's own lessons, and those that it
// has adopted.
const (
	DocumentKind = "lessons"
	DocumentName = "adopted"
)

// publishedLesson is a lesson in that policy, whose body is a gzipped JSON list of them.
type publishedLesson struct {
	Lesson
	Origin identity.Site `json:"origin"`
	Added  time.Time     `json:"added"`
}

// lessonDocument is a parsed lessons policy that applies to this site. status tells the policy's issuer whether this
// node has applied or refused it.
type lessonDocument struct {
	status  issue.Report
	lessons []publishedLesson
}

// LessonEntry is a lesson with its state at this site. Origin is the site that wrote the lesson. From is the site above
// whose policy contains it, if there is one. Revised means that Origin has changed the text since it was adopted. The
// new text is passed down only after it is adopted again.
type LessonEntry struct {
	Lesson
	Origin  identity.Site `json:"origin"`
	State   string        `json:"state" enum:"own,new,adopted,rejected,received" doc:"new: a candidate from below; received: from above"`
	By      string        `json:"by,omitempty" doc:"the person who has adopted or rejected it"`
	From    identity.Site `json:"from,omitempty" doc:"a site above that passes it down"`
	Revised bool          `json:"revised,omitempty" doc:"its origin has changed it since the adoption: adopt it again to pass this text down"`
	Added   time.Time     `json:"added"`
}

// LessonPage is a page of lessons, newest first.
type LessonPage struct {
	Rows  []LessonEntry `json:"rows"`
	Total int           `json:"total"`
}

// AddLesson stores or replaces the lesson of an incident; the caller must have checked that the incident is closed. The
// lesson is sent to the sites above and below, with its sensitive data masked.
func (s *Service) AddLesson(ctx context.Context, lesson Lesson) error {
	return docstore.Retry(func() error {
		e, err := s.beginEdit()
		if err == nil {
			// A shared item is a lesson (lessonKind) or an indicator. e collects changes to the outbox, the collection
			// of the items that this site shares. ByUser keeps automatic steps from undoing the change.
			err = e.put(lessonKind, outgoing{Item: item{Lesson: &lesson}, Since: e.now, ByUser: true})
		}
		if err != nil {
			return err
		}
		return s.commit(ctx, "lesson "+lesson.Case, "shared", e.changes())
	})
}

// RemoveLesson withdraws one of this site's lessons from the sites above and below.
func (s *Service) RemoveLesson(ctx context.Context, incidentNumber string) error {
	const force = false // fail if the site does not share the lesson
	return s.withdraw(ctx, lessonKind, incidentNumber, "lesson", force)
}

// DecideLesson adopts or rejects a lesson from a site below.
func (s *Service) DecideLesson(ctx context.Context, incidentNumber string, adopt bool, by string) error {
	return s.decide(ctx, lessonKind, "lesson", incidentNumber, adopt, by)
}

// Lessons searches the lessons of this site and those from below and above.
func (s *Service) Lessons(f CandidateFilter) (LessonPage, error) {
	p := LessonPage{Rows: []LessonEntry{}}
	all, err := s.allLessons()
	for _, l := range all {
		stateMatches := f.State == "" || f.State == l.State
		if stateMatches && matches(f.Text, l.Case, l.Title, l.Class, l.Summary, l.Cause, l.Handling, l.Advice) {
			p.Rows = append(p.Rows, l)
		}
	}
	slices.SortFunc(p.Rows, func(a, b LessonEntry) int {
		return cmp.Or(b.Added.Compare(a.Added), cmp.Compare(a.Case, b.Case))
	})
	p.Rows, p.Total = paging.Slice(p.Rows, f.Skip, cmp.Or(f.Limit, paging.DefaultLimit))
	return p, err
}

// Lesson returns the lesson of an incident.
func (s *Service) Lesson(number string) (LessonEntry, error) {
	all, err := s.allLessons()
	l, ok := all[number]
	if err == nil && !ok {
		err = fmt.Errorf("%w: this site has no lesson of %.100s", docstore.ErrUnknown, number)
	}
	return l, err
}

// allLessons returns the lessons by incident number. A submission from below replaces a lesson from above, and this
// site's own lesson replaces both.
func (s *Service) allLessons() (map[string]LessonEntry, error) {
	above, documentsErr := s.receivedDocuments()
	own, outboxErr := s.outbox.All()
	snap, err := s.takeSnapshot()
	if err = errors.Join(err, documentsErr, outboxErr); err != nil {
		return nil, err
	}
	all := map[string]LessonEntry{}
	for _, d := range above {
		for _, l := range d.lessons {
			all[l.Case] = LessonEntry{
				Lesson: l.Lesson,
				Origin: l.Origin,
				State:  StateReceived,
				From:   d.status.Issuer,
				Added:  l.Added,
			}
		}
	}
	// snap holds the submissions (reports) of both kinds of items, and this site's decisions on them. Skip indicators,
	// and lessons without a currently valid submission from below.
	for id := range snap.byID {
		if !lessonKind.ownsID(id) || snap.activeReports(id) == nil {
			continue
		}
		// activeReports lists the submissions from below before this site's own.
		submission := snap.activeReports(id)[0]
		l := LessonEntry{
			Lesson: *submission.Item.Lesson,
			Origin: submission.Origin,
			State:  StateNew,
			From:   all[submission.Item.key()].From,
			Added:  submission.Received,
		}
		if d := snap.decisions[id]; d != nil {
			l.State = d.state()
			l.By = d.By
			// d.Lesson holds the text that was adopted, if any. The lesson is revised if its origin's text differs.
			l.Revised = d.Lesson != nil && *d.Lesson != l.Lesson
		} else if l.From != "" && all[l.Case].Lesson == l.Lesson {
			// A site above already passes the same text down, so there is nothing to decide.
			l.State = StateReceived
		}
		all[l.Case] = l
	}
	for _, o := range own {
		if l := o.Item.Lesson; l != nil {
			all[l.Case] = LessonEntry{
				Lesson: *l,
				Origin: s.cfg.Site,
				State:  StateOwn,
				From:   all[l.Case].From,
				Added:  o.Since,
			}
		}
	}
	return all, nil
}

// receivedDocuments returns the lessons policies that apply to this site, including its own, with the nearest issuer
// last. It caches them in s.parsedLessons, and parses a policy again only if its version has changed.
func (s *Service) receivedDocuments() (list []*lessonDocument, err error) {
	// A policy's terms are its issuer's conditions on where and when it is in force. They are evaluated for this site
	// and the current time.
	//
	// Terms may also require another policy to be in force first. The callback Runs returns the version of a policy
	// that is in force. Here it always returns 0 (none), so such a requirement is never met.
	here := issue.Place{
		Site: s.cfg.Site,
		Tree: s.cfg.Tree,
		Now:  s.cfg.Docs.Clock.Now(),
		Runs: func(issue.Key) uint64 { return 0 },
	}
	policies, err := s.cfg.Policies.EvaluateTerms(here, func(kind string) bool { return kind == DocumentKind })
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	parsed := map[issue.Key]*lessonDocument{}
	for _, evaluated := range policies {
		if !issue.AppliesTo(s.cfg.Tree, evaluated.Newest, s.cfg.Site) || len(evaluated.Versions) == 0 {
			continue
		}
		// Versions lists the versions that the terms allow at this site. The first is the preferred one.
		d := s.parsedLessons[evaluated.Key]
		if version := evaluated.Versions[0].GetHeader().GetVersion(); d == nil || d.status.Version != version {
			d = &lessonDocument{
				status: issue.Report{Key: evaluated.Key, Version: version, InForce: version, State: wire.StateApplied},
			}
			d.lessons, err = s.readLessons(evaluated.Versions[0])
			if err != nil {
				d.status.State, d.status.InForce, d.status.Reason = wire.StateRefused, 0, fmt.Sprintf("%.300s", err)
			}
			// Ignore the lessons in this site's own policy. allLessons reads them from the outbox and the submissions,
			// which are more up to date.
			if evaluated.Issuer == s.cfg.Site {
				d.lessons = nil
			}
		}
		parsed[evaluated.Key] = d
		list = append(list, d)
	}
	s.parsedLessons = parsed
	// A site lower in the tree has a longer code prefix, so the nearest issuer sorts last.
	slices.SortFunc(list, func(a, b *lessonDocument) int {
		return len(a.status.Issuer.Prefix()) - len(b.status.Issuer.Prefix())
	})
	return list, nil
}

func (s *Service) documentText(d *wire.StoredDocument) (string, error) {
	body, err := s.cfg.Policies.Body(d)
	if err != nil {
		return "", err
	}
	return policy.Text(body)
}

func (s *Service) readLessons(d *wire.StoredDocument) (list []publishedLesson, err error) {
	text, err := s.documentText(d)
	if err == nil {
		err = json.Unmarshal([]byte(text), &list)
	}
	if err != nil {
		return nil, fmt.Errorf("read the lessons: %w", err)
	}
	maxAdopted, _, _ := lessonKind.adoptionLimits()
	if maxLessons := lessonKind.maxOwn + maxAdopted; len(list) > maxLessons {
		return nil, fmt.Errorf("it has %d lessons, at most %d", len(list), maxLessons)
	}
	for i, l := range list {
		// Validate the lesson like an item that was submitted from below. That check requires a positive version, so
		// 1 serves as a placeholder. The lesson's time must also be encodable as JSON.
		it := item{ID: lessonKind.id(l.Case), Version: 1, Lesson: &l.Lesson}
		_, marshalErr := l.Added.MarshalJSON()
		if err := errors.Join(it.check(lessonKind, l.Origin), marshalErr); err != nil {
			return nil, fmt.Errorf("lesson %d: %w", i+1, err)
		}
		// Keep the normalized lesson: item.check has trimmed and truncated its texts.
		list[i].Lesson = *it.Lesson
	}
	return list, nil
}

// acknowledge tells the issuers whether this node has applied their policies. sent holds the last status that was sent
// for each policy, so that only changes are sent.
func (s *Service) acknowledge(ctx context.Context, sent map[issue.Key]issue.Report) error {
	list, err := s.receivedDocuments()
	for _, d := range list {
		if r := d.status; sent[r.Key] != r {
			r.At = time.Now()
			if err := s.cfg.Report(ctx, r); err != nil {
				return err
			}
			sent[r.Key] = d.status
		}
	}
	return err
}

// publish issues the lessons policy when the lessons have changed. It runs only on the site's Raft leader.
func (l *leader) publish(ctx context.Context) error {
	// The channel is replaced whenever the stored policies change, so it is only compared, not waited on.
	policiesChanged := l.cfg.Policies.Ledger.WatchTopic(issue.TopicDocuments)
	_, decisionsChange, decisionsErr := l.decisions.Read()
	_, outboxChange, outboxErr := l.outbox.Read()
	if err := errors.Join(decisionsErr, outboxErr); err != nil || decisionsChange+outboxChange == 0 {
		return err
	}
	return l.runIfChanged("publish", [...]any{policiesChanged, decisionsChange, outboxChange}, func() error {
		return l.publishLessons(ctx)
	})
}

// publishLessons issues this site's own and adopted lessons as a policy, if they differ from its newest version.
func (s *Service) publishLessons(ctx context.Context) error {
	key := issue.Key{Issuer: s.cfg.Site, Kind: DocumentKind, Name: DocumentName}
	stored, err := s.cfg.Policies.DocumentInfo(key)
	if err != nil {
		return err
	}
	// stored.Versions is sorted newest first. First means that the policy has no earlier version. With First or
	// Replaces, Issue fails if another version was issued in the meantime.
	draft := issue.Draft{Kind: key.Kind, Name: key.Name, First: len(stored.Versions) == 0}
	previousText := "[]"
	if !draft.First {
		draft.Replaces = stored.Newest().GetVersion()
		previousText, _ = s.documentText(stored.Versions[0]) // an unreadable version is replaced
	}
	// Read the lessons only after the policy's version. In the opposite order, an outdated list could replace a version
	// that was issued in between.
	text, err := s.renderLessons()
	if err != nil || string(text) == previousText {
		return err
	}
	draft.Body, err = threatintel.Compress(text)
	if err == nil {
		_, err = s.cfg.Issue(ctx, draft)
	}
	return err
}

// renderLessons returns the text of the lessons policy for what the store holds now.
func (s *Service) renderLessons() ([]byte, error) {
	own, outboxErr := s.outbox.All()
	decisions, decisionsErr := s.decisions.All()
	all := map[string]publishedLesson{}
	for _, d := range decisions {
		if d.Lesson != nil { // only the adoption of a lesson holds its text
			all[d.ID] = publishedLesson{*d.Lesson, d.Origin, d.Added}
		}
	}
	for _, o := range own {
		if o.Item.Lesson != nil {
			all[o.ID] = publishedLesson{*o.Item.Lesson, s.cfg.Site, o.Since}
		}
	}
	list := slices.AppendSeq([]publishedLesson{}, maps.Values(all))
	slices.SortFunc(list, func(a, b publishedLesson) int { return cmp.Compare(a.Case, b.Case) })
	var text bytes.Buffer
	enc := json.NewEncoder(&text)
	enc.SetEscapeHTML(false)
	err := errors.Join(enc.Encode(list), outboxErr, decisionsErr)
	return bytes.TrimSpace(text.Bytes()), err
}
