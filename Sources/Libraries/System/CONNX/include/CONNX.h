// Runs a BERT model with ONNX Runtime, which is loaded at run time because few installations have it.
#pragma once

#include <stddef.h>
#include <stdint.h>

typedef struct connx_model connx_model;

/// Both come as bytes, so that a file which is changed afterwards cannot crash the process.
/// Returns NULL and writes a message if either cannot be loaded.
connx_model *connx_open(const void *library, size_t library_size, const void *model, size_t model_size, char *message,
                        size_t message_capacity);

/// Writes the sum of the tokens' output vectors. Any number of threads may call it at once.
/// Returns the number of dimensions, or 0 if the model fails or has more than `capacity`.
size_t connx_embed(const connx_model *model, const int64_t *tokens, size_t count, float *sum, size_t capacity);

void connx_close(connx_model *model);
