package bag

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/crosscheck"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/lazyregexp"
)

const (
	// BytesMax is the maximum uncompressed size of the content of a bag. A bag is an evidence package: a ZIP archive
	// signed by a site.
	BytesMax = 128 << 20
	filesMax = 64

	// signatureDomain distinguishes the signatures of bags from other signatures made with the same key.
	signatureDomain gmcrypto.Label = "fengsui evidence bag v1"

	// Seal adds four files to the caller's: the Label, the list of checksums, the signature of that list, and the
	// signer's certificate chain. The list covers the caller's files and the Label.
	labelFile     = "label.json"
	sumsFile      = "SM3SUMS"
	signatureFile = "SM3SUMS.sig"
	chainFile     = "certificates.pem"
)

var safeFileName = lazyregexp.New(`^\w[\w.-]{0,63}$`)

// Label records which site and user created a bag, when and why.
type Label struct {
	Site identity.Site `json:"site"`
	At   time.Time     `json:"at"`
	By   string        `json:"by"`
	Why  string        `json:"why"`
}

// Report describes the verified content of a bag. Digest is the signed digest of the bag's list of checksums, and Root
// is the fingerprint of the root certificate against which the signature was verified.
type Report struct {
	Label
	Digest gmcrypto.Fingerprint `json:"digest"`
	Root   gmcrypto.Fingerprint `json:"root"`
	Files  map[string][]byte    `json:"-"`
}

// Seal packs and signs files, and returns the archive and its digest. key and chain belong to the site's certificate
// authority.
func Seal(
	l Label, files map[string][]byte, key *gmcrypto.PrivateKey, chain []*identity.Certificate,
) (archive []byte, digest gmcrypto.Fingerprint, err error) {
	files = maps.Clone(files)
	files[labelFile], err = json.MarshalIndent(l, "", "  ")
	if err != nil {
		return nil, digest, fmt.Errorf("write the package description: %w", err)
	}
	var sums []byte
	for _, name := range slices.Sorted(maps.Keys(files)) {
		sums = append(sums, sumLine(name, files[name])...)
	}
	files[sumsFile] = sums
	files[chainFile] = identity.MarshalPEM(chain)
	digest = gmcrypto.SM3(sums)
	files[signatureFile], err = key.Sign(signatureDomain, digest[:])
	if err != nil {
		return nil, digest, fmt.Errorf("sign the package: %w", err)
	}
	archive, err = pack(files, l.At)
	return archive, digest, err
}

func sumLine(name string, content []byte) []byte {
	return fmt.Appendf(nil, "SM3 (%s) = %s\n", name, gmcrypto.Fingerprint(gmcrypto.SM3(content)))
}

func pack(files map[string][]byte, at time.Time) ([]byte, error) {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	size := 0
	for _, name := range slices.Sorted(maps.Keys(files)) {
		size += len(files[name])
		if size > BytesMax {
			return nil, fmt.Errorf("the package would hold more than %d MiB: ask for less", BytesMax>>20)
		}
		w, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: at})
		if err == nil {
			_, err = w.Write(files[name])
		}
		if err != nil {
			return nil, fmt.Errorf("pack %s: %w", name, err)
		}
	}
	err := z.Close()
	return b.Bytes(), err
}

// Verify checks an archive and returns its content. The signer's certificate chain must lead to the root certificate
// whose fingerprint is root. If root is nil, the root of the bag's own chain is used, and the report names it.
func Verify(archive []byte, root *gmcrypto.Fingerprint) (*Report, error) {
	files, err := unpack(archive)
	if err != nil {
		return nil, err
	}
	sums := files[sumsFile]
	signature := files[signatureFile]
	chainPEM := files[chainFile]
	for _, name := range []string{sumsFile, signatureFile, chainFile} {
		if files[name] == nil {
			return nil, fmt.Errorf("%s is missing", name)
		}
		delete(files, name)
	}
	r := &Report{Digest: gmcrypto.SM3(sums), Files: files}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		// Remove each file's line from sums. Any line that remains belongs to a missing file.
		before, after, listed := bytes.Cut(sums, sumLine(name, files[name]))
		if !listed {
			return nil, fmt.Errorf("%s was changed or added: its digest is not in %s", name, sumsFile)
		}
		sums = slices.Concat(before, after)
	}
	if len(sums) > 0 {
		return nil, fmt.Errorf("a file was taken out: %.40q", sums)
	}
	if err := json.Unmarshal(files[labelFile], &r.Label); err != nil {
		return nil, fmt.Errorf("read %s: %w", labelFile, err)
	}
	if err := r.checkSigner(signature, chainPEM, root); err != nil {
		return nil, err
	}
	return r, nil
}

// checkSigner verifies that the site named in the Label has signed r.Digest, with certificates that were valid at the
// Label's time. It sets r.Root to the root that it used.
func (r *Report) checkSigner(signature, certificates []byte, root *gmcrypto.Fingerprint) error {
	chain, err := identity.ParsePEM(certificates)
	if err != nil || len(chain) == 0 {
		return errors.Join(fmt.Errorf("%s holds no chain", chainFile), err)
	}
	r.Root = chain[len(chain)-1].Fingerprint()
	if root != nil {
		r.Root = *root
	}
	peer, err := identity.NewPinned(r.Root).Verify(chain, r.At)
	if err != nil {
		return fmt.Errorf("certificates of %q: %w", r.Site, err)
	}
	if peer.Role != identity.RoleSite || peer.Site != r.Site {
		return fmt.Errorf("it is signed by %s, not by %q", peer, r.Site)
	}
	if err := new(crosscheck.Verifier).Verify(peer, signatureDomain, r.Digest[:], signature); err != nil {
		return fmt.Errorf("signature of %s: %w", r.Site, err)
	}
	return nil
}

func unpack(archive []byte) (map[string][]byte, error) {
	z, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return nil, fmt.Errorf("not an evidence package, or truncated: %w", err)
	}
	files := map[string][]byte{}
	remaining := uint64(BytesMax)
	for _, f := range z.File {
		// Duplicate names are refused, because another program might show a file other than the one verified here.
		if !safeFileName.MatchString(f.Name) || !f.Mode().IsRegular() || files[f.Name] != nil {
			return nil, fmt.Errorf("%.80q appears twice, or is not a regular file", f.Name)
		}
		if f.UncompressedSize64 > remaining || len(files) == filesMax {
			return nil, fmt.Errorf("it holds more than %d MiB or %d files", BytesMax>>20, filesMax)
		}
		remaining -= f.UncompressedSize64 // the ZIP reader returns no more than the declared size
		in, err := f.Open()
		if err == nil {
			files[f.Name], err = io.ReadAll(in)
			err = errors.Join(err, in.Close())
		}
		if err != nil {
			return nil, fmt.Errorf("%s is damaged: %w", f.Name, err)
		}
	}
	return files, nil
}
