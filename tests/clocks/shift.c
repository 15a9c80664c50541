/* Add SHIFT_SECONDS to the wall clock of a process. tests/with-date compiles this file for LD_PRELOAD.
 *
 * libfaketime 0.9.10 cannot do this job: in Python 3.11, it breaks either time.sleep() or the timeouts of locks.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* A monotonic clock counts from the last boot, so it never gets this far. */
#define MIN_WALL_SECONDS 1000000000

static int (*libc_clock_gettime)(clockid_t, struct timespec *);

__attribute__((constructor)) static void find_libc_clock(void) {
    libc_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    /* A memory allocator may read the clock before constructors run, and dlsym() would call that allocator. */
    int error = libc_clock_gettime ? libc_clock_gettime(clock, now) : syscall(SYS_clock_gettime, clock, now);
    if (!error && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
        now->tv_sec += SHIFT_SECONDS;
    return error;
}

int gettimeofday(struct timeval *result, void *zone) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    TIMESPEC_TO_TIMEVAL(result, &now);
    return zone ? syscall(SYS_gettimeofday, NULL, zone) : 0;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result)
        *result = now.tv_sec;
    return now.tv_sec;
}

/* The kernel compares a deadline with the real time. */
static struct timespec unshift(const struct timespec *deadline) {
    return (struct timespec){deadline->tv_sec - SHIFT_SECONDS, deadline->tv_nsec};
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
    struct timespec real_deadline = unshift(deadline);
    return sem_clockwait(semaphore, CLOCK_REALTIME, &real_deadline);
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
    /* A condition variable may use either clock, and does not reveal which. */
    if (deadline->tv_sec < MIN_WALL_SECONDS)
        return pthread_cond_clockwait(condition, mutex, CLOCK_MONOTONIC, deadline);
    struct timespec real_deadline = unshift(deadline);
    return pthread_cond_clockwait(condition, mutex, CLOCK_REALTIME, &real_deadline);
}
