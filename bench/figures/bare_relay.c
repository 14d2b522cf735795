// The least that a relay can do: it copies bytes between two ports of one address, on one thread.
// usage: bare ADDRESS LISTEN_PORT SERVER_PORT

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

static void watch(int poller, int from, int to) {
  setsockopt(from, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  struct epoll_event event = {EPOLLIN, {.u64 = (uint64_t)to << 32 | (uint32_t)from}};
  epoll_ctl(poller, EPOLL_CTL_ADD, from, &event);
}

int main(int count, char** words) {
  if (count != 4) return 2;
  struct sockaddr_in address = {AF_INET, htons(atoi(words[2])), {inet_addr(words[1])}};
  const int door = socket(AF_INET, SOCK_STREAM, 0), poller = epoll_create1(0);
  if (bind(door, (struct sockaddr*)&address, sizeof address) || listen(door, 64)) return 1;
  address.sin_port = htons(atoi(words[3]));
  watch(poller, door, 0);
  static char bytes[65536];
  for (struct epoll_event events[64];;) {
    for (int i = epoll_wait(poller, events, 64, -1); i-- > 0;) {
      const int from = (int)events[i].data.u64, to = (int)(events[i].data.u64 >> 32);
      if (from == door) {
        const int client = accept(door, NULL, NULL), server = socket(AF_INET, SOCK_STREAM, 0);
        if (connect(server, (struct sockaddr*)&address, sizeof address)) return 1;
        watch(poller, client, server);
        watch(poller, server, client);
        continue;
      }
      const ssize_t size = recv(from, bytes, sizeof bytes, 0);
      if (size > 0 && send(to, bytes, size, MSG_NOSIGNAL) == size) continue;
      close(from);
      close(to);
      break;  // The other events may be of these two.
    }
  }
}
