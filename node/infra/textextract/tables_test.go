package textextract

import (
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/analyze/document/unpack"
	"fengsui/analyze/personal"
	"fengsui/analyze/personal/personaltest"
	"fengsui/internal/testenv"
)

func holds(t *testing.T, file, want string) {
	t.Helper()
	text, err := read(t, file, Limits{})
	if got := personal.Count(personal.Find([]byte(text))).String(); err != nil || got != want {
		t.Errorf("%q, %v, want %q in:\n%.2000s", got, err, want, text)
	}
}

func TestTablesOfWordProcessors(t *testing.T) {
	for _, name := range []string{"table.doc", "table.rtf", "table.docx"} {
		holds(t, fixture(t, "office.7z", name), "identity 15")
	}
	holds(t, fixture(t, "office.7z"), "identity 15")
	doc := fixture(t, "office.7z", "table.doc")
	for size := 512; size < len(doc)-512; size += len(doc) / 5 {
		if _, err := read(t, doc[:size], Limits{}); err == nil {
			t.Errorf("the first %d bytes of a DOC pass for all of it", size)
		}
	}
}

func TestNumbersThatWrapInAPDF(t *testing.T) {
	testenv.Programs(t, "pdftotext")
	for name, want := range map[string]string{"wrap.pdf": "identity 12", "wrap3.pdf": "card 8, identity 8, phone 8"} {
		holds(t, fixture(t, "pdf.7z", name), want)
	}
}

func TestScansOfRuledTables(t *testing.T) {
	testenv.Programs(t, "pdftoppm", "tesseract")
	for name, rows := range map[string]int{"full.pdf": 25, "wrap3.pdf": 8} {
		scan, err := runTool(t.Context(), []byte(fixture(t, "pdf.7z", name)), "pdftoppm", "-r", "150",
			"-jpeg", inputPath)
		if err != nil {
			t.Fatal(err)
		}
		text, err := read(t, string(scan), Limits{})
		if got := personal.Count(personal.Find([]byte(text)))[personal.Identity]; got != rows || err != nil {
			t.Errorf("%s: %d of %d, %v in:\n%s", name, got, rows, err, text)
		}
	}
}

func TestPicturesInDocuments(t *testing.T) {
	testenv.Programs(t, "pdftoppm", "tesseract")
	for _, name := range []string{"pict.doc", "pict.docx", "pict.pdf"} {
		holds(t, fixture(t, "pictures.7z", name), "identity 3")
	}
	holds(t, fmt.Sprintf(`{\rtf1{\pict %x}}`, fixture(t, "two-pages.tif")), "identity 3")
	if _, err := read(t, zipped(t, 0, "a", fixture(t, "two-pages.tif"), "b", fixture(t, "pictures.7z", "pict.doc")),
		Limits{Scans: 1}); !errors.Is(err, errTooManyScans) {
		t.Errorf("beyond the limit of scans: %v", err)
	}
}

func TestATableThatCannotBeMadeOutIsNotClean(t *testing.T) {
	testenv.Programs(t, "tesseract")
	page, r := image.NewGray(image.Rect(0, 0, 481, 161)), rand.New(rand.NewPCG(1, 2))
	for i := range page.Pix {
		x, y := i%page.Stride%120, i/page.Stride%40
		if smudge := x > 10 && x < 60 && y > 12 && y < 26 && r.IntN(3) == 0; x > 0 && y > 0 && !smudge {
			page.Pix[i] = 0xff
		}
	}
	if text, err := read(t, written(t, func(w io.Writer) error { return png.Encode(w, page) }),
		Limits{}); !errors.Is(err, ErrIllegible) {
		t.Errorf("%v for %q", err, text)
	}
}

// Columns of any width and alignment give back their numbers, and columns of amounts and dates give none.
func TestWrappedColumns(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 7))
		rows, align, centred := 5+r.IntN(10), r.Float64()*float64(r.IntN(2)), r.IntN(2) == 0
		widths := []int{99, 5 + r.IntN(13), 4 + r.IntN(7), 5 + r.IntN(14), 99, 99}
		var words []word
		for row := range rows {
			p := personaltest.Nth(int(seed)*20 + row)
			amount := fmt.Sprint(130_000 + r.IntN(60_000))[:5+row%2]
			for column, cell := range []string{p.Name, p.Identity, p.Phone, p.Card, amount, "20260105"} {
				width := min(widths[column], 20)
				count := (len(cell) + width - 1) / width
				for line := range count {
					text := cell[line*width : min(len(cell), (line+1)*width)]
					left, top := float64(column*150)+align*5*float64(width-len(text)), float64(row*54+line*12)
					if centred {
						top += 6 * float64(4-count)
					}
					words = append(words, word{text, left, top, left + 5*float64(len(text)), top + 10})
				}
			}
		}
		text, _ := pageText(words)
		for row := range rows {
			if p := personaltest.Nth(int(seed)*20 + row); !strings.Contains(text,
				p.Name+" "+p.Identity+" "+p.Phone+" "+p.Card+" ") {
				t.Fatalf("seed %d, row %d is not in:\n%s", seed, row, text)
			}
		}
	}
	var amounts []word
	for row, amount := range strings.Fields("150000 20000 300 4200 186000 35000 90 1200 75000 800") {
		amounts = append(amounts, word{amount, 0, float64(14 * row), 30, float64(14*row + 10)})
	}
	if text, _ := pageText(amounts); strings.Count(text, "\n") != len(amounts) {
		t.Errorf("amounts were joined:\n%s", text)
	}
}

func TestLongAndOldCardsWrapToo(t *testing.T) {
	for _, card := range []string{identity + "42", "11010519491231002X42", "440524800101001"} {
		text, _ := pageText([]word{{card[:11], 0, 0, 55, 10}, {card[11:], 0, 12, 45, 22}})
		if cell := cellText(card[:11] + "\n" + card[11:]); text != card+"\n" || cell != card {
			t.Errorf("%s: %q on a page, %q in a cell", card, text, cell)
		}
	}
}

func TestAnIdentityCardBrokenByHand(t *testing.T) {
	if text, _ := pageText([]word{
		{identity[:6], 5, 0, 35, 10}, {identity[6:14], 0, 12, 40, 22}, {identity[14:], 10, 24, 30, 34},
	}); text != identity+"\n" {
		t.Error(text)
	}
}

func TestTwoNumbersInACellStayApart(t *testing.T) {
	if got := cellText(order + "\n" + order); got != order+" "+order {
		t.Error(got)
	}
}

func TestAnErrorNamesItsMemberAndNobodysNumber(t *testing.T) {
	name, _ := simplifiedchinese.GB18030.NewEncoder().String("低保名单" + identity + ".xls")
	_, err := read(t, zipped(t, 0, "a.zip", zipped(t, 1, name, table)), Limits{})
	if want := `in its part "a.zip": in its part "低保名单440***********0014.xls": it is encrypted`; fmt.Sprint(err) != want {
		t.Error(err)
	}
}

func TestTimeIsLimited(t *testing.T) {
	if _, err := read(t, fixture(t, "office.7z"), Limits{Time: -time.Second}); !errors.Is(err, unpack.ErrTooLarge) {
		t.Error(err)
	}
}
