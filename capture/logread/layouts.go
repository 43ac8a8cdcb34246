package logread

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"
)

// maxSavedLayoutBytes bounds the output of Layouts.
const maxSavedLayoutBytes = 4 << 20

// layoutEntry holds the layout of one stream and the time of its last use. A layout is the format, including the
// columns, that the directives of a W3C log declare. A stream is the lines of one sender, or of one file if the sender
// ships several.
type layoutEntry struct {
	*layout
	lastUsed atomic.Int64 // seconds since 1970
}

func (m *Memory) layout(s stream, now time.Time) *layout {
	m.mu.RLock()
	defer m.mu.RUnlock()
	entry := m.layouts[s]
	if entry == nil {
		return nil
	}
	entry.lastUsed.Store(now.Unix())
	return entry.layout
}

// setLayout stores a stream's layout. If the table is full it evicts the least recently used stream, because IIS starts
// a new file every day.
func (m *Memory) setLayout(s stream, l *layout, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	existing := m.layouts[s]
	if existing != nil && reflect.DeepEqual(existing.layout, l) {
		return
	}
	if existing == nil && len(m.layouts) >= layoutsMax {
		var oldest stream
		var oldestEntry *layoutEntry
		for other, entry := range m.layouts {
			if oldestEntry == nil || entry.lastUsed.Load() < oldestEntry.lastUsed.Load() {
				oldest, oldestEntry = other, entry
			}
		}
		delete(m.layouts, oldest)
	}
	newEntry := &layoutEntry{layout: l}
	newEntry.lastUsed.Store(now.Unix())
	// There is room at this point, so putBounded evicts nothing. It creates the map on first use.
	putBounded(&m.layouts, layoutsMax, s, newEntry)
	// While anyLayout is false, readers skip the lock and the look-up.
	m.anyLayout.Store(true)
	m.layoutChanges.Add(1)
}

// savedLayout is a layout on disk.
//
// Input, Sender and Part identify its stream. Part names the host and file if the sender ships several files. Sender
// and Part are bytes, because they need not be UTF-8. Used is the Unix time of the layout's last use.
//
// Software and Day come from the #Software and #Date directives, and Fields holds the column names, separated by
// spaces. Local means that times are not UTC, and Commas that columns are comma-separated. Kind is the kind of log,
// such as "iis".
type savedLayout struct {
	Input    string `json:"input"`
	Sender   []byte `json:"sender"`
	Part     []byte `json:"part,omitempty"`
	Used     int64  `json:"used"`
	Software string `json:"software,omitempty"`
	Day      string `json:"day,omitempty"`
	Local    bool   `json:"local,omitempty"`
	Commas   bool   `json:"commas,omitempty"`
	Fields   string `json:"fields,omitempty"`
	Kind     string `json:"kind,omitempty"`
}

// LayoutChanges returns how many times a W3C directive has changed a layout.
func (m *Memory) LayoutChanges() uint64 { return m.layoutChanges.Load() }

// Layouts serializes the W3C column layouts for LoadLayouts, most recently used first, up to 4 MiB.
func (m *Memory) Layouts() ([]byte, error) {
	m.mu.RLock()
	all := make([]savedLayout, 0, len(m.layouts))
	for s, entry := range m.layouts {
		all = append(all, savedLayout{
			Input:    s.input,
			Sender:   []byte(s.sender),
			Part:     []byte(s.subsource),
			Used:     entry.lastUsed.Load(),
			Software: entry.software,
			Day:      entry.day,
			Local:    entry.localTime,
			Commas:   entry.commaSeparated,
			Fields:   strings.Join(entry.columns, " "),
			Kind:     entry.kind,
		})
	}
	m.mu.RUnlock()
	slices.SortFunc(all, func(a, b savedLayout) int { return cmp.Compare(b.Used, a.Used) })
	// Assemble the JSON object one layout at a time, so that it can be ended before it exceeds the size limit.
	const closing = "]}"
	text := []byte(`{"layouts":[`)
	for i, l := range all {
		encoded, err := json.Marshal(l)
		if err != nil {
			return nil, err
		}
		if len(text)+len(",")+len(encoded)+len(closing) > maxSavedLayoutBytes {
			break
		}
		if i > 0 {
			text = append(text, ',')
		}
		text = append(text, encoded...)
	}
	return append(text, closing...), nil
}

// LoadLayouts restores the layouts serialized by Layouts.
func (m *Memory) LoadLayouts(text []byte) error {
	var saved struct {
		Layouts []savedLayout `json:"layouts"`
	}
	if err := json.Unmarshal(text, &saved); err != nil {
		return fmt.Errorf("read the columns of W3C logs: %w", err)
	}
	for _, s := range saved.Layouts[:min(len(saved.Layouts), layoutsMax)] {
		l := &layout{software: s.Software, day: s.Day, localTime: s.Local, commaSeparated: s.Commas, kind: s.Kind}
		if s.Fields != "" {
			l.columns = strings.Split(s.Fields, " ")
		}
		m.setLayout(stream{s.Input, string(s.Sender), string(s.Part)}, l, time.Unix(s.Used, 0))
	}
	return nil
}
