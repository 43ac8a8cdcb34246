package place

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"math"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/klauspost/compress/gzip"

	"fengsui/capture/event"
)

// Place is the location and network operator of an address range. An empty field is unknown.
type Place struct{ Country, Region, City, Operator string }

// Table finds places by address.
type Table struct {
	starts     []uint32 // sorted start of each interval, which ends where the next begins
	placeIndex []uint32 // each interval's index in places, 0 = none
	places     []Place
}

const (
	rangesMax    = 4_000_000
	maxFileBytes = 1 << 30 // after decompression
)

// Open reads a file, which may be gzip-compressed.
func Open(path string) (*Table, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the geolocation database: %w", err)
	}
	defer f.Close()
	var r io.Reader = bufio.NewReader(f)
	if head, _ := r.(*bufio.Reader).Peek(2); bytes.Equal(head, []byte{0x1f, 0x8b}) {
		r, err = gzip.NewReader(r)
		if err != nil {
			return nil, fmt.Errorf("unpack %s: %w", path, err)
		}
	}
	t, err := Read(io.LimitReader(r, maxFileBytes))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return t, nil
}

// addressRange is one line of a file. placeIndex is an index into Table.places.
type addressRange struct{ first, last, placeIndex uint32 }

// Read reads a CSV file of address ranges. Each line has the first address, the last address and the country,
// optionally followed by province, city and operator. A header line is skipped.
func Read(r io.Reader) (*Table, error) {
	t := &Table{places: []Place{{}}}
	indexOf := map[Place]uint32{}
	var ranges []addressRange
	lines := csv.NewReader(r)
	lines.ReuseRecord = true
	lines.FieldsPerRecord = -1
	for {
		record, err := lines.Read()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, err // the error includes the line number
		}
		line, _ := lines.FieldPos(0)
		if len(record) < 3 {
			return nil, fmt.Errorf("line %d: want first address, last address, country", line)
		}
		record[0] = strings.TrimPrefix(record[0], "\ufeff")
		for i, field := range record {
			record[i] = strings.TrimSpace(field)
		}
		first, err1 := netip.ParseAddr(record[0])
		last, err2 := netip.ParseAddr(record[1])
		if err := errors.Join(err1, err2); err != nil || !first.Is4() || !last.Is4() || last.Less(first) {
			// a first field with a dot is a mistyped address, not a heading
			if line == 1 && !strings.ContainsAny(record[0], ".．。") {
				continue
			}
			return nil, fmt.Errorf("line %d: %q to %q is not an IPv4 address range", line, record[0], record[1])
		}
		if len(ranges) == rangesMax {
			return nil, fmt.Errorf("more than %d ranges", rangesMax)
		}
		// Province, city and operator are optional.
		texts := append(slices.Clone(record[2:]), "", "", "")
		p := Place{Country: texts[0], Region: texts[1], City: texts[2], Operator: texts[3]}
		placeIndex, known := indexOf[p]
		if !known {
			placeIndex = uint32(len(t.places))
			indexOf[p] = placeIndex
			t.places = append(t.places, p)
		}
		ranges = append(ranges, addressRange{
			first:      ipv4ToUint32(first),
			last:       ipv4ToUint32(last),
			placeIndex: placeIndex,
		})
	}
	t.flatten(ranges)
	return t, nil
}

func ipv4ToUint32(a netip.Addr) uint32 {
	b := a.As4()
	return binary.BigEndian.Uint32(b[:])
}

// flatten turns ranges, which may be nested, into adjacent intervals that do not overlap. Where ranges are nested, the
// innermost one decides the place.
func (t *Table) flatten(ranges []addressRange) {
	slices.SortStableFunc(ranges, func(a, b addressRange) int {
		return cmp.Or(cmp.Compare(a.first, b.first), cmp.Compare(b.last, a.last))
	})
	beginInterval := func(at, placeIndex uint32) {
		if n := len(t.starts); n > 0 && t.starts[n-1] == at {
			t.placeIndex[n-1] = placeIndex
		} else {
			t.starts = append(t.starts, at)
			t.placeIndex = append(t.placeIndex, placeIndex)
		}
	}
	var open []addressRange // ranges that contain the current address, widest first
	// closeBefore ends the open ranges that end before an address. After each, the enclosing range takes over, if there
	// is one.
	closeBefore := func(limit uint64) {
		for len(open) > 0 && uint64(open[len(open)-1].last) < limit {
			end := open[len(open)-1].last
			open = open[:len(open)-1]
			// Also drop the outer ranges that have ended by this address.
			for len(open) > 0 && open[len(open)-1].last <= end {
				open = open[:len(open)-1]
			}
			placeIndex := uint32(0)
			if len(open) > 0 {
				placeIndex = open[len(open)-1].placeIndex
			}
			if end != math.MaxUint32 {
				beginInterval(end+1, placeIndex)
			}
		}
	}
	for _, s := range ranges {
		closeBefore(uint64(s.first))
		beginInterval(s.first, s.placeIndex)
		open = append(open, s)
	}
	// Close all remaining ranges; 1<<32 is beyond the last IPv4 address.
	closeBefore(1 << 32)
}

// Find returns the location of an address.
func (t *Table) Find(a netip.Addr) (Place, bool) {
	a = a.Unmap()
	if t == nil || !a.Is4() {
		return Place{}, false
	}
	i, exact := slices.BinarySearch(t.starts, ipv4ToUint32(a))
	if !exact {
		i--
	}
	if i < 0 || t.placeIndex[i] == 0 {
		return Place{}, false
	}
	return t.places[t.placeIndex[i]], true
}

// Tag adds the locations of an event's source and destination, unless the event already has them.
func (t *Table) Tag(e *event.Event) {
	if t == nil {
		return
	}
	t.tag(e, event.SourceIP, [4]event.Name{
		event.SourceGeoCountryName, event.SourceGeoRegionName, event.SourceGeoCityName, event.SourceASOrganizationName,
	})
	t.tag(e, event.DestinationIP, [4]event.Name{
		event.DestinationGeoCountryName,
		event.DestinationGeoRegionName,
		event.DestinationGeoCityName,
		event.DestinationASOrganizationName,
	})
}

func (t *Table) tag(e *event.Event, ipField event.Name, locationFields [4]event.Name) {
	f := e.Find(ipField)
	if f == nil || e.Find(locationFields[0]) != nil {
		return
	}
	a := e.Address(f)
	if a.IsPrivate() || a.IsLoopback() {
		return
	}
	if p, ok := t.Find(a); ok {
		for i, text := range []string{p.Country, p.Region, p.City, p.Operator} {
			e.Str(locationFields[i], text)
		}
	}
}
