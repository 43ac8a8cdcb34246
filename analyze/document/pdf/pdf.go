// Package pdf reads what the pages of a PDF file show: each character with its position, the lines that are drawn, and
// how large the pictures are. It also returns the attachments.
//
// The library that reads the file's objects does not bound its memory, so call it in a process that may be killed.
package pdf

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/model"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
)

// Page is a page, with what shows that it has text which was not read.
type Page struct {
	content.Page
	// HasPicture is set for one that is larger than a seal, and that no earlier page has, as it would a letterhead.
	HasPicture bool
	// HasDrawing is set if it has any picture, or so many curves that its text may be drawn as outlines.
	HasDrawing bool
	// Unmapped counts the characters whose font does not say what they mean.
	Unmapped int
}

// file is an open PDF file. Its getters return a zero value for an object that is missing or of another type.
type file struct {
	*model.Context
	fonts      map[types.IndirectRef]*font
	isSeen     map[types.IndirectRef]bool // pages and pictures
	operations int
	isDamaged  bool
}

// Read passes on each page, and then each attachment. It goes on after damage, and then returns an error.
func Read(ctx context.Context, data []byte, onPage func(Page), onAttachment func(unpack.Member)) (err error) {
	defer func() {
		if recover() != nil { // The library panics on some damage, with the file's content in its message.
			err = unpack.ErrDamaged
		}
	}()
	parsed, err := pdfcpu.Read(ctx, bytes.NewReader(data), model.NewStatelessConfiguration())
	switch {
	case errors.Is(err, pdfcpu.ErrWrongPassword), err != nil && bytes.Contains(data, []byte("/Encrypt")):
		return unpack.ErrEncrypted
	case err != nil:
		return cmp.Or(context.Cause(ctx), unpack.ErrDamaged)
	}
	f := &file{Context: parsed, fonts: map[types.IndirectRef]*font{}, isSeen: map[types.IndirectRef]bool{}}
	catalog, _ := parsed.Catalog() // Without it there are no pages.
	pages := f.walkPages(ctx, catalog["Pages"], nil, 0, onPage)
	f.walkAttachments(onAttachment)
	const maxTrailerBytes = 4096
	if f.isDamaged || pages == 0 || !bytes.Contains(data[max(0, len(data)-maxTrailerBytes):], []byte("%%EOF")) {
		return cmp.Or(context.Cause(ctx), unpack.ErrDamaged)
	}
	return context.Cause(ctx)
}

// walkPages returns the number of pages below a node of their tree.
func (f *file) walkPages(ctx context.Context, node types.Object, resources types.Dict, depth int, onPage func(Page)) (count int) {
	const maxDepth = 64
	dict := f.getDict(node)
	if dict == nil || depth > maxDepth || !f.isFirstUse(node) || ctx.Err() != nil {
		f.isDamaged = true
		return 0
	}
	if own := f.getDict(dict["Resources"]); own != nil {
		resources = own
	}
	if dict["Kids"] == nil {
		onPage(f.drawPage(dict, resources))
		return 1
	}
	for _, kid := range f.getArray(dict["Kids"]) {
		count += f.walkPages(ctx, kid, resources, depth+1, onPage)
	}
	return count
}

// walkAttachments finds the files of the document and of its annotations.
func (f *file) walkAttachments(onAttachment func(unpack.Member)) {
	var visit func(object types.Object, depth int)
	visit = func(object types.Object, depth int) {
		const maxDepth = 8
		children, _ := object.(types.Array)
		if dict, ok := object.(types.Dict); ok {
			children = slices.Collect(maps.Values(dict))
			stream := f.getDict(dict["EF"])["F"]
			if stream != nil && f.isFirstUse(stream) {
				name, _ := f.DereferenceText(cmp.Or(dict["UF"], dict["F"])) // A file needs no name.
				onAttachment(unpack.Member{Name: name, Content: bytes.NewReader(f.getStream(stream))})
			}
		}
		for _, child := range children {
			if depth < maxDepth {
				visit(child, depth+1)
			}
		}
	}
	for _, number := range slices.Sorted(maps.Keys(f.Table)) {
		if entry := f.Table[number]; entry != nil && !entry.Free && entry.Generation != nil {
			visit(f.resolve(*types.NewIndirectRef(number, *entry.Generation)), 0)
		}
	}
}

func (f *file) isFirstUse(object types.Object) bool {
	reference, isShared := object.(types.IndirectRef)
	if !isShared {
		return true
	}
	isFirst := !f.isSeen[reference]
	f.isSeen[reference] = true
	return isFirst
}

func (f *file) resolve(object types.Object) types.Object {
	resolved, err := f.Dereference(object)
	if err != nil {
		return nil
	}
	return resolved
}

// getDict also returns the dictionary of a stream.
func (f *file) getDict(object types.Object) types.Dict {
	switch resolved := f.resolve(object).(type) {
	case types.Dict:
		return resolved
	case types.StreamDict:
		return resolved.Dict
	}
	return nil
}

func (f *file) getArray(object types.Object) types.Array {
	array, _ := f.resolve(object).(types.Array)
	return array
}

func (f *file) getName(object types.Object) string {
	name, _ := f.resolve(object).(types.Name)
	return string(name)
}

func (f *file) getNumber(object types.Object) float64 {
	switch number := f.resolve(object).(type) {
	case types.Integer:
		return float64(number)
	case types.Float:
		return float64(number)
	}
	return 0
}

func (f *file) getNumbers(object types.Object) (numbers []float64) {
	for _, item := range f.getArray(object) {
		numbers = append(numbers, f.getNumber(item))
	}
	return numbers
}

func (f *file) getStream(object types.Object) []byte {
	stream, isStream := f.resolve(object).(types.StreamDict)
	if !isStream || len(stream.Raw) == 0 {
		return nil
	}
	if stream.DecodeWithLimit(unpack.MaxFileBytes) != nil {
		f.isDamaged = true
	}
	return stream.Content
}
