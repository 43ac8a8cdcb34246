package console

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/gmcrypto"
)

// pages serves the console's single-page application: static files by name, and index.html for every other path, which
// the application then routes itself.
type pages map[string]func() (*file, error)

// file is a static file, read and compressed on first request.
type file struct {
	plain, gzipped []byte
	etag           string
}

// newPages indexes the console's files. It omits hidden files and the contents of hidden directories.
func newPages(console fs.FS) pages {
	p := pages{}
	// files that cannot be listed are not served
	_ = fs.WalkDir(console, ".", func(name string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && !strings.Contains("/"+name, "/.") {
			p[name] = sync.OnceValues(func() (*file, error) { return readFile(console, name) })
		}
		return nil
	})
	return p
}

func readFile(console fs.FS, name string) (*file, error) {
	plain, err := fs.ReadFile(console, name)
	if err != nil {
		return nil, err
	}
	// weak ETag: the same with and without gzip
	f := &file{plain: plain, etag: fmt.Sprintf(`W/"%.12x"`, gmcrypto.SM3(plain))}
	if !slices.Contains([]string{".html", ".js", ".css", ".json", ".svg"}, path.Ext(name)) {
		return f, nil
	}
	var gzipped bytes.Buffer
	z := gzip.NewWriter(&gzipped)
	_, _ = z.Write(plain) // Close reports any error
	err = z.Close()
	f.gzipped = gzipped.Bytes()
	return f, err
}

// ServeHTTP implements http.Handler.
func (p pages) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		h.Set("Allow", "GET, HEAD")
		http.Error(w, "pages are read", http.StatusMethodNotAllowed)
		return
	}
	name := strings.TrimPrefix(path.Clean(r.URL.Path), "/")
	if p[name] == nil {
		// A path with an extension is a missing file, unless the browser is navigating to it. Any other path is a route
		// of the application.
		if path.Ext(name) != "" && r.Header.Get("Sec-Fetch-Dest") != "document" {
			http.NotFound(w, r)
			return
		}
		name = "index.html"
		if p[name] == nil {
			http.Error(w, NotBuilt, http.StatusNotFound)
			return
		}
	}
	f, err := p[name]()
	if err != nil {
		http.Error(w, "the page cannot be read", http.StatusInternalServerError)
		return
	}
	h.Set("ETag", f.etag)
	h.Set("Vary", "Accept-Encoding")
	h.Set("Cache-Control", "no-cache")
	if strings.HasPrefix(name, "assets/") { // their names include a hash of their content
		h.Set("Cache-Control", "public, max-age=31536000, immutable")
	}
	content := f.plain
	if f.gzipped != nil && strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		content = f.gzipped
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
}
