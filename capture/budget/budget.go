package budget

import (
	"math/bits"
	"sync/atomic"
)

// Default is the default budget of a process. Together with a large rule set, it keeps the program below 600 MB.
const Default = 128 << 20

const (
	minBytes     = 16 << 20 // below this, ordinary flows are evicted
	maxAutoBytes = 4 << 30
)

// Size returns the memory budget for buffered traffic: the requested size, but at least 16 MiB. If requested is 0, it
// returns 1/32 of the memory available to the process, clamped between Default and 4 GiB. Up to 1 GiB of memory it
// returns half of Default. The Go heap needs about twice as many bytes as the budget counts.
func Size(requested int64, memory uint64) int64 {
	if requested > 0 {
		return max(requested, minBytes)
	}
	if memory > 0 && memory <= 1<<30 {
		return Default / 2
	}
	return int64(min(max(memory/32, Default), maxAutoBytes))
}

// Budget is the memory budget of the process, in bytes.
type Budget struct {
	total   int64
	workers atomic.Int64
}

// New returns a budget of total bytes; 0 is Default.
func New(total int64) *Budget {
	if total <= 0 {
		total = Default
	}
	return &Budget{total: total}
}

// Total returns the size of the budget, which all packet workers share.
func (b *Budget) Total() int64 { return b.total }

// Join adds a worker and returns its share of the budget. The budget is divided equally, so the shares of the other
// workers become smaller.
func (b *Budget) Join() *Share {
	b.workers.Add(1)
	s := &Share{budget: b}
	for i := range s.accountsByClass {
		head := &s.accountsByClass[i]
		head.next = head
		head.prev = head
	}
	return s
}

// Use is the purpose for which bytes are held.
type Use uint8

// Uses.
const (
	Streams   Use = iota // TCP payload awaiting reordering, acknowledgement or its reader
	Fragments            // IP fragments
	Messages             // transactions of protocol parsers
	Files                // first bytes of files, and content buffered for the store
	Decoders             // windows and tables of content codings
	Uses                 // number of uses
)

// String returns the word for a use in reports.
func (u Use) String() string {
	return [Uses]string{"streams", "fragments", "messages", "files", "decoders"}[u]
}

// Holder is the owner of an Account, such as a flow. It must release memory on request.
type Holder interface {
	// GiveWay asks the holder to release memory and to record that with Account.Give. It is called between packets, and
	// repeatedly as long as it frees memory.
	GiveWay()
}

// Stats is a snapshot of a share's counters.
type Stats struct {
	Most  int64       // the share's limit, in bytes
	Held  [Uses]int64 // bytes held now
	Peak  int64       // maximum held after any packet
	Times uint64      // calls to Holder.GiveWay
	Bytes uint64      // bytes freed by those calls
}

// Total returns the bytes currently held for all uses.
func (s Stats) Total() int64 {
	var n int64
	for _, held := range s.Held {
		n += held
	}
	return n
}

// Add returns the counters of two workers together.
func (s Stats) Add(stats Stats) Stats {
	s.Most += stats.Most
	for u := range s.Held {
		s.Held[u] += stats.Held[u]
	}
	s.Peak += stats.Peak
	s.Times += stats.Times
	s.Bytes += stats.Bytes
	return s
}

// sizeClasses is the number of account size classes, one for each power of two.
const sizeClasses = 64

// Share is one worker's part of the budget.
type Share struct {
	budget *Budget
	held   int64
	stats  Stats
	// accountsByClass holds a circular list of accounts, called a ring, for each size class. Each array element is the
	// sentinel of its ring, and the account that entered the class first follows it. The rings let EnforceLimit find a
	// large account without sorting.
	accountsByClass [sizeClasses]Account
}

// Leave returns the share to the budget, so that the shares of the other workers grow. It must be called once, after
// the worker's last packet.
func (s *Share) Leave() { s.budget.workers.Add(-1) }

// Part returns this worker's part of a process-wide limit of n, but at least 1.
func (s *Share) Part(n int) int { return max(n/int(max(s.budget.workers.Load(), 1)), 1) }

func (s *Share) limit() int64 { return s.budget.total / max(s.budget.workers.Load(), 1) }

// Stats returns the counters.
func (s *Share) Stats() Stats {
	st := s.stats
	// Most is the share's limit, which changes as workers join and leave.
	st.Most = s.limit()
	return st
}

// Account tracks the bytes held by one flow or one table. A nil Account, or one that has not been opened, records
// nothing.
type Account struct {
	share      *Share
	holder     Holder
	next, prev *Account
	class      uint8 // size class whose ring it is in; 0 for none
	held       [Uses]int64
	total      int64
}

// Open initializes a as an account of s. h is called when the account must release memory.
func (s *Share) Open(a *Account, h Holder) { *a = Account{share: s, holder: h} }

// Held returns the number of bytes that the account holds.
func (a *Account) Held() int64 { return a.total }

// Take records n more bytes as held.
func (a *Account) Take(u Use, n int) { a.change(u, int64(n)) }

// Give records n bytes as released.
func (a *Account) Give(u Use, n int) { a.change(u, -int64(n)) }

func (a *Account) change(u Use, n int64) {
	if a == nil || a.share == nil {
		return
	}
	a.held[u] += n
	a.total += n
	a.share.held += n
	a.share.stats.Held[u] += n
	// The size class is the bit length of the total. An account that changes class goes to the end of its new ring.
	if class := uint8(bits.Len64(uint64(max(a.total, 0)))); class != a.class {
		a.unlink()
		a.link(class)
	}
}

// Close closes the account. Any bytes that it still holds count as released.
func (a *Account) Close() {
	if a.share == nil {
		return
	}
	for u, n := range a.held {
		a.share.stats.Held[u] -= n
	}
	a.share.held -= a.total
	a.unlink()
	*a = Account{}
}

// link appends the account to the ring of a size class. Empty accounts (class 0) are in no ring.
func (a *Account) link(class uint8) {
	if class == 0 {
		return
	}
	a.class = class
	head := &a.share.accountsByClass[class]
	a.prev = head.prev
	a.next = head
	a.prev.next = a
	head.prev = a
}

func (a *Account) unlink() {
	if a.class == 0 {
		return
	}
	a.prev.next, a.next.prev = a.next, a.prev
	a.next = nil
	a.prev = nil
	a.class = 0
}

// EnforceLimit brings the worker back within its share. It must be called between packets, when no held data is in use.
func (s *Share) EnforceLimit() {
	s.stats.Peak = max(s.stats.Peak, s.held)
	if s.held*max(s.budget.workers.Load(), 1) <= s.budget.total { // avoids the division in limit for each packet
		return
	}
	limit := s.limit()
	// Free memory down to seven eighths of the limit, starting with the largest accounts.
	for s.held > limit-limit/8 {
		a := s.oldestLargeAccount()
		if a == nil {
			return
		}
		before := s.held
		a.holder.GiveWay()
		s.stats.Times++
		s.stats.Bytes += uint64(max(before-s.held, 0))
		if s.held >= before {
			a.unlink() // it freed nothing, so skip it until its size next changes
		}
	}
}

// oldestLargeAccount returns the oldest account of the highest size class that has any, or nil.
func (s *Share) oldestLargeAccount() *Account {
	for i := len(s.accountsByClass) - 1; i > 0; i-- {
		if head := &s.accountsByClass[i]; head.next != head {
			return head.next
		}
	}
	return nil
}
