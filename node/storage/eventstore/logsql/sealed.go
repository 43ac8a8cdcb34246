package logsql

import (
	"strconv"
	"strings"
)

// Sealed maps search terms to their encrypted forms in the store. The encryption is deterministic, so encrypted values
// can still be searched for equality.
type Sealed interface {
	// Forms returns the other forms in which text may be stored. name is the field that is searched, or "" for any
	// field.
	Forms(name, text string) []string
}

func (r *rewriter) encryptedForms(text string) []string {
	if r.encryptedTerms == nil {
		return nil
	}
	return r.encryptedTerms.Forms(r.fieldName, text)
}

// addEncryptedAlternatives extends the condition between start and the current token so that it also covers each
// encrypted form of text.
func (r *rewriter) addEncryptedAlternatives(start int, operator, text string) {
	forms := r.encryptedForms(text)
	if len(forms) == 0 {
		return
	}
	connective := " or "
	if operator == "!=" {
		connective = " and " // the value must differ from every form
	}
	// Put the condition and its alternatives in parentheses. Replacing an empty range inserts text, and peek(-1) is the
	// last token consumed.
	r.replace(start, start, "(")
	end := r.peek(-1).end
	var more strings.Builder
	for _, f := range forms {
		more.WriteString(connective + operator + strconv.Quote(f))
	}
	r.replace(end, end, more.String()+")")
}

// encryptedListItems returns the encrypted forms of text as additional list items, each with a leading comma.
func (r *rewriter) encryptedListItems(text string) string {
	var more strings.Builder
	for _, f := range r.encryptedForms(text) {
		more.WriteString("," + strconv.Quote(f))
	}
	return more.String()
}

// rewriteValueList consumes a list of values in brackets, and adds their encrypted forms. A subquery in the brackets is
// left unchanged.
func (r *rewriter) rewriteValueList() {
	first := r.pos + 1
	r.skipBrackets()
	last := r.pos - 1
	if r.encryptedTerms == nil || last < first || !r.tokens[last].is(")") {
		return
	}
	var more strings.Builder
	// Each iteration reads one item, which ends at a comma and may consist of several tokens.
	for i := first; i < last; i++ {
		begin := i
		for i < last && !r.tokens[i].is(",") {
			// A pipe, a bracket or a space within an item shows that this is a subquery.
			hasInnerSpace := i > begin && r.tokens[i].spaceBefore
			if r.tokens[i].is("|", "(") || hasInnerSpace {
				return
			}
			i++
		}
		switch {
		// The item is empty.
		case i == begin:
		case i == begin+1:
			more.WriteString(r.encryptedListItems(r.tokens[begin].value()))
		default:
			more.WriteString(r.encryptedListItems(r.src[r.tokens[begin].start:r.tokens[i-1].end]))
		}
	}
	r.replace(r.tokens[last].start, r.tokens[last].start, more.String())
}
