/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Simulates the
 * server's TCP over IPv4 and its name lookups. In calls to the driver, the endpoint of a connection is one number: its
 * address * 65536 + its port.
 */
#include "lockstep.h"
#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

/* Among the options of TCP, this stands for SO_KEEPALIVE. */
enum { KEEP_ALIVE = 0 };

static double end_of(const struct sockaddr_in *address) {
  return ntohl(address->sin_addr.s_addr) * 65536.0 + ntohs(address->sin_port);
}

static struct sockaddr_in address_of(int64_t end) {
  return (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(end >> 16)}, .sin_port = htons(end & 0xffff)};
}

static int name_end(int fd, bool is_remote, __SOCKADDR_ARG address, socklen_t *length) {
  int64_t end = ON_HANDLE(NAME, fd, is_remote, 0);
  if (end < 0) return -1;
  struct sockaddr_in named = address_of(end);
  memcpy(address.__sockaddr__, &named, MIN(*length, sizeof named));
  *length = sizeof named;
  return 0;
}

int socket(int domain, int type, UNUSED int protocol) {
  /* As in a pod of a cluster without IPv6. */
  if (domain == AF_INET6) return fail(EAFNOSUPPORT);
  if (domain != AF_INET || (type & 0xf) != SOCK_STREAM) return refuse("a socket other than TCP", EAFNOSUPPORT);
  return descriptor_for(SOCKET_FD, call(SOCKET, 0, 0, 0, NULL, 0, NULL), type);
}

int bind(int fd, __CONST_SOCKADDR_ARG address, UNUSED socklen_t length) {
  return ON_HANDLE(BIND, fd, end_of(address.__sockaddr_in__), 0);
}

int listen(int fd, UNUSED int backlog) { return ON_HANDLE(LISTEN, fd, 0, 0); }

int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *length) { return name_end(fd, false, address, length); }

int getpeername(int fd, __SOCKADDR_ARG address, socklen_t *length) { return name_end(fd, true, address, length); }

int accept4(int listener, __SOCKADDR_ARG address, socklen_t *length, int flags) {
  if (type_of(listener) != SOCKET_FD) return fail(ENOTSOCK);
  if (!await_events(listener, POLLIN)) return fail(EAGAIN);
  int fd = descriptor_for(SOCKET_FD, ON_HANDLE(ACCEPT, listener, 0, 0), flags);
  if (fd >= 0 && address.__sockaddr__ != NULL) getpeername(fd, address, length);
  return fd;
}

int accept(int listener, __SOCKADDR_ARG address, socklen_t *length) { return accept4(listener, address, length, 0); }

int connect(int fd, __CONST_SOCKADDR_ARG address, UNUSED socklen_t length) {
  int result = ON_HANDLE(CONNECT, fd, end_of(address.__sockaddr_in__), 0);
  if (result == 0 || errno != EINPROGRESS) return result;
  if (!await_events(fd, POLLOUT)) return fail(EINPROGRESS);
  int error = ON_HANDLE(ERROR, fd, 0, 0);
  return error == 0 ? 0 : fail(error);
}

ssize_t send(int fd, const void *bytes, size_t length, UNUSED int flags) {
  return type_of(fd) == SOCKET_FD ? write(fd, bytes, length) : fail(ENOTSOCK);
}

ssize_t recv(int fd, void *bytes, size_t length, int flags) {
  if (flags & MSG_PEEK) return refuse("MSG_PEEK", EINVAL);
  return type_of(fd) == SOCKET_FD ? read(fd, bytes, length) : fail(ENOTSOCK);
}

int shutdown(int fd, int how) {
  if (type_of(fd) != SOCKET_FD) return fail(ENOTSOCK);
  post(SHUTDOWN, handle_of(fd), how, NULL, 0);
  return 0;
}

int setsockopt(int fd, int level, int option, const void *value, socklen_t length) {
  const struct timeval *timeout = value;
  if (type_of(fd) != SOCKET_FD) return fail(ENOTSOCK);
  if (level == SOL_SOCKET && (option == SO_RCVTIMEO || option == SO_SNDTIMEO))
    descriptors[fd].timeout_us[option == SO_SNDTIMEO] = timeout->tv_sec * 1000000LL + timeout->tv_usec;
  if (level == SOL_SOCKET && option == SO_KEEPALIVE) post(OPTION, handle_of(fd), KEEP_ALIVE, value, length);
  if (level == IPPROTO_TCP) post(OPTION, handle_of(fd), option, value, length);
  return 0;
}

/* Programs ask for an option before they set it, so these are the defaults of Linux. */
int getsockopt(int fd, int level, int option, void *value, socklen_t *length) {
  if (type_of(fd) != SOCKET_FD) return fail(ENOTSOCK);
  memset(value, 0, *length);
  if (level == SOL_SOCKET && option == SO_ERROR) *(int *)value = ON_HANDLE(ERROR, fd, 0, 0);
  if (level == IPPROTO_TCP)
    *(int *)value = option == TCP_KEEPIDLE ? 7200 : option == TCP_KEEPINTVL ? 75 : option == TCP_KEEPCNT ? 9 : 0;
  return 0;
}

/* As in the C library, this blocks its thread until the name server of the cluster has answered. */
int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found) {
  int flags = hints ? hints->ai_flags : 0;
  struct sockaddr_in address = address_of((flags & AI_PASSIVE ? INADDR_ANY : INADDR_LOOPBACK) * 65536LL);
  *found = NULL;
  if (hints && hints->ai_family == AF_INET6) return errno = EAFNOSUPPORT, EAI_FAMILY;
  /* Programs also parse the addresses in their configuration with this. */
  if (host != NULL && flags & AI_NUMERICHOST && strchr(host, ':')) return REAL(getaddrinfo)(host, port, hints, found);
  if (host != NULL && inet_pton(AF_INET, host, &address.sin_addr) != 1) {
    if (flags & AI_NUMERICHOST) return EAI_NONAME;
    int64_t end = ON_PATH(RESOLVE, host, 0, 0, NULL);
    if (end < 0) return errno == ENOENT ? EAI_NONAME : EAI_AGAIN;
    address = address_of(end);
  }
  address.sin_port = htons(port ? atoi(port) : 0);
  /* One block, as the C library's freeaddrinfo expects it. */
  struct { struct addrinfo info; struct sockaddr_in address; } *both = malloc(sizeof *both);
  if (both == NULL) return EAI_MEMORY;
  both->address = address;
  both->info = (struct addrinfo){.ai_family = AF_INET, .ai_socktype = SOCK_STREAM, .ai_protocol = IPPROTO_TCP};
  both->info.ai_addrlen = sizeof address;
  both->info.ai_addr = (void *)&both->address;
  *found = &both->info;
  return 0;
}
