#include "CVectors.h"

#if defined(__x86_64__)
#define FOR_EACH_PROCESSOR __attribute__((target_clones("avx2", "default")))
#else
#define FOR_EACH_PROCESSOR
#endif

/// How many candidates ahead their memory is requested. The processor's own prefetching stops at gaps and at page ends.
static const size_t lookahead = 32;

FOR_EACH_PROCESSOR static size_t narrow(cvectors_candidate *candidates, size_t count, const int8_t *vectors,
                                        const float *rest_lengths, const cvectors_rounding *roundings,
                                        const int16_t *query, size_t dimensions, double query_scale,
                                        double query_rest_length, cvectors_margin margin) {
  size_t kept = 0;
  for (size_t position = 0; position < count; position += 1) {
    if (position + lookahead < count) {
      size_t later = candidates[position + lookahead].index;
      __builtin_prefetch(vectors + later * dimensions);
      __builtin_prefetch(vectors + later * dimensions + 64);
      __builtin_prefetch(roundings + later);
    }
    cvectors_candidate candidate = candidates[position];
    const int8_t *integers = vectors + candidate.index * dimensions;
    int32_t sum = candidate.sum;
#pragma clang loop vectorize_width(32) interleave_count(1)
    for (size_t at = 0; at < dimensions; at += 1) sum += integers[at] * query[at];

    cvectors_rounding own = roundings[candidate.index];
    double product = sum * query_scale * own.scale + query_rest_length * rest_lengths[candidate.index];
    double squares = own.error * own.error - own.length * own.length;
    double terms = margin.per_error * own.error + margin.per_length * own.length + margin.per_square * squares;
    // Infinite terms can make NaN, which rules nothing out.
    if (product + margin.constant + terms < 0) continue;
    candidates[kept] = (cvectors_candidate){candidate.index, sum};
    kept += 1;
  }
  return kept;
}

size_t cvectors_narrow(cvectors_candidate *candidates, size_t count, const int8_t *vectors, const float *rest_lengths,
                       const cvectors_rounding *roundings, const int16_t *query, size_t dimensions, double query_scale,
                       double query_rest_length, cvectors_margin margin) {
  return narrow(candidates, count, vectors, rest_lengths, roundings, query, dimensions, query_scale, query_rest_length,
                margin);
}

FOR_EACH_PROCESSOR static void compare_signs(const uint64_t *signs, size_t count, const uint64_t *query, size_t words,
                                             uint16_t *distances) {
  for (size_t index = 0; index < count; index += 1) {
    int distance = 0;
#pragma clang loop vectorize(disable)
    for (size_t at = 0; at < words; at += 1) distance += __builtin_popcountll(signs[index * words + at] ^ query[at]);
    distances[index] = (uint16_t)distance;
  }
}

void cvectors_distances(const uint64_t *signs, size_t count, const uint64_t *query, size_t words, uint16_t *distances) {
  compare_signs(signs, count, query, words, distances);
}

FOR_EACH_PROCESSOR static void multiply(const int8_t *vectors, const uint32_t *indices, size_t count,
                                        const int16_t *query, size_t dimensions, int32_t *products) {
  for (size_t position = 0; position < count; position += 1) {
    const int8_t *later = vectors + indices[position + 4 < count ? position + 4 : position] * dimensions;
    for (size_t at = 0; at < dimensions; at += 64) __builtin_prefetch(later + at);
    const int8_t *integers = vectors + indices[position] * dimensions;
    int32_t sum = 0;
#pragma clang loop vectorize_width(32) interleave_count(1)
    for (size_t at = 0; at < dimensions; at += 1) sum += integers[at] * query[at];
    products[position] = sum;
  }
}

void cvectors_products(const int8_t *vectors, const uint32_t *indices, size_t count, const int16_t *query,
                       size_t dimensions, int32_t *products) {
  multiply(vectors, indices, count, query, dimensions, products);
}
