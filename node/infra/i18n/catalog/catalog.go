// Package catalog holds the translations as gettext PO files. It is a package of its own, so that editing one
// recompiles little.
package catalog

import "embed"

// Files has a folder for each language.
//
//go:embed zh
var Files embed.FS
