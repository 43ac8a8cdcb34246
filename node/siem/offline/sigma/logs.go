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
	l, err := newReader(source{})
	for i := 0; err == nil && i < len(paths); i++ {
		l.asNode = asNode
		err = l.file(paths[i], do)
	}
	if err == nil && asNode && l.bad > 0 {
		return &DamageError{Path: path, Records: l.bad}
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

// source is what --logsource says of events that do not say it themselves.
type source struct{ product, category, service string }

func parseSource(text string) (s source, err error) {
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
	source   source
	lines    *logread.Reader
	from     *logs.Sender // the file being read
	encoding string
	zeek     func(file string, line []byte, e *event.Event) error
	eve      func(line []byte, e *event.Event) error
	path     string // being read
	asNode   bool   // see ReadLogsAsNode
	tabs     bool   // it is a log of Zeek: it says so in its first line
	parser   fastjson.Parser
	object   event.Reader
	event    event.Event
	bad      uint64
}

func newReader(s source) (*reader, error) {
	set, err := normalize.CompileOverBuiltin(nil)
	if err != nil {
		return nil, err
	}
	return &reader{source: s, lines: logread.New(normalize.NewPacks(set), &logread.Memory{}), from: &logs.Sender{}, zeek: zeek.NewReader(), eve: suricata.NewReader()}, nil
}

// jsonBegins tells an object, or a list of them, from a line that begins with a time in brackets.
var jsonBegins = regexp.MustCompile(`^\s*(\[\s*)?\{`)

// file calls do for each event of a file. The event is good until do returns.
func (l *reader) file(path string, do func(*event.Event)) error {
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
	l.path, l.from = path, &logs.Sender{Name: path, Encoding: l.encoding}
	defer func() { l.flush(time.Now(), do) }()
	read := l.text
	if head, _ := in.Peek(8); evtx.Is(head) {
		read = l.evtx
	} else if head, _ := in.Peek(64); jsonBegins.Match(head) {
		read = l.json
	}
	if err := read(in, do); err != nil {
		return fmt.Errorf("read logs: %s: %w", path, err)
	}
	return nil
}

func (l *reader) evtx(in *bufio.Reader, do func(*event.Event)) error {
	bad, err := evtx.Read(in, &l.event, func() { do(&l.event) })
	l.bad += bad
	return err
}

// text reads lines, or Windows events in XML, as a node does.
func (l *reader) text(in *bufio.Reader, do func(*event.Event)) error {
	l.tabs = false
	records, err := logfile.NewReader(in)
	for err == nil {
		var line []byte
		if line, err = records.Next(); err == nil {
			l.line(line, do)
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// flush gives the events that have waited to be joined since before then, or for which there is no more room.
func (l *reader) flush(then time.Time, do func(*event.Event)) {
	l.lines.Flush(then, time.Now(), &l.event, func(*logs.Sender) { do(&l.event) })
}

func (l *reader) line(line []byte, do func(*event.Event)) {
	e := &l.event
	e.Reset("", e.When())
	e.Time, e.Class = 0, event.ClassLog
	if l.tabs = l.tabs || bytes.HasPrefix(line, []byte("#separator")); l.tabs {
		if l.zeek(l.path, line, e) == nil {
			do(e)
		}
		return
	}
	if l.lines.Line(l.from, line, time.Now(), e).IsEvent() {
		if l.source != (source{}) && e.Find(event.WinlogChannel) == nil {
			l.place(e)
		}
		do(e)
	}
	l.flush(time.Time{}, do)
}

func (l *reader) json(in *bufio.Reader, do func(*event.Event)) error {
	l.tabs = false
	all := values{in: in, text: func(line []byte) { l.line(line, do) }}
	defer func() { l.bad += all.bad }()
	for {
		text, err := all.next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if l.value(text, do) != nil {
			all.bad++
		}
	}
}

// value makes an event of a JSON object.
func (l *reader) value(text []byte, do func(*event.Event)) error {
	e := &l.event
	e.Reset("", e.When())
	e.Time, e.Class = 0, event.ClassLog
	v, err := l.parser.ParseBytes(text)
	if err != nil {
		return err
	}
	switch {
	case v.Exists("event_type") && v.Exists("timestamp"):
		err = l.eve(text, e)
	case v.Exists("ts") && (v.Exists("_path") || v.Exists("@stream")):
		err = l.zeek(l.path, text, e)
	case v.Exists("fengsui.node") || !l.asNode && v.Exists("event.dataset") && !v.Exists("ecs.version"): // this program wrote it
		err = l.object.Object(e, text)
		l.place(e)
	default:
		l.line(text, do)
		return nil
	}
	if err == nil {
		do(e)
	}
	return err
}

// place says where an event comes from that is not of Windows.
func (l *reader) place(e *event.Event) {
	switch {
	case l.source != source{}: // who says it knows better
		for _, n := range []event.Name{event.LogsourceProduct, event.LogsourceCategory, event.LogsourceService} {
			e.Remove(n)
		}
		e.Str(event.LogsourceProduct, l.source.product)
		e.Str(event.LogsourceCategory, l.source.category)
		e.Str(event.LogsourceService, l.source.service)
	case e.Find(event.LogsourceProduct) != nil || e.Find(event.LogsourceCategory) != nil:
	case l.asNode && e.Find(event.FlowID) == nil:
	case e.Kind != "": // the sensor's own, by its kind
		e.Class = event.ClassTraffic
	}
}
