// Chooses the program before .NET starts. The garbage collector reads its settings then, and those that are compiled in would hold for
// all programs, so it gets them as environment variables. src/Native/LinkedSettings.cs calls the functions that begin with mk_.
#define _GNU_SOURCE
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

static struct setting {
    const char *program; // empty for all programs
    const char *key;
    const char *value;
    bool exported;
} settings[] = {
#include "settings.h"
    {0},
};

static const char *program = "mk";

static bool applies(const struct setting *s) { return !*s->program || !strcmp(s->program, program); }

static bool is_variable(const struct setting *s) { return !strncmp(s->key, "DOTNET_", 7); }

__attribute__((constructor(101))) static void choose_program(void)
{
    for (struct setting *s = settings; s->key; s++)
        if (*s->program && !strcmp(s->program, program_invocation_short_name)) program = s->program;
    // A variable that is already set wins, as it does over a runtimeconfig.json.
    for (struct setting *s = settings; s->key; s++)
        s->exported = applies(s) && is_variable(s) && !getenv(s->key) && !setenv(s->key, s->value, 0);
}

const char *mk_program_name(void) { return program; }

// Removes the variables again, so that child processes get their own settings.
void mk_restore_environment(void)
{
    for (struct setting *s = settings; s->key; s++)
        if (s->exported) unsetenv(s->key);
}

// Returns the program's settings for AppContext, one for each call.
bool mk_next_setting(const char **key, const char **value)
{
    static struct setting *s = settings;
    while (s->key && (!applies(s) || is_variable(s))) s++;
    if (!s->key) return false;
    *key = s->key;
    *value = s++->value;
    return true;
}

__asm__(".pushsection .rodata\ntexts_begin: .incbin \"texts.tar.gz\"\ntexts_end:\n.popsection");
__attribute__((visibility("hidden"))) extern const char texts_begin[], texts_end[];

const char *mk_texts(long *length)
{
    *length = texts_end - texts_begin;
    return texts_begin;
}
