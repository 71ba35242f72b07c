#include "CVectors.h"

#if defined(__x86_64__)
#define FOR_EACH_PROCESSOR __attribute__((target_clones("avx2", "default")))
#else
#define FOR_EACH_PROCESSOR
#endif

FOR_EACH_PROCESSOR static void multiply(const int8_t *vectors, size_t count, const int16_t *query, size_t dimensions,
                                        int32_t *products) {
  for (size_t index = 0; index < count; index += 1, vectors += dimensions) {
    // The processor's own prefetching stops at the end of each page.
    for (size_t at = 0; at < dimensions; at += 64) __builtin_prefetch(vectors + 2048 + at);
    int32_t sum = 0;
#pragma clang loop vectorize_width(32) interleave_count(1)
    for (size_t at = 0; at < dimensions; at += 1) sum += vectors[at] * query[at];
    products[index] = sum;
  }
}

void cvectors_dot_products(const int8_t *vectors, size_t count, const int16_t *query, size_t dimensions,
                           int32_t *products) {
  multiply(vectors, count, query, dimensions, products);
}
