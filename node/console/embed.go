package console

import (
	"embed"
	"io/fs"
)

// dist is what `make console` builds of the folder web. Without that there are no pages, and the door says so.
//
//go:embed all:dist
var dist embed.FS

// Files holds the folder dist. Tests replace it before a node starts, to run both kinds of build.
var Files fs.FS = dist

// NotBuilt is what a program without the pages says, at its start and in a browser.
const NotBuilt = "this program was built without the console: build it with make build"

// Built tells whether this program holds the console's pages.
func Built() bool {
	_, err := fs.Stat(Files, "dist/index.html")
	return err == nil
}

// Pages are the console's files.
func Pages() fs.FS {
	f, err := fs.Sub(Files, "dist")
	if err != nil {
		panic("console: " + err.Error()) // "dist" is a good name
	}
	return f
}
