package sigma

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logread"
	"fengsui/capture/logs"
	"fengsui/capture/logs/logfile"
	"fengsui/capture/logs/suricata"
	"fengsui/capture/logs/zeek"
	"fengsui/capture/normalize"
	"fengsui/capture/windows/evtx"
)

// IsLog tells the files of a folder that are read, by their names: auth.log, auth.log.2.gz, syslog. A file that is named itself may be called anything.
func IsLog(path string) bool {
	name := strings.ToLower(filepath.Base(path))
	for _, packed := range []string{".gz", ".xz", ".bz2", ".zst"} {
		name = strings.TrimSuffix(name, packed)
	}
	if ext := filepath.Ext(name); strings.Trim(ext, ".0123456789") == "" { // rotated
		name = strings.TrimSuffix(name, ext)
	}
	return slices.Contains([]string{"", ".log", ".json", ".jsonl", ".ndjson", ".evtx", ".txt", ".raw", ".xml"}, filepath.Ext(name))
}

// logFiles lists the files that paths name, folders with all below them.
func logFiles(paths []string) ([]string, error) {
	var all []string
	for _, root := range paths {
		info, err := os.Stat(root)
		if err != nil {
			return nil, fmt.Errorf("read logs: %w", err)
		}
		if !info.IsDir() {
			all = append(all, root)
			continue
		}
		err = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() && IsLog(path) {
				all = append(all, path)
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("read logs: %w", err)
		}
	}
	return all, nil
}

// ReadLogs calls do for each event of a log, or of the logs in a folder. The event is good until do returns.
func ReadLogs(path string, do func(*event.Event)) error { return readLogs(path, false, do) }

// ReadLogsAsNode is ReadLogs, but takes for finished events only those that name the node that stored them. It ends with a DamageError if
// records could not be read.
func ReadLogsAsNode(path string, do func(*event.Event)) error { return readLogs(path, true, do) }

func readLogs(path string, asNode bool, do func(*event.Event)) error {
	paths, err := logFiles([]string{path})
	if err != nil {
		return err
	}
	l, err := newReader(logSource{})
	for i := 0; err == nil && i < len(paths); i++ {
		l.asNode = asNode
		err = l.readFile(paths[i], do)
	}
	if err == nil && asNode && l.unreadable > 0 {
		return &DamageError{Path: path, Records: l.unreadable}
	}
	return err
}

// DamageError says that all was read but for some records.
type DamageError struct {
	Path    string
	Records uint64
}

func (e *DamageError) Error() string {
	return fmt.Sprintf("%s: %d damaged records are left out", e.Path, e.Records)
}

// logSource is what --logsource says of events that do not say it themselves.
type logSource struct{ product, category, service string }

func parseSource(text string) (s logSource, err error) {
	if text == "" {
		return s, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(part, "=")
		to := map[string]*string{"product": &s.product, "category": &s.category, "service": &s.service}[strings.TrimSpace(key)]
		if to == nil || value == "" {
			return s, fmt.Errorf("--logsource %q: write product=linux,service=auditd, or category=webserver", text)
		}
		*to = strings.TrimSpace(value)
	}
	return s, nil
}

// reader reads files into events.
type reader struct {
	source     logSource
	lines      *logread.Reader
	from       *logs.Sender // the file being read
	encoding   string
	zeek       func(readFile string, parseLine []byte, e *event.Event) error
	eve        func(parseLine []byte, e *event.Event) error
	path       string // being read
	asNode     bool   // see ReadLogsAsNode
	isZeekTSV  bool   // it is a log of Zeek: it says so in its first line
	parser     fastjson.Parser
	object     event.Reader
	event      event.Event
	unreadable uint64
}

func newReader(s logSource) (*reader, error) {
	set, err := normalize.CompileOverBuiltin(nil)
	if err != nil {
		return nil, err
	}
	return &reader{source: s, lines: logread.New(normalize.NewPacks(set), &logread.Memory{}), from: &logs.Sender{}, zeek: zeek.NewReader(), eve: suricata.NewReader()}, nil
}

// jsonStart tells an object, or a list of them, from a line that begins with a time in brackets.
var jsonStart = regexp.MustCompile(`^\s*(\[\s*)?\{`)

// readFile calls do for each event of a file. The event is good until do returns.
func (r *reader) readFile(path string, do func(*event.Event)) error {
	f, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("read logs: %w", err)
	}
	defer f.Close()
	text, err := logfile.Unpack(f)
	if err != nil {
		return fmt.Errorf("read logs: %s: %w", path, err)
	}
	in := bufio.NewReaderSize(text, 1<<16)
	r.path, r.from = path, &logs.Sender{Name: path, Encoding: r.encoding}
	defer func() { r.flush(time.Now(), do) }()
	read := r.readText
	if head, _ := in.Peek(8); evtx.Is(head) {
		read = r.readEVTX
	} else if head, _ := in.Peek(64); jsonStart.Match(head) {
		read = r.readJSON
	}
	if err := read(in, do); err != nil {
		return fmt.Errorf("read logs: %s: %w", path, err)
	}
	return nil
}

func (r *reader) readEVTX(in *bufio.Reader, do func(*event.Event)) error {
	bad, err := evtx.Read(in, &r.event, func() { do(&r.event) })
	r.unreadable += bad
	return err
}

// readText reads lines, or Windows events in XML, as a node does.
func (r *reader) readText(in *bufio.Reader, do func(*event.Event)) error {
	r.isZeekTSV = false
	records, err := logfile.NewReader(in)
	for err == nil {
		var line []byte
		if line, err = records.Next(); err == nil {
			r.parseLine(line, do)
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// flush gives the events that have waited to be joined since before then, or for which there is no more room.
func (r *reader) flush(before time.Time, do func(*event.Event)) {
	r.lines.Flush(before, time.Now(), &r.event, func(*logs.Sender) { do(&r.event) })
}

func (r *reader) parseLine(line []byte, do func(*event.Event)) {
	e := &r.event
	e.Reset("", e.When())
	e.Time, e.Class = 0, event.ClassLog
	if r.isZeekTSV = r.isZeekTSV || bytes.HasPrefix(line, []byte("#separator")); r.isZeekTSV {
		if r.zeek(r.path, line, e) == nil {
			do(e)
		}
		return
	}
	if r.lines.Line(r.from, line, time.Now(), e).IsEvent() {
		if r.source != (logSource{}) && e.Find(event.WinlogChannel) == nil {
			r.setLogSource(e)
		}
		do(e)
	}
	r.flush(time.Time{}, do)
}

func (r *reader) readJSON(in *bufio.Reader, do func(*event.Event)) error {
	r.isZeekTSV = false
	all := objectScanner{in: in, text: func(line []byte) { r.parseLine(line, do) }}
	defer func() { r.unreadable += all.bad }()
	for {
		text, err := all.next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if r.parseObject(text, do) != nil {
			all.bad++
		}
	}
}

// parseObject makes an event of a JSON object.
func (r *reader) parseObject(text []byte, do func(*event.Event)) error {
	e := &r.event
	e.Reset("", e.When())
	e.Time, e.Class = 0, event.ClassLog
	v, err := r.parser.ParseBytes(text)
	if err != nil {
		return err
	}
	switch {
	case v.Exists("event_type") && v.Exists("timestamp"):
		err = r.eve(text, e)
	case v.Exists("ts") && (v.Exists("_path") || v.Exists("@stream")):
		err = r.zeek(r.path, text, e)
	case v.Exists("fengsui.node") || !r.asNode && v.Exists("event.dataset") && !v.Exists("ecs.version"): // this program wrote it
		err = r.object.Object(e, text)
		r.setLogSource(e)
	default:
		r.parseLine(text, do)
		return nil
	}
	if err == nil {
		do(e)
	}
	return err
}

// setLogSource says where an event comes from that is not of Windows.
func (r *reader) setLogSource(e *event.Event) {
	switch {
	case r.source != logSource{}: // who says it knows better
		for _, n := range []event.Name{event.LogsourceProduct, event.LogsourceCategory, event.LogsourceService} {
			e.Remove(n)
		}
		e.Str(event.LogsourceProduct, r.source.product)
		e.Str(event.LogsourceCategory, r.source.category)
		e.Str(event.LogsourceService, r.source.service)
	case e.Find(event.LogsourceProduct) != nil || e.Find(event.LogsourceCategory) != nil:
	case r.asNode && e.Find(event.FlowID) == nil:
	case e.Kind != "": // the sensor's own, by its kind
		e.Class = event.ClassTraffic
	}
}
