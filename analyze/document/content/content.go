// Package content reads a document as paragraphs and rows of cells, and keeps the state of each run of its text. It has
// one reader for each format: Word, WPS and Excel in their old, new and XML forms, PowerPoint, RTF, OpenDocument, HTML,
// OFD and Outlook's messages. [LayOut] finds the cells of a page from the positions of its characters.
//
// Each user chooses its view. A notice or a table reads what a person sees once all changes are accepted, and the
// search for personal data reads every run.
//
// The readers bound their memory and time, and start no process. A file within a document is left to the caller.
package content

import (
	"slices"
	"strings"
)

// State says how a run appears.
type State uint8

// These are the states.
const (
	Visible State = iota
	// Doubtful text is visible, but its page leaves its cell or its end uncertain, or a machine has read it from a scan.
	Doubtful
	// Wrap is a line break within a cell of a page, where the line is full. The word before it may go on after it.
	Wrap
	Raised  // such as the mark of a footnote
	Struck  // through
	Hidden  // also in a hidden row or column, or in a comment
	Deleted // while changes were tracked
	Markup  // no text of the document, but its properties, the codes of its fields, scripts and the like
)

// Run is a piece of text in one state.
type Run struct {
	Text  string
	State State
}

// Text is a paragraph, or the content of a cell. It may have line breaks.
type Text []Run

// NewText returns a visible text.
func NewText(s string) Text { return Text{{Text: s}} }

// Join returns the runs that are in one of the states.
func (t Text) Join(states ...State) string {
	if len(t) == 1 && slices.Contains(states, t[0].State) {
		return t[0].Text
	}
	var b strings.Builder
	for _, run := range t {
		if slices.Contains(states, run.State) {
			b.WriteString(run.Text)
		}
	}
	return b.String()
}

// Has reports whether a run in one of the states is more than white space.
func (t Text) Has(states ...State) bool {
	return slices.ContainsFunc(t, func(run Run) bool { return slices.Contains(states, run.State) && strings.TrimSpace(run.Text) != "" })
}

// restate returns the text as it appears within something that is hidden or deleted.
func (t Text) restate(state State) Text {
	if state == Visible {
		return t
	}
	t = slices.Clone(t)
	for i := range t {
		t[i].State = max(t[i].State, state)
	}
	return t
}

// Cell is one column of a row.
type Cell struct {
	Text Text
	// Joined is the number of further columns that the cell covers. They follow as empty cells.
	Joined int
	// IsCopy means that a cell from a row above covers this one, and that Text is that cell's.
	IsCopy bool
}

// Table is what the rows of one table or sheet share. A reader may set its fields until it returns.
type Table struct {
	Name     string // of a sheet
	IsSheet  bool
	IsHidden bool
}

// Block is a paragraph, a row of a table, or a page whose characters have positions.
type Block struct {
	Text    Text
	Heading int // the level of a paragraph that heads a section of a web page, or 0

	Table  *Table // nil unless it is a row
	Cells  []Cell
	Number int // of the row in its table, from 1

	Page *Page
}

// Document is a file as a list of blocks.
type Document struct {
	Blocks []Block
	// Unread says for each part that was not read why not.
	Unread []error
}
