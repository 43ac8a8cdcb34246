package field

import (
	"slices"

	"fengsui/capture/file"
	"fengsui/capture/proto"
)

// FilesOf lists the files that the view's transaction carries in the view's direction.
func FilesOf(v *View) []*file.File {
	if c, ok := v.Tx.(proto.FileCarrier); ok {
		return c.Files(v.Dir)
	}
	return nil
}

func fileAt(v *View, i int) *file.File {
	if files := FilesOf(v); i < len(files) {
		return files[i]
	}
	return nil
}

// fileData returns the buffered bytes of the i-th file, and false if there is no such file. Like fileName and
// fileMagic, it serves as a Buffer.Get function.
func fileData(v *View, i int, _ []byte) ([]byte, bool) {
	f := fileAt(v, i)
	if f == nil {
		return nil, false
	}
	return f.Data, true
}

func fileEnded(v *View, i int) bool {
	f := fileAt(v, i)
	return f != nil && f.State != file.Open
}

func fileName(v *View, i int, _ []byte) ([]byte, bool) {
	f := fileAt(v, i)
	if f == nil {
		return nil, false
	}
	return f.Name, true
}

// typeBytes is how many bytes of a file determine its type.
const typeBytes = 4096

// fileMagic describes the file by its first bytes, once enough of them are there.
func fileMagic(v *View, i int, scratch []byte) ([]byte, bool) {
	f := fileAt(v, i)
	if f == nil {
		return nil, false
	}
	if f.State == file.Open && len(f.Data) < typeBytes {
		return scratch, true // not known yet
	}
	return append(scratch, f.Type().Description...), true
}

func fileMagicKnown(v *View, i int) bool {
	f := fileAt(v, i)
	return f != nil && (f.State != file.Open || len(f.Data) >= typeBytes)
}

// alwaysEnded is the Buffer.Ended function for values that are complete as soon as they exist, such as a file's name.
func alwaysEnded(*View, int) bool { return true }

// withFiles adds the file keywords to a protocol whose transactions carry files. p.Files is the set of directions in
// which they do. A keyword that the protocol already defines is left unchanged.
func withFiles(p *Protocol) {
	if p.Files == 0 {
		return
	}
	for _, b := range []Buffer{
		{Names: []string{"file.data", "file_data"}, Get: fileData, Ended: fileEnded},
		{Names: []string{"file.name"}, Get: fileName, Ended: alwaysEnded},
		{Names: []string{"file.magic"}, Get: fileMagic, Ended: fileMagicKnown},
	} {
		if slices.ContainsFunc(p.Buffers, func(have Buffer) bool { return have.Names[0] == b.Names[0] }) {
			continue
		}
		b.Dirs = p.Files
		b.Multi = true // there is one value for each file
		b.Grows = true // a value may get longer as more data arrives
		p.Buffers = append(p.Buffers, b)
	}
}
