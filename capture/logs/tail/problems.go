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

// otherFilesName stands for the files beyond the limit.
const otherFilesName = "(others)"

// problem is why a file, or a member of an archive, is not read.
type problem struct {
	reason     string
	path       string // of the file or its archive
	persistent bool   // the file is not tried again until it changes
	seenInPoll bool   // it was seen in this look
}

// report notes an error of a file that is tried again in the next look.
func (f *follower) report(path string, err error) { f.recordProblem(path, problem{path: path}, err) }

// reportContent notes an error that holds until the file at path is met anew.
func (f *follower) reportContent(path, name string, err error) {
	f.recordProblem(name, problem{path: path, persistent: true}, err)
}

// recordProblem logs and counts a problem once.
func (f *follower) recordProblem(name string, p problem, err error) {
	if of, ok := errors.AsType[*fs.PathError](err); ok && of.Path == name {
		err = of.Err
	}
	p.reason, p.seenInPoll = err.Error(), true
	known := f.problems[name].reason == p.reason
	if f.problems[name] = p; known {
		return
	}
	f.in.Log().Warn("a file cannot be read", "path", name, "error", err)
	from := f.in.Sender(name, netip.Addr{})
	from.Ends()
	from.Malformed("unreadable file", []byte(p.reason), time.Now())
}

// resetProblems lets the problems of a file end unless this look finds them again.
func (f *follower) resetProblems(path string) {
	for name, p := range f.problems {
		if p.path == path {
			p.persistent = false
			f.problems[name] = p
		}
	}
}

// publishProblems ends a look, in which paths were listed.
func (f *follower) publishProblems(paths map[string]bool) {
	var list []logs.UnreadableFile
	for _, name := range slices.Sorted(maps.Keys(f.problems)) {
		p := f.problems[name]
		if !p.seenInPoll && (!p.persistent || !paths[p.path]) {
			delete(f.problems, name)
			continue
		}
		p.seenInPoll = false
		f.problems[name], list = p, append(list, logs.UnreadableFile{Path: name, Reason: p.reason})
	}
	f.reportUnreadable(list)
}
