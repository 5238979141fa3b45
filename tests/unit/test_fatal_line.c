/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The samples are shortened output of Node.js 20, .NET 10, Erlang/OTP 25, Python 3.11 and Go 1.19.
 */
#include "sim/process/deploy/fatal_line.h"

#include "tests/unit/harness.h"

#include <stdio.h>
#include <string.h>

#define TRACEBACK "Traceback (most recent call last):\n  File \"t.py\", line 4, in load\n"
#define VERSION   "\nNode.js v20.20.2\n"

/* The quoted line of a program that ends `delay` after this output, or "". */
static const char *quoted_after(const char *output, sq_time delay)
{
    static struct fatal_line fatal;
    static struct uncaught_line uncaught;
    char copy[2048];
    char *rest = NULL;
    memset(&fatal, 0, sizeof(fatal));
    memset(&uncaught, 0, sizeof(uncaught));
    (void)snprintf(copy, sizeof(copy), "%s", output);
    for (char *line = strtok_r(copy, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        fatal_line_read(&fatal, line, 0);
        uncaught_line_read(&uncaught, line, 0);
    }
    const char *line = uncaught_line_of(&uncaught, &fatal, delay);
    line = line != NULL ? line : fatal_line_of(&fatal, delay);
    return line != NULL ? line : "";
}

static const char *quoted(const char *output)
{
    return quoted_after(output, 0);
}

TEST(fatal_line, node_js_gives_the_error_and_the_first_own_function)
{
    CHECK_TEXT(quoted("/app/a.js:1\nfunction f(){throw new TypeError(\"bad key 7\")}; f()\n"
                      "             ^\n\nTypeError: bad key 7\n    at f (/app/a.js:1:20)\n"
                      "    at Object.<anonymous> (/app/a.js:1:49)\n" VERSION),
               "TypeError: bad key 7 in f");
    CHECK_TEXT(quoted("node:assert:90\n  throw new AssertionError(obj);\n  ^\n\n"
                      "AssertionError [ERR_ASSERTION]: 1 == 2\n"
                      "    at Module.load (node:internal/modules/cjs/loader:1266:32)\n"
                      "    at node:internal/main/run_main_module:28:49 {\n  actual: 1\n}" VERSION),
               "AssertionError [ERR_ASSERTION]: 1 == 2");
    CHECK_TEXT(quoted("/app/d.js:1\nthrow \"boom\"\n^\nboom\n(Use `node --trace-uncaught" VERSION),
               "boom");
    CHECK_TEXT(quoted("/etc/app.conf:1\nport = x\n^\nignored\nno quorum"), "");
    CHECK_TEXT(quoted(VERSION), "");
}

TEST(fatal_line, dotnet_gives_the_error_and_the_first_own_function)
{
    CHECK_TEXT(quoted("Unhandled exception. System.InvalidOperationException: no log\n"
                      " ---> System.IO.FileNotFoundException: Could not find file '/nope'.\n"
                      "   at Interop.ThrowExceptionForIoErrno(ErrorInfo errorInfo)\n"
                      "   at System.IO.File.ReadAllText(String path, Encoding encoding)\n"
                      "   at Store.Load() in /app/P.cs:line 1\n   at Store.Main(String[] a)"),
               "Unhandled exception. System.InvalidOperationException: no log in Store.Load");
    CHECK_TEXT(quoted("Process terminated.\nbad state\n   at Store.Main(System.String[])"),
               "Process terminated. bad state");
    CHECK_TEXT(quoted("Stack overflow.\nRepeated 261915 times:\n----\n   at Store.R(Int32)\n----"),
               "Stack overflow. in Store.R");
}

TEST(fatal_line, erlang_gives_the_slogan_of_its_crash_dump)
{
    static const char halt[] = "no quorum\n\nCrash dump is being written to: erl_crash.dump...done";
    CHECK_TEXT(quoted(halt), "no quorum");
    CHECK_TEXT(quoted_after(halt, INT64_C(2000000000)), "");
    CHECK_TEXT(quoted("escript: exception error: no match\n  in call from init:do_boot/3 "),
               "escript: exception error: no match");
}

TEST(fatal_line, python_gives_its_last_exception_unless_it_was_handled)
{
    CHECK_TEXT(quoted(TRACEBACK "ValueError: bad config\n  line 3\n"
                                "Exception ignored in: <function A.__del__>\n" TRACEBACK
                                "ZeroDivisionError: division by zero"),
               "ValueError: bad config");
    CHECK_TEXT(quoted(TRACEBACK "KeyError: 1\nDuring handling\n" TRACEBACK "OSError: full"),
               "OSError: full");
    CHECK_TEXT(quoted("Exception in thread Thread-1 (run):\n" TRACEBACK "KeyError: 1"),
               "KeyError: 1");
    CHECK_TEXT(quoted(TRACEBACK "AssertionError"), "AssertionError in load");
    CHECK_TEXT(quoted(TRACEBACK "OSError: refused\nERROR:root:no quorum"), "");
}

TEST(fatal_line, go_gives_its_signal_unless_an_assertion_explains_it)
{
    CHECK_TEXT(quoted("SIGABRT: abort\nPC=0x40268e m=0 sigcode=0\n\ngoroutine 1 [running]:"),
               "SIGABRT: abort");
    CHECK_TEXT(quoted("Assertion `x' failed.\nSIGABRT: abort\nPC=0x40268e m=0 sigcode=0"),
               "Assertion `x' failed.");
    CHECK_TEXT(quoted("db: a.cc:5: int Log::cut(int, bool): Assertion `f(x)' failed.\nSIGABRT: "
                      "abort\nPC=0x40268e m=0 sigcode=0"),
               "Log::cut: Assertion `f(x)' failed.");
}
