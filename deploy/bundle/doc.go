// Package bundle creates and verifies the signed files in which releases are distributed.
//
// A bundle is a tar archive compressed with Zstandard, so plain tar can unpack it. It begins with a skippable frame
// (RFC 8878 §3.1.2):
//
//	magic, length   4 bytes each, little-endian
//	manifest        JSON: version, processor, the signer's key, size and SM3 of all that follows the frame
//	newline
//	signature       SM2 over the manifest
//
// The signature therefore covers every byte of the file, and nothing is decompressed before the signer is verified. The
// caller decides which signers to trust.
//
// # Who can change what unnoticed
//
// Without a trusted key, nobody can change, add or remove a byte of a bundle. Anybody can offer an older bundle of the
// same signer in place of a newer one; its version is signed and shown. The holder of a trusted key can sign any
// program, and whoever can edit the list of trusted keys can add their own. Plain tar verifies nothing: CHECKSUMS in
// the archive only detects damage.
package bundle
