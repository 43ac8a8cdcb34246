package triage

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// topN keeps the first limit items in sort order (a top-N selection), without sorting all the items that it is offered.
type topN[T any] struct {
	compare func(a, b *T) int
	limit   int
	items   []T
	dropped bool // some items were dropped; items[:limit] is then in sorted order
}

// offer adds an item, unless it is already known to sort after the first limit items. To keep sorting rare, it trims
// only when the buffer exceeds twice the limit.
func (t *topN[T]) offer(item T) {
	t.items = append(t.items, item)
	// The item is appended before it is compared, because passing &item to compare would move it to the heap.
	newIndex := len(t.items) - 1
	sortsAfterKept := t.dropped && t.compare(&t.items[newIndex], &t.items[t.limit-1]) > 0
	if sortsAfterKept {
		t.items = t.items[:newIndex]
	} else if len(t.items) > 2*t.limit {
		t.trim()
	}
}

// trim sorts the items, and drops those beyond the limit.
func (t *topN[T]) trim() {
	var x, y T // reused for every comparison, because &a and &b would be allocated each time
	slices.SortFunc(t.items, func(a, b T) int {
		x, y = a, b
		return t.compare(&x, &y)
	})
	if len(t.items) > t.limit {
		t.items = t.items[:t.limit]
		t.dropped = true
	}
}

// pageGroupsMax limits the total number of alert groups on a page. It matters when each item of the page holds several
// groups.
const pageGroupsMax = 10_000

// page collects the items of one page of a list of alert groups. An alert group combines similar alerts. An item is
// either a row or a bucket. A row shows one group, or several groups whose newest alerts come from one request. A
// bucket aggregates the groups of one rule, attacker, victim or asset.
//
// The page begins after the position order.after. A position consists of an item's sort key, the time of its last alert
// and its ID. With this keyset pagination, items that arrive between two pages do not shift the results.
type page[T any] struct {
	order *order
	top   topN[positioned[T]]
}

type positioned[T any] struct {
	position
	item T
}

func newPage[T any](o *order, limit int) *page[T] {
	return &page[T]{
		order: o,
		top: topN[positioned[T]]{
			limit:   max(limit, 1),
			compare: func(a, b *positioned[T]) int { return o.compare(&a.position, &b.position) },
		},
	}
}

// offer considers an item for the page, unless the item belongs on an earlier page.
func (p *page[T]) offer(pos position, item T) {
	if p.order.after == nil || p.order.compare(&pos, p.order.after) > 0 {
		p.top.offer(positioned[T]{position: pos, item: item})
	}
}

// finish returns the page's items and the cursor of the next page, which is "" on the last page. groupCount returns the
// number of groups in an item. The page ends early if its items hold too many groups.
func (p *page[T]) finish(groupCount func(T) int) (items []T, next string) {
	p.top.trim()
	groups := 0
	for _, it := range p.top.items {
		groups += groupCount(it.item)
		if groups > max(pageGroupsMax, p.top.limit) {
			break
		}
		items = append(items, it.item)
	}
	if p.top.dropped || len(items) < len(p.top.items) {
		next = p.order.cursor(&p.top.items[len(items)-1].position)
	}
	return items, next
}

// defaultOrder is the name of the order of a list without parameters: rows, newest first. An order's name, its
// cursorTag, has the form BY-COLUMN-DIRECTION, where BY is the attribute that forms buckets, and is empty for rows.
const defaultOrder = "-time-desc"

// cursor encodes a position as a page token: TIME.ID for the default order, and otherwise the order's name, a dot, and
// the position in base64.
func (o *order) cursor(p *position) string {
	if o.cursorTag == defaultOrder {
		return fmt.Sprintf("%d.%s", p.lastAlertAt, p.id)
	}
	header := cursorHeader{Missing: p.missing, High: p.high, Low: p.low, At: p.lastAlertAt, Text: uint16(len(p.text))}
	b, _ := binary.Append(nil, binary.BigEndian, header) // encoding a fixed-size value cannot fail
	return o.cursorTag + "." + base64.RawURLEncoding.EncodeToString(append(b, p.text+p.id...))
}

// cursorHeader is the fixed-size start of an encoded position. It is followed by the sort key's text, and then by the
// ID. The field Text is the length of that text in bytes.
//
// A sort key compares by the numbers High and Low, and then by its text. Missing means that the item has no value in
// the sorted column. At is the position's time.
type cursorHeader struct {
	Missing   bool
	High, Low uint64
	At        int64
	Text      uint16
}

var errCursor = fmt.Errorf("%w: after is not the \"next\" of a page", ErrInvalid)

// readCursor decodes a token that cursor has made for the same order.
func (o *order) readCursor(cursor string) (*position, error) {
	prefix, rest, _ := strings.Cut(cursor, ".")
	if o.cursorTag == defaultOrder {
		at, err := strconv.ParseInt(prefix, 10, 64)
		if err != nil {
			return nil, errCursor
		}
		return &position{sortKey: numberKey(at), lastAlertAt: at, id: rest}, nil
	}
	b, err := base64.RawURLEncoding.DecodeString(rest)
	if err != nil || prefix != o.cursorTag {
		return nil, errCursor
	}
	var header cursorHeader
	headerLen, err := binary.Decode(b, binary.BigEndian, &header)
	if err != nil || headerLen+int(header.Text) > len(b) {
		return nil, errCursor
	}
	textEnd := headerLen + int(header.Text)
	key := sortKey{missing: header.Missing, high: header.High, low: header.Low, text: string(b[headerLen:textEnd])}
	return &position{sortKey: key, lastAlertAt: header.At, id: string(b[textEnd:])}, nil
}
