package logsql

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// asciiSigns writes the signs of a Chinese keyboard as LogsQL's. Inside quotes they stay, and so does the punctuation of a Chinese sentence, which gets quotes.
func asciiSigns(src string) *rewriter {
	w := &rewriter{src: src, tok: tokens(src)}
	lists := 0 // open brackets of functions and ranges, in which a comma separates values
	for w.at < len(w.tok) {
		t := w.next()
		if w.curlyQuotes() || lists == 0 && w.sentence() {
			continue
		}
		sign := t.text
		if r, _ := utf8.DecodeRuneInString(sign); !t.word() && r >= '！' && r <= '～' {
			sign = string(r - '！' + '!')
		} else if i := strings.Index("。【】、", sign); i >= 0 {
			sign = ".[],"[i/3 : i/3+1]
		}
		switch {
		case sign == "[", sign == "(" && w.afterRangeName(0):
			lists++
		case sign == "(" && (lists > 0 || w.at > 0 && !t.space && w.look(-1).word() && !w.look(-1).is("not", "and", "or")):
			lists++
		case (sign == ")" || sign == "]") && lists > 0:
			lists--
		}
		if sign != t.text {
			w.replace(t.start, t.end, sign)
		}
		w.at++
	}
	w.replace(len(src), len(src), "")
	return w
}

// curlyQuotes takes a phrase in Chinese quotes. An input method alternates opening and closing ones, so either may come first.
func (w *rewriter) curlyQuotes() bool {
	open := w.next()
	for _, pair := range []string{"“”", "‘’", "「」", "＂"} {
		if !strings.Contains(pair, open.text) {
			continue
		}
		for i := w.at + 1; i < len(w.tok); i++ {
			if t := w.tok[i]; strings.Contains(pair, t.text) {
				w.replace(open.start, t.end, strconv.Quote(w.src[open.end:t.start]))
				w.at = i + 1
				return true
			}
		}
	}
	return false
}

// sentence takes text with Chinese punctuation, as pasted from a log, and puts it in quotes.
func (w *rewriter) sentence() bool {
	first := w.next()
	begins := w.at == 0 || first.space || !w.look(-1).word()
	if !first.word() && (!begins || !first.punctuation() && !w.parenthesis()) || w.opensRange(0) || w.opensRange(1) {
		return false
	}
	end, open, marks, prose := w.at, 0, false, false
scan:
	for ; end < len(w.tok) && (end == w.at || !w.tok[end].space); end++ {
		switch t := w.tok[end]; {
		case t.word() || t.is(".", "-", "/"):
			prose = prose || hasHan(t.text)
			continue
		case t.is("（") && (prose || end == w.at):
			open++
		case t.is("）") && open > 0:
			open--
		case t.punctuation():
			prose = prose || end == w.at || !t.is("，", "。", "、", "；") // between Latin words these may be meant as LogsQL's
		case !prose || !t.is("：", "！"):
			break scan
		}
		marks = true
	}
	if !marks || !prose {
		return false
	}
	stop := w.tok[end-1].end
	w.replace(first.start, stop, strconv.Quote(w.src[first.start:stop]))
	w.at = end
	return true
}

// punctuation reports a sign outside ASCII that is neither a quote nor the full-width form of an operator.
func (t token) punctuation() bool {
	r, _ := utf8.DecodeRuneInString(t.text)
	return t.is("，", "；", "？") || r >= utf8.RuneSelf && !t.word() && (r < '！' || r > '～') && !t.is("“", "”", "‘", "’", "「", "」")
}

// parenthesis reports a full-width bracket that groups nothing, because text goes on right after it: （一）登录.
func (w *rewriter) parenthesis() bool {
	if !w.next().is("（") {
		return false
	}
	for i := 1; !w.look(i).space; i++ {
		if w.look(i).is("）") {
			return !w.look(i+1).space && hasHan(w.look(i+1).text) && w.look(i+1).word()
		}
	}
	return false
}

// opensRange reports that the n-th token from here is a 【 in the place of the [ of a range.
func (w *rewriter) opensRange(n int) bool {
	return w.look(n).is("【") && w.afterRangeName(n)
}

func (w *rewriter) afterRangeName(n int) bool {
	return w.at+n > 0 && w.look(n-1).is("range", "day_range", "week_range") || w.at+n > 1 && w.look(n-1).is(":", "：") && w.look(n-2).is("_time")
}
