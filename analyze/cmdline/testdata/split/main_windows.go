// Command split has Windows split each line of the file lines.txt, and prints the arguments with "¦" between them.
package main

import (
	"os"
	"strings"
	"syscall"
)

func main() {
	text, err := os.ReadFile("lines.txt")
	if err != nil {
		panic(err)
	}
	var results []string
	for line := range strings.SplitSeq(string(text), "\n") {
		results = append(results, strings.Join(splitArguments(line), "¦"))
	}
	if _, err := os.Stdout.WriteString(strings.Join(results, "\n")); err != nil {
		panic(err)
	}
}

func splitArguments(line string) (arguments []string) {
	wide, err := syscall.UTF16PtrFromString("program " + line)
	if err != nil {
		panic(err)
	}
	var count int32
	pointers, err := syscall.CommandLineToArgv(wide, &count)
	if err != nil {
		panic(err)
	}
	for _, pointer := range pointers[1:count] {
		arguments = append(arguments, syscall.UTF16ToString(pointer[:]))
	}
	return arguments
}
