/*
 * Part of the preloaded library that makes a real server deterministic in a simulation; see lockstep.h. Gives the
 * server random bytes, for the C library, OpenSSL and libuuid, that all follow from the seed.
 */
#include "lockstep.h"
#include <sys/random.h>

/* SplitMix64. */
uint64_t draw(void) {
  uint64_t bits = lockstep->random += 0x9e3779b97f4a7c15;
  bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
  return bits ^ bits >> 31;
}

/* On threads nothing has to repeat, and the salts and keys of a server must not be guessed. */
ssize_t getrandom(void *bytes, size_t count, UNUSED unsigned flags) {
  if (self != NULL && lockstep->has_real_chance) return syscall(SYS_getrandom, bytes, count, 0);
  for (size_t index = 0; index < count; index++) ((uint8_t *)bytes)[index] = self == NULL ? index : draw();
  return count;
}

int getentropy(void *bytes, size_t count) { return getrandom(bytes, count, 0) < 0 ? -1 : 0; }

int RAND_bytes(unsigned char *bytes, int count) { return getrandom(bytes, count, 0) == count; }

int RAND_status(void) { return 1; }

/* A program can call this in each new process, and it would set up all of OpenSSL. */
int RAND_poll(void) { return 1; }

void uuid_generate_random(unsigned char *uuid) {
  getrandom(uuid, 16, 0);
  uuid[6] = (uuid[6] & 0x0f) | 0x40;
  uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

/* Version 1 of RFC 4122: the time in steps of 100 ns since 1582, and here a random node. */
void uuid_generate_time(unsigned char *uuid) {
  uint64_t steps = (++lockstep->now_us + lockstep->wall_offset_us) * 10 + 0x01b21dd213814000;
  uint64_t fields = htobe64(steps << 32 | (steps >> 32 & 0xffff) << 16 | 0x1000 | steps >> 48);
  uuid_generate_random(uuid);
  memcpy(uuid, &fields, sizeof fields);
}
