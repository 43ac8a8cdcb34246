package logread

import "unicode/utf8"

// utf8Likelihood is how likely it is that valid UTF-8 was meant as UTF-8. About one common Chinese character in seven
// has a GBK code that is also a two-byte UTF-8 character, so a short name can be valid in both. Read as UTF-8, such
// names mix alphabets or use very rare letters.
type utf8Likelihood uint8

const (
	unlikely          utf8Likelihood = iota // the GBK name 谢伟 reads as "лΰ" in UTF-8
	ambiguous                               // GBK 写邪 reads as "да", a real word, so the sender's other lines decide
	likely                                  // such as José or Иванов
	hasWideCharacters                       // the text has UTF-8 characters of three bytes or more, such as Chinese
)

// classifyUTF8 rates valid UTF-8 whose first asciiLen bytes are ASCII. It rates each run of non-ASCII characters as a
// word. One likely word outweighs any unlikely ones.
func classifyUTF8(b []byte, asciiLen int) utf8Likelihood {
	anyUnlikely, anyLikely := false, false
	for i := asciiLen; i < len(b); {
		if b[i] < utf8.RuneSelf {
			i++
			continue
		}
		wordStart := i
		for ; i < len(b) && b[i] >= utf8.RuneSelf; i += 2 {
			// A first byte of 0xe0 or more begins a character of three or four bytes.
			if b[i] >= 0xe0 {
				return hasWideCharacters
			}
			anyLikely = anyLikely || b[i+1] < 0xa1 // no common GBK character (GB 2312) has such a second byte
		}
		attached := (wordStart > 0 && isASCIILetter(b[wordStart-1])) || (i < len(b) && isASCIILetter(b[i]))
		rating := classifyWord(b[wordStart:i], attached)
		anyUnlikely = anyUnlikely || rating == unlikely
		anyLikely = anyLikely || rating == likely
	}
	switch {
	case anyLikely:
		return likely
	case anyUnlikely:
		return unlikely
	}
	return ambiguous
}

func isASCIILetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' }

// classifyWord rates a run of two-byte characters. attached is true if the run is adjacent to an ASCII letter.
func classifyWord(word []byte, attached bool) utf8Likelihood {
	const convincingLength = 4 // this many letters of one alphabet rarely occur by chance
	wordScript, letters := neutral, 0
	for _, c := range string(word) {
		s := scriptOf(c)
		if s == accent && attached {
			s = latin
		}
		switch {
		case s == neutral:
			continue
		case s == rare || s == accent:
			return unlikely
		case wordScript != neutral && s != wordScript: // the word mixes scripts
			return unlikely
		}
		wordScript, letters = s, letters+1
	}
	// Real text has accented Latin letters next to ASCII ones, or long words in one of the other alphabets.
	isOtherAlphabet := wordScript > latin
	if (wordScript == latin && attached) || (isOtherAlphabet && letters >= convincingLength) {
		return likely
	}
	// These runs are rare in real text: several accented letters or symbols by themselves, or a very short Armenian
	// word.
	if (wordScript == latin || wordScript == symbol) && letters > 1 && !attached {
		return unlikely
	}
	if wordScript == armenian && letters < 3 {
		return unlikely
	}
	return ambiguous
}

// script is the alphabet or other class to which a two-byte character belongs. The non-Latin alphabets must come after
// latin, because classifyWord relies on that order.
type script uint8

const (
	neutral script = iota // may appear with any alphabet
	rare
	symbol
	accent // ordinary only within a Latin word
	latin
	greek
	cyrillic
	armenian
	hebrew
	arabic
)

// scriptOf classifies a two-byte character. The ranges hold the commonly used letters of each alphabet, and everything
// else is rare.
func scriptOf(c rune) script {
	switch c {
	case '\u00a0', '«', '»', '°', '±', 'µ', '×':
		return neutral
	case 'ΐ', 'ΰ', 'Ϊ', 'Ϋ':
		return rare
	case 'ґ', 'Ґ', 'ү', 'Ү', 'ұ', 'ң', 'һ', 'ө', 'Ө', 'ҳ', 'ҷ', 'ӣ', 'ӯ': // Ukrainian, Kazakh, Mongolian, Tajik
		return cyrillic
	case 'ơ', 'ư', 'Ơ', 'Ư':
		return latin
	}
	switch {
	case c < 0xc0 || c == '÷':
		return symbol
	case c < 0x180:
		return latin
	case c < 0x2b0, // Latin Extended-B and phonetic letters
		c == 0x2bb, c == 0x2bc, // letters that look like an apostrophe
		c >= 0x300 && c < 0x329: // combining accents
		return accent
	case c >= 0x386 && c <= 0x3ce:
		return greek
	case c >= 0x400 && c < 0x460:
		return cyrillic
	case c >= 0x531 && c <= 0x587:
		return armenian
	case c >= 0x5d0 && c <= 0x5ea:
		return hebrew
	case c >= 0x60c && c <= 0x66d, c >= 0x67e && c <= 0x6d5, c >= 0x6f0 && c <= 0x6f9:
		return arabic
	}
	return rare
}
