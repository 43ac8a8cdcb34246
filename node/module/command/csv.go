package command

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"io"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/node/infra/terminal"
)

const columnsMax = 4096

// writeCSV writes compact JSON values as rows. The columns are their fields in order of first appearance. Fields of
// nested objects get dotted names.
func writeCSV(w io.Writer, rows []json.RawMessage, onTerminal bool) error {
	var header []string
	columns := map[string]int{}
	lines := make([][]string, len(rows))
	// On a terminal, control characters are replaced with spaces. Elsewhere they are written in the form \u001b, and
	// tabs and line ends are kept.
	escape := func(cell string) string {
		if onTerminal {
			return terminal.Clean(cell)
		}
		return usertext.EscapeControls(cell)
	}
	for i, row := range rows {
		err := flatten("", row, func(name, cell string) {
			column, ok := columns[name]
			if !ok {
				column = len(header)
				columns[name] = column
				// EscapeFormula puts an apostrophe before a cell that a spreadsheet might run as a formula.
				header = append(header, usertext.EscapeFormula(escape(name)))
			}
			lines[i] = padCells(lines[i], column+1)
			lines[i][column] = escape(cell)
		})
		if err != nil {
			return err
		}
		if len(header) > columnsMax {
			return Usagef("the answer has more than %d columns: use -o jsonl", columnsMax)
		}
	}
	if len(header) == 0 {
		return nil
	}
	out := csv.NewWriter(w)
	for _, line := range append([][]string{header}, lines...) {
		if err := out.Write(padCells(line, len(header))); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

// padCells appends empty cells to line until it has at least n.
func padCells(line []string, n int) []string {
	for len(line) < n {
		line = append(line, "")
	}
	return line
}

// flatten calls set for each value in v that is not an object, with its dotted field name. If v itself is not an
// object, its column is named "value".
func flatten(name string, v json.RawMessage, set func(name, cell string)) error {
	if v[0] != '{' {
		set(cmp.Or(name, "value"), cellOf(v))
		return nil
	}
	if name != "" {
		name += "."
	}
	in := json.NewDecoder(bytes.NewReader(v))
	_, err := in.Token() // skip the opening brace
	for err == nil && in.More() {
		var key json.Token
		var member json.RawMessage
		key, err = in.Token()
		if err == nil {
			err = in.Decode(&member)
		}
		if text, ok := key.(string); ok && err == nil {
			err = flatten(name+text, member, set)
		}
	}
	return err
}

// cellOf converts a JSON value to a CSV cell. A list of strings is joined with semicolons if that is lossless. Other
// lists stay JSON.
func cellOf(v json.RawMessage) string {
	var text string
	var texts []string
	switch {
	case json.Unmarshal(v, &text) == nil:
		return usertext.EscapeFormula(text)
	case json.Unmarshal(v, &texts) == nil && !bytes.Contains(v, []byte(";")):
		return usertext.EscapeFormula(strings.Join(texts, ";"))
	}
	return string(v)
}
