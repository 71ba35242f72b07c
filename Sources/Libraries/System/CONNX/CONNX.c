#define _GNU_SOURCE
#include "CONNX.h"

#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

// Debian 12 has no header for the runtime. These are the places in its table of functions, OrtApi, which never change.
enum {
  GET_ERROR_MESSAGE = 2,
  CREATE_ENV = 3,
  DISABLE_TELEMETRY_EVENTS = 6,
  CREATE_SESSION_FROM_ARRAY = 8,
  RUN = 9,
  CREATE_SESSION_OPTIONS = 10,
  DISABLE_MEM_PATTERN = 17,
  DISABLE_CPU_MEM_ARENA = 19,
  SET_INTRA_OP_NUM_THREADS = 24,
  CREATE_TENSOR_WITH_DATA = 49,
  GET_TENSOR_MUTABLE_DATA = 51,
  GET_TENSOR_SHAPE_ELEMENT_COUNT = 64,
  GET_TENSOR_TYPE_AND_SHAPE = 65,
  CREATE_CPU_MEMORY_INFO = 69,
  RELEASE_ENV = 92,
  RELEASE_STATUS = 93,
  RELEASE_MEMORY_INFO = 94,
  RELEASE_SESSION = 95,
  RELEASE_VALUE = 96,
  RELEASE_TENSOR_TYPE_AND_SHAPE = 99,
  RELEASE_SESSION_OPTIONS = 100,
};

enum { API_VERSION = 16, LOG_ONLY_FATAL = 4, TYPE_INT64 = 7, MAX_TOKENS = 512 };

struct connx_model {
  void *const *api;
  void *environment;
  void *memory;
  void *session;
};

// A function that returns a status, which is NULL for success.
#define FUNCTION(model, place, ...) ((void *(*)(__VA_ARGS__))(model)->api[place])

static void release(const connx_model *model, int place, void *object) {
  if (object) ((void (*)(void *))model->api[place])(object);
}

/// The library stays loaded, since it cannot be unloaded safely.
static void *const *load_library(const void *bytes, size_t size, char *message, size_t capacity) {
  const int file = memfd_create("onnxruntime", MFD_CLOEXEC);
  if (file < 0 || write(file, bytes, size) != (ssize_t)size) {
    snprintf(message, capacity, "no memory for the runtime");
    if (file >= 0) close(file);
    return NULL;
  }
  char path[32];
  snprintf(path, sizeof path, "/proc/self/fd/%d", file);
  void *library = dlopen(path, RTLD_NOW | RTLD_LOCAL);
  void *const *(*get_base)(void) = library ? dlsym(library, "OrtGetApiBase") : NULL;
  if (!get_base) {
    snprintf(message, capacity, "%s", dlerror());
    close(file);
    return NULL;
  }
  void *const *api = ((void *const *(*)(uint32_t))get_base()[0])(API_VERSION);
  if (!api) snprintf(message, capacity, "the runtime is older than 1.%d", API_VERSION);
  return api;
}

static void *open_session(connx_model *model, const void *bytes, size_t size) {
  void *options = NULL;
  void *status =
      FUNCTION(model, CREATE_ENV, int, const char *, void **)(LOG_ONLY_FATAL, "marquee", &model->environment);
  if (!status) status = FUNCTION(model, DISABLE_TELEMETRY_EVENTS, void *)(model->environment);
  if (!status) status = FUNCTION(model, CREATE_CPU_MEMORY_INFO, int, int, void **)(0, 0, &model->memory);
  if (!status) status = FUNCTION(model, CREATE_SESSION_OPTIONS, void **)(&options);
  // It runs on the caller's thread, and keeps no memory for each length of input.
  if (!status) status = FUNCTION(model, SET_INTRA_OP_NUM_THREADS, void *, int)(options, 1);
  if (!status) status = FUNCTION(model, DISABLE_MEM_PATTERN, void *)(options);
  if (!status) status = FUNCTION(model, DISABLE_CPU_MEM_ARENA, void *)(options);
  if (!status) {
    status = FUNCTION(model, CREATE_SESSION_FROM_ARRAY, void *, const void *, size_t, void *, void **)(
        model->environment, bytes, size, options, &model->session);
  }
  release(model, RELEASE_SESSION_OPTIONS, options);
  return status;
}

connx_model *connx_open(const void *library, size_t library_size, const void *bytes, size_t size, char *message,
                        size_t message_capacity) {
  void *const *api = load_library(library, library_size, message, message_capacity);
  connx_model *model = api ? calloc(1, sizeof *model) : NULL;
  if (!model) return NULL;
  model->api = api;
  void *status = open_session(model, bytes, size);
  if (!status) return model;
  snprintf(message, message_capacity, "%s", (const char *)FUNCTION(model, GET_ERROR_MESSAGE, void *)(status));
  release(model, RELEASE_STATUS, status);
  connx_close(model);
  return NULL;
}

static void *run(const connx_model *model, const int64_t *tokens, size_t count, void **output) {
  static const char *const input_names[] = {"input_ids", "attention_mask", "token_type_ids"};
  static const char *const output_names[] = {"last_hidden_state"};
  int64_t values[3][MAX_TOKENS];
  for (size_t at = 0; at < count; at += 1) {
    values[0][at] = tokens[at];
    values[1][at] = 1;
    values[2][at] = 0;
  }
  const int64_t shape[] = {1, (int64_t)count};
  void *inputs[3] = {NULL};
  void *status = NULL;
  for (size_t input = 0; input < 3 && !status; input += 1) {
    status = FUNCTION(model, CREATE_TENSOR_WITH_DATA, void *, void *, size_t, const int64_t *, size_t, int, void **)(
        model->memory, values[input], count * sizeof(int64_t), shape, 2, TYPE_INT64, &inputs[input]);
  }
  if (!status) {
    status = FUNCTION(model, RUN, void *, void *, const char *const *, void **, size_t, const char *const *, size_t,
                      void **)(model->session, NULL, input_names, inputs, 3, output_names, 1, output);
  }
  for (size_t input = 0; input < 3; input += 1) release(model, RELEASE_VALUE, inputs[input]);
  return status;
}

size_t connx_embed(const connx_model *model, const int64_t *tokens, size_t count, float *sum, size_t capacity) {
  if (count == 0 || count > MAX_TOKENS) return 0;
  void *output = NULL;
  void *shape = NULL;
  float *vectors = NULL;
  size_t values = 0;
  void *status = run(model, tokens, count, &output);
  if (!status) status = FUNCTION(model, GET_TENSOR_TYPE_AND_SHAPE, void *, void **)(output, &shape);
  if (!status) status = FUNCTION(model, GET_TENSOR_SHAPE_ELEMENT_COUNT, void *, size_t *)(shape, &values);
  if (!status) status = FUNCTION(model, GET_TENSOR_MUTABLE_DATA, void *, float **)(output, &vectors);
  const size_t dimensions = status || values / count > capacity ? 0 : values / count;
  for (size_t at = 0; at < dimensions; at += 1) sum[at] = 0;
  for (size_t token = 0; token < count; token += 1) {
    for (size_t at = 0; at < dimensions; at += 1) sum[at] += vectors[token * dimensions + at];
  }
  release(model, RELEASE_STATUS, status);
  release(model, RELEASE_TENSOR_TYPE_AND_SHAPE, shape);
  release(model, RELEASE_VALUE, output);
  return dimensions;
}

void connx_close(connx_model *model) {
  release(model, RELEASE_SESSION, model->session);
  release(model, RELEASE_MEMORY_INFO, model->memory);
  release(model, RELEASE_ENV, model->environment);
  free(model);
}
