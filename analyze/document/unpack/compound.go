package unpack

import (
	"bytes"
	"encoding/binary"
	"path"
	"strings"
	"unicode"

	"fengsui/internal/strutil"
)

// CompoundSignature begins a compound file.
const CompoundSignature = "\xd0\xcf\x11\xe0"

// Storage holds the streams of one folder of a compound file. Their names are in lower case, without control characters.
type Storage map[string][]byte

// compoundFile reads [MS-CFB]. The libraries for it take gigabytes for a small damaged file, and this one takes at most
// a few times the file's size, so it needs no sandbox.
type compoundFile struct {
	bytesLeft int // Chains that are together longer than the file overlap, or are cycles.
	isDamaged bool
}

// sectors is an area of a compound file, with the table that gives the sector after each one.
type sectors struct {
	data, table []byte
	size        int
}

const (
	lastSector      = 0xfffffffa // Higher numbers end a chain, or mean none.
	entryBytes      = 128
	miniSectorBytes = 64
	minStreamBytes  = 4096 // A smaller stream lies in mini sectors.
)

// ReadCompound returns the folders of a compound file by their paths. The root is ".". With an error it returns what could be read.
func ReadCompound(data []byte) (map[string]Storage, error) {
	const headerBytes, tableListAt = 512, 76
	data = TrimStart(data)
	if len(data) < headerBytes || data[30] != 9 && data[30] != 12 {
		return nil, ErrDamaged
	}
	readNumber := func(at int) uint32 { return binary.LittleEndian.Uint32(data[at:]) }
	f := &compoundFile{bytesLeft: 3 * len(data)}
	main := sectors{size: 1 << data[30]}
	main.data = data[min(len(data), main.size):]
	main.table = f.readTable(main, data[tableListAt:headerBytes], readNumber(68))
	directory := f.readChain(main, readNumber(48), -1)
	if len(directory) < entryBytes {
		return nil, ErrDamaged
	}
	mini := sectors{size: miniSectorBytes, table: f.readChain(main, readNumber(60), -1)}
	mini.data = f.readStream(main, main, directory)

	type node struct {
		index uint32
		dir   string
	}
	const storageType, streamType, maxPathBytes = 1, 2, 1024
	storages := map[string]Storage{".": {}}
	isSeen := map[uint32]bool{0: true}
	for stack := []node{{binary.LittleEndian.Uint32(directory[76:]), "."}}; len(stack) > 0; {
		n := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		entry := cutBytes(directory, uint64(n.index)*entryBytes, entryBytes)
		if n.index > lastSector {
			continue
		}
		if len(entry) < entryBytes || isSeen[n.index] || len(n.dir) > maxPathBytes {
			f.isDamaged = true
			continue
		}
		isSeen[n.index] = true
		name, _, _ := strings.Cut(strutil.DecodeUTF16LE(entry[:64]), "\x00")
		name = strings.TrimLeftFunc(name, unicode.IsControl)
		stack = append(stack, node{binary.LittleEndian.Uint32(entry[68:]), n.dir}, node{binary.LittleEndian.Uint32(entry[72:]), n.dir})
		switch entry[66] {
		case storageType:
			stack = append(stack, node{binary.LittleEndian.Uint32(entry[76:]), path.Join(n.dir, name)})
		case streamType:
			if storages[n.dir] == nil {
				storages[n.dir] = Storage{}
			}
			storages[n.dir][strings.ToLower(name)] = f.readStream(main, mini, entry)
		}
	}
	if f.isDamaged {
		return storages, ErrDamaged
	}
	return storages, nil
}

// readTable joins the sectors of the allocation table. Their list begins in the header, and may go on in a chain of its own.
func (f *compoundFile) readTable(area sectors, list []byte, next uint32) (table []byte) {
	for {
		for ; len(list) >= 4; list = list[4:] {
			if number := binary.LittleEndian.Uint32(list); number <= lastSector {
				table = append(table, f.readSector(area, number)...)
			}
		}
		if next > lastSector {
			return table
		}
		list = f.readSector(area, next)
		if len(list) < area.size {
			return table
		}
		next = binary.LittleEndian.Uint32(list[area.size-4:])
		list = list[:area.size-4]
	}
}

func (f *compoundFile) readSector(area sectors, number uint32) []byte {
	sector := cutBytes(area.data, uint64(number)*uint64(area.size), uint64(area.size))
	f.bytesLeft -= len(sector)
	if len(sector) == 0 || f.bytesLeft < 0 {
		f.isDamaged = true
		return nil
	}
	return sector
}

// readChain returns size bytes, or the whole chain if size is negative.
func (f *compoundFile) readChain(area sectors, number uint32, size int64) []byte {
	var chain bytes.Buffer
	for number <= lastSector && (size < 0 || int64(chain.Len()) < size) {
		sector := f.readSector(area, number)
		next := cutBytes(area.table, 4*uint64(number), 4)
		chain.Write(sector)
		if len(sector) < area.size || len(next) < 4 {
			break
		}
		number = binary.LittleEndian.Uint32(next)
	}
	if size < 0 || int64(chain.Len()) < size {
		f.isDamaged = f.isDamaged || size >= 0
		return chain.Bytes()
	}
	return chain.Bytes()[:size]
}

func (f *compoundFile) readStream(main, mini sectors, entry []byte) []byte {
	start, size := binary.LittleEndian.Uint32(entry[116:]), int64(binary.LittleEndian.Uint32(entry[120:]))
	if size < minStreamBytes {
		return f.readChain(mini, start, size)
	}
	return f.readChain(main, start, size)
}
