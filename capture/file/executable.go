package file

import (
	"fmt"
	"strconv"
	"strings"
)

// identifyMZ identifies DOS, Windows and OS/2 programs, which begin with MZ.
//
// Here and below, descriptions are worded like those of file(1). A window reads integers at byte offsets of the file.
// Bytes beyond the end read as zero.
func identifyMZ(b []byte) (Type, bool) {
	if !hasPrefix(b, "MZ") && !hasPrefix(b, "ZM") {
		return Type{}, false
	}
	w := window(b)
	const mime = "application/x-dosexec"
	// Offset 0x3c points to the second header (PE, NE, LE or LX). In a plain DOS program, the relocation table offset
	// at 0x18 is less than 0x40, and there is no second header.
	secondHeader := int(w.le32(0x3c))
	const headerOffsetLimit = 1 << 24
	looksLikePlainDOS := w.le16(0x18) < 0x40
	beyondData := secondHeader > len(b)-4
	if !looksLikePlainDOS && beyondData && secondHeader > 0 && secondHeader < headerOffsetLimit {
		// The second header has a plausible offset, but lies beyond the available bytes.
		return Type{mime, "MS-DOS executable, MZ for MS-DOS"}, true
	}
	if secondHeader <= 0 || beyondData || (looksLikePlainDOS && !w.hasAt(secondHeader, "PE\x00\x00")) {
		return Type{mime, "MS-DOS executable"}, true
	}
	switch {
	case w.hasAt(secondHeader, "PE\x00\x00"):
		return describePE(w, secondHeader), true
	case w.hasAt(secondHeader, "NE"):
		kind := "executable"
		const libraryFlag = 0x8000
		if flags := w.le16(secondHeader + 0x0c); flags&libraryFlag != 0 {
			kind = "DLL"
		}
		return Type{mime, "MS-DOS executable, NE for MS Windows 3.x (" + kind + ")"}, true
	case w.hasAt(secondHeader, "LE"):
		return Type{mime, "MS-DOS executable, LE executable"}, true
	case w.hasAt(secondHeader, "LX"):
		return Type{mime, "MS-DOS executable, LX for OS/2"}, true
	}
	return Type{mime, "MS-DOS executable"}, true
}

// describePE describes a PE file whose header is at the given offset (Microsoft PE Format).
func describePE(w window, header int) Type {
	var s strings.Builder
	// These are offsets from the PE signature.
	const (
		machineAt            = 4
		sectionCountAt       = 6
		optionalHeaderSizeAt = 20
		characteristicsAt    = 22
		optionalHeaderAt     = 24
	)
	// The optional header begins with one of these magic numbers, or with that of PE32.
	const magicPE32Plus, magicROM = 0x20b, 0x107
	optionalHeader := header + optionalHeaderAt
	characteristics := w.le16(header + characteristicsAt)
	is64Bit := false
	switch w.le16(optionalHeader) {
	case magicPE32Plus:
		is64Bit = true
		s.WriteString("PE32+ executable")
	case magicROM:
		s.WriteString("PE ROM image")
	default:
		s.WriteString("PE32 executable")
	}
	if characteristics&0x2000 != 0 { // IMAGE_FILE_DLL
		s.WriteString(" (DLL)")
	}
	// This field is the subsystem.
	switch w.le16(optionalHeader + 68) {
	case 1:
		s.WriteString(" (native)")
	case 2:
		s.WriteString(" (GUI)")
	case 3:
		s.WriteString(" (console)")
	case 7:
		s.WriteString(" (POSIX)")
	case 9:
		s.WriteString(" (Windows CE)")
	case 10:
		s.WriteString(" (EFI application)")
	case 11:
		s.WriteString(" (EFI boot service driver)")
	case 12:
		s.WriteString(" (EFI runtime driver)")
	case 14:
		s.WriteString(" (XBOX)")
	}
	s.WriteString(" " + peMachine(w.le16(header+machineAt)))
	// This is IMAGE_FILE_DEBUG_STRIPPED.
	if characteristics&0x0200 != 0 {
		s.WriteString(" (stripped to external PDB)")
	}
	// Find the table of data directories, whose entries have 8 bytes.
	directories := optionalHeader + 96
	if is64Bit {
		directories = optionalHeader + 112
	}
	// Data directory 14 is the CLR runtime header. The number of directories precedes their table.
	if w.le32(directories+14*8) != 0 && w.le32(directories-4) > 14 {
		s.WriteString(" Mono/.Net assembly")
	}
	s.WriteString(", for MS Windows")
	sections := w.le16(header + sectionCountAt)
	sectionTable := optionalHeader + w.le16(header+optionalHeaderSizeAt)
	// Each 40-byte section header begins with its name, which reveals common packers. The PE format allows at most 96
	// sections.
	for i := range min(sections, 96) {
		switch {
		case w.hasAt(sectionTable+40*i, "UPX0"):
			s.WriteString(", UPX compressed")
		case w.hasAt(sectionTable+40*i, ".petite"):
			s.WriteString(", Petite compressed")
		case w.hasAt(sectionTable+40*i, ".aspack"):
			s.WriteString(", ASPack compressed")
		}
	}
	fmt.Fprintf(&s, ", %d sections", sections)
	return Type{"application/vnd.microsoft.portable-executable", s.String()}
}

func peMachine(n int) string {
	switch n {
	case 0x14c:
		return "Intel 80386"
	case 0x8664:
		return "x86-64"
	case 0x200:
		return "Intel Itanium"
	case 0x1c0:
		return "ARM"
	case 0x1c4:
		return "ARMv7 Thumb"
	case 0xaa64:
		return "Aarch64"
	case 0x166, 0x162, 0x169:
		return "MIPS R4000"
	case 0x1f0:
		return "PowerPC"
	case 0xebc:
		return "EFI byte code"
	case 0x5032, 0x5064:
		return "RISC-V"
	case 0x6232, 0x6264:
		return "LoongArch"
	}
	return "unknown processor"
}

// identifyELF reads ELF headers (System V ABI, chapter 4).
func identifyELF(b []byte) (Type, bool) {
	if !hasPrefix(b, "\x7fELF") {
		return Type{}, false
	}
	w := window(b)
	// Bytes 4, 5 and 7 hold the class, the byte order and the OS ABI.
	bigEndian := w.u8(5) == 2
	u16 := func(at int) int {
		if bigEndian {
			return w.be16(at)
		}
		return w.le16(at)
	}
	class := "invalid class"
	order := "invalid byte order"
	switch w.u8(4) {
	case 1:
		class = "32-bit"
	case 2:
		class = "64-bit"
	}
	switch w.u8(5) {
	case 1:
		order = "LSB"
	case 2:
		order = "MSB"
	}
	mime := "application/x-object"
	kind := "*unknown type*"
	// This field is e_type. The e_machine field follows at offset 18.
	switch u16(16) {
	case 1:
		kind = "relocatable"
	case 2:
		mime = "application/x-executable"
		kind = "executable"
	case 3:
		mime = "application/x-sharedlib"
		kind = "shared object"
		if hasInterpreter(w, bigEndian) {
			mime = "application/x-pie-executable"
			kind = "pie executable"
		}
	case 4:
		mime = "application/x-coredump"
		kind = "core file"
	}
	text := "ELF " + class + " " + order + " " + kind + ", " + elfMachine(u16(18)) +
		", version 1 (" + elfSystem(w.u8(7)) + ")"
	if kind == "executable" || kind == "pie executable" {
		if hasInterpreter(w, bigEndian) {
			text += ", dynamically linked"
		} else {
			text += ", statically linked"
		}
	}
	return Type{mime, text}, true
}

// hasInterpreter looks for a PT_INTERP program header.
func hasInterpreter(w window, bigEndian bool) bool {
	u16, u32 := w.le16, w.le32
	if bigEndian {
		u16 = w.be16
		u32 = w.be32
	}
	// Read e_phoff, e_phentsize and e_phnum. They are at other offsets in a 64-bit file, of whose e_phoff only the low
	// half is read.
	tableOffset := int(u32(28))
	entrySize := u16(42)
	count := u16(44)
	const class64Bit, ptInterp, maxHeaders = 2, 3, 64
	if w.u8(4) == class64Bit {
		tableOffset = int(u32(32))
		entrySize = u16(54)
		count = u16(56)
		if bigEndian {
			tableOffset = int(u32(36))
		}
	}
	for i := range min(count, maxHeaders) {
		if u32(tableOffset+i*entrySize) == ptInterp {
			return true
		}
	}
	return false
}

func elfSystem(n int) string {
	switch n {
	case 0:
		return "SYSV"
	case 2:
		return "NetBSD"
	case 3:
		return "GNU/Linux"
	case 6:
		return "Solaris"
	case 9:
		return "FreeBSD"
	case 12:
		return "OpenBSD"
	case 97:
		return "ARM"
	}
	return strconv.Itoa(n)
}

func elfMachine(n int) string {
	switch n {
	case 2:
		return "SPARC"
	case 3:
		return "Intel 80386"
	case 4:
		return "Motorola m68k"
	case 8, 10:
		return "MIPS"
	case 20:
		return "PowerPC or cisco 4500"
	case 21:
		return "64-bit PowerPC or cisco 7500"
	case 22:
		return "IBM S/390"
	case 40:
		return "ARM"
	case 42:
		return "Renesas SH"
	case 43:
		return "SPARC V9"
	case 50:
		return "IA-64"
	case 62:
		return "x86-64"
	case 93:
		return "ARC"
	case 183:
		return "ARM aarch64"
	case 243:
		return "UCB RISC-V"
	case 247:
		return "eBPF"
	case 258:
		return "LoongArch"
	}
	return fmt.Sprintf("*unknown arch 0x%x*", n)
}

// identifyMachO reads Mach-O headers and universal binaries.
func identifyMachO(b []byte) (Type, bool) {
	w := window(b)
	const mime = "application/x-mach-binary"
	var u32 func(int) uint32
	bitness := ""
	switch w.be32(0) {
	case 0xfeedface, 0xfeedfacf:
		u32 = w.be32
	case 0xcefaedfe, 0xcffaedfe:
		u32 = w.le32
	case 0xcafebabe:
		// A universal binary has the number of its architectures at offset 4. A Java class has the same magic number,
		// but has its version there, which is at least 45.
		if n := w.be32(4); n > 0 && n < 20 {
			return Type{mime, fmt.Sprintf("Mach-O universal binary with %d architectures", n)}, true
		}
		return Type{}, false
	default:
		return Type{}, false
	}
	if len(b) < 16 {
		return Type{}, false
	}
	// The magic number of a 64-bit file is 0xfeedfacf.
	if u32(0)&1 == 1 {
		bitness = "64-bit "
	}
	// Look up the header's cputype field, at offset 4.
	cpu := map[uint32]string{
		7:          "i386",
		0x01000007: "x86_64",
		12:         "arm",
		0x0100000c: "arm64",
		18:         "ppc",
		0x01000012: "ppc64",
	}[u32(4)]
	if cpu == "" {
		cpu = "unknown architecture"
	}
	// Look up the header's filetype field, at offset 12.
	kind := map[uint32]string{
		1:  "object",
		2:  "executable",
		4:  "core",
		5:  "preload executable",
		6:  "dynamically linked shared library",
		7:  "dynamic linker",
		8:  "bundle",
		9:  "dynamically linked shared library stub",
		10: "dSYM companion file",
		11: "kext bundle",
	}[u32(12)]
	return Type{mime, strings.TrimSpace("Mach-O " + bitness + cpu + " " + kind)}, true
}

// identifyJavaClass reads the version of a class file (JVM specification 4.1).
func identifyJavaClass(b []byte) (Type, bool) {
	w := window(b)
	major := w.be16(6)
	// Major version 45 belongs to Java 1.1, and each later release adds one.
	if w.be32(0) != 0xcafebabe || len(b) < 8 || major < 45 {
		return Type{}, false
	}
	release := fmt.Sprintf("Java SE %d", major-44)
	if major <= 52 {
		release = fmt.Sprintf("Java 1.%d", major-44)
	}
	return Type{
		"application/x-java-applet",
		fmt.Sprintf("compiled Java class data, version %d.%d (%s)", major, w.be16(4), release),
	}, true
}
