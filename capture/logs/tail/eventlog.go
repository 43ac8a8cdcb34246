package tail

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"slices"
	"sort"
	"time"

	"fengsui/capture/logs"
	"fengsui/capture/windows/evtx"
)

const (
	// maxEventLogMarks limits the stored read positions (marks). It allows for the files that are followed, and for
	// retired files, which have disappeared.
	maxEventLogMarks = filesMax + maxRetiredMarks
	maxChunksPerPoll = maxBytesPerPoll / (64 << 10) // an EVTX file stores its records in chunks of 64 KiB
	// incompleteTimeout is how long an event log that lacks chunks must stay unchanged before it is read. Until then it
	// may be a copy in progress, whose oldest records can arrive last.
	incompleteTimeout = time.Minute
)

// eventLogMark is the stored read position in an EVTX file: the number and digest of the last record that was read. A
// mark applies to any file that holds that record under that number, and reading resumes at the next record. A log may
// therefore grow, wrap around, be renamed or be copied without being read twice.
type eventLogMark struct {
	Number uint64 `json:"number"` // of the last record that was read
	Last   uint64 `json:"last"`   // digest of that record
	First  uint64 `json:"first"`  // digest of the file's oldest record, by which an earlier copy is recognized
	ID     string `json:"id"`     // ID of the file in the directory listing, which survives a rename where possible
	// Size and Modified are set once the file has been read to its end. While they match, it is not opened again.
	Size     int64 `json:"size,omitempty"`
	Modified int64 `json:"modified,omitempty"`
}

// finishes reports whether the mark says that the file has been read to its end.
func (m eventLogMark) finishes(e Entry) bool {
	return m.ID == e.ID && m.Size == e.Size && m.Modified == e.Modified.UnixNano()
}

// eventLog is an EVTX file that the latest directory listing found. It is open only while it is read.
type eventLog struct {
	Entry
	done         bool // it has been read to its end, and has not changed since
	skipExisting bool // the first pass only moves the mark to the end, and emits no records
	idlePolls    int  // polls since the file last changed
}

// eventLogPass is the reading of one event log from its mark to its end, which may take several polls.
type eventLogPass struct {
	log       *eventLog
	entry     Entry        // the file when the pass began
	chunks    []evtx.Chunk // those that remain
	skipUntil uint64       // in the next chunk, the records up to this number have been read
	mark      eventLogMark
	stored    eventLogMark // the mark in eventLogs.marks that mark will replace
	damaged   uint64
	origin    filePart // names the sender of the records
}

// eventLogs is the state for EVTX files of a follower, which polls the log files of one place, such as the local disk
// or a remote server. The files are read one at a time, so that a copy finds the mark of its original.
type eventLogs struct {
	files   map[string]*eventLog // by ID
	marks   []eventLogMark       // the least recently updated first
	pass    *eventLogPass
	decoder *evtx.Decoder
}

// addEventLog starts following a listed file, and removes it from the files that wait to be followed. Its existing
// records are skipped if no read position is stored yet (firstRun) and the input is configured to start at the end.
func (f *follower) addEventLog(e Entry) error {
	state := &f.eventLogs
	if len(state.files) >= filesMax {
		return errTooMany
	}
	if state.decoder == nil {
		state.decoder = evtx.NewDecoder()
	}
	state.files[e.ID] = &eventLog{
		Entry:        e,
		done:         slices.ContainsFunc(state.marks, func(m eventLogMark) bool { return m.finishes(e) }),
		skipExisting: f.firstRun && f.rules.Start == End,
	}
	delete(f.waiting, e.ID)
	return nil
}

// updateEventLogs refreshes the event logs from the listing.
func (f *follower) updateEventLogs(listed map[string]Entry) {
	for id, log := range f.eventLogs.files {
		e, isListed := listed[id]
		if !isListed {
			f.forgetEventLog(log)
			continue
		}
		log.idlePolls++
		if !log.sameSizeAndTime(e) {
			log.idlePolls = 0
			log.done = false
		}
		log.Entry = e
	}
}

// forgetEventLog stops following a file. Its mark stays.
func (f *follower) forgetEventLog(log *eventLog) {
	delete(f.eventLogs.files, log.ID)
	if pass := f.eventLogs.pass; pass != nil && pass.log == log {
		f.eventLogs.pass = nil
	}
}

// readEventLogs emits the next batch of records, and reports whether there are more.
func (f *follower) readEventLogs() (more bool, err error) {
	pending := slices.SortedFunc(maps.Values(f.eventLogs.files), func(a, b *eventLog) int {
		return cmp.Or(a.Modified.Compare(b.Modified), cmp.Compare(a.Path, b.Path))
	})
	if pass := f.eventLogs.pass; pass != nil {
		pending = []*eventLog{pass.log}
		more = true // the other files are read after this pass has finished
	}
	chunksLeft := maxChunksPerPoll
	for _, log := range pending {
		if log.done {
			continue
		}
		if chunksLeft == 0 {
			return true, nil
		}
		err := f.readEventLog(log, &chunksLeft)
		if fatal, ok := errors.AsType[fatalError](err); ok {
			return false, fatal.error
		}
		switch {
		case errors.Is(err, errReplaced), errors.Is(err, fs.ErrNotExist):
			f.forgetEventLog(log)
		case err != nil:
			f.eventLogs.pass = nil
			f.report(log.Path, err)
		}
	}
	return more || f.eventLogs.pass != nil, nil
}

// readEventLog begins or continues a pass, and reads at most *chunksLeft chunks.
func (f *follower) readEventLog(log *eventLog, chunksLeft *int) error {
	file, err := f.place.Open(log.Path)
	if err != nil {
		return err
	}
	defer file.Close()
	head, err := readAt(file, 0, headBytes)
	if err != nil {
		return err
	}
	if !sameFile(file, log.Entry) || !evtx.Is(head) {
		return errReplaced
	}
	// The chunks of a file that has changed may have moved, so its pass begins anew at its mark.
	pass := f.eventLogs.pass
	if pass == nil || !pass.entry.sameSizeAndTime(log.Entry) {
		pass, err = f.beginPass(log, file)
		f.eventLogs.pass = pass
		if pass == nil {
			return err
		}
	}
	for ; len(pass.chunks) > 0 && *chunksLeft > 0; *chunksLeft-- {
		// Skipping goes on, because the next start would take the skipped records for new ones.
		if f.isStopping() && !log.skipExisting {
			*chunksLeft = 0
			break
		}
		if err := f.emitChunk(pass, file); err != nil {
			return err
		}
	}
	if len(pass.chunks) == 0 {
		f.finishPass(pass)
	}
	return nil
}

// beginPass finds the chunks that have new records. It returns nil if the file should not be read yet.
func (f *follower) beginPass(log *eventLog, file File) (*eventLogPass, error) {
	chunks, unreadable, err := evtx.ListChunks(file, log.Size)
	if err != nil {
		return nil, err
	}
	// The file lacks chunks, so it may still be being copied. f.rules.Every is the interval between polls.
	if unreadable > 0 && time.Duration(log.idlePolls)*f.rules.Every < incompleteTimeout {
		return nil, nil
	}
	pass := &eventLogPass{log: log, entry: log.Entry, chunks: chunks, damaged: unreadable}
	pass.origin.Path = log.Path
	if len(chunks) == 0 {
		return pass, nil
	}
	resumeMark, first, err := f.findEventLogMark(log.ID, file, chunks)
	if err != nil {
		return nil, err
	}
	pass.mark = eventLogMark{Number: resumeMark.Number, Last: resumeMark.Last, First: first, ID: log.ID}
	if resumeMark.ID == log.ID {
		pass.stored = resumeMark
	}
	switch {
	case log.skipExisting:
		pass.chunks = chunks[len(chunks)-1:]
	case resumeMark.Last != 0:
		pass.chunks = chunks[chunkOf(chunks, resumeMark.Number):]
		pass.skipUntil = resumeMark.Number
	}
	return pass, nil
}

// chunkOf returns the index of the chunk that would hold a record.
func chunkOf(chunks []evtx.Chunk, number uint64) int {
	next := sort.Search(len(chunks), func(i int) bool { return chunks[i].FirstRecord > number })
	return max(0, next-1)
}

// findEventLogMark returns the furthest mark that matches a file, or a zero mark. It also returns the digest of the
// file's oldest record.
func (f *follower) findEventLogMark(
	id string, file File, chunks []evtx.Chunk,
) (best eventLogMark, first uint64, err error) {
	marksByNumber := map[uint64][]eventLogMark{}
	wantedChunks := map[int]bool{0: true, len(chunks) - 1: true}
	for _, m := range f.eventLogs.marks {
		marksByNumber[m.Number] = append(marksByNumber[m.Number], m)
		wantedChunks[chunkOf(chunks, m.Number)] = true
	}
	var newest eventLogMark
	for _, i := range slices.Sorted(maps.Keys(wantedChunks)) {
		_, err := f.eventLogs.decoder.ReadChunk(file, chunks[i], func(r evtx.Record) error {
			newest = eventLogMark{Number: r.Number, Last: digest(r.XML)}
			first = cmp.Or(first, newest.Last)
			for _, m := range marksByNumber[r.Number] {
				// Among marks for the same record, keep the one with this file's ID. The pass then replaces that mark
				// instead of adding another.
				if m.Last == newest.Last && (best.Number != m.Number || best.ID != id) {
					best = m
				}
			}
			return nil
		})
		if err != nil {
			return best, 0, err
		}
	}
	// If this file has the same first record as a marked file, but ends before that mark, it is an earlier copy. All
	// its records have then been read already.
	isEarlierCopy := slices.ContainsFunc(f.eventLogs.marks, func(m eventLogMark) bool {
		return m.First == first && m.Number > newest.Number
	})
	if isEarlierCopy {
		return newest, first, nil
	}
	return best, first, nil
}

// emitChunk emits the new records of the next chunk as XML, and moves the mark.
func (f *follower) emitChunk(pass *eventLogPass, file File) error {
	damaged, err := f.eventLogs.decoder.ReadChunk(file, pass.chunks[0], func(r evtx.Record) error {
		if pass.skipUntil > 0 && r.Number <= pass.skipUntil {
			return nil
		}
		if !pass.log.skipExisting {
			record := r.XML[:min(len(r.XML), logs.FrameMax)]
			truncated := len(record) < len(r.XML)
			if err := f.emitRecord(&pass.origin, int64(r.Number&math.MaxInt64), record, truncated); err != nil {
				return fatalError{err}
			}
		}
		pass.mark.Number = r.Number
		pass.mark.Last = digest(r.XML)
		return nil
	})
	if err != nil {
		return err
	}
	pass.damaged += damaged
	pass.chunks = pass.chunks[1:]
	pass.skipUntil = 0
	f.storeEventLogMark(pass)
	return nil
}

func (f *follower) finishPass(pass *eventLogPass) {
	f.eventLogs.pass = nil
	pass.log.done = true
	pass.log.skipExisting = false
	pass.mark.Size = pass.entry.Size
	pass.mark.Modified = pass.entry.Modified.UnixNano()
	f.storeEventLogMark(pass)
	// Let the file's earlier problems expire. reportContent records a problem that stays listed until the file is read
	// again. Its arguments are the file's path and the name under which the problem is listed.
	f.resetProblems(pass.log.Path)
	if pass.damaged > 0 {
		f.reportContent(pass.log.Path, pass.log.Path, fmt.Errorf("%d damaged records are left out", pass.damaged))
	}
}

// storeEventLogMark replaces the stored mark of a pass with its present one.
func (f *follower) storeEventLogMark(pass *eventLogPass) {
	if pass.mark.Last == 0 { // no record has been read
		return
	}
	state := &f.eventLogs
	state.marks = slices.DeleteFunc(state.marks, func(m eventLogMark) bool { return m == pass.stored })
	if len(state.marks) >= maxEventLogMarks {
		// A file that is still followed would be read again if it lost its mark. Drop the mark of a file that is gone,
		// or an outdated mark of a finished file. If there is neither, drop the oldest mark.
		i := max(0, slices.IndexFunc(state.marks, func(m eventLogMark) bool {
			log := state.files[m.ID]
			return log == nil || (log.done && !m.finishes(log.Entry))
		}))
		state.marks = slices.Delete(state.marks, i, i+1)
	}
	state.marks = append(state.marks, pass.mark)
	pass.stored = pass.mark
	f.dirty = true // the marks need to be saved
}
