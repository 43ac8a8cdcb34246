package dnswatch

import (
	"math"
	"strings"
)

// The model's alphabet has the 26 letters, followed by these symbols. A label is the part of a domain name that is
// modelled: the registered label, such as "example" in www.example.com.cn, where com.cn is the suffix.
const (
	digit     = 26 + iota // any digit
	otherChar             // any other character, usually a hyphen
	labelEdge             // stands for the positions before and after a label
	symbolCount
)

const (
	stepsPerBit         = 8 // surprisal is stored in units of 1/stepsPerBit bits
	fourGramBitmapBytes = symbolCount*symbolCount*symbolCount*symbolCount/8 + 1
	// smoothing is the weight that an n-gram's probability gives to the (n-1)-gram's probability. It is expressed as a
	// number of observations.
	smoothing = 12
)

// symbol returns the position in the alphabet of the character at index i. Indexes outside the label yield labelEdge.
func symbol(label string, i int) int {
	switch {
	case i < 0 || i >= len(label):
		return labelEdge
	case label[i] >= 'a' && label[i] <= 'z':
		return int(label[i] - 'a')
	case label[i] >= '0' && label[i] <= '9':
		return digit
	}
	return otherChar
}

// gramIndex returns the index of the n-gram that ends at i.
func gramIndex(label string, i, n int) (index int) {
	for k := i - n + 1; k <= i; k++ {
		index = index*symbolCount + symbol(label, k)
	}
	return index
}

// Spelling is a character n-gram model of the names that people choose.
type Spelling struct {
	// Surprise[k] holds the surprisal (-log2 of the probability) of a symbol, given the k symbols before it. It is
	// indexed by the gramIndex of those k+1 symbols.
	Surprise [3][]byte `json:"surprise"`
	Quads    []byte    `json:"quads"` // a bit for each 4-gram that was seen
	// Suffixes holds how common each domain suffix is, on a logarithmic scale. The value is 0 for up to one name in a
	// thousand, and grows by 1 each time the share triples.
	Suffixes map[string]float32 `json:"suffixes"`
}

// Learn builds a Spelling from benign names. The names may include dictionary words, which have no suffix.
func Learn(names []Name) Spelling {
	s := Spelling{Quads: make([]byte, fourGramBitmapBytes), Suffixes: map[string]float32{}}
	// The probabilities for each length of n-gram are smoothed with those for the next shorter length. The first are
	// smoothed with the uniform distribution.
	probabilities := []float64{1.0 / symbolCount}
	for contextLen := range s.Surprise {
		// Each probability is stored as a surprisal in one byte, in units of 1/stepsPerBit bits.
		probabilities = gramProbabilities(names, contextLen+1, probabilities)
		for _, p := range probabilities {
			s.Surprise[contextLen] = append(s.Surprise[contextLen],
				byte(min(math.Round(-math.Log2(p)*stepsPerBit), math.MaxUint8)))
		}
	}
	suffixes := map[string]float64{}
	for _, n := range names {
		suffixes[n.Suffix]++
		for i := 2; i <= len(n.Label); i++ {
			// Mark the 4-gram that ends at i as seen. The first and the last 4-gram each include one labelEdge symbol.
			g := gramIndex(n.Label, i, 4)
			s.Quads[g/8] |= 1 << (g % 8)
		}
	}
	namesWithSuffix := float64(len(names)) - suffixes[""]
	for suffix, count := range suffixes {
		perMille := 1000 * count / namesWithSuffix
		if perMille > 1 && suffix != "" {
			s.Suffixes[suffix] = float32(math.Ceil(math.Log(perMille) / math.Log(3)))
		}
	}
	return s
}

// gramProbabilities returns the probability of the last symbol of each n-gram, given the others. Rare contexts are
// smoothed with the shorter n-grams.
func gramProbabilities(names []Name, n int, shorter []float64) []float64 {
	grams := make([]float64, len(shorter)*symbolCount)
	contexts := make([]float64, len(shorter))
	for _, name := range names {
		for i := range len(name.Label) + 1 {
			g := gramIndex(name.Label, i, n)
			grams[g]++
			contexts[g/symbolCount]++
		}
	}
	for g := range grams {
		// g/symbolCount is the n-gram without its last symbol, and g%len(shorter) is the n-gram without its first.
		grams[g] = (grams[g] + smoothing*shorter[g%len(shorter)]) / (contexts[g/symbolCount] + smoothing)
	}
	return grams
}

func (s *Spelling) isComplete() bool {
	return len(s.Surprise[0]) == symbolCount && len(s.Surprise[1]) == symbolCount*symbolCount &&
		len(s.Surprise[2]) == symbolCount*symbolCount*symbolCount && len(s.Quads) == fourGramBitmapBytes
}

// meanSurprisal returns the mean surprisal of the label's symbols under the n-gram model, in bits.
func (s *Spelling) meanSurprisal(label string, n int) float32 {
	sum := 0
	for i := range len(label) + 1 {
		sum += int(s.Surprise[n-1][gramIndex(label, i, n)])
	}
	return float32(sum) / stepsPerBit / float32(len(label)+1)
}

// Feature names one input of the model.
type Feature struct{ Name, NameZH string }

// Features lists the features in the order of [Spelling.Measure]. Their names are shown to users as reasons. "closer to
// dice than to words" measures how much less likely the label is under the model than as random letters.
var Features = [...]Feature{
	{"length", "长度"},
	{"rare letters", "少见字母"},
	{"rare pairs", "少见的双字母组合"},
	{"rare triples", "少见的三字母组合"},
	{"closer to dice than to words", "更像随机串而非词语"},
	{"unknown runs of four", "未见过的四字母组合"},
	{"longest familiar part", "最长的常见片段"},
	{"vowels", "元音比例"},
	{"consonants in a row", "连续辅音"},
	{"vowels and consonants by turns", "元音辅音交替"},
	{"digits", "数字比例"},
	{"digits among letters", "数字字母混排"},
	{"hexadecimal", "十六进制字符"},
	{"hyphens", "连字符"},
	{"different characters", "不同字符的比例"},
	{"ending", "后缀"},
}

// randomLetterBits is the surprisal of a uniformly random letter.
const randomLetterBits = 4.7

// Measure returns the features of a name, which must satisfy [Name.IsScorable].
func (s *Spelling) Measure(n Name) [len(Features)]float32 {
	label := n.Label
	length := float32(len(n.Label))
	// Count the 4-grams that were never seen in training, and find the longest run of known ones.
	var unknownGrams, knownRun, longestKnownRun float32
	for i := 2; i <= len(label); i++ {
		if g := gramIndex(label, i, 4); s.Quads[g/8]&(1<<(g%8)) == 0 {
			unknownGrams++
			knownRun = 0
		} else {
			knownRun++
			longestKnownRun = max(longestKnownRun, knownRun)
		}
	}
	trigramSurprisal := s.meanSurprisal(label, 3)
	c := countChars(label)
	return [...]float32{
		length,
		s.meanSurprisal(label, 1),
		s.meanSurprisal(label, 2),
		trigramSurprisal,
		(trigramSurprisal - randomLetterBits) * length,
		unknownGrams / length,
		longestKnownRun,
		c.vowels / length,
		c.consonantRun,
		c.vowelAlternations / max(length-1, 1),
		c.digits / length,
		c.digitAlternations,
		c.hex / length,
		c.hyphens,
		c.distinct / length,
		s.Suffixes[n.Suffix],
	}
}

// charStats holds the language-independent character counts of a label. consonantRun is the longest run of consonants.
// vowelAlternations counts the changes between a vowel and a consonant, and digitAlternations those between a letter
// and a digit.
type charStats struct{ vowels, consonantRun, vowelAlternations, digits, digitAlternations, hex, hyphens, distinct float32 }

func countChars(label string) (c charStats) {
	// A character's class is its symbol, except that letters are reduced to these two classes.
	const vowel, consonant = 0, 1
	var seen [256]bool
	previousClass, consonantRun := labelEdge, float32(0)
	for i, b := range []byte(label) {
		class := symbol(label, i)
		isHexLetter := b >= 'a' && b <= 'f'
		if class == digit || isHexLetter {
			c.hex++
		}
		switch {
		case class == digit:
			c.digits++
			consonantRun = 0
		case class == otherChar:
			c.hyphens++
			consonantRun = 0
		case strings.IndexByte("aeiouy", b) >= 0:
			class = vowel
			c.vowels++
			consonantRun = 0
		default:
			class = consonant
			consonantRun++
		}
		isLetter := class == vowel || class == consonant
		wasLetter := previousClass == vowel || previousClass == consonant
		if isLetter && wasLetter && class != previousClass {
			c.vowelAlternations++
		} else if (isLetter && previousClass == digit) || (wasLetter && class == digit) {
			c.digitAlternations++
		}
		if !seen[b] {
			c.distinct++
		}
		seen[b] = true
		previousClass = class
		c.consonantRun = max(c.consonantRun, consonantRun)
	}
	return c
}
