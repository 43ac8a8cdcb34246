// Package stream tracks TCP sessions and reassembles their bytes. It replaces gopacket's reassembly, which registers
// global flags, allocates per segment, and models neither which bytes the receiver has acknowledged nor a hostile
// sender. A detector's verdict depends on both.
//
// # Operation
//
// Assembler.Packet checks each TCP packet against the session's state, windows, sequence and acknowledgement numbers
// and timestamps, as the receiving host would, and stores its payload. Bytes become visible only once the other side
// has acknowledged them, or when the session ends, so a segment that never arrived or that a middlebox dropped cannot
// mislead the parser. The caller pulls the data: Session.Ready and Assembler.Consume serve the protocol parser, and
// Assembler.Raw serves pattern matching. Each raw chunk repeats the end of the previous one (the look-back), so that
// patterns match across chunks.
//
// # Choices
//
//   - Overlaps: bytes with no hole before them never change, because any receiving host has already delivered them.
//     After a hole, the bytes that came first win, unless a newer segment starts before the stored one (Novak's "BSD"
//     policy, used by BSD and Windows hosts). Overlaps with different bytes set EventOverlapDifferent.
//   - Insertion attacks: a segment that the receiver has probably dropped (TTL too low for the path, broken IP header,
//     unexpected TCP signature, acknowledgement of bytes never sent) is stored, but any other copy of its bytes replaces
//     them, and its FIN, timestamp and urgent pointer are ignored. See lost.go.
//   - Gaps: acknowledged bytes that were never seen become a gap, reported with its size, once their sender has sent later
//     bytes. An acknowledgement alone is not enough, because it may have been captured before its data. Parsing and matching
//     resume after the gap. Assembler.Raw returns the first chunk after a gap twice. Suricata also inspects that chunk
//     twice, so both raise the same number of alerts.
//   - SYN with data: the data is used if the SYN/ACK acknowledges it (TCP Fast Open), and dropped otherwise.
//   - SYN and SYN/ACK repeated with other numbers: up to eight of each are remembered. The SYN/ACK selects the SYN, and the
//     client's ACK selects the SYN/ACK.
//   - A SYN within a session is ignored until the server answers it, which starts a new session.
//   - A RST closes a session only if its sequence number is the next one (RFC 5961); others set EventRSTInvalid. If the
//     endpoints continue after a RST, so does the session.
//   - Segments without ACK in an established session are ignored, as hosts do (RFC 9293 3.10.7.4).
//   - PAWS (RFC 7323 5): old timestamps are rejected if both sides negotiated timestamps.
//   - Mid-stream pick-up and one-sided sessions are options, off by default. In a one-sided session, the sender's next
//     sequence number counts as the acknowledgement of the earlier bytes.
//
// # Limits
//
// For each direction, Config limits the bytes reassembled in all (the depth, 1 MiB), the bytes stored at a time (1 MiB)
// and the out-of-order segments (512). It also limits the bytes stored for all sessions (256 MiB) and the look-back
// (512 bytes). Data that does not fit is dropped and counted, and becomes a gap.
//
// # Memory estimate
//
// 100 000 live sessions with a look-back each take 100 000 × (2 × 512 B + 640 B) = 166 MB. A byte is copied once on its
// way in, or twice if it arrives out of order.
//
// Concurrency: an Assembler and its Sessions belong to one worker. No clock is read.
package stream
