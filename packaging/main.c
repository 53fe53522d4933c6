/* amserver and amtool share most of their code, so a release has one file with two names. */

#define _GNU_SOURCE
#include <string.h>

int AMServer_main(int argc, char **argv);
int amtool_main(int argc, char **argv);

int am_main_by_name(int argc, char **argv) {
    return argc > 0 && strstr(basename(argv[0]), "amtool") ? amtool_main(argc, argv) : AMServer_main(argc, argv);
}
