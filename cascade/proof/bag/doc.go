// Package bag creates evidence packages ("bags"), which are ZIP archives signed by a site, and verifies them without
// access to the site; see [Seal] and [Verify].
//
//	label.json        who signed it, when and why
//	…                 the files
//	SM3SUMS           the digests of the files above, in the format of `cksum -a sm3`
//	SM3SUMS.sig       the site's SM2 signature of the digest of SM3SUMS, which is also the bag's digest
//	certificates.pem  the site's chain, up to the root of its tree
//
// A bag proves that the site signed exactly these files. It does not prove that their content is true.
//
// Without the site's key, one can change only what is not content: the order, times and comments of the ZIP archive,
// and text around the certificates. Anybody can sign a bag under a root of their own, so the root must be compared.
//
// Concurrency: the package has no state.
package bag
