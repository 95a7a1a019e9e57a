/*
 * Sends every frame that arrives on a network device back, a fixed time after its arrival. Unlike `tc netem`, it needs no
 * optional kernel module. See isolate.sh for the network around it.
 *
 * Usage: delay-line DEVICE MICROSECONDS
 *
 * It prints "BENCH ready", and answers each line on standard input with "BENCH delay PACKETS DROPPED P50 P99", which covers
 * the time since the previous line. The percentiles are the actual delays in microseconds. It exits at the end of the input.
 *
 * The socket's receive buffer is the queue, and the kernel timestamps each arrival, so only one frame is handled at a time.
 */
#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <pthread.h>
#include <sched.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>

enum {
    FRAME_BYTES = 1 << 17,
    QUEUE_BYTES = 16 << 20,
    HISTOGRAM_MICROS = 1 << 15,
    LEAD_STEP_NANOS = 250,
    NANOS_PER_SECOND = 1000000000,
};

static int line;
/* The number of frames by their actual delay in microseconds. The last element also counts longer delays. */
static atomic_uint histogram[HISTOGRAM_MICROS];

static void require(int is_ok, const char *action) {
    if (!is_ok) {
        perror(action);
        exit(1);
    }
}

static int64_t nanos(struct timespec time) {
    return (int64_t) time.tv_sec * NANOS_PER_SECOND + time.tv_nsec;
}

/* Uses the clock of the kernel's timestamps. */
static int64_t now_nanos(void) {
    struct timespec time;
    clock_gettime(CLOCK_REALTIME, &time);
    return nanos(time);
}

static int set_option(int level, int name, int value) {
    return setsockopt(line, level, name, &value, sizeof value) == 0;
}

static void open_line(const char *device) {
    struct sockaddr_ll address = {
        .sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_IP), .sll_ifindex = (int) if_nametoindex(device)};
    require(address.sll_ifindex != 0, device);
    line = socket(AF_PACKET, SOCK_RAW, 0);
    require(line >= 0, "cannot open a packet socket");
    require(set_option(SOL_SOCKET, SO_TIMESTAMPNS, 1), "cannot enable timestamps");
    /* Preserves checksum and segmentation offload. */
    require(set_option(SOL_PACKET, PACKET_VNET_HDR, 1), "cannot enable offload headers");
    /* Only root may exceed net.core.rmem_max. */
    require(set_option(SOL_SOCKET, SO_RCVBUFFORCE, QUEUE_BYTES) || set_option(SOL_SOCKET, SO_RCVBUF, QUEUE_BYTES),
            "cannot size the queue");
    require(bind(line, (struct sockaddr *) &address, sizeof address) == 0, "cannot bind the packet socket");
}

/* Waits for the next frame, and returns its length. */
static size_t receive(char *frame, int64_t *arrival_nanos) {
    union {
        struct cmsghdr header;
        char bytes[CMSG_SPACE(sizeof(struct timespec))];
    } control;
    struct iovec data = {frame, FRAME_BYTES};
    struct msghdr message = {.msg_iov = &data, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = sizeof control};
    ssize_t length = recvmsg(line, &message, 0);
    require(length >= 0 && message.msg_controllen > 0, "cannot receive a frame");
    struct timespec arrival;
    memcpy(&arrival, CMSG_DATA(&control.header), sizeof arrival);
    *arrival_nanos = nanos(arrival);
    return (size_t) length;
}

static _Noreturn void relay(int64_t delay_nanos) {
    static char frame[FRAME_BYTES];
    /* How early to wake up. It follows the median lateness, which differs between idle and busy cores. */
    int64_t lead_nanos = 0;
    for (;;) {
        int64_t arrival_nanos;
        size_t length = receive(frame, &arrival_nanos);
        int64_t wait_nanos = arrival_nanos + delay_nanos - lead_nanos - now_nanos();
        if (wait_nanos > 0 && wait_nanos <= delay_nanos) { /* longer only if the clock was set back */
            nanosleep(&(struct timespec) {.tv_nsec = wait_nanos}, NULL);
        }
        int64_t actual_nanos = now_nanos() - arrival_nanos;
        require(send(line, frame, length, 0) >= 0, "cannot send a frame");

        if (actual_nanos > delay_nanos && lead_nanos < delay_nanos / 4) {
            lead_nanos += LEAD_STEP_NANOS;
        } else if (actual_nanos < delay_nanos && lead_nanos > 0) {
            lead_nanos -= LEAD_STEP_NANOS;
        }
        uint64_t micros = (uint64_t) actual_nanos / 1000;
        histogram[micros < HISTOGRAM_MICROS ? micros : HISTOGRAM_MICROS - 1]++;
    }
}

static int percentile(const unsigned *counts, uint64_t total, int percent) {
    int micros = 0;
    for (uint64_t seen = counts[0]; seen * 100 < total * percent; seen += counts[micros]) {
        micros++;
    }
    return micros;
}

static void report(void) {
    static unsigned counts[HISTOGRAM_MICROS];
    uint64_t total = 0;
    for (int micros = 0; micros < HISTOGRAM_MICROS; micros++) {
        counts[micros] = atomic_exchange(&histogram[micros], 0);
        total += counts[micros];
    }
    struct tpacket_stats queue;
    socklen_t size = sizeof queue;
    require(getsockopt(line, SOL_PACKET, PACKET_STATISTICS, &queue, &size) == 0, "cannot count dropped frames");
    printf("BENCH delay %llu %u %d %d\n", (unsigned long long) total, queue.tp_drops, percentile(counts, total, 50),
           percentile(counts, total, 99));
}

static void *serve_reports(void *unused) {
    (void) unused;
    setlinebuf(stdout);
    puts("BENCH ready");
    for (int input = getchar(); input != EOF; input = getchar()) {
        if (input == '\n') {
            report();
        }
    }
    exit(0);
}

int main(int argc, char **argv) {
    if (argc != 3) {
        fputs("usage: delay-line DEVICE MICROSECONDS\n", stderr);
        return 2;
    }
    open_line(argv[1]);
    pthread_t reporter;
    require(pthread_create(&reporter, NULL, serve_reports, NULL) == 0, "cannot start a thread");
    /* A network does not wait for a core. Without the right to real-time priority, the reports show the effect. */
    sched_setscheduler(0, SCHED_FIFO, &(struct sched_param) {.sched_priority = 1});
    prctl(PR_SET_TIMERSLACK, 1);
    relay(atol(argv[2]) * 1000);
}
