/*
 * Asks FileHook.Listener before each call of the C library on a file below one directory, and lets the call fail with the errno
 * that it returns. Preloaded into a JVM, it sees the calls of the JDK and of RocksDB alike.
 */
#define _GNU_SOURCE
#undef _FORTIFY_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <jni.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static JavaVM *vm;
static jobject listener;
static jmethodID before;
static char root[PATH_MAX];
static volatile int enabled;
static __thread int asking;

JNIEXPORT void JNICALL Java_dev_balsa_jepsen_sweep_FileHook_install(JNIEnv *env, jclass type, jstring directory, jobject target) {
  (*env)->GetJavaVM(env, &vm);
  (*env)->GetStringUTFRegion(env, directory, 0, (*env)->GetStringLength(env, directory), root);
  listener = (*env)->NewGlobalRef(env, target);
  before = (*env)->GetMethodID(env, (*env)->GetObjectClass(env, target), "before", "(Ljava/lang/String;Ljava/lang/String;)I");
}

JNIEXPORT void JNICALL Java_dev_balsa_jepsen_sweep_FileHook_enable(JNIEnv *env, jclass type, jboolean on) { enabled = on; }

/* Whether the call has to fail; if so, errno is set. */
static int fails(const char *call, const char *path) {
  if (!enabled || asking || strncmp(path, root, strlen(root)) != 0) return 0;
  int error = 0, saved = errno;
  JNIEnv *env;
  asking = 1;
  int foreign = (*vm)->GetEnv(vm, (void **)&env, JNI_VERSION_1_8) != JNI_OK;
  JavaVMAttachArgs name = {JNI_VERSION_1_8, "rocksdb", NULL};
  if (!foreign || (*vm)->AttachCurrentThreadAsDaemon(vm, (void **)&env, &name) == JNI_OK) {
    if (!(*env)->ExceptionCheck(env) && (*env)->PushLocalFrame(env, 2) == JNI_OK) {
      error = (*env)->CallIntMethod(env, listener, before, (*env)->NewStringUTF(env, call), (*env)->NewStringUTF(env, path));
      (*env)->PopLocalFrame(env, NULL);
    }
    if (foreign) (*vm)->DetachCurrentThread(vm);
  }
  asking = 0;
  errno = error ? error : saved;
  return error != 0;
}

static int fails_on(const char *call, int fd) {
  if (!enabled || asking) return 0;
  char link[32], path[PATH_MAX];
  int saved = errno;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  errno = saved;
  if (length < 0) return 0;
  path[length] = 0;
  return fails(call, path);
}

/* Defines the symbol NAME under another name in C, because the headers' declarations differ between versions of glibc. */
#define WRAP(type, name, parameters, arguments, condition, failure) \
  type hooked_##name parameters __asm__(#name);                     \
  type hooked_##name parameters {                                   \
    static type(*real) parameters;                                  \
    if (!real) real = dlsym(RTLD_NEXT, #name);                      \
    return (condition) ? failure : real arguments;                  \
  }

#define OPENING (flags & O_CREAT ? "create" : "open")
#define OPEN(name) WRAP(int, name, (const char *path, int flags, int mode), (path, flags, mode), fails(OPENING, path), -1)
#define OPEN_AT(name) WRAP(int, name, (int at, const char *path, int flags, int mode), (at, path, flags, mode), fails(OPENING, path), -1)
#define STAT(name, call) WRAP(int, name, (const char *path, void *out), (path, out), fails(call, path), -1)
#define OLD_STAT(name) WRAP(int, name, (int version, const char *path, void *out), (version, path, out), fails("stat", path), -1)
#define STREAM(name, call) WRAP(ssize_t, name, (int fd, void *data, size_t n), (fd, data, n), fails_on(call, fd), -1)
#define AT(name, call) WRAP(ssize_t, name, (int fd, void *data, size_t n, off_t at), (fd, data, n, at), fails_on(call, fd), -1)
#define BUFFERED(name) WRAP(size_t, name, (void *data, size_t size, size_t n, FILE *in), (data, size, n, in), fails_on("read", fileno(in)), 0)
#define LIST(name) WRAP(void *, name, (DIR * directory), (directory), fails_on("list", dirfd(directory)), NULL)
#define SIZE(name) WRAP(int, name, (int fd, void *out), (fd, out), fails_on("size", fd), -1)
#define OLD_SIZE(name) WRAP(int, name, (int version, int fd, void *out), (version, fd, out), fails_on("size", fd), -1)
#define SYNC(name) WRAP(int, name, (int fd), (fd), fails_on("sync", fd), -1)
#define TRUNCATE(name) WRAP(int, name, (int fd, off_t size), (fd, size), fails_on("truncate", fd), -1)
#define DELETE(name) WRAP(int, name, (const char *path), (path), fails("delete", path), -1)
#define LOCKING (what == F_SETLK && lock->l_type != F_UNLCK)
#define LOCK(name) WRAP(int, name, (int fd, int what, struct flock *lock), (fd, what, lock), LOCKING && fails_on("lock", fd), -1)

OPEN(open) OPEN(open64) OPEN_AT(openat) OPEN_AT(openat64)
STAT(stat, "stat") STAT(stat64, "stat") STAT(lstat, "stat") STAT(lstat64, "stat") STAT(statvfs, "stat") STAT(statvfs64, "stat")
OLD_STAT(__xstat) OLD_STAT(__xstat64) OLD_STAT(__lxstat64)
SIZE(fstat) SIZE(fstat64) OLD_SIZE(__fxstat) OLD_SIZE(__fxstat64)
STREAM(read, "read") AT(pread, "read") AT(pread64, "read") BUFFERED(fread) BUFFERED(fread_unlocked)
STREAM(write, "write") AT(pwrite, "write") AT(pwrite64, "write")
LIST(readdir) LIST(readdir64) SYNC(fsync) SYNC(fdatasync) TRUNCATE(ftruncate) TRUNCATE(ftruncate64)
DELETE(unlink) DELETE(rmdir) LOCK(fcntl) LOCK(fcntl64)
WRAP(int, statx, (int at, const char *path, int flags, unsigned mask, void *out), (at, path, flags, mask, out), fails("stat", path), -1)
WRAP(int, access, (const char *path, int mode), (path, mode), fails("stat", path), -1)
WRAP(void *, opendir, (const char *path), (path), fails("open", path), NULL)
WRAP(int, mkdir, (const char *path, int mode), (path, mode), fails("mkdir", path), -1)
WRAP(int, chmod, (const char *path, int mode), (path, mode), fails("chmod", path), -1)
WRAP(int, rename, (const char *from, const char *to), (from, to), fails("rename", from), -1)
WRAP(int, link, (const char *from, const char *to), (from, to), fails("link", from), -1)
WRAP(int, fallocate, (int fd, int mode, off_t at, off_t n), (fd, mode, at, n), fails_on("allocate", fd), -1)

/* Only a file that was open for writing can report an error here, and Linux releases its descriptor all the same. */
int close(int fd) {
  static int (*real)(int);
  if (!real) real = dlsym(RTLD_NEXT, "close");
  int error = enabled && (fcntl(fd, F_GETFL) & O_ACCMODE) != O_RDONLY && fails_on("close", fd) ? errno : 0;
  int result = real(fd);
  if (error) errno = error;
  return error ? -1 : result;
}
