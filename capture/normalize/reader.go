package normalize

import (
	"bytes"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/internal/chinatime"
)

// Hints are what is known of a line from elsewhere. The zero value knows nothing.
type Hints struct {
	Pack     string         // the setting of the sender: this pack is tried first
	Program  string         // where the line has no header: the service whose file it stands in
	Zone     *time.Location // the setting of the sender, for times that do not say it
	Received time.Time      // for times without a year; the zero time is now
}

func (h *Hints) zone() *time.Location {
	if h.Zone != nil {
		return h.Zone
	}
	return unnamed
}

// unnamed is +08:00 as the zone of times that name none: by it they are told from those that say +08:00. Never written.
var unnamed = time.FixedZone("", chinatime.OffsetSeconds)

func (h *Hints) now() time.Time {
	if h.Received.IsZero() {
		return time.Now()
	}
	return h.Received
}

// Fate is what became of a line.
type Fate uint8

// Fates.
const (
	Unread  Fate = iota // no pack reads it: the event has what its header says
	Read                // a pack read it; the event's kind is the pack's name
	Dropped             // a pack read it and says that nobody needs it
)

// KindUnread is the kind of events made of lines that no pack reads.
const KindUnread = "log"

// Reader reads lines into events. It is working memory: one for each goroutine.
type Reader struct {
	packs *Packs
	work  work
	found []*pack
	last  *pack // that read the last line
}

// NewReader returns a reader with the packs that are in use.
func NewReader(p *Packs) *Reader { return &Reader{packs: p, found: make([]*pack, 0, 8)} }

// Line reads a line in UTF-8 and adds to e what it says: fields, kind, class, severity, and the time if there is one. h is the header of this
// line. It allocates nothing unless a pack uses regular expressions.
func (r *Reader) Line(line []byte, h *logs.Header, hints Hints, e *event.Event) Fate {
	w := &r.work
	w.event, w.hints, w.fate, w.header = e, hints, Read, h
	w.line = end(line)
	e.Class = event.ClassLog
	w.peel()
	p := r.choose(r.packs.inUse())
	h = w.header // that of a relay may have stood before it
	r.last, w.assumed = p, nil
	if !h.Time.IsZero() {
		if e.Time = h.Time.UnixNano(); !h.Zoned {
			w.assumed = hints.zone()
		}
	}
	if p == nil {
		e.Kind, w.fate = KindUnread, Unread
		w.bare()
		w.derive(nil)
	} else {
		e.Kind = p.name
		if p.zone != nil && !h.Zoned && hints.Zone == nil && !h.Time.IsZero() {
			y, m, d := h.Time.Date()
			e.Time = time.Date(y, m, d, h.Time.Hour(), h.Time.Minute(), h.Time.Second(), h.Time.Nanosecond(), p.zone).UnixNano()
			w.assumed = p.zone
		}
		w.write(p)
		w.derive(p)
	}
	w.event, w.header = nil, nil
	return w.fate
}

// AssumedZone returns the zone in which the time of the last line was read; nil when it named its own, or had no time.
func (r *Reader) AssumedZone() *time.Location { return r.work.assumed }

// Known tells that the last line was read by a pack for its product, not by one that guesses.
func (r *Reader) Known() bool {
	return r.last != nil && !slices.Contains(r.packs.inUse().guesses, r.last)
}

// Structured tells that the last line was read by a pack for JSON.
func (r *Reader) Structured() bool {
	return r.last != nil && slices.ContainsFunc(r.last.steps, func(s step) bool {
		_, json := s.(*object)
		_, windows := s.(*winEvent)
		return json || windows
	})
}

// Listen makes the reader tell x how it reads the following lines.
func (r *Reader) Listen(x *Explanation) { r.work.listener = x }

// stamp sets the event's time to one that a pack has read.
func (w *work) stamp(at time.Time, zoned bool) {
	if w.event.Time, w.assumed = at.UnixNano(), nil; !zoned && at.Location() == w.hints.zone() {
		w.assumed = at.Location()
	}
}

// end takes the signs that end a message in some protocols.
func end(line []byte) []byte {
	for len(line) > 0 && (line[len(line)-1] == 0 || line[len(line)-1] == '\n' || line[len(line)-1] == '\r') {
		line = line[:len(line)-1]
	}
	return line
}

// peel takes the header of the device where one stands first in the message: a relay has put its own before it. What it does not say, the relay's says.
func (w *work) peel() {
	text := trim(w.header.Message)
	if len(text) < 16 {
		return
	}
	month := text[0] >= 'A' && text[0] <= 'Z' && text[1] >= 'a' && text[3] == ' '
	program := text[0] == '2' && text[10] == 'T' // programs begin their messages with a time too: the name of one must follow
	console := (text[0] == '*' || text[0] == '%') && text[1] != '%'
	if !month && !program && !console && text[0] != '<' {
		return
	}
	w.peeled.Read(text, w.hints.now(), w.hints.zone())
	inner, outer := &w.peeled, w.header
	if console || inner.Priority >= 0 {
		inner.TakeHost()
	}
	if inner.Priority < 0 && (inner.Time.IsZero() || inner.Host == nil && month || program && inner.Program == nil) {
		return
	}
	if inner.Time.IsZero() {
		inner.Time, inner.Zoned = outer.Time, outer.Zoned
	}
	if inner.Host == nil {
		inner.Host = outer.Host
	}
	w.header = inner
}

// place returns where a piece of the line stands in it.
func (w *work) place(piece []byte) span {
	from := int32(cap(w.line) - cap(piece))
	if to := from + int32(len(piece)); piece != nil && from >= 0 && to <= int32(len(w.line)) {
		return span{from, to}
	}
	return span{}
}

// rest returns where a piece that ends with the line begins in it.
func (w *work) rest(piece []byte) int {
	if s := w.place(piece[:0]); piece != nil {
		return int(s.from)
	}
	return len(w.line)
}

// choose finds the pack that reads the line, and leaves its slots filled: that of the sender's setting, those of the program, those whose marker
// stands first, and in the end those that guess.
func (r *Reader) choose(s *Set) *pack {
	w := &r.work
	message := w.rest(w.header.Message)
	var named *pack
	if w.hints.Pack != "" {
		if named = s.named(w.hints.Pack); named != nil && w.try(named, named.marked(w.line, message)) {
			return named
		}
	}
	program := w.header.Program
	if len(program) == 0 {
		program = bytesOf(w.hints.Program)
	}
	if len(program) > 0 {
		for _, p := range s.byProgram(program) {
			if p != named && w.try(p, p.marked(w.line, message)) {
				return p
			}
		}
	}
	for at := 0; ; at++ {
		if r.found, at = s.markers.next(w.line, at, r.found); at < 0 {
			break
		}
		for _, p := range r.found {
			if w.try(p, at) {
				return p
			}
		}
	}
	for _, p := range s.guesses {
		if w.try(p, w.rest(w.header.Body)) {
			return p
		}
	}
	return nil
}

// marked returns where the first of the pack's markers stands, or else is.
func (p *pack) marked(line []byte, or int) int {
	if p.begin == atMarker {
		for _, m := range p.markers {
			if i := bytes.Index(line, bytesOf(m)); i >= 0 {
				return i
			}
		}
	}
	return or
}

// try lets the readers of a pack fill its slots, and tells whether the pack reads this line.
func (w *work) try(p *pack, marker int) bool {
	outer := w.header
	if p.device && outer.Doubtful {
		w.hosted = *outer
		if w.hosted.TakeHost(); p.begin != atMarker || w.rest(w.hosted.Body) <= marker {
			w.header = &w.hosted
		}
	}
	if p.begin == atMarker {
		w.relayed(marker)
	}
	fits := w.tryWith(w.header, p, marker)
	if !fits {
		w.header = outer
	}
	return fits
}

// beforeMax is how much may stand between a relay's header and the marker of a message: another header.
const beforeMax = 128

// relayed reads what stands between the header and the marker. A relay puts its own header before that of the device, and the device is asked for.
func (w *work) relayed(marker int) {
	from := w.rest(w.header.Message)
	if marker <= from || marker > from+beforeMax {
		return
	}
	before := w.line[from:marker]
	w.inner.Read(before, w.hints.now(), w.hints.zone())
	if w.inner.TakeHost(); w.inner.Time.IsZero() || w.inner.Inline {
		w.inner = *w.header
	}
	if last := trim(before); w.inner.Program == nil && len(last) > 1 && last[len(last)-1] == ':' { // "host NAME: " without a time
		w.inner.Program = last[bytes.LastIndexByte(last, ' ')+1 : len(last)-1]
	}
	w.inner.Body, w.inner.Message = w.header.Body, w.header.Message
	w.header = &w.inner
}

func (w *work) tryWith(h *logs.Header, p *pack, marker int) bool {
	clear(w.slots[:len(p.slots)])
	w.spare, w.others, w.windows.filled = w.spare[:0], w.others[:0], false
	begin := marker
	switch {
	case p.begin == atHost:
		begin = w.rest(h.Body)
	case p.begin == atTime:
		begin = w.rest(h.Body)
		if host := w.place(h.Host); !host.empty() {
			begin = int(host.from)
		}
	case p.begin == atMessage:
		begin = w.rest(h.Message)
	case p.begin == atDate:
		if begin = w.rest(h.Message); begin+4 >= len(w.line) || w.line[begin]-'0' > 9 || w.line[begin+4] != '-' && w.line[begin+4] != '/' {
			begin = w.rest(h.Line)
		}
	}
	for begin < len(w.line) && w.line[begin] == ' ' {
		begin++
	}
	w.slots[slotMessage] = span{int32(begin), int32(len(w.line))}
	w.slots[slotHost], w.slots[slotProgram] = w.place(h.Host), w.place(h.Program)
	w.slots[slotPID], w.slots[slotData], w.slots[slotID] = w.place(h.PID), w.place(h.Data), w.place(h.MsgID)
	if from := w.rest(h.Message); p.begin == atMarker && from < begin {
		w.slots[slotBefore] = span{int32(from), int32(begin)}
	}
	if h.Program == nil && w.hints.Program != "" {
		w.spare = append(w.spare, w.hints.Program...)
		w.slots[slotProgram] = w.made(0)
	}
	fits := w.fits(p)
	if w.listener != nil {
		w.listener.tried(w, p, fits)
	}
	return fits
}

func (w *work) fits(p *pack) bool {
	message := w.slots[slotMessage]
	begun := len(p.read) == 0
	for _, read := range p.read {
		ok, where := read.run(w, message)
		if w.listener != nil {
			w.listener.read(read, ok, where)
		}
		if ok {
			begun = true
			break
		}
	}
	if !begun {
		return false
	}
	for i, s := range p.steps {
		from := w.slots[s.source()]
		ok := !from.empty() && s.run(w, from)
		if w.listener != nil && !from.empty() {
			w.listener.step(p, s, ok)
		}
		if !ok && i == 0 && len(p.read) == 0 {
			return false
		}
	}
	return w.has(p.need)
}

func (w *work) has(need []int) bool {
	for _, s := range need {
		if w.slots[s].empty() {
			return false
		}
	}
	return true
}

// write makes fields of the slots.
func (w *work) write(p *pack) {
	w.done, w.taken, w.left = [targetsMax / 64]uint64{}, [slotsMax / 64]uint64{}, 0
	if w.windows.filled {
		if w.adopt(); w.windows.event.Time != 0 {
			w.assumed = nil
		}
	}
	for i := range p.branches {
		b := &p.branches[i]
		var v []byte
		for _, s := range b.slots {
			if v = trim(w.text(w.slots[s])); len(v) > 0 {
				break
			}
		}
		list := b.cases[b.choice.of(v)]
		for j := range list {
			list[j].run(w)
		}
	}
	for i := range p.emits {
		p.emits[i].run(w)
	}
	for i := range w.others {
		switch o := &w.others[i]; {
		case o.left:
			w.keepLeft(o)
		case o.rest != nil:
			w.keep(o)
		}
	}
	for i := range p.senders {
		if w.event.Find(p.senders[i].name) == nil {
			p.senders[i].run(w)
		}
	}
}

// keep writes a member that has no slot under its own name.
func (w *work) keep(o *other) {
	v := w.text(o.value)
	path := w.text(o.name)
	if len(o.rest.path) > 0 {
		path = path[len(o.rest.path)+1:]
	}
	if len(v) == 0 || len(path) == 0 {
		return
	}
	name, known := event.LookupAlias(viewOf(path))
	if !known {
		start := len(w.spare)
		if o.rest.to != "" {
			w.spare = append(append(w.spare, o.rest.to...), '.')
		}
		w.spare = append(w.spare, path...)
		text := viewOf(w.spare[start:])
		if event.Ours(text) { // a device cannot know, and a forger must not say
			return
		}
		name = w.event.Name(text)
		known = name.Known()
	}
	if known && w.event.Find(name) != nil {
		return
	}
	typ, list := event.TypeText, false
	if known {
		typ, list = name.Type()
	}
	m := emit{as: kindOf(name.String(), typ), list: list}
	if !m.put(w, name, v) {
		w.event.Bytes(name, v)
	}
}

// bare writes what the header of a line says that no pack reads.
func (w *work) bare() {
	h, e := w.header, w.event
	if a, ok := parseAddr(h.Host); ok {
		e.Addr(event.HostIP, a)
	} else if len(h.Host) > 0 && !nothing(h.Host) {
		e.Bytes(event.HostName, h.Host)
	}
	e.Bytes(event.ProcessName, h.Program)
	if n, _, ok := number(h.PID); ok {
		e.Uint(event.ProcessPid, uint64(n))
	}
}
