package sigma

import (
	"bytes"
	"strings"
)

// fileMark begins the line that precedes each file of a bundle and gives the file's name. YAML reads that line as a
// comment.
const fileMark = "#sigma-file "

// Bundle joins files into one text, to be issued to the sites below as a policy.
//
// Lines within a file that begin with fileMark are not escaped. Unbundle takes such a line for the start of another
// file, so the text after it is kept but gets a different file name.
func Bundle(files []File) []byte {
	var b bytes.Buffer
	for _, f := range files {
		b.WriteString(fileMark + strings.Map(printable, f.Name) + "\n")
		b.Write(f.Text)
		if !bytes.HasSuffix(f.Text, []byte("\n")) {
			b.WriteByte('\n')
		}
	}
	return b.Bytes()
}

func printable(r rune) rune {
	if r < ' ' {
		return '_'
	}
	return r
}

// Unbundle takes a bundle apart. A text without marks is one file of the given name.
func Unbundle(name string, text []byte) []File {
	var files []File
	for len(text) > 0 {
		if rest, ok := bytes.CutPrefix(text, []byte(fileMark)); ok {
			line, after, _ := bytes.Cut(rest, []byte("\n"))
			name = string(line)
			text = after
		}
		end := len(text)
		if i := bytes.Index(text, []byte("\n"+fileMark)); i >= 0 {
			end = i + 1
		}
		files = append(files, File{name, text[:end]})
		text = text[end:]
	}
	return files
}
