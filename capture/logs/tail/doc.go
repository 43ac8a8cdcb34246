// Package tail follows growing files, locally or in any [Place] that can list and read files. It delivers each line
// once, even if files are renamed, copied and truncated, replaced or compressed, or this node stops or is killed.
// Package logfile splits their bytes into records.
//
// A file is identified by its content: its first bytes, and the bytes before the read offset. Both are checked after
// every read. When they no longer match, or the file disappears, its [Mark] is retained, and the file in which those
// bytes are found again resumes from it. The rotated names of a file are examined even if no pattern matches them. A
// copy is not read until its original has disappeared.
//
// The marks of an input are stored together as one position, after the lines are on disk. Before lines are emitted, the
// position also records a point in the node's journal. After a crash, the lines that the journal holds from that point
// on are not emitted again (logs.Receipts).
package tail
