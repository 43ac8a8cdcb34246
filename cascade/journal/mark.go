package journal

// Mark is the number of the last batch that a site has accepted from one process for one class. The process numbers its
// batches 1, 2, 3 … as it creates them. Each may be offered any number of times: from memory, from the spool, or from a
// copy of that spool on another machine.
type Mark uint64

// Verdict is a site's response to an offered batch.
type Verdict uint8

// Verdicts on a batch.
const (
	Taken      Verdict = 1 // committed by this command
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
