// Package fetch transfers pieces (footers and blocks) of archive segments between the nodes of a site.
//
// It implements the protocol on one stream and the fallback from node to node. It does not open connections (see
// Config.Open), and does not know the leader (Config.Nodes gives the order). Nor does it verify data. Package archive
// verifies each piece, so a malicious or damaged node wastes only one piece before the next node is tried.
//
// The wire format is big-endian. The client writes one request:
//
//	request   digest 32 ‖ u32 first piece ‖ u32 pieces
//	response  u32 length ‖ bytes, for each piece; a length of 0 means that the server cannot continue
//
// Each side holds one piece in memory. The client rate-limits a request for several pieces, but not a request for a
// single block, for which a reader is waiting. A node serves a few requests at a time. Further clients wait, or try
// another node.
package fetch
