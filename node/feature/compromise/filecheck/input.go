package filecheck

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"unicode/utf8"

	"fengsui/analyze/alert"
	"fengsui/analyze/document/usertext"
	"fengsui/capture/event"
	"fengsui/capture/logs/logfile"
	"fengsui/capture/packet"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
	"fengsui/capture/windows/evtx"
	"fengsui/node/infra/unopened"
	"fengsui/node/siem/sensor"
)

const (
	maxFiles = 10_000 // including the members of archives
	// An archive may unpack to unpackAllowance bytes, plus maxUnpackRatio times its size. The allowance covers event
	// logs that are nearly empty, whose compression ratio is as high as that of a zip bomb.
	unpackAllowance = 1 << 30
	maxUnpackRatio  = 200
	maxJobBytes     = 128 << 10 // size at which a batch of events (a job) is handed to the workers
)

var (
	errTooManyFiles = fmt.Errorf("only the first %d files were read", maxFiles)
	errNotRegular   = errors.New("it is not a regular file")
	errEmptyArchive = errors.New("the archive holds no files")
	errNoFiles      = errors.New("there are no files to check")
	errCaptureCut   = errors.New("the capture is cut off or damaged")
)

// fileState holds what is known about a file or a member of an archive. The workers add to its counters.
type fileState struct {
	name, kind            string
	events, damaged       atomic.Uint64
	unknownLines, packets uint64
	unopened              []Text // describes captured traffic that could not be decoded, such as encrypted tunnels
	err                   error
}

// addFile lists a file in the result. It returns nil if there are too many.
func (c *checker) addFile(name string) *fileState {
	if len(c.files) == maxFiles {
		// Report the limit only once. No other problem of the whole check can have been recorded at this point.
		if len(c.problems) == 0 {
			c.problems = append(c.problems, errTooManyFiles)
		}
		return nil
	}
	f := &fileState{name: shorten(decodeName(name)), kind: kindUnread}
	c.files = append(c.files, f)
	return f
}

// addUnreadFile lists a file that could not be opened. It returns false if there are too many files.
func (c *checker) addUnreadFile(name string, err error) bool {
	f := c.addFile(name)
	if f != nil {
		f.err = err
	}
	return f != nil
}

// decodeName converts the parts of a path that Chinese Windows has written in GBK.
func decodeName(path string) string {
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if !utf8.ValidString(part) {
			parts[i] = string(usertext.PlainText([]byte(part)))
		}
	}
	return strings.Join(parts, "/")
}

func (c *checker) readPaths(ctx context.Context, roots []string) {
	var paths []string
	for _, root := range roots {
		paths = c.appendFiles(paths, root)
	}
	for _, path := range paths {
		if ctx.Err() != nil {
			return
		}
		if err := c.readPath(ctx, path); err != nil {
			c.addUnreadFile(path, err)
		}
	}
	if len(c.files) == 0 {
		c.problems = append(c.problems, errNoFiles)
	}
}

// appendFiles appends the files at or below root to paths. It does not follow links to folders below root.
func (c *checker) appendFiles(paths []string, root string) []string {
	if info, err := os.Stat(root); err == nil && info.IsDir() {
		root += string(filepath.Separator) // WalkDir then follows it if it is a link
	}
	// WalkDir cannot fail, because the callback records each failure as an unread file.
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if len(paths) > maxFiles {
			return fs.SkipAll
		}
		if err == nil && d.IsDir() {
			return nil
		}
		var info fs.FileInfo
		if err == nil {
			info, err = os.Stat(path)
		}
		switch {
		case err != nil:
			c.addUnreadFile(path, err)
		case !info.Mode().IsRegular():
			c.addUnreadFile(path, errNotRegular)
		default:
			paths = append(paths, filepath.Clean(path))
			c.bytesSeen += info.Size()
		}
		return nil
	})
	return paths
}

func (c *checker) readPath(ctx context.Context, path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	c.readFile(ctx, path, file, info.Size())
	return nil
}

// progressReader reports the progress of reading, and fails when the check is cancelled.
type progressReader struct {
	ctx     context.Context
	checker *checker
	file    io.ReaderAt
}

func (r progressReader) ReadAt(p []byte, offset int64) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	n, err := r.file.ReadAt(p, offset)
	c := r.checker
	c.bytesRead += int64(n)
	if c.cfg.Progress != nil {
		c.cfg.Progress(min(c.bytesRead, c.bytesSeen), c.bytesSeen)
	}
	return n, err
}

// readFile reads all members of an archive. Any other file is read as an archive with one unnamed member.
func (c *checker) readFile(ctx context.Context, name string, file io.ReaderAt, size int64) {
	archive := logfile.NewArchive(io.NewSectionReader(progressReader{ctx, c, file}, 0, size))
	archive.MaxBytes = unpackAllowance + maxUnpackRatio*size
	filesBefore := len(c.files)
	lastError := ""
	for ctx.Err() == nil {
		memberName, member, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		// A zip file goes on after a bad member, whereas a damaged stream repeats its error.
		if err != nil {
			if err.Error() == lastError || !c.addUnreadFile(name, err) || errors.Is(err, logfile.ErrTooLarge) {
				return
			}
			lastError = err.Error()
			continue
		}
		f := c.addFile(strings.TrimSuffix(name+"/"+memberName, "/"))
		if f == nil {
			return
		}
		f.err = c.readMember(ctx, f, member)
		if errors.Is(f.err, logfile.ErrTooLarge) {
			return
		}
	}
	if len(c.files) == filesBefore {
		c.addUnreadFile(name, errEmptyArchive)
	}
}

// readMember reads one unpacked file in the format that its content shows.
func (c *checker) readMember(ctx context.Context, f *fileState, member io.Reader) error {
	in := bufio.NewReader(member)
	head, _ := in.Peek(8) // an error recurs on the next read
	if evtx.Is(head) {
		f.kind = kindEVTX
		return c.readEVTX(f, in)
	}
	sink := &eventSink{checker: c, file: f}
	defer sink.flush()
	if source.IsCapture(head) {
		f.kind = kindCapture
		return c.readCapture(ctx, sink, in)
	}
	faults, err := c.logReader.ReadLog(f.name, in, sink.Event)
	if !errors.Is(err, logfile.ErrUnreadable) {
		f.kind = kindLog
	}
	f.damaged.Add(faults.DamagedRecords)
	f.unknownLines = faults.UnknownLines
	return err
}

func (c *checker) readEVTX(f *fileState, in io.Reader) error {
	missing, err := evtx.SplitChunks(in, func(chunk []byte) error {
		j := c.newJob(f)
		j.chunk = append(j.chunk, chunk...)
		c.jobs <- j
		return nil
	})
	f.damaged.Add(missing) // chunks that the file's header announces but the file lacks
	return err
}

func (c *checker) readCapture(ctx context.Context, sink *eventSink, in io.Reader) error {
	// The archive has already unpacked the capture within its own size limit, so no further limit is set here. The
	// source reads one byte beyond its limit, so MaxInt64 itself would overflow.
	src, release, err := source.PcapStream(sink.file.name, in, math.MaxInt64-1)
	if err != nil {
		return err
	}
	defer release()
	// The second argument of findings.add is the event that caused the alert. An alert on packets is added without one.
	err = sensor.InspectCapture(ctx, src, c.packetEngine(), sink, func(a *alert.Alert) { c.findings.add(a, nil) })
	counters := src.Counters()
	sink.file.packets = counters.Frames
	if err == nil && counters.Truncated+counters.Invalid > 0 {
		return errCaptureCut
	}
	return err
}

func (c *checker) newJob(f *fileState) *job {
	var j *job
	select {
	case j = <-c.freeJobs:
	default:
		j = &job{}
	}
	c.jobCount++
	j.number = c.jobCount
	j.file = f
	j.chunk = j.chunk[:0]
	j.events.Reset()
	j.hasContext = false
	return j
}

func (c *checker) recycleJob(j *job) {
	select {
	case c.freeJobs <- j:
	default:
	}
}

// eventSink hands the events of one file to the workers, in batches.
type eventSink struct {
	checker *checker
	file    *fileState
	job     *job
}

// Event implements pipeline.Sink.
func (s *eventSink) Event(e *event.Event) {
	if s.job == nil {
		s.job = s.checker.newJob(s.file)
	}
	s.job.events.Add(e)
	if s.job.events.Size() >= maxJobBytes {
		s.flush()
	}
}

// Faults implements sensor.FaultSink. A fault is a defect of the captured traffic. Only the faults for traffic that
// could not be decoded are kept: Unopened is the reason, and it applies to Count packets out of Of.
func (s *eventSink) Faults(faults []pipeline.Fault) {
	for _, f := range faults {
		if f.Unopened != packet.UnopenedNone && f.Count > 0 {
			text := unopened.Describe(f.Unopened, f.UnopenedType, f.Count, f.Of)
			s.file.unopened = append(s.file.unopened, Text{ZH: text.ZH, EN: text.EN})
		}
	}
}

func (s *eventSink) flush() {
	if s.job != nil {
		s.checker.jobs <- s.job
		s.job = nil
	}
}
