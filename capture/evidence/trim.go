package evidence

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"
)

const (
	// slackParts: a full store frees this part of its limits at once, so that it is ranked once for many files.
	slackParts = 64
	// faultsMax files that cannot be removed end a round: one must not keep all others, and a read-only disk refuses all.
	faultsMax = 8
	// forgottenAfter is the age from which the loss of an open group's end is no longer Displaced: nobody is going to triage it.
	forgottenAfter = 30 * 24 * time.Hour
)

// Review asks for the decisions, marks the files of incidents so that they stay protected, and enforces the limits. With Hooks.Decisions, call it at the
// start and now and then. The limits are enforced also when it returns an error, by the decisions last known.
func (s *Store) Review() error {
	s.work.Lock()
	defer s.work.Unlock()
	err := s.ask()
	s.trim()
	return err
}

// ask is called with work held.
func (s *Store) ask() error {
	if s.cfg.Hooks.Decisions == nil {
		return nil
	}
	d, err := s.cfg.Hooks.Decisions()
	if err != nil {
		return err
	}
	if s.decided = d; len(d.Incidents) == 0 {
		return nil
	}
	incidents := hashes(d.Incidents)
	var marked []stored
	s.mu.Lock()
	for i := range s.files {
		if f := &s.files[i]; !f.incident && incidents[f.group] {
			f.incident = true
			marked = append(marked, *f)
		}
	}
	s.mu.Unlock()
	s.record(true, marked...)
	return nil
}

func (s *Store) over() bool { return len(s.files) > s.cfg.FilesMax || s.bytes > s.cfg.BytesMax }

// trim removes files in the order of their ranks until the limits hold; called with work held.
func (s *Store) trim() {
	if !s.over() {
		return
	}
	now := s.cfg.Hooks.Now()
	r := rank(s.files, s.cfg.BytesMax, s.cfg.FilesMax, s.decided, now)
	files, bytes := len(s.files)-s.cfg.FilesMax+s.cfg.FilesMax/slackParts, s.bytes-s.cfg.BytesMax+s.cfg.BytesMax/slackParts
	gone, faults := map[[16]byte]bool{}, 0
	for _, i := range r.order {
		if files <= 0 && bytes <= 0 {
			break
		}
		f := &s.files[i]
		if err := os.Remove(s.file(Name(f.id))); err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.fault(err) // it stays listed, and is tried again
			if faults++; faults == faultsMax {
				break
			}
			continue
		}
		files, bytes, gone[f.id] = files-1, bytes-f.bytes(), true
		s.noteRemoved(f, r.roles[i], r.ranks[i] == r.step(i)*ranksALevel+rankFlood, now)
	}
	s.mu.Lock()
	s.files = slices.DeleteFunc(s.files, func(f stored) bool { return gone[f.id] })
	s.recount()
	s.mu.Unlock()
	s.record(false, s.horizons()...)
}

func (s *Store) noteRemoved(f *stored, as role, flood bool, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	cause := GaveWay
	if flood {
		cause = Flooded
	}
	s.gaveWay.add(f.id, cause, now)
	s.stats.Removed++
	upTo := &s.removedUpTo[f.level.known()-1]
	*upTo = max(*upTo, f.at)
	if as >= middleOfIncident || as >= endOfOpen && now.Sub(time.Unix(0, f.at)) < forgottenAfter {
		s.stats.Displaced++
		s.stats.LastDisplaced = now
	}
}

// recount adds up the files; called with mu held.
func (s *Store) recount() {
	s.bytes, s.stats.Levels = 0, [4]Reach{}
	for i := range s.files {
		s.count(&s.files[i])
	}
}

func (s *Store) count(f *stored) {
	s.bytes += f.bytes()
	l := &s.stats.Levels[f.level.known()-1]
	if at := time.Unix(0, f.at); l.Files == 0 || at.Before(l.Oldest) {
		l.Oldest = at
	}
	l.Files++
}
