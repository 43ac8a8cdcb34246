//go:build odbc

package unixodbc

/*
#include <locale.h>

static void select_utf8(void) {
	if (!setlocale(LC_CTYPE, "C.UTF-8") && !setlocale(LC_CTYPE, "en_US.UTF-8")) {
		setlocale(LC_CTYPE, "zh_CN.UTF-8");
	}
}
*/
import "C"

// selectUTF8 sets the encoding of C's locale, which is ASCII at first. unixODBC converts names to that encoding for a
// driver without Unicode functions.
func selectUTF8() { C.select_utf8() }
