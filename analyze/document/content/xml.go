package content

import (
	"bytes"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"io"
	"strings"

	"fengsui/analyze/document/unpack"
	"fengsui/analyze/document/usertext"
)

// element is an open element of an XML part.
type element struct {
	name  string
	attrs []xml.Attr
	// state is that of the text within it. It begins as its parent's.
	state  State
	parent *element
}

func (e *element) attr(name string) string {
	for _, a := range e.attrs {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

func (e *element) isBelow(name string) bool { return e.parent.name == name }

// worsen makes the text within the element appear in a state, unless it shows even less already.
func (e *element) worsen(state State) { e.state = max(e.state, state) }

// xmlHandler reads one dialect. An element is valid until its end has been handled.
type xmlHandler interface {
	start(e *element) error
	text(e *element, text []byte) error
	end(e *element) error
}

// scanXML fails if the data ends within an element. It never expands an entity, and its errors quote no content.
func (b *builder) scanXML(data []byte, state State, handler xmlHandler) error {
	const maxTokenBytes, maxBinaryBytes, maxDepth = 1 << 20, 16 << 20, 256
	data, _, _ = usertext.Convert(data)
	limit := &unpack.Budget{}
	decoder := xml.NewDecoder(limit.Limit(bytes.NewReader(unpack.TrimStart(data))))
	decoder.Strict = false
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	var stack [maxDepth]element
	stack[0] = element{state: state, parent: &stack[0]}
	depth := 0
	for count := 0; b.err == nil && (count%1024 > 0 || b.isGoingOn()); count++ {
		open := &stack[depth]
		limit.Bytes = maxTokenBytes
		if isBinaryElement(open.name) {
			limit.Bytes = maxBinaryBytes
		}
		token, err := decoder.RawToken()
		switch {
		case errors.Is(err, io.EOF) && depth == 0:
			return nil
		case errors.Is(err, unpack.ErrTooLarge):
			return err
		case err != nil:
			return unpack.ErrDamaged
		}
		switch t := token.(type) {
		case xml.StartElement:
			depth++
			if depth == maxDepth {
				return unpack.ErrDamaged
			}
			stack[depth] = element{name: t.Name.Local, attrs: t.Attr, state: open.state, parent: open}
			err = handler.start(&stack[depth])
		case xml.EndElement:
			if depth == 0 || t.Name.Local != open.name {
				return unpack.ErrDamaged
			}
			depth--
			err = handler.end(open)
		case xml.CharData:
			if isBinaryElement(open.name) {
				b.addBase64(t)
			} else {
				err = handler.text(open, t)
			}
		}
		if err != nil {
			return err
		}
	}
	return b.err
}

// isBinaryElement reports whether an element holds a picture of a document that is a single XML file.
func isBinaryElement(name string) bool {
	return name == "binData" || name == "binaryData" || name == "binary-data"
}

func (b *builder) addBase64(text []byte) {
	text = bytes.TrimRight(bytes.Join(bytes.Fields(text), nil), "=")
	b.addFile("", base64.NewDecoder(base64.RawStdEncoding, bytes.NewReader(text)))
}

// isIndentation reports whether text only lays out the XML itself.
func isIndentation(text []byte) bool {
	return bytes.Contains(text, []byte("\n")) && len(bytes.TrimSpace(text)) == 0
}

// elementVisitor is a handler that needs only the starts of elements.
type elementVisitor func(e *element)

func (visit elementVisitor) start(e *element) error {
	visit(e)
	return nil
}

func (elementVisitor) text(*element, []byte) error { return nil }
func (elementVisitor) end(*element) error          { return nil }

// isOn reads a switch of Office Open XML, which is on unless its value says otherwise.
func isOn(value string) bool { return value != "0" && value != "false" && value != "off" }

func isTrue(value string) bool { return value == "1" || value == "true" }

// readFlatXML reads a document that is a single XML file.
func (b *builder) readFlatXML(data []byte) error {
	head := string(data[:min(len(data), 4096)])
	switch {
	case strings.Contains(head, "<office:document "):
		return b.scanXML(data, Visible, newOpenDocument(b))
	case strings.Contains(head, "Workbook") && !strings.Contains(head, "<pkg:package"):
		return b.scanXML(data, Visible, &excelXML{builder: b, styles: map[string]State{}})
	}
	return b.scanXML(data, Visible, newWordXML(b))
}
