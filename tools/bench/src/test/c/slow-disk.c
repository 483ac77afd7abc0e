/*
 * slow-disk FILE PROGRAM ARGUMENT...
 *
 * Becomes the program, and delays each of its syncs by the milliseconds that FILE holds at that moment, if it exists. It needs Linux
 * 5.19. A seccomp filter passes only the syncs to a supervisor process. A library could not intercept those of a Go program, and an
 * attached strace stops at every system call, which all but freezes a server on a busy machine.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static const char *delay_file;
static int listener;

static void *delay_sync(void *id) {
  unsigned millis;
  FILE *file = fopen(delay_file, "r");
  if (file) {
    if (fscanf(file, "%u", &millis) == 1) usleep(millis * 1000);
    fclose(file);
  }
  struct seccomp_notif_resp response = {.id = (uintptr_t)id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
  /* ENOENT: the caller was killed. */
  if (ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) != 0 && errno != ENOENT) err(1, "cannot resume a sync");
  return NULL;
}

/* Each sync gets a thread, so that those of several threads overlap, as they do on a disk. */
static void supervise(void) {
  for (;;) {
    struct seccomp_notif call = {0};
    pthread_t thread;
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) == 0) {
      if (pthread_create(&thread, NULL, delay_sync, (void *)(uintptr_t)call.id) != 0) errx(1, "cannot start a thread");
      pthread_detach(thread);
    } else if (errno != ENOENT && errno != EINTR) {
      err(1, "cannot receive a sync");
    }
  }
}

int main(int count, char **arguments) {
  if (count < 3) errx(2, "usage: slow-disk FILE PROGRAM ARGUMENT...");
  delay_file = arguments[1];
  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  /* As on a disk, no signal but SIGKILL interrupts the wait. */
  unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || (listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter)) < 0)
    err(1, "cannot install a seccomp filter");
  pid_t program = getpid(), supervisor = fork();
  if (supervisor < 0) err(1, "cannot fork");
  if (supervisor == 0) {
    /* The supervisor ends with the program. */
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == program) supervise();
    return 1;
  }
  execv(arguments[2], arguments + 2);
  err(1, "%s", arguments[2]);
}
