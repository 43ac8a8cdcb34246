package software

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// Origin specifies which package files a host's owner accepts. A file must meet one of the conditions that are set. The
// zero value requires the vendor's signature.
type Origin struct {
	Signed bool   // signed by a vendor that the host's package manager trusts
	Pins   string // a file of SHA-256 digests, as sha256sum prints them
}

const pinsBytesMax = 4 << 20

// Check returns an error if the Pins file cannot be read.
func (o Origin) Check() error {
	_, err := o.pins()
	return err
}

// pins reads the pinned digests. The file is read again for each package that is verified, so that the owner can add a
// digest while the agent runs.
func (o Origin) pins() ([]string, error) {
	if o.Pins == "" {
		return nil, nil
	}
	f, err := os.Open(o.Pins)
	if err != nil {
		return nil, fmt.Errorf("read the pinned packages: %w", err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, pinsBytesMax+1))
	if err != nil {
		return nil, fmt.Errorf("read the pinned packages: %w", err)
	}
	return parsePins(o.Pins, string(text))
}

func parsePins(name, text string) (pins []string, err error) {
	switch {
	case len(text) > pinsBytesMax:
		return nil, fmt.Errorf("%s is larger than %d MiB", name, pinsBytesMax>>20)
	case strings.ContainsRune(text, 0):
		return nil, fmt.Errorf("%s is UTF-16 or not text: save it as UTF-8", name)
	}
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\ufeff", "").Replace(text)
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		// sha256sum puts a backslash before the digest if the file name is escaped.
		sum, err := hex.DecodeString(strings.TrimPrefix(words[0], `\`))
		if err != nil || len(sum) != sha256.Size {
			return nil, fmt.Errorf(
				"%s:%d: a line begins with a SHA-256 of 64 hexadecimal digits, as sha256sum prints it", name, i+1)
		}
		pins = append(pins, hex.EncodeToString(sum))
	}
	return pins, nil
}

// Verify refuses a file of the named package that the owner does not accept. It installs nothing and runs no script of
// the package.
func (m Manager) Verify(ctx context.Context, o Origin, file, name string) error {
	sum, err := digestOf(file)
	if err != nil {
		return err
	}
	pins, err := o.pins()
	switch {
	case err != nil:
		return err
	case slices.Contains(pins, sum):
		return nil
	case !o.Signed && o.Pins != "":
		return fmt.Errorf("the host's owner has not pinned this file (SHA-256 %s)", sum)
	case m.Format == RPM:
		err = m.checkRPMSignature(ctx, file)
	default:
		err = m.checkAptLists(ctx, name, sum)
	}
	if err != nil {
		return fmt.Errorf(
			"the host takes only a package that has its vendor's signature, or is pinned with --patch-pins: %w", err)
	}
	return nil
}

func digestOf(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return hex.EncodeToString(sum.Sum(nil)), err
}

// checkRPMSignature checks the file's embedded signature against the keys imported into rpm. rpm also succeeds for an
// unsigned file, so its output must mention a signature: "digests signatures OK" or, before version 4.14, "rsa sha1
// (md5) pgp md5 OK".
func (m Manager) checkRPMSignature(ctx context.Context, file string) error {
	signed := false
	err := runCommand(ctx, m.rpmCommand("--checksig", file), func(line []byte) {
		verdict, isForFile := strings.CutPrefix(string(line), file+": ")
		namesSignature := func(word string) bool { return word == "signatures" || word == "pgp" || word == "gpg" }
		if isForFile && slices.ContainsFunc(strings.Fields(verdict), namesSignature) {
			signed = true
		}
	})
	switch {
	case err != nil:
		return fmt.Errorf("the file is damaged, or its key was not imported with rpm --import: %w", err)
	case !signed:
		return errors.New("the file is not signed")
	}
	return nil
}

// debName matches valid Debian package names. apt would interpret other arguments as options, files or search patterns.
var debName = lazyregexp.New(`^[a-z0-9][a-z0-9+.-]*$`)

// checkAptLists looks for the digest in apt's package lists. A .deb has no signature of its own. The vendor signs the
// lists, and apt verifies them when it downloads them.
func (m Manager) checkAptLists(ctx context.Context, name, sum string) error {
	if !debName.MatchString(name) {
		return fmt.Errorf("%.64q is not a valid package name", name)
	}
	listed := false
	// The options point apt at the managed root and its package database, and keep it from using cache files.
	err := runCommand(ctx, []string{
		"apt-cache", "-o", "Dir=" + m.root, "-o", "Dir::State::status=" + filepath.Join(m.root, m.database),
		"-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache=", "show", name,
	}, func(line []byte) { listed = listed || string(line) == "SHA256: "+sum })
	if err == nil && !listed {
		err = fmt.Errorf("apt's package lists do not have this file (SHA-256 %s); apt-get update renews them", sum)
	}
	return err
}
