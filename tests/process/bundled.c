/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints all that it can learn about the host's directory in its argument, and fails. The output
 * enters the digest. tests/cli/kernel/programs_bundles.sh creates the directory. */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static void show(const char *path)
{
    char text[PATH_MAX] = "";
    char link[32];
    struct stat status = {0};
    const int file = open(path, O_RDONLY);
    if (file < 0) {
        printf("%s: errno %d\n", path, errno);
        return;
    }
    (void)fstat(file, &status);
    const ssize_t size = read(file, text, 32);
    printf("%s: %zd %.32s mode %o inode %lu", path, size, text, status.st_mode, status.st_ino);
    (void)snprintf(link, sizeof(link), "/proc/self/fd/%d", file);
    const ssize_t length = readlink(link, text, sizeof(text));
    printf(" at %.*s\n", (int)length, text);
    close(file);
}

static void list(const char *path)
{
    DIR *directory = opendir(path);
    for (const struct dirent *entry = NULL; directory != NULL && (entry = readdir(directory));) {
        printf("entry %s type %d inode %lu\n", entry->d_name, entry->d_type, entry->d_ino);
    }
    if (directory != NULL) {
        closedir(directory);
    }
}

static void show_mappings(void)
{
    char line[PATH_MAX];
    FILE *maps = fopen("/proc/self/maps", "r");
    while (maps != NULL && fgets(line, sizeof(line), maps) != NULL) {
        (void)fputs(line, stdout);
    }
    if (maps != NULL) {
        (void)fclose(maps);
    }
}

int main(int count, char **words)
{
    static const char *const paths[] = {
        "text",    "hard",         "relative",    "absolute", "inner/../text", "down/../text",
        "missing", "dangling",     "text/inside", "text/",    "loop",          "missing/../text",
        "null",    "odd \xff name"};
    char path[PATH_MAX] = "";
    (void)setvbuf(stdout, NULL, _IOLBF, 0);
    if (count < 2) {
        printf("child %s\n", realpath("/proc/self/exe", path));
        return 0;
    }
    printf("chdir %d\n", chdir(words[1]));
    printf("directory %s\n", getcwd(path, sizeof(path)));
    for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        show(paths[i]);
    }
    printf("link %.*s\n", (int)readlink("absolute", path, sizeof(path)), path);
    printf("nofollow %d, access %d\n", open("absolute", O_RDONLY | O_NOFOLLOW),
           access("text", X_OK));
    list("listed");
    show_mappings();
    if (fork() == 0) {
        execl("./helper", "helper", (char *)NULL);
        _exit(1);
    }
    (void)wait(NULL);
    return 3;
}
