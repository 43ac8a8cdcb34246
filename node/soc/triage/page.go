package triage

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"fengsui/node/infra/paging"
)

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
	top   paging.Top[positioned[T]]
}

type positioned[T any] struct {
	position
	item T
}

func newPage[T any](o *order, limit int) *page[T] {
	return &page[T]{
		order: o,
		top: paging.Top[positioned[T]]{
			Limit:   max(limit, 1),
			Compare: func(a, b *positioned[T]) int { return o.compare(&a.position, &b.position) },
		},
	}
}

// offer considers an item for the page, unless the item belongs on an earlier page.
func (p *page[T]) offer(pos position, item T) {
	if p.order.after == nil || p.order.compare(&pos, p.order.after) > 0 {
		p.top.Offer(positioned[T]{position: pos, item: item})
	}
}

// finish returns the page's items and the cursor of the next page, which is "" on the last page. groupCount returns the
// number of groups in an item. The page ends early if its items hold too many groups.
func (p *page[T]) finish(groupCount func(T) int) (items []T, next string) {
	kept, hasMore := p.top.Sort()
	groups := 0
	for _, it := range kept {
		groups += groupCount(it.item)
		if groups > max(pageGroupsMax, p.top.Limit) {
			break
		}
		items = append(items, it.item)
	}
	if hasMore || len(items) < len(kept) {
		next = p.order.cursor(&kept[len(items)-1].position)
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
