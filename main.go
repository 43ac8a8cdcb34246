// Command fengsui is a security monitoring platform for government networks, with one binary for province, city and
// county. The command line is implemented in node/cli.
package main

import (
	"os"

	"fengsui/node/cli"
)

func main() { os.Exit(cli.Main(os.Args[1:], cli.SystemEnv())) }
