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

// others stands for the files beyond the limit.
const others = "(others)"

// problem is why a file, or a member of an archive, is not read.
type problem struct {
	reason  string
	path    string // of the file or its archive
	lasting bool   // the file is not tried again until it changes
	fresh   bool   // it was seen in this look
}

// report notes an error of a file that is tried again in the next look.
func (f *follower) report(path string, err error) { f.note(path, problem{path: path}, err) }

// reportContent notes an error that holds until the file at path is met anew.
func (f *follower) reportContent(path, name string, err error) {
	f.note(name, problem{path: path, lasting: true}, err)
}

// note logs and counts a problem once.
func (f *follower) note(name string, p problem, err error) {
	if of, ok := errors.AsType[*fs.PathError](err); ok && of.Path == name {
		err = of.Err
	}
	p.reason, p.fresh = err.Error(), true
	known := f.problems[name].reason == p.reason
	if f.problems[name] = p; known {
		return
	}
	f.in.Log().Warn("a file cannot be read", "path", name, "error", err)
	from := f.in.Sender(name, netip.Addr{})
	from.Ends()
	from.Malformed("unreadable file", []byte(p.reason), time.Now())
}

// retry lets the problems of a file end unless this look finds them again.
func (f *follower) retry(path string) {
	for name, p := range f.problems {
		if p.path == path {
			p.lasting = false
			f.problems[name] = p
		}
	}
}

// tellProblems ends a look, in which paths were listed.
func (f *follower) tellProblems(paths map[string]bool) {
	var list []logs.UnreadableFile
	for _, name := range slices.Sorted(maps.Keys(f.problems)) {
		p := f.problems[name]
		if !p.fresh && (!p.lasting || !paths[p.path]) {
			delete(f.problems, name)
			continue
		}
		p.fresh = false
		f.problems[name], list = p, append(list, logs.UnreadableFile{Path: name, Reason: p.reason})
	}
	f.tell(list)
}
