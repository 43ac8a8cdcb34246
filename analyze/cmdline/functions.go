package cmdline

import (
	"slices"
	"strings"
)

// deferredCode holds what a script only defines, and may run later.
type deferredCode struct {
	// functions holds a reader of the body of each function. It is nil once the function has been called.
	functions map[string]func() string
	// conditionalCalls holds the functions that a branch has called.
	conditionalCalls map[string]bool
	// callArguments are those with which the PowerShell function that is being read was called.
	callArguments []string
	// repeats counts how often functions and loops have been read again.
	repeats int
	// loopValues counts the values for which loops have been read singly.
	loopValues int
	// savedTexts holds what the script has written to files, by their names.
	savedTexts map[string][]string
	// data holds the strings that the script assigns or passes around, and encoded holds those that it decodes.
	data, encoded []string
	// evaluatesData is set if the script runs a string whose value is not known.
	evaluatesData bool
}

func (b *builder) defineFunction(name string, addBody func() string) {
	if b.functions == nil {
		b.functions = map[string]func() string{}
		b.conditionalCalls = map[string]bool{}
	}
	b.functions[name] = addBody
}

// isRedefined reports whether the script has given a built-in command another meaning.
func (b *builder) isRedefined(name string) bool {
	_, isDefined := b.functions[name]
	return isDefined && !isLogFunction(name)
}

// callFunction adds the body of a function as run, if the script itself has defined it.
func (b *builder) callFunction(name string) {
	addBody := b.functions[name]
	if addBody == nil || b.isDormant || b.isLoaded && b.conditionalCalls[name] {
		return
	}
	if b.isLoaded {
		b.conditionalCalls[name] = true
		b.addNested(functionCallCost, addBody) // the definition has given the loaded text
		return
	}
	b.functions[name] = nil
	b.addPayload(b.addNested(functionCallCost, addBody))
}

// functionCallCost is what a call takes from the budget, which limits the work for functions that define functions.
const functionCallCost = 1024

// maxRepeats limits how often the functions and loops of one script are read again.
const maxRepeats = 16

// mayRepeat counts further readings, and reports whether they are within the limit.
func (b *builder) mayRepeat(count int) bool {
	if b.repeats+count > maxRepeats {
		return false
	}
	b.repeats += count
	return true
}

// maxLoopValues limits the values for which the loops of one script are read singly.
const maxLoopValues = 32

// addLoop calls add for the body of a loop. In the returned text, its variable stands for all of its values at once,
// unless they are command lines.
func (b *builder) addLoop(variable string, add func() string) string {
	values := b.variables[variable]
	if len(values) < 2 {
		return add()
	}
	if slices.ContainsFunc(values, isCommandLine) && b.mayRepeat(len(values)) {
		return b.addIterations(variable, values, add)
	}
	text := add()
	// A path or a redirection takes only one value.
	if b.loopValues+len(values) <= maxLoopValues {
		b.loopValues += len(values)
		b.addIterations(variable, values, add)
		b.setVariable(variable, values)
	}
	return text
}

func (b *builder) addIterations(variable string, values []string, add func() string) string {
	texts := make([]string, len(values))
	for i := range values {
		b.setVariable(variable, values[i:i+1])
		texts[i] = add()
	}
	return strings.Join(texts, "; ")
}

// addEvaluatedData adds the strings that may be code. If the script runs a string of unknown value, any of its data may
// be that string.
func (b *builder) addEvaluatedData() {
	syntax := powerShellSyntax
	if b.isPOSIX {
		syntax = posixSyntax
	}
	add := func(text string, isStarted bool) {
		addCode := func() string { return b.addPossibleCode(syntax, text) }
		if isStarted {
			b.addPayload(addCode())
		} else {
			b.addPayload(b.addLoaded(addCode))
		}
	}
	for range maxLayers {
		encoded := b.encoded
		b.encoded = nil
		for _, text := range encoded {
			add(text, b.evaluatesData)
		}
	}
	if b.evaluatesData {
		for _, text := range b.data {
			add(text, false)
		}
	}
}
