// Package ooxml writes the container that DOCX and XLSX share (ECMA-376 part 2): a zip archive of parts, with their
// content types and relationships. The output is deterministic. Callers supply the content of the parts.
package ooxml

import (
	"archive/zip"
	"encoding/xml"
	"fmt"
	"io"
	"strings"
	"time"
)

// Prefixes of the standard's namespace URIs.
const (
	Schemas   = "http://schemas.openxmlformats.org/"
	Relations = Schemas + "officeDocument/2006/relationships"
)

// File is a file in the container.
type File struct {
	Name    string // also the relationship ID by which the main part refers to it
	Kind    string // the standard's part type: document.main, styles, footer, worksheet, image (a PNG) …
	Content string
}

// Write writes a container with the parts of a markup language (wordprocessingml, spreadsheetml) in the given folder.
// The first part is the main one.
func Write(w io.Writer, language, folder string, parts []File) error {
	const (
		relations = xml.Header + `<Relationships xmlns="` + Schemas + `package/2006/relationships">%s</Relationships>`
		relation  = `<Relationship Id="%s" Type="` + Relations + `/%s" Target="%s"/>`
	)
	types := `<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="png" ContentType="image/png"/>`
	var related string
	type entry struct{ path, content string }
	var files []entry
	for i, p := range parts {
		if p.Kind != "image" {
			types += fmt.Sprintf(
				`<Override PartName="/%s/%s" ContentType="application/vnd.openxmlformats-officedocument.%s.%s+xml"/>`,
				folder, p.Name, language, p.Kind)
			p.Content = xml.Header + p.Content
		}
		// The main part refers to all the others.
		if i > 0 {
			related += fmt.Sprintf(relation, p.Name, p.Kind, p.Name)
		}
		files = append(files, entry{path: folder + "/" + p.Name, content: p.Content})
	}
	// These entries describe the container: the content types, the main part, and the main part's relationships.
	metadata := []entry{
		{
			"[Content_Types].xml",
			xml.Header + `<Types xmlns="` + Schemas + `package/2006/content-types">` + types + `</Types>`,
		},
		{"_rels/.rels", fmt.Sprintf(relations, fmt.Sprintf(relation, "main", "officeDocument", files[0].path))},
		{folder + "/_rels/" + parts[0].Name + ".rels", fmt.Sprintf(relations, related)},
	}
	z := zip.NewWriter(w)
	for _, file := range append(metadata, files...) {
		out, err := z.CreateHeader(&zip.FileHeader{
			Name:     file.path,
			Method:   zip.Deflate,
			Modified: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC),
		})
		if err == nil {
			_, err = io.WriteString(out, file.content)
		}
		if err != nil {
			return fmt.Errorf("write %s: %w", file.path, err)
		}
	}
	return z.Close()
}

// Text escapes a text for an element or an attribute.
func Text(s string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(s)) // writing to a Builder cannot fail
	return b.String()
}
