package dnp3

import "fengsui/capture/proto/wire"

// Object identifies an object type by group and variation.
type Object struct{ Group, Variation uint8 }

const objectsMax = 256

// pointSize is the size of a point, which is one value of an object type, such as one input. The size is in bytes, or
// in bits if points are packed.
type pointSize struct {
	bytes int
	bits  int
}

// pointSizes holds the point size of each group and variation (IEEE 1815 annex A). It is read-only.
var pointSizes = map[Object]pointSize{
	{1, 1}: {bits: 1}, {1, 2}: {bytes: 1},
	{2, 1}: {bytes: 1}, {2, 2}: {bytes: 7}, {2, 3}: {bytes: 3},
	{3, 1}: {bits: 2}, {3, 2}: {bytes: 1},
	{4, 1}: {bytes: 1}, {4, 2}: {bytes: 7}, {4, 3}: {bytes: 3},
	{10, 1}: {bits: 1}, {10, 2}: {bytes: 1},
	{11, 1}: {bytes: 1}, {11, 2}: {bytes: 7},
	{12, 1}: {bytes: 11}, {12, 2}: {bytes: 11}, {12, 3}: {bits: 1},
	{13, 1}: {bytes: 1}, {13, 2}: {bytes: 7},
	{20, 1}: {bytes: 5}, {20, 2}: {bytes: 3}, {20, 5}: {bytes: 4}, {20, 6}: {bytes: 2},
	{21, 1}: {bytes: 5}, {21, 2}: {bytes: 3}, {21, 5}: {bytes: 11},
	{21, 6}: {bytes: 9}, {21, 9}: {bytes: 4}, {21, 10}: {bytes: 2},
	{22, 1}: {bytes: 5}, {22, 2}: {bytes: 3}, {22, 5}: {bytes: 11}, {22, 6}: {bytes: 9},
	{23, 1}: {bytes: 5}, {23, 2}: {bytes: 3}, {23, 5}: {bytes: 11}, {23, 6}: {bytes: 9},
	{30, 1}: {bytes: 5}, {30, 2}: {bytes: 3}, {30, 3}: {bytes: 4},
	{30, 4}: {bytes: 2}, {30, 5}: {bytes: 5}, {30, 6}: {bytes: 9},
	{31, 1}: {bytes: 5}, {31, 2}: {bytes: 3}, {31, 3}: {bytes: 11}, {31, 4}: {bytes: 9},
	{31, 5}: {bytes: 4}, {31, 6}: {bytes: 2}, {31, 7}: {bytes: 5}, {31, 8}: {bytes: 9},
	{32, 1}: {bytes: 5}, {32, 2}: {bytes: 3}, {32, 3}: {bytes: 11}, {32, 4}: {bytes: 9},
	{32, 5}: {bytes: 5}, {32, 6}: {bytes: 9}, {32, 7}: {bytes: 11}, {32, 8}: {bytes: 15},
	{33, 1}: {bytes: 5}, {33, 2}: {bytes: 3}, {33, 3}: {bytes: 11}, {33, 4}: {bytes: 9},
	{33, 5}: {bytes: 5}, {33, 6}: {bytes: 9}, {33, 7}: {bytes: 11}, {33, 8}: {bytes: 15},
	{34, 1}: {bytes: 2}, {34, 2}: {bytes: 4}, {34, 3}: {bytes: 4},
	{40, 1}: {bytes: 5}, {40, 2}: {bytes: 3}, {40, 3}: {bytes: 5}, {40, 4}: {bytes: 9},
	{41, 1}: {bytes: 5}, {41, 2}: {bytes: 3}, {41, 3}: {bytes: 5}, {41, 4}: {bytes: 9},
	{42, 1}: {bytes: 5}, {42, 2}: {bytes: 3}, {42, 3}: {bytes: 11}, {42, 4}: {bytes: 9},
	{42, 5}: {bytes: 5}, {42, 6}: {bytes: 9}, {42, 7}: {bytes: 11}, {42, 8}: {bytes: 15},
	{43, 1}: {bytes: 5}, {43, 2}: {bytes: 3}, {43, 3}: {bytes: 11}, {43, 4}: {bytes: 9},
	{43, 5}: {bytes: 5}, {43, 6}: {bytes: 9}, {43, 7}: {bytes: 11}, {43, 8}: {bytes: 15},
	{50, 1}: {bytes: 6}, {50, 2}: {bytes: 10}, {50, 3}: {bytes: 6}, {50, 4}: {bytes: 11},
	{51, 1}: {bytes: 6}, {51, 2}: {bytes: 6}, {52, 1}: {bytes: 2}, {52, 2}: {bytes: 2},
	{80, 1}: {bits: 1}, {81, 1}: {bytes: 3}, {101, 1}: {bytes: 2},
	{101, 2}: {bytes: 4}, {101, 3}: {bytes: 8}, {102, 1}: {bytes: 1},
	{121, 1}: {bytes: 7}, {122, 1}: {bytes: 13}, {122, 2}: {bytes: 11},
}

// sizeOf returns the point size of an object type. For strings, which are groups 110 to 113, the variation is the size.
func sizeOf(o Object) (pointSize, bool) {
	if o.Group >= 110 && o.Group <= 113 {
		return pointSize{bytes: int(o.Variation)}, true
	}
	s, ok := pointSizes[o]
	return s, ok
}

// outcome is the result of parsing the objects of an application fragment. objectsUnknown means that an unknown
// qualifier or object type hides where the next header begins.
type outcome uint8

const (
	objectsOK outcome = iota
	objectsUnknown
	objectsTruncated
)

// parseObjects parses object headers (IEEE 1815 4.2.2.7). hasData means that point data follows each header.
func parseObjects(b []byte, hasData bool) (list []Object, result outcome) {
	r := wire.NewReader(b)
	for r.Len() > 0 && len(list) < objectsMax {
		o := Object{Group: r.U8(), Variation: r.U8()}
		qualifier := r.U8()
		n, variableSize, knownRangeCode := readRange(&r, qualifier)
		if r.Short() {
			return list, objectsTruncated
		}
		list = append(list, o)
		if !knownRangeCode {
			return list, objectsUnknown
		}
		if result := skipPoints(&r, o, qualifier, n, variableSize, hasData); result != objectsOK {
			return list, result
		}
	}
	return list, objectsOK
}

// readRange reads a header's range field and returns the number of points. variableSize means that each point carries
// its own size. knownRangeCode is false if the qualifier's range code is not supported.
func readRange(r *wire.Reader, qualifier uint8) (n int64, variableSize, knownRangeCode bool) {
	span := func(from, to uint32) int64 { return max(int64(to)-int64(from)+1, 0) }
	// Range codes 0 to 5 give a start and a stop, 6 means all points, and the others give a count.
	switch qualifier & 15 {
	case 0, 3:
		return span(uint32(r.U8()), uint32(r.U8())), false, true
	case 1, 4:
		return span(uint32(r.LE16()), uint32(r.LE16())), false, true
	case 2, 5:
		return span(r.LE32(), r.LE32()), false, true
	case 6:
		return 0, false, true
	case 7:
		return int64(r.U8()), false, true
	case 8:
		return int64(r.LE16()), false, true
	case 9:
		return int64(r.LE32()), false, true
	case 11:
		return int64(r.U8()), true, true
	}
	return 0, false, false
}

// skipPoints skips the n points that follow an object header.
func skipPoints(r *wire.Reader, o Object, qualifier uint8, n int64, variableSize, hasData bool) outcome {
	// The prefix code determines whether each point is preceded by its index (1 to 3) or its size (4 to 6).
	prefix := int(qualifier >> 4 & 7)
	// These arrays map the prefix code to the width of the index or size field, which is 0 if there is no such field.
	indexBytes := [8]int{1: 1, 2: 2, 3: 4}[prefix]
	sizeBytes := [8]int{4: 1, 5: 2, 6: 4}[prefix]
	if variableSize || sizeBytes > 0 {
		if !hasData && !variableSize {
			return objectsOK
		}
		for ; n > 0 && !r.Short(); n-- {
			var length int
			switch sizeBytes {
			case 1:
				length = int(r.U8())
			case 2:
				length = int(r.LE16())
			case 4:
				length = int(min(r.LE32(), 1<<30))
			default:
				return objectsUnknown
			}
			r.Skip(length)
		}
		return outcomeOf(r)
	}
	bytesPerPoint := int64(indexBytes)
	if hasData && n > 0 {
		s, ok := sizeOf(o)
		if !ok {
			return objectsUnknown
		}
		// Points of one or two bits are packed together, unless each has an index.
		if s.bits > 0 && indexBytes == 0 {
			return skip(r, (n*int64(s.bits)+7)/8)
		}
		// Only one of s.bytes and s.bits is set. A point with an index is not packed, and each of its bits counts as
		// one byte.
		bytesPerPoint += int64(max(s.bytes, s.bits))
	}
	return skip(r, n*bytesPerPoint)
}

func skip(r *wire.Reader, n int64) outcome {
	if n > int64(r.Len()) {
		return objectsTruncated
	}
	r.Skip(int(n))
	return outcomeOf(r)
}

func outcomeOf(r *wire.Reader) outcome {
	if r.Short() {
		return objectsTruncated
	}
	return objectsOK
}
