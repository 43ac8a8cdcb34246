package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/business"
	"fengsui/analyze/document"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/internal/chinatime"
	"fengsui/node/siem/behavior"
	"fengsui/node/siem/offline/logreader"
)

const (
	fieldNamesMax = 1000    // field names that are remembered
	listedMax     = 40      // field names listed in a message
	lookaheadMax  = 1000    // events read to detect a log's order
	sortableMax   = 500_000 // events of a file that needs sorting
)

// player replays files as events, the events of each file oldest first. systems holds the descriptions of the business
// systems to audit. A record is understood if one of these descriptions can interpret it.
type player struct {
	systems []*business.System
	columns Columns

	hasPipeInput  bool     // an input is a pipe, and cannot be read twice
	anyUnderstood bool     // at least one record was understood
	fieldNames    []string // field names as they appear in the files
	warnings      []error
}

func newPlayer(systems []*business.System, columns Columns) (*player, error) {
	// columns maps headings in the files to the field keys of a description, as given with --column. An empty key
	// leaves the column out.
	for _, heading := range slices.Sorted(maps.Keys(columns)) {
		for _, s := range systems {
			if key := columns[heading]; key != "" {
				if err := s.SetField(key, heading); err != nil {
					return nil, err
				}
			}
		}
	}
	return &player{systems: systems, columns: columns}, nil
}

// play passes the events of all files under paths to sink.
func (p *player) play(ctx context.Context, paths []string, sink engine.Tap) error {
	p.warnings = nil
	for _, root := range paths {
		files, err := p.filesIn(root)
		for i := 0; err == nil && i < len(files); i++ {
			err = cmp.Or(p.playFile(ctx, files[i], sink), ctx.Err())
		}
		if err != nil {
			return err
		}
	}
	for _, heading := range slices.Sorted(maps.Keys(p.columns)) {
		// A heading given with --column must be a standard field or occur in the files.
		_, standard := event.Lookup(heading)
		if len(paths) > 0 && !standard && !slices.Contains(p.fieldNames, heading) {
			return fmt.Errorf("--column names %.60q, but the fields of the files are: %s", heading,
				formatNames(p.fieldNames))
		}
	}
	return ctx.Err()
}

func (p *player) filesIn(root string) (files []string, err error) {
	if info, err := os.Stat(root); err != nil || !info.IsDir() {
		if err == nil && !info.Mode().IsRegular() {
			p.hasPipeInput = true
		}
		return []string{root}, nil // an error from Stat is reported later, when the file is opened
	}
	err = filepath.WalkDir(root+string(filepath.Separator), func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && (logreader.IsLog(path) || hasTableExtension(path)) {
			files = append(files, path)
		}
		return err
	})
	return files, err
}

// playFile replays one file, and adds warnings about the records that were not understood.
func (p *player) playFile(ctx context.Context, path string, sink engine.Tap) error {
	var records, understood, undated int
	var fileFieldNames []string
	began := time.Now().UnixNano()
	timeSorter := sorter{sink: sink}
	// emit passes traffic events straight to sink. For a log record, it collects the field names, sets the time and
	// updates the counts, and then hands the record to the sorter.
	emit := func(e *event.Event) {
		if e.Class != event.ClassLog {
			sink(e)
			return
		}
		records++
		// The first records suffice for messages, but checking --column needs the field names of all of them.
		if records <= lookaheadMax || len(p.columns) > 0 {
			for name := range business.Members(e) {
				fileFieldNames = addName(fileFieldNames, name)
			}
		}
		// The reader gives a line without a time the time at which it was read. A time between the start of this call
		// and now is therefore not the event's own.
		hasOwnTime := e.Time != 0 && (e.Time < began || e.Time > time.Now().UnixNano())
		// A record from an exported audit log (KindRecord) already has its time. Any other record gets its time from
		// setTime. If that fails for a record that is understood, the record is left out.
		timeOK := true
		if e.Kind != business.KindRecord {
			timeOK = p.setTime(e, hasOwnTime) == nil
		}
		if p.understands(e) {
			understood++
			if !timeOK {
				undated++
				return
			}
		}
		timeSorter.add(e)
	}
	// First try the file as an exported audit log, which is a table or a JSON list of records. Its records are always
	// sorted.
	isExport, headings, err := p.playExport(path, func(e *event.Event) { timeSorter.mustSort = true; emit(e) })
	if !isExport && err == nil {
		// Read the file as a log or a capture, in the same way as a node would.
		err = behavior.PlayAsNode(ctx, path, engine.Tap(emit))
	}
	// A DamageError means that the file was read except for some damaged records, so it is only a warning.
	if errors.As(err, new(*logreader.DamageError)) {
		p.warnings = append(p.warnings, err)
		err = nil
	}
	if err != nil {
		return err
	}
	timeSorter.flush()
	if timeSorter.overflowed {
		return fmt.Errorf("%s has more than %d records that must be sorted by time: split it", path, sortableMax)
	}
	// Use the table's headings as the field names if the file was read as an export, or if no record was understood.
	if len(headings) > 0 && (isExport || understood == 0) {
		fileFieldNames = headings
	}
	for _, name := range fileFieldNames {
		p.fieldNames = addName(p.fieldNames, name)
	}
	p.anyUnderstood = p.anyUnderstood || understood > undated
	switch {
	case undated > 0:
		p.warnings = append(p.warnings,
			fmt.Errorf("%s: %d records are left out because their time was not understood", path, undated))
	case understood == 0 && records > 0:
		p.warnings = append(p.warnings, fmt.Errorf("%s: none of its %d records was understood", path, records))
	}
	return nil
}

func addName(names []string, name string) []string {
	if len(names) < fieldNamesMax && !slices.Contains(names, name) {
		return append(names, strings.Clone(name))
	}
	return names
}

func formatNames(names []string) string {
	var shown []string
	for _, name := range names[:min(len(names), listedMax)] {
		shown = append(shown, fmt.Sprintf("%.40q", name))
	}
	if len(names) > listedMax {
		shown = append(shown, "…")
	}
	return cmp.Or(strings.Join(shown, ", "), "-")
}

func (p *player) understands(e *event.Event) bool {
	return slices.ContainsFunc(p.systems, func(s *business.System) bool { return s.Understands(e) })
}

// setTime sets a record's time from the record's date and time fields, using the first system description that yields a
// valid time. If the record already has a time (hasTime), only descriptions that explicitly name a time field are
// tried. If none is tried, the time stays as it is and the result is nil.
func (p *player) setTime(e *event.Event, hasTime bool) (err error) {
	for _, s := range p.systems {
		date, timeOfDay, namesTimeField := s.TimeText(e)
		if hasTime && !namesTimeField {
			continue
		}
		var at time.Time
		at, err = parseTime(date, timeOfDay)
		if err == nil {
			e.Time = at.UnixNano()
			return nil
		}
	}
	return err
}

// parseTime parses a time that may be split over two columns. It tries timeOfDay alone, both columns together, and date
// alone, because either column may hold the whole time. A time without a UTC offset is Beijing time.
func parseTime(date, timeOfDay string) (time.Time, error) {
	var firstErr error
	for _, text := range []string{timeOfDay, date + " " + timeOfDay, date} {
		text = strings.TrimSpace(text)
		if text == "" {
			continue
		}
		d, err := document.ParseDate(text, chinatime.Zone())
		// Accept a date with a time of day. Also accept a spreadsheet's five-digit day number, which means midnight.
		// Any other plain date is refused below.
		isSerialNumber := len(text) == 5 && !strings.ContainsAny(text, "-/.年")
		if err == nil && d.Year() < 2200 && (d.HasClock || isSerialNumber) {
			return d.Time, nil
		}
		if err == nil {
			err = fmt.Errorf("%.40q has no time of day", text)
		} else {
			// The text is not a date of a kind that documents use. Try the time formats of log headers, one of which
			// must match the whole text.
			at, _, size := logs.ReadTime([]byte(text), time.Now(), chinatime.Zone())
			if size == len(text) && !isAmbiguousDate(text) {
				return at, nil
			}
		}
		firstErr = cmp.Or(firstErr, err)
	}
	// Both columns are empty, so return the error for an empty date.
	if firstErr == nil {
		_, firstErr = document.ParseDate("", chinatime.Zone())
	}
	return time.Time{}, firstErr
}

// isAmbiguousDate reports whether text is a date like 01/02/2026, in which day and month cannot be told apart.
func isAmbiguousDate(text string) bool {
	i := strings.IndexAny(text, "-/.")
	shortFirstPart := i == 1 || i == 2
	digitFollows := i+1 < len(text) && '0' <= text[i+1] && text[i+1] <= '9'
	return shortFirstPart && digitFollows
}

// explainNothingUnderstood returns err or, if no record was understood, an error that lists the files' fields and
// explains how to map them.
func (p *player) explainNothingUnderstood(err error) error {
	if p.anyUnderstood || len(p.fieldNames) == 0 {
		return err
	}
	return fmt.Errorf("no record was understood: each needs a time, and a path or else an account and an action. The fields of the files are: %s. "+
		"Name them with --column HEADING=FIELD, or under fields in the description; FIELD is one of %s",
		formatNames(p.fieldNames), strings.Join(business.FieldKeys(), ", "))
}

// sorter passes events to sink, oldest first. It buffers the first lookaheadMax events to detect their order. If they
// are oldest first, it passes the rest straight through. If they are newest first, as in most exports, it buffers and
// sorts them all. overflowed is set if there are more than sortableMax to sort.
type sorter struct {
	sink       engine.Tap
	mustSort   bool // sort the events regardless of their order
	buffered   []*event.Event
	orderKnown bool
	overflowed bool
}

func (s *sorter) add(e *event.Event) {
	switch {
	case s.orderKnown && !s.mustSort:
		s.sink(e)
	case len(s.buffered) == sortableMax:
		s.overflowed = true
	default:
		s.buffered = append(s.buffered, e.Clone())
		if len(s.buffered) == lookaheadMax {
			s.detectOrder()
			if !s.mustSort {
				s.flush()
			}
		}
	}
}

// detectOrder sets mustSort if time goes backward between the buffered events more often than forward.
func (s *sorter) detectOrder() {
	netDescents := 0
	for i := 1; i < len(s.buffered); i++ {
		netDescents += cmp.Compare(s.buffered[i-1].Time, s.buffered[i].Time) // +1 backward, -1 forward
	}
	s.orderKnown = true
	s.mustSort = s.mustSort || netDescents > 0
}

func (s *sorter) flush() {
	if !s.orderKnown {
		s.detectOrder()
	}
	if s.mustSort {
		slices.SortStableFunc(s.buffered, func(a, b *event.Event) int { return cmp.Compare(a.Time, b.Time) })
	}
	for _, e := range s.buffered {
		s.sink(e)
	}
	s.buffered = nil
}
