package http

import "unicode/utf8"

// bestFits is the Windows best-fit mapping of characters to single bytes. Each string starts with a byte, followed by
// the characters that map to it. Full-width forms are not listed, because they are in ASCII order and can be computed.
var bestFits = foldTable([]string{
	" \u2000\u2001\u2002\u2003\u2004\u2005\u2006\u3000", "!ǃ", "\"\u02ba\u030e", "%٪", "'\u02b9\u02bc\u02c8′",
	"(⌠", ")⌡", "*∗", "+┌┐└┘├┼╒╓╔╕╖╗╘╙╚╛╜╝╪╫╬", "-‐‑−─┬┴═╤╥╦╧╨╩", "/⁄∕", "0₀", "1₁", "2₂", "3₃", "4⁴₄", "5⁵₅",
	"6⁶₆", "7⁷₇", "8⁸₈∞", "9₉", ":։∶", ";\u037e", "<〈〈", "=‗≡≤≥", ">〉〉", "AĀĂĄǍǞ", "Bℬ", "CĆĈĊČℂℭ", "DĎ",
	"EĒĔĖĘĚℇℰ", "FΦℱ", "GĜĞĠĢǤǦΓ", "HĤĦℋℌℍ", "IĨĪĬĮİƗǏℐℑ", "JĴ", "KĶǨK", "LĹĻĽŁℒ", "Mℳ", "NŃŅŇℕ", "OŌŎŐƟƠǑǪǬΩ",
	"P₧℘ℙ", "Qℚ", "RŔŖŘℛℜℝ", "SŚŜŞΣ", "TŢŤŦƮΘ", "UŨŪŬŮŰŲƯǓǕǗǙǛ", "WŴ", "YŶ", "ZŹŻℤℨ", "[〚", "\\∖", "]〛",
	"^˄\u0302⌃", "_\u02cd\u0331\u0332▄", "`\u02cb\u0300‵", "aāăąǎǟα", "bƀ", "cćĉċč", "dďđδ", "eēĕėęěε℮ℯ", "fφ",
	"gĝğġģǥǧɡℊ", "hĥħһℎ", "iĩīĭįıǐ", "jĵǰ", "kķǩ", "lĺļľłƚℓ", "nńņň\u207f∩", "oōŏőơǒǫǭℴ", "pπ", "rŕŗř", "sśŝşσ",
	"tţťŧƫτ", "uũūŭůűųưǔǖǘǚǜ", "v√", "wŵ", "yŷ", "zżƶ", "|ǀ∣❘", "~\u0303∼",
})

func foldTable(rows []string) map[rune]byte {
	table := map[rune]byte{}
	for _, row := range rows {
		for _, r := range row[1:] {
			table[r] = row[0]
		}
	}
	return table
}

// bestFit returns the byte to which a Windows server maps r: r itself below 256, or else its ASCII look-alike. If there
// is none, it returns '?' and false.
func bestFit(r rune) (c byte, ok bool) {
	switch {
	case r < 0x100:
		return byte(r), true
	case r >= 0xff01 && r <= 0xff5e: // the full-width forms of '!' to '~'
		return byte(r - 0xff00 + 0x20), true
	}
	c, ok = bestFits[r]
	if ok {
		return c, true
	}
	return '?', false
}

// decodeRuneLenient decodes UTF-8 as lenient servers do, accepting overlong forms. For invalid input it returns
// utf8.RuneError and the number of bytes to skip.
func decodeRuneLenient(b []byte) (r rune, size int) {
	// The first byte gives the number of continuation bytes, and the high bits of the character.
	continuationBytes := 0
	c := b[0]
	switch {
	case c < utf8.RuneSelf:
		return rune(c), 1
	case c >= 0xc0 && c < 0xe0:
		r = rune(c & 0x1f)
		continuationBytes = 1
	case c >= 0xe0 && c < 0xf0:
		r = rune(c & 0x0f)
		continuationBytes = 2
	case c >= 0xf0 && c < 0xf5:
		r = rune(c & 0x07)
		continuationBytes = 3
	default:
		return utf8.RuneError, 1
	}
	for size = 1; size <= continuationBytes; size++ {
		if size == len(b) || b[size]&0xc0 != 0x80 { // a continuation byte has the form 10xxxxxx
			return utf8.RuneError, size
		}
		r = r<<6 | rune(b[size]&0x3f)
	}
	isSurrogate := r >= 0xd800 && r < 0xe000
	if isSurrogate || r > utf8.MaxRune {
		return utf8.RuneError, 1 // not a valid character, so treat its bytes individually
	}
	return r, size
}
