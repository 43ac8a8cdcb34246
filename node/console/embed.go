package console

import (
	"embed"
	"io/fs"
)

// dist is the output of `make console`, built from the folder web. Without that step there are no pages, and the server
// responds with NotBuilt.
//
//go:embed all:dist
var dist embed.FS

// Files holds the folder dist. Tests replace it before a node starts, to run both kinds of build.
var Files fs.FS = dist

// NotBuilt is the message that a build without the pages shows at startup and in a browser.
const NotBuilt = "this program was built without the console: build it with make build"

// Built reports whether this binary includes the console's pages.
func Built() bool {
	_, err := fs.Stat(Files, "dist/index.html")
	return err == nil
}

// Pages returns the console's files.
func Pages() fs.FS {
	f, err := fs.Sub(Files, "dist")
	if err != nil {
		panic("console: " + err.Error()) // unreachable: "dist" is a valid path
	}
	return f
}
