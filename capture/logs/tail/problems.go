package tail

import (
	"errors"
	"io/fs"
	"maps"
	"net/netip"
	"slices"
	"time"

	"fengsui/capture/logs"
)

// otherFilesName is the name under which files are reported when there are too many to follow.
const otherFilesName = "(others)"

// problem is the reason why a file, or a member of an archive, is not read.
type problem struct {
	reason     string
	path       string // path of the file or its archive
	persistent bool   // the file is not retried until it changes
	seenInPoll bool   // occurred in the current poll
}

// report records an error of a file that is retried in the next poll.
func (f *follower) report(path string, err error) { f.recordProblem(path, problem{path: path}, err) }

// reportContent records an error that persists until the file at path is examined again.
func (f *follower) reportContent(path, name string, err error) {
	f.recordProblem(name, problem{path: path, persistent: true}, err)
}

// recordProblem stores a problem. It logs and counts it only if it is new.
func (f *follower) recordProblem(name string, p problem, err error) {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok && pathErr.Path == name {
		err = pathErr.Err
	}
	p.reason = err.Error()
	p.seenInPoll = true
	known := f.problems[name].reason == p.reason
	f.problems[name] = p
	if known {
		return
	}
	f.intake.Log().Warn("a file cannot be read", "path", name, "error", err)
	// Count the problem in the statistics that the input keeps for this file.
	from := f.intake.Sender(name, netip.Addr{})
	from.MarkFinite()
	from.Malformed("unreadable file", []byte(p.reason), time.Now())
}

// resetProblems makes the problems of a file expire unless they recur in the current poll.
func (f *follower) resetProblems(path string) {
	for name, p := range f.problems {
		if p.path == path {
			p.persistent = false
			f.problems[name] = p
		}
	}
}

// publishProblems drops expired problems at the end of a poll and reports the rest. paths holds the files that the poll
// listed.
func (f *follower) publishProblems(paths map[string]bool) {
	var list []logs.UnreadableFile
	for _, name := range slices.Sorted(maps.Keys(f.problems)) {
		p := f.problems[name]
		stillApplies := p.persistent && paths[p.path]
		if !p.seenInPoll && !stillApplies {
			delete(f.problems, name)
			continue
		}
		p.seenInPoll = false
		f.problems[name] = p
		list = append(list, logs.UnreadableFile{Path: name, Reason: p.reason})
	}
	f.reportUnreadable(list)
}
