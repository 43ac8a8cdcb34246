package source

import (
	"encoding/binary"
	"slices"

	"golang.org/x/net/bpf"
)

// maxFragmentedTunnels is the maximum number of fragmented tunnels that fanoutProgram tests for one by one. A
// fragmented tunnel is one in which a fragmented packet has been seen. If there are more, all IPv4 packets are hashed
// by their outer addresses.
const maxFragmentedTunnels = 32

// tunnelKey is the XOR of a tunnel's two IPv4 addresses, which is the same in both directions.
type tunnelKey uint32

// fragmentedTunnel reports whether frame is the first fragment of a tunnel packet that fanoutProgram decapsulates, and
// returns the tunnel's key.
func fragmentedTunnel(frame []byte, ethernet bool) (tunnelKey, bool) {
	be, ip := binary.BigEndian, frame
	// Skip the Ethernet header and at most one VLAN tag. The EtherType must be IPv4.
	if ethernet {
		at := 12
		if len(frame) >= 18 && (be.Uint16(frame[at:]) == 0x8100 || be.Uint16(frame[at:]) == 0x88a8) {
			at += 4
		}
		if len(frame) < at+2 || be.Uint16(frame[at:]) != 0x0800 {
			return 0, false
		}
		ip = frame[at+2:]
	}
	// The packet must be IPv4 and a first fragment, which has the more-fragments flag and offset 0.
	if len(ip) < 20 || ip[0]>>4 != 4 || be.Uint16(ip[6:])&0x3fff != 0x2000 {
		return 0, false
	}
	// The IPv4 header has its length in the low four bits of byte 0, the protocol at offset 9, and the addresses at
	// offsets 12 and 16.
	key := tunnelKey(be.Uint32(ip[12:]) ^ be.Uint32(ip[16:]))
	udp := ip[min(int(ip[0]&15)*4, len(ip)):]
	// The tunnels are VXLAN (UDP ports 4789 and 8472), GENEVE (6081), GTP-U (2152), IP in IP (protocols 4 and 41) and
	// GRE (47).
	if ip[9] == 17 {
		return key, len(udp) >= 4 && slices.Contains([]uint16{4789, 8472, 6081, 2152}, be.Uint16(udp[2:]))
	}
	return key, ip[9] == 4 || ip[9] == 41 || ip[9] == 47
}

// bpfBuilder builds a BPF program with jumps to labels.
type bpfBuilder struct {
	code   []bpf.Instruction
	labels map[string]int
	// for the index of each jump instruction, the labels for true and false; "" means the next instruction
	jumps map[int][2]string
}

func (b *bpfBuilder) add(list ...bpf.Instruction) { b.code = append(b.code, list...) }

func (b *bpfBuilder) mark(name string) { b.labels[name] = len(b.code) }

func (b *bpfBuilder) jumpIf(cond bpf.JumpTest, val uint32, then, otherwise string) {
	b.jumps[len(b.code)] = [2]string{then, otherwise}
	b.add(bpf.JumpIf{Cond: cond, Val: val})
}

func (b *bpfBuilder) jump(to string) {
	b.jumps[len(b.code)] = [2]string{to}
	b.add(bpf.Jump{})
}

// program resolves the labels and returns the instructions.
func (b *bpfBuilder) program() []bpf.Instruction {
	for at, to := range b.jumps {
		skip := func(name string) uint32 {
			if name == "" {
				return 0
			}
			return uint32(b.labels[name] - at - 1)
		}
		if j, conditional := b.code[at].(bpf.JumpIf); conditional {
			j.SkipTrue, j.SkipFalse = uint8(skip(to[0])), uint8(skip(to[1]))
			b.code[at] = j
		} else {
			b.code[at] = bpf.Jump{Skip: skip(to[0])}
		}
	}
	return b.code
}

// fanoutProgram returns a BPF program that hashes a packet's two addresses, with the same result in both directions.
// The kernel uses the hash to choose one of the capture rings (receive buffers), so both directions of a flow reach the
// same ring. Unreadable packets hash to 0.
//
// For a tunnel (VXLAN, GENEVE, GTP-U, GRE with ERSPAN, IP in IP), the program hashes the inner addresses. Traffic is
// therefore spread over the rings even if a port mirror sends all of it through one tunnel.
//
// Only the first fragment of a packet has the inner headers, so all fragments are hashed by their outer addresses.
// fragmented lists the tunnels that carry fragments. Their unfragmented packets are hashed by the outer addresses too,
// because their flows would otherwise be split between two rings.
//
// networkOffset is the offset of the network header, and loadEtherType is an instruction that loads its EtherType.
func fanoutProgram(networkOffset uint32, loadEtherType bpf.Instruction, fragmented ...tunnelKey) []bpf.Instruction {
	asm := &bpfBuilder{labels: map[string]int{}, jumps: map[int][2]string{}}
	// Register X holds the offset of the current header from the network header, and load reads relative to that header
	// into register A.
	//
	// The program ends in one of these labels. "at4" and "inner6" hash the IPv4 or IPv6 header at X, which may be an
	// inner or the outermost one. "outer" hashes the outermost IPv4 header, and "none" returns 0.
	load := func(off uint32, size int) bpf.Instruction {
		return bpf.LoadIndirect{Off: networkOffset + off, Size: size}
	}
	addConst := func(n uint32) { asm.add(bpf.ALUOpConstant{Op: bpf.ALUOpAdd, Val: n}) }
	// advanceX adds n to X. It overwrites register A.
	advanceX := func(n uint32) {
		asm.add(bpf.TXA{})
		addConst(n)
		asm.add(bpf.TAX{})
	}
	addX := bpf.ALUOpX{Op: bpf.ALUOpAdd}
	// Branch on the EtherType: IPv4, IPv6 or neither. The label "" continues with the next instruction.
	asm.add(bpf.LoadConstant{Dst: bpf.RegX, Val: 0}, loadEtherType)
	asm.jumpIf(bpf.JumpEqual, 0x0800, "ip4", "")
	asm.jumpIf(bpf.JumpEqual, 0x86dd, "inner6", "none")
	asm.mark("ip4")
	// Use the outer addresses if their XOR is the key of a fragmented tunnel.
	if len(fragmented) > maxFragmentedTunnels {
		asm.jump("outer")
	} else if len(fragmented) > 0 {
		asm.add(
			load(12, 4), bpf.StoreScratch{Src: bpf.RegA, N: 0}, // slot 0 = source
			load(16, 4),                                                        // A = destination
			bpf.LoadScratch{Dst: bpf.RegX, N: 0}, bpf.ALUOpX{Op: bpf.ALUOpXor}, // A ^= source
			bpf.LoadConstant{Dst: bpf.RegX, Val: 0}, // restore X
		)
		for _, key := range fragmented {
			asm.jumpIf(bpf.JumpEqual, uint32(key), "outer", "")
		}
	}
	// Use the outer addresses for a fragment. Otherwise load the IP protocol, and skip the IP header.
	asm.add(load(6, 2))
	asm.jumpIf(bpf.JumpBitsSet, 0x3fff, "outer", "")
	asm.add(
		load(9, 1), bpf.StoreScratch{Src: bpf.RegA, N: 0}, // slot 0 = protocol
		load(0, 1), bpf.ALUOpConstant{Op: bpf.ALUOpAnd, Val: 15}, // A = header length in 4-byte words
		bpf.ALUOpConstant{Op: bpf.ALUOpMul, Val: 4}, addX, bpf.TAX{}, // X += 4 * A
		bpf.LoadScratch{Dst: bpf.RegA, N: 0}, // A = protocol
	)
	// X points past the IP header. Branch on the protocol (4 and 41 are IP in IP, 47 is GRE, 17 is UDP), and then on
	// the UDP destination port.
	asm.jumpIf(bpf.JumpEqual, 4, "at4", "")
	asm.jumpIf(bpf.JumpEqual, 41, "inner6", "")
	asm.jumpIf(bpf.JumpEqual, 47, "gre", "")
	asm.jumpIf(bpf.JumpEqual, 17, "", "outer")
	asm.add(load(2, 2))
	asm.jumpIf(bpf.JumpEqual, 4789, "vxlan", "")
	asm.jumpIf(bpf.JumpEqual, 8472, "vxlan", "")
	asm.jumpIf(bpf.JumpEqual, 6081, "geneve", "")
	asm.jumpIf(bpf.JumpEqual, 2152, "", "outer")
	// Port 2152 is GTP-U. Its first byte must have the version or protocol-type bit (0x30) set. Skip the UDP and GTP
	// headers of 8 bytes each.
	asm.add(load(8, 1), bpf.StoreScratch{Src: bpf.RegA, N: 0})
	asm.jumpIf(bpf.JumpBitsSet, 0x30, "", "outer")
	advanceX(16)
	asm.add(bpf.LoadScratch{Dst: bpf.RegA, N: 0})
	// these flags announce 4 bytes of optional fields; extension headers are not followed
	asm.jumpIf(bpf.JumpBitsSet, 7, "", "byVersion")
	advanceX(4)
	asm.jump("byVersion")
	// Skip the UDP and GENEVE headers, and the options, whose length is in 4-byte words.
	asm.mark("geneve")
	asm.add(load(8, 1), bpf.ALUOpConstant{Op: bpf.ALUOpAnd, Val: 0x3f}, bpf.ALUOpConstant{Op: bpf.ALUOpMul, Val: 4},
		addX)
	addConst(16)
	asm.add(bpf.TAX{})
	asm.jump("ethernet")
	asm.mark("vxlan") // the VNI flag must be set, or this is another protocol on that port
	asm.add(load(8, 1))
	asm.jumpIf(bpf.JumpBitsSet, 8, "", "outer")
	advanceX(16) // the UDP and VXLAN headers
	asm.jump("ethernet")
	asm.mark("gre") // store the flags in scratch slot 0 and the protocol type in slot 1
	asm.add(load(2, 2), bpf.StoreScratch{Src: bpf.RegA, N: 1}, load(0, 2), bpf.StoreScratch{Src: bpf.RegA, N: 0})
	// Bits 15, 13 and 12 of the flags announce a checksum, a key and a sequence number. Skip four bytes for each that
	// is set.
	for _, bit := range [...]uint32{15, 13, 12} {
		asm.add(bpf.LoadScratch{Dst: bpf.RegA, N: 0}, bpf.ALUOpConstant{Op: bpf.ALUOpShiftRight, Val: bit},
			bpf.ALUOpConstant{Op: bpf.ALUOpAnd, Val: 1},
			bpf.ALUOpConstant{Op: bpf.ALUOpMul, Val: 4}, addX, bpf.TAX{})
	}
	advanceX(4) // the fixed part of the GRE header
	asm.add(bpf.LoadScratch{Dst: bpf.RegA, N: 1})
	// 0x6558 is bridged Ethernet. 0x88be is ERSPAN, which is of type II if the GRE header has a sequence number.
	asm.jumpIf(bpf.JumpEqual, 0x6558, "ethernet", "")
	asm.jumpIf(bpf.JumpEqual, 0x88be, "", "byVersion")
	asm.add(bpf.LoadScratch{Dst: bpf.RegA, N: 0})
	asm.jumpIf(bpf.JumpBitsSet, 0x1000, "", "ethernet") // ERSPAN type II has a header of 8 bytes
	advanceX(8)
	// Skip the inner Ethernet header and at most one VLAN tag.
	asm.mark("ethernet")
	asm.add(load(12, 2), bpf.StoreScratch{Src: bpf.RegA, N: 0}, bpf.TXA{})
	addConst(14)
	asm.add(bpf.TAX{}, bpf.LoadScratch{Dst: bpf.RegA, N: 0})
	asm.jumpIf(bpf.JumpEqual, 0x8100, "", "byVersion")
	advanceX(4)
	// X points to what should be an IP header. Branch on its version.
	asm.mark("byVersion")
	asm.add(load(0, 1), bpf.ALUOpConstant{Op: bpf.ALUOpShiftRight, Val: 4})
	asm.jumpIf(bpf.JumpEqual, 4, "at4", "")
	asm.jumpIf(bpf.JumpEqual, 6, "inner6", "outer")
	asm.mark("outer")
	asm.add(bpf.LoadConstant{Dst: bpf.RegX, Val: 0})
	// Store the two IPv4 addresses at X in scratch slots 0 and 1.
	asm.mark("at4")
	asm.add(load(12, 4), bpf.StoreScratch{Src: bpf.RegA, N: 0}, load(16, 4), bpf.StoreScratch{Src: bpf.RegA, N: 1})
	asm.jump("mix")
	asm.mark("inner6") // hash the last four bytes of each address, which vary most
	asm.add(load(20, 4), bpf.StoreScratch{Src: bpf.RegA, N: 0}, load(36, 4), bpf.StoreScratch{Src: bpf.RegA, N: 1})
	// Hash the XOR and the sum of the two slots, neither of which depends on the direction.
	asm.mark("mix")
	asm.add(
		// slot 2 = (slot 0 ^ slot 1) * a hash constant
		bpf.LoadScratch{Dst: bpf.RegX, N: 0}, bpf.LoadScratch{Dst: bpf.RegA, N: 1}, bpf.ALUOpX{Op: bpf.ALUOpXor},
		bpf.ALUOpConstant{Op: bpf.ALUOpMul, Val: 0x9e3779b1}, bpf.StoreScratch{Src: bpf.RegA, N: 2},
		// A = (slot 0 + slot 1) * another hash constant
		bpf.LoadScratch{Dst: bpf.RegA, N: 1}, addX, bpf.ALUOpConstant{Op: bpf.ALUOpMul, Val: 0x85ebca6b},
		// return (A ^ slot 2) >> 16
		bpf.LoadScratch{Dst: bpf.RegX, N: 2},
		bpf.ALUOpX{Op: bpf.ALUOpXor}, bpf.ALUOpConstant{Op: bpf.ALUOpShiftRight, Val: 16}, bpf.RetA{},
	)
	asm.mark("none")
	asm.add(bpf.RetConstant{Val: 0})
	return asm.program()
}
