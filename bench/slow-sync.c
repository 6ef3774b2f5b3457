/* Preloaded into servers: adds SYNC_DELAY_US to each sync, and to each write with O_DSYNC. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#define DELAYED(type, name, parameters, arguments, is_sync)  \
  type name parameters {                                     \
    static type(*real) parameters;                           \
    if (!real) real = dlsym(RTLD_NEXT, #name);               \
    type result = real arguments;                            \
    int error = errno;                                       \
    if (result >= 0 && (is_sync)) usleep(SYNC_DELAY_US);     \
    errno = error;                                           \
    return result;                                           \
  }
#define HAS_DSYNC (fcntl(fd, F_GETFL) & O_DSYNC)

DELAYED(int, fsync, (int fd), (fd), 1)
DELAYED(int, fdatasync, (int fd), (fd), 1)
DELAYED(ssize_t, pwrite, (int fd, const void *p, size_t n, off_t at), (fd, p, n, at), HAS_DSYNC)
DELAYED(ssize_t, pwrite64, (int fd, const void *p, size_t n, off64_t at), (fd, p, n, at), HAS_DSYNC)
DELAYED(ssize_t, pwritev, (int fd, const struct iovec *p, int n, off_t at), (fd, p, n, at), HAS_DSYNC)
DELAYED(ssize_t, pwritev64, (int fd, const struct iovec *p, int n, off64_t at), (fd, p, n, at), HAS_DSYNC)
