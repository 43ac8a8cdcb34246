package driver

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/internal/charset"
	"fengsui/internal/lazyregexp"
)

const (
	terminalColumns = 512 // wide enough that no command wraps, on a device that heeds it
	maxQuestions    = 10  // before one prompt
)

var (
	// terminalControls matches escape sequences and control characters.
	terminalControls = lazyregexp.New(`\x1b\[[0-9;?]*[A-Za-z]|[\r\x00\x07\x08]`)
	pagerPrompt      = lazyregexp.New(`^(---- ?(More|更多) ?----|--More--)$`)
	// yesNoQuestion matches the endings [Y/N]:, (yes/no)? and [Y(yes)/N(no)/C(cancel)]:.
	yesNoQuestion  = lazyregexp.New(`(?i)[\[(]y(es|\(yes\))?/n(o|\(no\))?(/c(\(cancel\))?)?[\])] ?[:：?？]?$`)
	passwordPrompt = lazyregexp.New(
		`(?i)^((please|enter|input|the|your|old|new) )*password ?:$|^(请输入)?[旧原新]?(密码|口令)[:：]$`)

	errPasswordWanted = errors.New("the device asks for a password at its command line: " +
		"log in by hand and change the password if it has expired, and use an account that needs no second password")
)

// terminal holds the dialogue with a device's command line. It turns pages and answers questions.
type terminal struct {
	profile     *Profile
	keyboard    io.Writer
	screen      io.Reader
	lastCommand string
}

// shellOutput is the text that a device printed before its prompt.
type shellOutput struct {
	text      string
	declined  string // a question that the profile does not know, and that was answered with no
	questions int    // how many were answered
}

// runCommand types a command, and returns the device's response without the command's echo.
func (t *terminal) runCommand(command string) (string, error) {
	if _, err := io.WriteString(t.keyboard, command+"\n"); err != nil {
		return "", err
	}
	output, err := t.readUntilPrompt(1) // the next prompt must follow at least one line break
	if err == nil && t.answersLastCommand(output.text, command) {
		output, err = t.readUntilPrompt(1)
	}
	t.lastCommand = command
	if err == nil && output.declined != "" {
		err = fmt.Errorf("%w: the device asked %.200q, and was told no", ErrRefused, output.declined)
	}
	// The echo contains the address to block, and could be mistaken for a sign that the address is blocked.
	response, _ := cutEcho(output.text, command)
	return response, err
}

// answersLastCommand reports whether text is only the response to the command before this one. That happens once if the
// device paused after a line of its login banner that looks like a prompt.
func (t *terminal) answersLastCommand(text, command string) bool {
	_, echoesLast := cutEcho(text, t.lastCommand)
	return t.lastCommand != "" && echoesLast && !strings.Contains(removeSpaces(text), removeSpaces(command))
}

// readUntilPrompt reads until the device shows its prompt, and returns the output before the prompt's line. It ignores
// a prompt on a line that starts before the offset minPromptOffset.
func (t *terminal) readUntilPrompt(minPromptOffset int) (shellOutput, error) {
	var raw []byte
	var declined string
	var questions int
	finish := func(err error) (shellOutput, error) {
		return shellOutput{text: cleanOutput(raw), declined: declined, questions: questions}, err
	}
	chunk := make([]byte, 4096)
	for received := 0; received <= answerBytesMax && questions <= maxQuestions; {
		n, err := t.screen.Read(chunk)
		received += n
		raw = append(raw, chunk[:n]...)
		// A device waits for input on an unfinished last line, which must be shorter than the terminal's width.
		lineStart := bytes.LastIndexByte(raw, '\n') + 1
		line := ""
		mayWait := lineStart >= minPromptOffset && len(raw)-lineStart < terminalColumns
		if mayWait {
			line = cleanOutput(raw[lineStart:])
		}
		trimmed := strings.TrimSpace(line) // a pager erases itself with spaces
		keys, isKnownQuestion := t.profile.findAnswer(trimmed)
		switch {
		case isKnownQuestion:
			questions++
			raw = append(raw, '\n')
		case mayWait && (t.profile.prompt.MatchString(line) || t.profile.prompt.MatchString(trimmed)):
			raw = raw[:lineStart]
			return finish(nil)
		case pagerPrompt.MatchString(trimmed):
			keys = " "
			raw = raw[:lineStart]
		case yesNoQuestion.MatchString(trimmed):
			keys = "n\n"
			declined = trimmed
			questions++
			raw = append(raw, '\n')
		case passwordPrompt.MatchString(trimmed):
			return finish(errPasswordWanted)
		}
		if err == nil && keys != "" {
			_, err = io.WriteString(t.keyboard, keys)
		}
		if err != nil {
			return finish(err)
		}
	}
	return finish(errors.New("the answer does not end"))
}

// cutEcho removes the echo of command from the start of text. It ignores white space, because a device may wrap the
// echo at a width of its own.
func cutEcho(text, command string) (rest string, found bool) {
	rest = text
	for _, r := range removeSpaces(command) {
		rest, found = strings.CutPrefix(strings.TrimLeftFunc(rest, unicode.IsSpace), string(r))
		if !found {
			return strings.TrimSpace(text), false
		}
	}
	return strings.TrimRightFunc(rest, unicode.IsSpace), found
}

func removeSpaces(text string) string { return strings.Join(strings.Fields(text), "") }

// cleanOutput returns a terminal's output as plain text.
func cleanOutput(raw []byte) string {
	return decodeResponse(string(terminalControls.ReplaceAll(raw, nil)))
}

// decodeResponse converts a response to UTF-8. Chinese devices write GBK unless told otherwise. Each line is decoded by
// itself, because a banner or description is stored in whichever encoding its author typed it in.
func decodeResponse(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	var decoded strings.Builder
	for line := range strings.Lines(text) {
		decoded.WriteString(charset.DecodeString(line))
	}
	return decoded.String()
}
