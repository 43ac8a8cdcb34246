package textextract

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"os"
	"strings"
	"testing"

	"fengsui/analyze/document/unpack"
)

// fixture returns a file of testdata, or with two names a member of an archive there.
func fixture(t testing.TB, names ...string) string {
	t.Helper()
	file, err := os.ReadFile("testdata/" + names[0])
	if err == nil && len(names) > 1 {
		for member := range unpack.Walk(unpack.SevenZip, "", file) {
			if member.Name == names[1] {
				file, err = io.ReadAll(member.Content)
			}
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(file)
}

// le is a little-endian number of so many bytes.
func le(size, n int) string {
	return string(append(binary.LittleEndian.AppendUint64(nil, uint64(n)), make([]byte, size)...)[:size])
}

func wideOf(ascii string) string { return strings.Join(strings.Split(ascii, ""), "\x00") + "\x00" }

// compoundOf is a compound file with one stream: a sector of the allocation table, one of the directory, and the stream
// padded beyond the size of small ones.
func compoundOf(name, stream string) string {
	const sector, none, end = 512, -1, -2
	size := max(len(stream), 8*sector)
	sectors := (size + sector - 1) / sector
	pad := func(s string, size int, with string) string { return s + strings.Repeat(with, size-len(s)) }
	header := unpack.CompoundSignature + "\xa1\xb1\x1a\xe1" + le(16, 0) + le(2, 0x3e) + le(2, 3) + "\xfe\xff" + le(2, 9) +
		le(12, 6) + le(4, 1) + le(8, 1) + le(4, 4096) +
		le(4, end) + le(4, 0) + le(4, end) + le(8, 0)
	chain := le(4, -3) + le(4, end)
	for i := 1; i < sectors; i++ {
		chain += le(4, 2+i)
	}
	entry := func(name string, kind, child, start, size int) string {
		return pad(wideOf(name), 64, "\x00") + le(2, 2*len(name)+2) + le(2, kind) + le(8, none) + le(4, child) +
			le(36, 0) + le(4, start) + le(8, size)
	}
	return pad(header, sector, "\xff") + pad(chain+le(4, end), sector, "\xff") +
		pad(entry("Root Entry", 5, 1, end, 0)+entry(name, 2, none, 2, size), sector, "\x00") +
		pad(stream, sectors*sector, "\x00")
}

// Types of the records of a workbook.
const xlsEnd, xlsPassword, xlsContinue, xlsSharedStrings, xlsSharedLabel, xlsBegin = 0x0a, 0x2f, 0x3c, 0xfc, 0xfd, 0x809

func record(kind int, body string) string { return le(2, kind) + le(2, len(body)) + body }

// splitWorkbook has a shared text that begins narrow in one record and ends wide in the next.
func splitWorkbook() string {
	const label = "ID card: "
	begin := record(xlsBegin, le(16, 0x600))
	return begin + record(xlsSharedStrings, le(4, 1)+le(4, 1)+le(3, len(label+identity))+label+identity[:7]) +
		record(xlsContinue, "\x01"+wideOf(identity[7:])) +
		record(xlsEnd, "") + begin + record(xlsSharedLabel, le(10, 0)) + record(xlsEnd, "")
}

func storedRAR(text string) string {
	block := func(kind, flags int, body string) string {
		b := le(1, kind) + le(2, flags) + le(2, 7+len(body)) + body
		return le(2, int(crc32.ChecksumIEEE([]byte(b)))) + b
	}
	file := le(4, len(text)) + le(4, len(text)) + "\x02" + le(4, int(crc32.ChecksumIEEE([]byte(text)))) + le(4, 0) +
		"\x14\x30" + le(2, 1) + le(4, 0x20) + "a"
	return "Rar!\x1a\x07\x00" + block(0x73, 0, le(6, 0)) + block(0x74, 0x8000, file) + text + block(0x7b, 0, "")
}

// wrappedOFD has a number on two lines of a cell, around the line of its name, and a row that is one TextCode.
const wrappedOFD = `<o:Page xmlns:o="o"><o:TextObject Boundary="10 10 90 5" Size="4"><o:TextCode X="0" Y="4" DeltaX="4 26 g 3 4">姓名身份证号</o:TextCode></o:TextObject>
<o:TextObject Boundary="40 18 22 5" Size="4"><o:TextCode X="0" Y="4" DeltaX="g 9 2">4405241880</o:TextCode></o:TextObject>
<o:TextObject Boundary="10 20.5 22 5" Size="4"><o:TextCode X="0" Y="4" DeltaX="4">王明</o:TextCode></o:TextObject>
<o:TextObject Boundary="42 23 22 5" Size="4"><o:TextCode X="0" Y="4" DeltaX="g 7 2">01010014</o:TextCode></o:TextObject></o:Page>`

func read(t testing.TB, file string, l Limits) (string, error) {
	var text bytes.Buffer
	err := Extract(t.Context(), &text, "", strings.NewReader(file), l)
	return text.String(), err
}
