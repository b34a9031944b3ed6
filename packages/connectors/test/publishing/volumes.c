// For LD_PRELOAD on Linux. The name of a directory decides how the file system below it behaves:
//   folded     names are found in any case, and with either Unicode form of "ö", as on macOS
//   linkless   hard links fail, as on SMB shares
//   busy       the first attempt of each rename fails, as on Windows while a scanner reads the file
#define _GNU_SOURCE
#include <ctype.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/syscall.h>

static char *fold(const char *name, char *folded) {
  char *end = folded;
  for (; *name; name++) {
    if (strncmp(name, "\xc3\xb6", 2) == 0) end = stpcpy(end, "o\xcc\x88"), name++;
    else *end++ = tolower((unsigned char)*name);
  }
  *end = 0;
  return folded;
}

// Appends the stored spelling of a name to the path of its directory.
static void append_stored(char *path, const char *name) {
  char wanted[2 * PATH_MAX], listed[2 * NAME_MAX];
  DIR *directory = ((DIR * (*)(const char *)) dlsym(RTLD_NEXT, "opendir"))(path);
  struct dirent *entry = NULL;
  fold(name, wanted);
  while (directory && (entry = readdir(directory)) && strcmp(fold(entry->d_name, listed), wanted) != 0) {}
  strcat(strcat(path, "/"), entry ? entry->d_name : name);
  if (directory) closedir(directory);
}

static long stored(long argument, char *path) {
  const char *given = (const char *)argument, *volume = given ? strstr(given, "/folded/") : NULL;
  if (!volume || strlen(given) > PATH_MAX / 2) return argument;
  char names[PATH_MAX], *rest = strcpy(names, volume + strlen("/folded/"));
  *stpncpy(path, given, volume - given + strlen("/folded")) = 0;
  while (rest) append_stored(path, strsep(&rest, "/"));
  return (long)path;
}

static int is_first_attempt(const char *name) {
  static atomic_char seen[1 << 20];
  unsigned hash = 0;
  while (*name) hash = hash * 31 + *name++;
  return !atomic_exchange(&seen[hash % sizeof seen], 1);
}

// Finding a name and creating it must be one step, or two threads could create two spellings.
static atomic_flag is_creating;

#define WRAP(name, is_locked, before)                                         \
  long wrap_##name(long, long, long, long, long, long, long) asm(#name);      \
  long wrap_##name(long a, long b, long c, long d, long e, long f, long g) {  \
    static long (*next)(long, ...);                                           \
    char first[PATH_MAX], second[PATH_MAX];                                   \
    if (!next) next = dlsym(RTLD_NEXT, #name);                                \
    while (is_locked && atomic_flag_test_and_set(&is_creating)) {}            \
    before;                                                                   \
    long result = next(a, b, c, d, e, f, g);                                  \
    if (is_locked) atomic_flag_clear(&is_creating);                           \
    return result;                                                            \
  }
#define FIRST(name) WRAP(name, 0, a = stored(a, first))
#define SECOND(name) WRAP(name, 0, b = stored(b, first))
#define BOTH(name, fails, code) WRAP(name, 0, if (fails) return (errno = code, -1); a = stored(a, first); b = stored(b, second))

FIRST(open) FIRST(open64) FIRST(rmdir) FIRST(unlink) FIRST(remove) FIRST(access) FIRST(opendir) FIRST(scandir64) FIRST(realpath)
FIRST(stat) FIRST(stat64) FIRST(lstat) FIRST(lstat64) SECOND(__xstat) SECOND(__xstat64) SECOND(__lxstat) SECOND(__lxstat64)
WRAP(mkdir, strstr((char *)a, "/folded/"), a = stored(a, first))
WRAP(syscall, 0, if (a == SYS_statx) c = stored(c, first))
BOTH(rename, strstr((char *)a, "/busy/") && is_first_attempt((char *)a), EBUSY)
BOTH(link, strstr((char *)b, "/linkless/"), ENOTSUP)
