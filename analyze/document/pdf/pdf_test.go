package pdf

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"fengsui/analyze/document/content"
	"fengsui/analyze/document/unpack"
)

// makeFile returns a PDF of one page. F is a core font, and G a Chinese one that is not embedded.
func makeFile(operators string) []byte {
	stream := func(text string) string { return fmt.Sprintf("<</Length %d>>\nstream\n%s\nendstream", len(text), text) }
	objects := []string{
		"<</Type/Catalog/Pages 2 0 R/Names<</EmbeddedFiles<</Names[(a)<</F(a.txt)/EF<</F 5 0 R>>>>]>>>>>>",
		"<</Type/Pages/Count 1/Kids[3 0 R]>>",
		"<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 800]/Contents 4 0 R/Resources<</Font<</F<</Subtype/Type1/BaseFont/Helvetica>>" +
			"/G<</Subtype/Type0/Encoding/UniGB-UCS2-H/DescendantFonts[<</DW 1000>>]>>>>>>>>",
		stream(operators), stream("attached"),
	}
	file, table := "%PDF-1.4\n", ""
	for i, object := range objects {
		table += fmt.Sprintf("%010d 00000 n \n", len(file))
		file += fmt.Sprintf("%d 0 obj\n%s\nendobj\n", i+1, object)
	}
	return fmt.Appendf(nil, "%sxref\n0 6\n0000000000 65535 f \n%strailer\n<</Size 6/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n",
		file, table, len(file))
}

// describeFile returns the text that is neither struck nor in doubt, with | between cells, and then the attachments.
func describeFile(t *testing.T, file []byte) (string, error) {
	var blocks []content.Block
	var lines, attachments []string
	err := Read(t.Context(), file, func(page Page) { blocks = append(blocks, content.Block{Page: &page.Page}) }, func(m unpack.Member) {
		data, _ := io.ReadAll(m.Content) // It is in memory.
		attachments = append(attachments, m.Name+": "+string(data))
	})
	blocks, layoutErr := content.LayOut(t.Context(), blocks)
	for _, block := range blocks {
		line := block.Text.Join(content.Visible)
		for _, cell := range block.Cells {
			line += "|" + cell.Text.Join(content.Visible)
		}
		lines = append(lines, strings.TrimSpace(line))
	}
	return strings.Join(append(lines, attachments...), "\n"), errors.Join(err, layoutErr)
}

func TestAPageGivesWhatAPersonSees(t *testing.T) {
	for name, c := range map[string]struct{ operators, want string }{
		"Chinese":               {"BT/G 10 Tf 50 700 Td<6076610f00490050>Tj ET", "恶意IP"},
		"a word's gap":          {"BT/F 10 Tf 50 700 Td[(a\\(b)-20(c)-300(d)]TJ ET", "a(bc d"},
		"a struck digit":        {"BT/F 10 Tf 50 700 Td(178)Tj ET 55.6 703 m 61.1 703 l S", "18"},
		"a raised mark":         {"BT/F 10 Tf 50 700 Td(8)Tj/F 6 Tf 4 Ts(1)Tj ET", "8"},
		"bold by drawing twice": {"BT/F 10 Tf 50 700 Td(11)Tj 0.3 0 Td(11)Tj ET", "11"},
		"a turned page":         {"0 1 -1 0 600 0 cm BT/F 10 Tf 50 500 Td(ab)Tj 0 -20 Td(c)Tj ET", "ab\nc"},
		"a watermark":           {"BT/F 10 Tf 50 700 Td(ab)Tj 1 1 -1 1 55 700 Tm(x)Tj ET", "ab"},
		"a scanner's text":      {"BT/F 10 Tf 50 700 Td(a)Tj 3 Tr(b)Tj ET", "a"},
		"an inline picture":     {"BI/W 1/H 1 ID (\x00 EI BT/F 10 Tf 50 700 Td(a)Tj ET", "a"},
		"borders": {
			"40 690 40 20 re 80 690 40 20 re 40 670 80 20 re S BT/F 10 Tf 70 696 Td(a)Tj 12 0 Td(b)Tj -30 -20 Td(c)Tj ET", "|a|b\n|c|",
		},
	} {
		if got, err := describeFile(t, makeFile(c.operators)); err != nil || got != c.want+"\na.txt: attached" {
			t.Errorf("%s: got %q, %v, want %q and the attachment", name, got, err, c.want)
		}
	}
}

func TestAFileThatIsCutShortIsDamaged(t *testing.T) {
	file := makeFile("BT/F 10 Tf(a)Tj ET")
	for size := 0; size < len(file)-2; size += 37 {
		if _, err := describeFile(t, file[:size]); !errors.Is(err, unpack.ErrDamaged) {
			t.Errorf("the first %d bytes: got %v, want ErrDamaged", size, err)
		}
	}
}

// FuzzOperators leaves the objects of a file alone, because their library may take any amount of memory.
func FuzzOperators(f *testing.F) {
	f.Add("40 690 40 20 re 80 690 40 20 re S BT/F 10 Tf 70 696 Td[(a)-300<62>]TJ/G 9 Tf<6076>' ET")
	f.Add("1 beginbfrange <01> <03> [<0041> <0042>] <04> <09> <0030> endbfrange")
	f.Fuzz(func(t *testing.T, operators string) {
		_, _ = describeFile(t, makeFile(operators))
		loaded := &font{texts: map[int]string{}}
		loaded.readUnicodeMap([]byte(operators))
		if len(loaded.texts) > maxCodes+len(operators) {
			t.Errorf("a map of %d bytes has %d codes", len(operators), len(loaded.texts))
		}
	})
}
