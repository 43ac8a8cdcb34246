package ferry

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/ferry/feed"
	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const (
	// filesReadPerRoundMax lets a large delivery take several rounds, so that this site keeps writing meanwhile.
	filesReadPerRoundMax = 2000
	// refusalsLoggedMax is how many refused files of a round get a line in the log. The others are only counted.
	refusalsLoggedMax = 10
	// clockLeadMax limits how long a sender's clock that was ahead can make its later files look old.
	clockLeadMax = time.Hour
)

var (
	errRepeated    = errors.New("it was taken in before")
	errForeign     = errors.New("it is for another site")
	errUnknownFeed = errors.New("this release does not know that kind of data: upgrade this site")
	errUnknownKey  = errors.New("it is encrypted to a key that this site does not have")
)

// inboxFile is a file that lies in an inbox.
type inboxFile struct {
	foundFile
	label    label
	labelErr error

	unchangedSince time.Time
	isSettled      bool   // it has its outcome, and is not read again unless it changes
	reason         string // why it waits
	retryAt        time.Time
	retryDelay     time.Duration
}

// readInboxes handles the files that are due, oldest first. Their order matters only for speed.
func (r *runner) readInboxes(ctx context.Context) error {
	scanErr := r.scanInboxes()
	var due, done []*inboxFile
	for _, f := range r.files {
		if !f.isSettled && !time.Now().Before(f.retryAt) {
			due = append(due, f)
		}
	}
	slices.SortFunc(due, func(a, b *inboxFile) int {
		return cmp.Or(cmp.Compare(a.label.written, b.label.written), strings.Compare(a.path, b.path))
	})
	refusedCount := 0
	for _, f := range due[:min(len(due), filesReadPerRoundMax)] {
		err := task.Catch(func() error { return r.takeFile(ctx, f) })
		if ctx.Err() != nil {
			return nil
		}
		switch r.settle(f, err) {
		case Taken, Repeated:
			done = append(done, f)
		case Refused:
			refusedCount++
			r.refuseFile(f, err, refusedCount <= refusalsLoggedMax)
		}
	}
	if refusedCount > refusalsLoggedMax {
		r.Logger.Warn("more files were refused", "files", refusedCount-refusalsLoggedMax)
	}
	r.listWaiting()
	if len(done) == 0 {
		return scanErr
	}
	// Files are removed only after the state says what they held. Those on a read-only medium stay, settled.
	if err := r.save(); err != nil {
		return errors.Join(scanErr, err)
	}
	for _, f := range done {
		if err := removeFile(f.path); err != nil {
			r.Logger.Debug("a file that was taken in cannot be removed", "file", f.path, "error", err)
			continue
		}
		delete(r.files, f.path)
	}
	return scanErr
}

// scanInboxes brings r.files up to date.
func (r *runner) scanInboxes() (errs error) {
	present := map[string]*inboxFile{}
	for _, inbox := range slices.Compact([]string{r.Settings.FromParent, r.Settings.FromChildren}) {
		if inbox == "" {
			continue
		}
		list, err := scanInbox(inbox, scanDepthMax)
		errs = errors.Join(errs, err)
		for _, found := range list {
			f := r.files[found.path]
			if f == nil || f.foundFile != found {
				f = &inboxFile{foundFile: found, unchangedSince: time.Now()}
			}
			if !f.isSettled && f.label.kind == 0 {
				f.label, f.labelErr = checkLabel(f.foundFile)
			}
			present[f.path] = f
		}
	}
	r.files = present
	return errs
}

// outcomeOf decides what the error of takeFile means for a file.
func (r *runner) outcomeOf(f *inboxFile, err error) Outcome {
	unchangedFor := time.Since(f.unchangedSince)
	_, isUnreadable := errors.AsType[*fs.PathError](err)
	switch {
	case err == nil:
		return Taken
	case errors.Is(err, feed.ErrLater), isUnreadable:
		return Waiting
	case errors.Is(err, errRepeated):
		return Repeated
	case errors.Is(err, errStray), errors.Is(err, errForeign):
		return Ignored
	// A file that is still being copied is too short or, if its size was set first, looks damaged.
	case errors.Is(err, errCutOff) && unchangedFor < r.rounds(mediumWait):
		return Waiting
	case errors.Is(err, errAltered) && unchangedFor < r.rounds(2):
		return Waiting
	}
	return Refused
}

// settle records the outcome of a file.
func (r *runner) settle(f *inboxFile, err error) Outcome {
	outcome := r.outcomeOf(f, err)
	f.reason = ""
	if err != nil {
		f.reason = clipText(err.Error())
	}
	if outcome == Waiting {
		f.retryDelay = min(2*f.retryDelay+r.Settings.Every/2, r.rounds(mediumWait))
		if f.label.kind == kindRequest || errors.Is(err, errAltered) {
			f.retryDelay = 0
		}
		f.retryAt = time.Now().Add(f.retryDelay)
		return outcome
	}
	f.isSettled = true
	r.tally.add(f.notice(outcome, time.Now()))
	if outcome == Repeated || outcome == Ignored {
		r.Logger.Debug("a file was ignored", "file", f.path, "reason", err)
	}
	return outcome
}

// refuseFile sets a refused file aside. Unless warn is set, it logs only for debugging.
func (r *runner) refuseFile(f *inboxFile, reason error, warn bool) {
	log := r.Logger.Debug
	if warn {
		log = r.Logger.Warn
	}
	log("a file was refused", "file", f.path, "error", reason)
	if err := setAside(f.foundFile); err != nil {
		log("a refused file cannot be set aside", "file", f.path, "error", err)
		return
	}
	delete(r.files, f.path)
}

func (f *inboxFile) notice(outcome Outcome, at time.Time) Notice {
	return Notice{Time: at, File: clipText(f.name()), From: f.label.from, Outcome: outcome, Reason: f.reason}
}

// listWaiting names the first files that wait in the tally.
func (r *runner) listWaiting() {
	r.tally.Waiting = nil
	r.tally.WaitingFiles = 0
	for _, path := range slices.Sorted(maps.Keys(r.files)) {
		f := r.files[path]
		if f.isSettled || f.reason == "" {
			continue
		}
		r.tally.WaitingFiles++
		if len(r.tally.Waiting) < noticesMax {
			r.tally.Waiting = append(r.tally.Waiting, f.notice(Waiting, f.unchangedSince))
		}
	}
}

// takeFile verifies a file and applies its content.
func (r *runner) takeFile(ctx context.Context, f *inboxFile) error {
	if f.labelErr != nil {
		return f.labelErr
	}
	e, err := readEnvelope(f.foundFile, f.label)
	switch {
	case err != nil:
		return err
	case e.to != r.Site:
		return fmt.Errorf("%w: %s", errForeign, e.to)
	case e.kind == kindRequest && r.Settings.FromChildren != "":
		return r.answerRequest(ctx, e)
	case e.kind == kindAnswer:
		return errRepeated // this site is running, so it has enrolled
	case e.kind != kindData && e.kind != kindRequest:
		return errNewer
	}
	parent, _ := r.Parent()
	isFromParent := e.from == parent
	if (isFromParent && r.Settings.FromParent == "") || (!isFromParent && r.Settings.FromChildren == "") {
		return fmt.Errorf("this site takes no files from %s", e.from)
	}
	peer, admitErr := r.Admit(e.chain)
	hasFormerKey := errors.Is(admitErr, ErrFormerKey)
	if admitErr != nil && !hasFormerKey {
		return admitErr
	}
	m, err := r.decrypt(e)
	if err != nil {
		return err
	}
	l := r.linkTo(peer.Site)
	l.ToParent = isFromParent
	written := min(e.written, time.Now().Add(clockLeadMax).UnixNano())
	if l.In.hasTaken(m, written) {
		return errRepeated
	}
	if hasFormerKey {
		maps.DeleteFunc(m.Notes, func(name string, _ []byte) bool { return !r.Notes[name].WithFormerKey })
		return errors.Join(admitErr, r.applyNotes(ctx, l, peer, m, written))
	}
	return r.applyManifest(ctx, l, peer, m, written)
}

func (r *runner) decrypt(e *envelope) (*manifest, error) {
	if len(e.keyID) != len(gmcrypto.Fingerprint{}) {
		return nil, errUnknownKey
	}
	siteKey := r.SiteKey(gmcrypto.Fingerprint(e.keyID))
	if siteKey == nil {
		return nil, errUnknownKey
	}
	key, err := siteKey.Decrypt(e.wrappedKey)
	if err != nil {
		return nil, errAltered
	}
	content, err := e.open(key)
	if err != nil {
		return nil, err
	}
	return decodeManifest(content)
}

// applyManifest applies as much of a file as it can. A part that fails stays missing.
func (r *runner) applyManifest(ctx context.Context, l *link, peer identity.Peer, m *manifest, written int64) error {
	if l.In.isNewest(m, written) {
		r.adoptPauses(&l.In, m)
		l.In.Written = written
		l.In.Key = peer.Chain[1].PublicKey().Bytes()
		l.In.adoptAnnouncements(m)
		l.Out.adoptAcks(m)
	}
	// The positions in a file that its sender has forgotten may have been used again.
	isForgotten := m.Series != l.In.Series && l.In.noticeLoss(written) >= 0
	errs := r.applyNotes(ctx, l, peer, m, written)
	if r.CheckRelease != nil {
		if err := r.CheckRelease(peer.Site); err != nil {
			return fmt.Errorf("%w: %w", feed.ErrLater, err)
		}
	}
	for _, p := range m.Parts {
		source, localName := r.sourceOf(p.Feed)
		var err error
		switch {
		case source == nil:
			err = errUnknownFeed
		case len(p.data) > 0:
			err = source.Apply(ctx, peer, localName, p.data)
		}
		if err != nil {
			errs = errors.Join(errs, fmt.Errorf("%s:%s: %w", p.Feed, p.Range, err))
			continue
		}
		if !isForgotten {
			l.In.markStored(m, p)
		}
		l.Out.ackDue = true
	}
	if errs == nil {
		l.In.markTaken(m, written)
		l.In.recordIfComplete()
	}
	return errs
}

// isNewest reports whether a file is the neighbour's latest word. Within a series the numbers decide, so that a clock
// that is set back does no harm.
func (in *inbound) isNewest(m *manifest, written int64) bool {
	if m.Series == in.Series && m.Number < in.Number {
		return false
	}
	return m.Series == in.Series || written >= in.Written
}

// applyNotes applies the notes of which no newer version is known. It skips those of a newer release.
func (r *runner) applyNotes(ctx context.Context, l *link, peer identity.Peer, m *manifest, written int64) (errs error) {
	if l.In.Notes == nil {
		l.In.Notes = map[string]int64{}
	}
	isNewestFile := m.Series == l.In.Series && m.Number == l.In.Number
	for _, name := range slices.Sorted(maps.Keys(r.Notes)) {
		note := r.Notes[name]
		data, isSent := m.Notes[name]
		isCurrent := isSent && (isNewestFile || written >= l.In.Notes[name])
		isWithdrawn := !isSent && isNewestFile && note.InEveryFile
		if !isCurrent && !isWithdrawn {
			continue
		}
		if err := note.Apply(ctx, peer, data); err != nil {
			errs = errors.Join(errs, fmt.Errorf("%s: %w", name, err))
			continue
		}
		l.In.Notes[name] = written
	}
	return errs
}

// clipText makes a text fit on one line of the status.
func clipText(text string) string {
	return wire.Clip(strings.ToValidUTF8(strings.ReplaceAll(text, "\n", "; "), "?"))
}
