package textextract

import (
	"bytes"
	"cmp"
	"compress/flate"
	"context"
	"maps"
	"path"
	"slices"
	"strings"
	"unicode/utf16"

	"golang.org/x/text/encoding/charmap"
)

// storage is the streams of one folder of a compound file, by their names in lower case.
type storage map[string][]byte

// compound reads the container of DOC, XLS and PPT, which WPS's formats share. Each embedded object is a storage of its own.
func (x *extraction) compound(ctx context.Context, data []byte, depth int) (first error) {
	storages := map[string]storage{".": {}}
	err := inChild(ctx, unpackJob, trimStart(data), func(p piece) error {
		dir := path.Dir(p.Name)
		if first = cmp.Or(first, p.err()); storages[dir] == nil {
			storages[dir] = storage{}
		}
		storages[dir][strings.ToLower(path.Base(p.Name))] = p.Data
		return x.spend(ctx, len(p.Data)+len(p.Name)+memberCost/16)
	})
	first = cmp.Or(first, err)
	for _, dir := range slices.Sorted(maps.Keys(storages)) {
		known, err := x.storage(ctx, storages[dir], depth)
		_, object := storages[dir]["compobj"]
		if embedded := strings.HasPrefix(dir, "ObjectPool/") || strings.HasPrefix(dir, "MBD"); !known && (dir == "." || embedded && object) {
			err = ErrFormat
		}
		if dir != "." {
			err = inMember(dir, err)
		}
		first = cmp.Or(first, err)
	}
	return first
}

func (x *extraction) storage(ctx context.Context, s storage, depth int) (known bool, err error) {
	has := func(name string) bool { _, ok := s[name]; return ok }
	switch {
	case has("encryptedpackage"), has("encryptedsummary"), u32(s["current user"], 12) == 0xf3d1c4df:
		err = ErrEncrypted
	case has("worddocument"):
		err = x.doc(ctx, s, depth)
	case has("workbook"):
		err = x.xls(ctx, s["workbook"], depth)
	case has("book"):
		err = x.xls(ctx, s["book"], depth)
	case has("powerpoint document"):
		err = cmp.Or(x.ppt(ctx, s["powerpoint document"], depth), x.drawings(ctx, s["pictures"], depth))
	case has("package"), has("package_stream"):
		err = x.member(ctx, "", bytes.NewReader(slices.Concat(s["package"], s["package_stream"])), depth)
	case has("ole10native"):
		name, file := nativeFile(s["ole10native"])
		err = x.member(ctx, name, bytes.NewReader(file), depth)
	case begins(s["contents"], "%PDF-"):
		err = x.member(ctx, "", bytes.NewReader(s["contents"]), depth)
	default:
		return has("equation native") || has("ocxname"), nil
	}
	return true, err
}

// nativeFile unwraps a file that was dropped into a document: its name, its path, a temporary path and then the file, the last two after their lengths.
func nativeFile(stream []byte) (name string, file []byte) {
	fields := bytes.SplitN(from(stream, 6), []byte{0}, 3)
	if len(fields) == 3 && u16(stream, 4) == 2 {
		at := 8 + u32(fields[2], 4)
		if file, whole := part(fields[2], at+4, u32(fields[2], at)); whole {
			return string(fields[0]), file
		}
	}
	return "object.doc", from(stream, 4) // so that unknown content is reported
}

// ppt reads the text atoms of a presentation ([MS-PPT] 2.3.1). Containers hold their records in line, so it steps into them.
func (x *extraction) ppt(ctx context.Context, stream []byte, depth int) (first error) {
	const container, wideText, narrowText, object = 0xf, 0x0fa0, 0x0fa8, 0x1011
	var text flow
	for at := 0; at+8 <= len(stream); at += 8 {
		if u16(stream, at)&container == container {
			continue
		}
		body, whole := part(stream, at+8, u32(stream, at+4))
		switch kind := u16(stream, at+2); {
		case !whole:
			first = errDamaged
		case kind == wideText, kind == narrowText:
			text.add(cellText(decode(body, kind == wideText)) + "\n")
		case kind == object && u16(stream, at)>>4 == 1:
			first = cmp.Or(first, x.member(ctx, "", flate.NewReader(bytes.NewReader(from(body, 6))), depth))
		case kind == object:
			first = cmp.Or(first, x.member(ctx, "", bytes.NewReader(body), depth))
		}
		at += len(body)
	}
	return cmp.Or(x.write(text.String()), first)
}

// decode reads the two forms of text in Office: UTF-16, and one byte a character.
func decode(data []byte, wide bool) string {
	if !wide {
		text, _ := charmap.Windows1252.NewDecoder().Bytes(data) // decoders replace what they cannot read
		return string(text)
	}
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = uint16(u16(data, 2*i))
	}
	return string(utf16.Decode(units))
}

// metafileMin is the size from which a vector picture may hold a table, and is no icon.
const metafileMin = 4 << 10

// drawings reads the pictures in a stream. It looks for their headers ([MS-ODRAW] 2.2.23), since each format has other structures around them.
func (x *extraction) drawings(ctx context.Context, stream []byte, depth int) (first error) {
	for at := 0; at+8 < len(stream) && x.unpacked >= 0; at++ {
		if stream[at+3] != 0xf0 || stream[at]&0xf != 0 {
			continue
		}
		body, whole := part(stream, at+8, u32(stream, at+4))
		instance := u16(stream, at) >> 4
		data := from(body, 16+16*(instance&1)) // after one hash or two
		switch kind := [2]int{int(stream[at+2]), instance &^ 1}; {
		case !whole:
			continue
		case slices.Contains([][2]int{{0x1d, 0x46a}, {0x1d, 0x6e2}, {0x2a, 0x46a}, {0x2a, 0x6e2}, {0x1e, 0x6e0}, {0x29, 0x6e4}}, kind):
			first = cmp.Or(first, x.member(ctx, "picture.jpg", bytes.NewReader(from(data, 1)), depth))
		case slices.Contains([][2]int{{0x1a, 0x3d4}, {0x1b, 0x216}, {0x1c, 0x542}, {0x1f, 0x7a8}}, kind):
			if max(u32(data, 0), len(data)) >= metafileMin {
				first = cmp.Or(first, errPicture)
			}
		default:
			continue
		}
		at += 7 + len(body)
	}
	return cmp.Or(first, x.spend(ctx, 0))
}
