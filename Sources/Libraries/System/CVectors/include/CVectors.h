// The inner loop of vector search. It is in C because Swift cannot choose AVX2 at run time.
#pragma once

#include <stddef.h>
#include <stdint.h>

/// A rounded vector is its integers times `scale`. `error` is its distance from the true vector.
typedef struct {
  double scale;
  double length;
  double error;
} cvectors_rounding;

/// A vector is ruled out if this sum is negative, where `product` is its greatest possible dot product with the query:
///
///     product + constant + per_error * error + per_length * length + per_square * (error² - length²)
typedef struct {
  double constant;
  double per_error;
  double per_length;
  double per_square;
} cvectors_margin;

/// A vector, and the dot product of its integers with the query's in the dimensions so far. No sum may overflow.
typedef struct {
  uint32_t index;
  int32_t sum;
} cvectors_candidate;

/// Adds some dimensions to the candidates' sums, and moves those that are not ruled out to the front.
/// `vectors` has these dimensions of one vector after another, and the rest lengths are those in the later dimensions.
/// Returns the number of candidates that are left.
size_t cvectors_narrow(cvectors_candidate *candidates, size_t count, const int8_t *vectors, const float *rest_lengths,
                       const cvectors_rounding *roundings, const int16_t *query, size_t dimensions, double query_scale,
                       double query_rest_length, cvectors_margin margin);

/// Writes in how many bits each of the bit strings, which lie one after another, differs from the query.
void cvectors_distances(const uint64_t *signs, size_t count, const uint64_t *query, size_t words, uint16_t *distances);

/// Writes the dot product of the query with the vectors at the indices. No sum may overflow.
void cvectors_products(const int8_t *vectors, const uint32_t *indices, size_t count, const int16_t *query,
                       size_t dimensions, int32_t *products);
