// Package treeroot decides under which root of trust the commands that verify a file call it proved. Anybody can make
// a root, so the one that a file brings along proves nothing by itself.
package treeroot

import (
	"fmt"
	"slices"

	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/module/command"
)

// Help describes the flags.
const Help = `The root must be that of this machine's node (--data DIR), or have the fingerprint in --root,
which the top site printed when it was created. Otherwise the file is unproved, and the exit code is 1.`

// Flags holds the flags that name the root.
type Flags struct {
	Given *gmcrypto.Fingerprint // nil without --root
	flags *command.Flags
}

// DeclareFlags adds --root, and the flags that choose a node.
func DeclareFlags(f *command.Flags) *Flags {
	root := &Flags{flags: f.ForNode()}
	f.Func("root", "fingerprint of the root of trust", func(text string) error {
		root.Given = new(gmcrypto.Fingerprint)
		return root.Given.UnmarshalText([]byte(text))
	})
	return root
}

// Check returns an error unless the root under which a file was verified is the given one, or else the local node's.
func (f *Flags) Check(root gmcrypto.Fingerprint) error {
	if f.Given != nil && *f.Given == root {
		return nil
	}
	var known []*identity.Certificate
	dir, err := f.flags.DataDir()
	if err == nil {
		known, err = enrol.ReadRoots(dir)
	}
	if err != nil {
		return fmt.Errorf(
			"unproved: anybody can make the root %s, and no node's root could be read here: give --root, or --data (%w)",
			root, err)
	}
	if !slices.ContainsFunc(known, func(c *identity.Certificate) bool { return c.Fingerprint() == root }) {
		return fmt.Errorf("unproved: it is signed under the root %s, and not in the tree of this machine's node", root)
	}
	return nil
}
