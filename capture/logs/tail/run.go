package tail

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"time"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logfile"
	"fengsui/federation/task"
	"fengsui/internal/descriptors"
)

// Place is a location of log files, such as the local disk or a remote server. It lists and opens them.
type Place interface {
	List() ([]Entry, error)
	Open(path string) (File, error)
}

// Entry is a file listed by a Place. ID is stable across renames if the place supports that; otherwise it is the path.
type Entry struct {
	Path, ID string
	Size     int64
	Modified time.Time
	// Rotated means that the file's current name matches no pattern, but its name before rotation does, as with
	// app.log.1 for the pattern app.log. Such a file is skipped if it is older than the modification time that app.log
	// had when the input first saw it.
	Rotated bool
	Err     error // why the path, which may be a pattern, cannot be examined; if set, the entry is not read
}

func (e Entry) sameSizeAndTime(other Entry) bool {
	return e.Size == other.Size && e.Modified.Equal(other.Modified)
}

// File is an open file.
type File interface {
	io.ReaderAt
	io.Closer
}

// stat returns e with the current size and modification time of its open file.
func stat(file File, e Entry) Entry {
	if info := infoOf(file); info != nil {
		e.Size = info.Size()
		e.Modified = info.ModTime()
	}
	return e
}

// sameFile reports whether file is the listed one, and was not replaced between listing and opening.
func sameFile(file File, e Entry) bool {
	info := infoOf(file)
	return info == nil || e.ID == e.Path || fileID(e.Path, info) == e.ID
}

func infoOf(file File) fs.FileInfo {
	if f, ok := file.(interface{ Stat() (fs.FileInfo, error) }); ok {
		if info, err := f.Stat(); err == nil {
			return info
		}
	}
	return nil
}

// Limits of one input.
const (
	filesMax        = 1024 // files open at once
	maxRetiredMarks = 1024 // read states (marks) retained for files that have disappeared
	headBytes       = logfile.HeadBytes
	maxBytesPerPoll = 4 << 20 // read from one file in a poll, before the other files get their turn
)

// followedFile is a file that is being read. unrotatedPath is its path without the suffix that rotation adds: app.log
// for app.log.1.
type followedFile struct {
	Entry
	unrotatedPath string
	file          File // an archive is open only while it is read
	isArchive     bool
	parts         []*filePart // read state of each member of an archive; a plain file has one part
	idlePolls     int         // polls since the file changed
	mayContinue   bool        // the file may reappear under a rotated name, where its last line can still be completed
	draining      bool        // the file has disappeared, and is being read for the last time
	wasRotated    bool        // the file is known to be rotated; a live log may also have a date suffix
}

func (f *followedFile) close() {
	if f.file != nil {
		_ = f.file.Close()
	}
	f.file = nil
}

// waitingFile is a listed file that is not followed. Normally the next poll tries it again. If parked is set, the file
// is not opened again until it changes or a followed file disappears.
type waitingFile struct {
	Entry
	parked bool
}

// follower reads the files of one Place.
//
// A Mark is the read state of one file. It includes a digest of the file's first bytes (its head), by which the file is
// recognized after a rename. The position is the stored form of all marks, from which the follower resumes after a
// restart.
type follower struct {
	intake logs.Intake
	out    logs.Out
	// receipts reports which lines the node has already stored, to avoid duplicates after a crash. It may be nil.
	receipts         logs.Receipts
	reportUnreadable func([]logs.UnreadableFile)
	place            Place
	rules            Rules
	firstLine        *regexp.Regexp // matches the first line of a multi-line record; may be nil
	buf              []byte
	// isStopping ends a poll early, because a backlog in many files can take longer than a node waits for its inputs.
	isStopping func() bool

	followed  map[string]*followedFile // by ID
	waiting   map[string]waitingFile   // by ID
	problems  map[string]problem       // by name
	eventLogs eventLogs                // Windows event log files, which are read separately
	// retired holds the marks of files that are not followed now, in case their content reappears.
	retired          []Mark
	firstSeenModTime map[string]int64    // by unrotated path: the file's modification time when it was first seen
	storedTags       map[uint64]int      // counts, by tag (line identifier), the lines that were stored before a crash
	lastStoredTags   map[string][]uint64 // by unrotated path; see loadLastStored
	positionLoadedAt time.Time

	firstRun       bool // no position is stored: Rules.Start decides where to begin
	dirty          bool // the marks have changed since the position was stored
	hasUnsavedFile bool // a followed file is missing from the stored position
	// journalPointSaved is set while the stored position includes a point in the node's event journal. After a crash,
	// the journal is searched from that point for lines that are already stored.
	journalPointSaved bool
	emitted           bool // a record was emitted in the current poll
}

func newFollower(ctx context.Context, in logs.Intake, place Place, rules Rules) *follower {
	f := &follower{
		intake: in,
		// Wait makes the follower block while the node cannot accept more lines.
		out:              in.Open(logs.Wait),
		receipts:         logs.ReceiptsOf(ctx),
		reportUnreadable: logs.UnreadableOf(ctx),
		place:            place,
		rules:            rules,
		buf:              make([]byte, readBytes),
		isStopping:       func() bool { return ctx.Err() != nil },
		followed:         map[string]*followedFile{},
		waiting:          map[string]waitingFile{},
		problems:         map[string]problem{},
		eventLogs:        eventLogs{files: map[string]*eventLog{}},
		firstSeenModTime: map[string]int64{},
		storedTags:       map[uint64]int{},
	}
	if rules.First != "" {
		f.firstLine = regexp.MustCompile(rules.First)
	}
	return f
}

func (f *follower) close() {
	for _, s := range f.followed {
		s.close()
	}
}

// Follow reads files until ctx ends.
func Follow(ctx context.Context, in logs.Intake, place Place, rules Rules) error {
	f := newFollower(ctx, in, place, rules)
	defer f.close()
	if err := f.loadPosition(); err != nil {
		return err
	}
	f.loadLastStored(ctx)
	if ctx.Err() != nil { // a poll would save a position without that knowledge
		return nil
	}
	for {
		more, err := f.poll()
		if err != nil {
			return err
		}
		if !more {
			select {
			case <-ctx.Done():
			case <-time.After(task.UntilTick(rules.Every)):
			}
		}
		if ctx.Err() != nil {
			if f.journalPointSaved {
				// This is a clean stop, so the next start need not search the journal.
				return f.savePosition(false /* mayEmitMore */)
			}
			return nil
		}
	}
}

// followedFiles returns the followed files, oldest first. Files of equal age are in descending order of path, which
// puts app.log.2 before app.log.1 and app.log.
func (f *follower) followedFiles() []*followedFile {
	return slices.SortedFunc(maps.Values(f.followed), func(a, b *followedFile) int {
		return cmp.Or(a.Modified.Compare(b.Modified), cmp.Compare(b.Path, a.Path))
	})
}

// poll lists the place and reads new data. It reports whether more data is ready.
func (f *follower) poll() (more bool, err error) {
	list, err := f.place.List()
	if err != nil {
		return false, err
	}
	listed := map[string]Entry{}
	listedPaths := map[string]bool{}
	defer f.publishProblems(listedPaths)
	for _, e := range list {
		if e.Err != nil {
			if !e.Rotated && !f.isExcluded(e.Path) {
				f.report(e.Path, e.Err)
			}
			continue
		}
		// If one file is listed under several names, prefer a name that matches a pattern directly.
		previous, alreadyListed := listed[e.ID]
		isBetterName := previous.Rotated && !e.Rotated
		if alreadyListed && !isBetterName {
			continue
		}
		// An exclusion does not apply to a file that is already followed.
		if f.followed[e.ID] == nil && f.isExcluded(e.Path) {
			continue
		}
		listed[e.ID] = e
		listedPaths[e.Path] = true
	}
	// Forget the waiting files that are no longer listed.
	maps.DeleteFunc(f.waiting, func(id string, _ waitingFile) bool { return listed[id].ID == "" })
	f.emitted = false
	// Update the followed files first, because a file that looks new may be one of them under another name.
	for _, s := range f.followedFiles() {
		if err := f.handleError(s, f.update(s, listed)); err != nil {
			return false, err
		}
	}
	f.updateEventLogs(listed)
	f.followNewFiles(listed)
	f.dirty = f.dirty || f.firstRun
	f.firstRun = false
	unpacking := false // one archive at a time, to limit memory use
	for _, s := range f.followedFiles() {
		if s.isArchive && unpacking {
			continue
		}
		hasMore, err := f.readBatch(s)
		if err := f.handleError(s, err); err != nil {
			return false, err
		}
		more = more || hasMore
		if hasMore && s.isArchive {
			unpacking = true
		}
	}
	hasMore, err := f.readEventLogs()
	if err != nil {
		return false, err
	}
	more = more || hasMore
	if f.dirty || f.journalPointSaved {
		return more, f.savePosition(f.emitted)
	}
	return more, nil
}

// handleError handles an error from reading s. An error that concerns only this file is handled here. A fatalError,
// which is a failure of the node, is returned and stops the input.
func (f *follower) handleError(s *followedFile, err error) error {
	var fatal fatalError
	switch {
	case errors.As(err, &fatal):
		return fatal.error
	case errors.Is(err, errReplaced), errors.Is(err, logfile.ErrUnreadable):
		f.forget(s)
	case err != nil:
		f.report(s.Path, err)
	}
	return nil
}

// update refreshes s from the listing. It returns errReplaced if the file or its content has disappeared.
func (f *follower) update(s *followedFile, listed map[string]Entry) error {
	e := listed[s.ID]
	isListed := e.ID != ""
	changed := !s.sameSizeAndTime(e)
	s.idlePolls++
	if changed {
		s.idlePolls = 0
	}
	if s.isArchive && (changed || !isListed) {
		return errReplaced
	}
	if !isListed {
		return f.drain(s, listed)
	}
	// The file was renamed. Clearing a part's sender makes its later lines carry the new name.
	if e.Path != s.Path {
		s.unrotatedPath = unrotatedPath(e.Path)
		s.wasRotated = true
		f.dirty = true
		for _, part := range s.parts {
			part.Path = e.Path
			part.sender = nil
		}
	}
	s.Entry = e
	if s.isArchive {
		return nil
	}
	firstPart := s.parts[0]
	if e.ID == e.Path { // the place has no stable IDs, so reopen the path: it may now name another file
		// A file that has not changed for several polls need not be reopened.
		if s.idlePolls > maxIdlePolls {
			return nil
		}
		file, err := f.place.Open(e.Path)
		if err != nil {
			return err
		}
		// verify returns errReplaced if the content no longer matches the checksums in the mark.
		if err := firstPart.verify(file); err != nil {
			_ = file.Close()
			if errors.Is(err, errReplaced) {
				return f.drain(s, listed)
			}
			return err
		}
		s.close()
		s.file = file
	}
	if err := firstPart.verify(s.file); err != nil {
		return err
	}
	// Length is the size of the head by which the file is recognized. A file that was empty has no head. Once it
	// changes, it is treated as replaced, so that this poll discovers it again as a new file.
	if firstPart.Length == 0 && changed {
		return errReplaced
	}
	return nil
}

// drain reads the rest of a file that is reachable only through its open handle. Unless the input must stop, it returns
// errReplaced, so that the caller stops following the file.
func (f *follower) drain(s *followedFile, listed map[string]Entry) error {
	part := s.parts[0]
	// An empty file under a rotated name was a copy in progress. The complete copy has replaced it, so there is nothing
	// to read.
	if part.Length == 0 && s.Path != s.unrotatedPath {
		return errReplaced
	}
	for id, e := range listed {
		// The file may continue in a rotated file of the same log that is new or has just changed.
		other := f.followed[id]
		isNewOrChanged := other == nil || !other.sameSizeAndTime(e) || other.idlePolls == 0
		if id == s.ID || !isNewOrChanged {
			continue
		}
		isRotationOfLog := e.Path != s.unrotatedPath && unrotatedPath(e.Path) == s.unrotatedPath
		if isRotationOfLog && !e.Modified.Before(s.Modified) {
			s.mayContinue = true
		}
	}
	s.draining = true
	_, err := f.read(s, part, true /* lastRead */)
	if errors.As(err, new(fatalError)) {
		return err
	}
	if err != nil && !errors.Is(err, errReplaced) {
		f.report(s.Path, err)
	}
	return errReplaced
}

// followNewFiles starts following the new files, originals before their copies: unrotated names first, archives last,
// and longer files before shorter ones.
func (f *follower) followNewFiles(listed map[string]Entry) {
	const (
		rankUnrotated = iota
		rankRotated
		rankArchive
		rankCount
	)
	var entriesByRank [rankCount][]Entry
	for id, e := range listed {
		w := f.waiting[id]
		staysParked := w.parked && w.sameSizeAndTime(e) && w.Path == e.Path
		if f.followed[id] != nil || f.eventLogs.files[id] != nil || staysParked {
			continue
		}
		logPath := unrotatedPath(e.Path)
		rank := rankRotated
		if logPath == e.Path {
			rank = rankUnrotated
		} else if packedSuffix.MatchString(e.Path) {
			rank = rankArchive
		}
		if _, ok := f.firstSeenModTime[logPath]; !ok && !e.Rotated {
			f.firstSeenModTime[logPath] = e.Modified.UnixNano()
		}
		entriesByRank[rank] = append(entriesByRank[rank], e)
	}
	openFiles := 0
	for _, s := range f.followed {
		if !s.isArchive {
			openFiles++
		}
	}
	for _, entries := range entriesByRank {
		slices.SortFunc(entries, func(a, b Entry) int {
			return cmp.Or(cmp.Compare(b.Size, a.Size), cmp.Compare(a.Path, b.Path))
		})
		for _, e := range entries {
			// Park a rotated file that is older than its unrotated log file was when first seen, or whose unrotated log
			// file has never been seen.
			firstSeen, logSeen := f.firstSeenModTime[unrotatedPath(e.Path)]
			predatesLog := !logSeen || e.Modified.UnixNano() < firstSeen
			if e.Rotated && predatesLog {
				f.waiting[e.ID] = waitingFile{Entry: e, parked: true}
				continue
			}
			// Archives do not count as open files, so the second limit bounds the total that includes them.
			if openFiles >= filesMax || len(f.followed) >= filesMax+maxRetiredMarks {
				f.report(otherFilesName, errTooMany)
				return
			}
			f.resetProblems(e.Path)
			err := f.startFollowing(e)
			switch {
			case err == nil:
				if s := f.followed[e.ID]; s != nil && !s.isArchive {
					openFiles++
				}
			case errors.Is(err, errReplaced), errors.Is(err, fs.ErrNotExist):
				// The file changed or disappeared after the listing. The next poll lists it again if it still exists.
			case descriptors.IsShortage(err):
				// The remaining files would fail alike. The next poll tries again.
				f.report(otherFilesName, err)
				return
			case errors.Is(err, errDeferred):
				// The file is still being written, or is a copy of a followed file.
				f.waiting[e.ID] = waitingFile{Entry: e, parked: true}
			case errors.Is(err, logfile.ErrUnreadable):
				f.reportContent(e.Path, e.Path, err)
				f.waiting[e.ID] = waitingFile{Entry: e, parked: true}
			default:
				f.report(e.Path, err)
				f.waiting[e.ID] = waitingFile{Entry: e}
			}
		}
	}
}

var errTooMany = errors.New("there are more files than the 1024 that an input follows: some are not read")

// readBatch reads the next batch from a file, or from the first unfinished part of an archive. It reports whether more
// may be ready. For an archive, that is true until a call finds no unfinished part.
func (f *follower) readBatch(s *followedFile) (more bool, err error) {
	if !s.isArchive {
		part := s.parts[0]
		// Skip a file that is fully read and has been idle long enough for its last multi-line record to be complete.
		if s.idlePolls > maxIdlePolls && s.Size == part.Offset {
			return false, nil
		}
		defer f.watchGrowth(s)
		return f.read(s, part, false /* lastRead */)
	}
	i := slices.IndexFunc(s.parts, func(part *filePart) bool { return !part.Done })
	if i < 0 {
		s.close()
		return false, nil
	}
	if s.file == nil {
		file, err := f.place.Open(s.Path)
		if errors.Is(err, fs.ErrNotExist) { // renamed since the listing
			return false, nil
		} else if err != nil {
			return false, err
		}
		s.file = file
		if !sameFile(file, s.Entry) || !s.sameSizeAndTime(stat(file, s.Entry)) {
			return false, errReplaced
		}
	}
	current := s.parts[i]
	if current.Offset < current.size {
		more, err = f.read(s, current, false /* lastRead */)
		if err != nil {
			current.unpacked = nil
			return false, err
		}
	}
	if !more {
		current.Done = true
		current.unpacked = nil
		f.dirty = true
	}
	return true, nil
}

func (f *follower) isExcluded(name string) bool {
	return slices.ContainsFunc(f.rules.Exclude, func(p string) bool {
		ok, _ := path.Match(p, path.Base(name)) // validated with the configuration
		return ok
	})
}

// forget stops following a file and retains its marks.
func (f *follower) forget(s *followedFile) {
	s.close()
	delete(f.followed, s.ID)
	for _, part := range s.parts {
		if part.Length > 0 {
			f.retired = append(f.retired, part.Mark)
		}
	}
	f.retired = f.retired[max(0, len(f.retired)-maxRetiredMarks):]
	f.dirty = true
	// A parked file may be a copy of the one that is gone, so all parked files are examined again.
	maps.DeleteFunc(f.waiting, func(_ string, w waitingFile) bool { return w.parked })
}
