package journal

// Mark is the number of the last batch that a site has accepted from one process for one class (a type of record). It
// lets the site accept each batch exactly once. The process numbers its batches 1, 2, 3 … as it creates them. A batch
// may be offered any number of times: from memory, from the process's on-disk queue, or from a copy of that queue on
// another machine.
type Mark uint64

// Verdict is a site's response to an offered batch.
type Verdict uint8

// Verdicts on a batch.
const (
	Taken      Verdict = 1 // the batch is the next one, and is committed now
	Recognised Verdict = 2 // a duplicate that was committed before
	Early      Verdict = 3 // earlier batches are missing and must be offered first
)

// Take compares the number of a batch with the mark, and returns the new mark and the verdict.
func (m Mark) Take(number uint64) (Mark, Verdict) {
	switch {
	case number == uint64(m)+1:
		return m + 1, Taken
	case number <= uint64(m):
		return m, Recognised
	}
	return m, Early
}
