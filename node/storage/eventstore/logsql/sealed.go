package logsql

import (
	"strconv"
	"strings"
)

// Sealed knows what the store has in the place of a text: values that are sealed so that equal ones stay equal are found all the same.
type Sealed interface {
	// Forms returns what a text may read there besides itself. name is the field that is asked for, "" any.
	Forms(name, text string) []string
}

func (r *rewriter) encryptedForms(text string) []string {
	if r.sealed == nil {
		return nil
	}
	return r.sealed.Forms(r.fieldName, text)
}

// addEncryptedAlternatives asks for each form of a text that stands between start and here.
func (r *rewriter) addEncryptedAlternatives(start int, operator, text string) {
	forms := r.encryptedForms(text)
	if len(forms) == 0 {
		return
	}
	or := " or "
	if operator == "!=" {
		or = " and "
	}
	r.replace(start, start, "(")
	end := r.peek(-1).end
	var more strings.Builder
	for _, f := range forms {
		more.WriteString(or + operator + strconv.Quote(f))
	}
	r.replace(end, end, more.String()+")")
}

// encryptedListItems writes the forms of a text as more members of a list.
func (r *rewriter) encryptedListItems(text string) string {
	var more strings.Builder
	for _, f := range r.encryptedForms(text) {
		more.WriteString("," + strconv.Quote(f))
	}
	return more.String()
}

// rewriteValueList passes over a list of values in brackets, and adds their forms. What a query computes there stays as it is.
func (r *rewriter) rewriteValueList() {
	first := r.pos + 1
	r.skipBrackets()
	last := r.pos - 1
	if r.sealed == nil || last < first || !r.tok[last].is(")") {
		return
	}
	var more strings.Builder
	for i := first; i < last; i++ {
		begin := i
		for i < last && !r.tok[i].is(",") {
			if r.tok[i].is("|", "(") || i > begin && r.tok[i].spaceBefore {
				return
			}
			i++
		}
		switch {
		case i == begin:
		case i == begin+1:
			more.WriteString(r.encryptedListItems(r.tok[begin].value()))
		default:
			more.WriteString(r.encryptedListItems(r.src[r.tok[begin].start:r.tok[i-1].end]))
		}
	}
	r.replace(r.tok[last].start, r.tok[last].start, more.String())
}
