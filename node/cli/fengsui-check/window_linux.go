package main

import "errors"

// hasOwnWindow is false, because a desktop of Linux opens no terminal for a program.
func hasOwnWindow() bool { return false }

func openDocument(string) error { return errors.ErrUnsupported }

func restartAsAdmin() bool { return false }
