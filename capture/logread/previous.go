package logread

import (
	"bytes"
	"hash/maphash"
	"strconv"
	"sync"

	"fengsui/capture/event"
)

// Limits on the lines that are kept to resolve the syslog notice "last message repeated". Longer lines need not be
// kept, because BSD's syslogd truncates its lines at 1 or 2 KiB.
const (
	previousShards       = 16
	maxPreviousPerShard  = 512
	maxPreviousLineBytes = 2048
)

var previousSeed = maphash.MakeSeed()

// previousLines holds the last syslog line of each host, by hostKey. Every syslog line is written here, so the map is
// sharded to reduce lock contention.
type previousLines [previousShards]struct {
	mu    sync.Mutex
	lines map[uint64][]byte
}

func (p *previousLines) set(key uint64, line []byte) {
	s := &p[key%previousShards]
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(line) > maxPreviousLineBytes {
		delete(s.lines, key) // otherwise an earlier line would be taken for the repeated one
		return
	}
	if s.lines == nil {
		s.lines = map[uint64][]byte{}
	}
	buf, known := s.lines[key]
	// If the shard is full, evict an arbitrary host and reuse its buffer.
	if !known && len(s.lines) >= maxPreviousPerShard {
		for other := range s.lines {
			buf = s.lines[other]
			delete(s.lines, other)
			break
		}
	}
	s.lines[key] = append(buf[:0], line...)
}

func (p *previousLines) appendTo(dst []byte, key uint64) []byte {
	s := &p[key%previousShards]
	s.mu.Lock()
	defer s.mu.Unlock()
	return append(dst, s.lines[key]...)
}

// hostKey returns a hash that identifies the host of the current line. The input and the sender are not enough, because
// a relay mixes the lines of many hosts.
func (r *Reader) hostKey() uint64 {
	key := maphash.Comparable(previousSeed, [2]string{r.sender.Input, r.sender.Name})
	parts := [4][]byte{r.header.Host}
	// If a log shipper wrapped the line in metadata, the host, sender and file named there are part of the key too.
	if r.wrapped {
		parts[1], parts[2], parts[3] = r.envelope.FindRaw(event.HostName), r.envelope.FindRaw(event.Sender),
			r.envelope.FindRaw(event.LogFilePath)
	}
	for _, part := range parts {
		key *= 31
		if len(part) > 0 {
			key += maphash.Bytes(previousSeed, part)
		}
	}
	return key
}

// expandLastRepeated resolves BSD's "last message repeated 5 times". It returns the host's previous line, with its
// header parsed, and the count. Any other line, or a notice whose previous line is unknown, is returned unchanged with
// a count of 0.
func (r *Reader) expandLastRepeated(line []byte) ([]byte, uint64) {
	h := &r.header
	if h.Priority < 0 && h.Host == nil { // not syslog
		return line, 0
	}
	count := r.repeatNoticeCount()
	if count == 0 {
		r.memory.previous.set(r.hostKey(), line)
		return line, 0
	}
	r.previous = r.memory.previous.appendTo(r.previous[:0], r.hostKey())
	if len(r.previous) == 0 {
		return line, 0
	}
	h.Read(r.previous, r.now, r.zone())
	return r.previous, count
}

// repeatNoticeCount returns the count in a repeat notice, or 0 for any other line. With a tag other than syslogd, the
// text is a program's own message.
func (r *Reader) repeatNoticeCount() uint64 {
	h := &r.header
	if h.Program != nil && string(h.Program) != "syslogd" {
		return 0
	}
	rest, ok := bytes.CutPrefix(bytes.Trim(h.Message, "- \r\n"), []byte("last message repeated "))
	if !ok {
		return 0
	}
	number, unit, _ := bytes.Cut(rest, []byte(" "))
	count, err := strconv.ParseUint(string(number), 10, 32)
	if err != nil || string(unit) != "times" && string(unit) != "time" {
		return 0
	}
	return count
}
