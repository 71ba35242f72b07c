// The inner loop of vector search. It is in C because Swift cannot choose AVX2 at run time.
#pragma once

#include <stddef.h>
#include <stdint.h>

/// The dot product of `query` with each of `count` vectors, which lie one after another. No sum may overflow.
void cvectors_dot_products(const int8_t *vectors, size_t count, const int16_t *query, size_t dimensions,
                           int32_t *products);
