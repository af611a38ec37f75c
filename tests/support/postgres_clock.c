/* Adds the seconds in the file OFFSET_FILE to the time of day.
 *
 * PostgreSQL reads the clock in a signal handler. There, libfaketime's fopen() can corrupt the heap of an interrupted
 * malloc(), so nothing here may allocate memory.
 */
#include <fcntl.h>
#include <stdlib.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

int gettimeofday(struct timeval *result, void *zone) {
    char offset[32] = "";
    int file = open(OFFSET_FILE, O_RDONLY);
    if (file < 0 || read(file, offset, sizeof offset - 1) <= 0)
        abort();
    close(file);

    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    long long microseconds = now.tv_sec * 1000000LL + now.tv_nsec / 1000 + (long long)(atof(offset) * 1e6);
    result->tv_sec = microseconds / 1000000;
    result->tv_usec = microseconds % 1000000;
    return 0;
}
