// SPDX-License-Identifier: Apache-2.0
// The C interface of libbraid_cedar.so, which tools/install_cedar builds. It replaces the
// JavaScript glue of Cedar's WebAssembly module: a JavaScript value is represented by its JSON
// text.
//
// Threads: any. The wasm2c runtime has global state, so calls run one at a time. Each runs on its
// own thread, whose stack is large enough for the module's call depth limit. No signal is used.
#include <pthread.h>

#include <stdlib.h>
#include <string.h>

#include "cedar.h"
#include "wasm-rt-impl.h"
#ifdef WASM_RT_THREAD_LOCAL  // after wabt 1.0.32
#include "wasm-rt-exceptions.h"
#endif

#define EXPORTED __attribute__((visibility("default")))

// wasm2c changed its names after wabt 1.0.32. IMPORT and GLUE take a name without its leading `__`,
// and GLUE_IMPORT one without `__wbg___`.
#ifndef WASM_RT_THREAD_LOCAL  // wabt 1.0.32
#define IMPORTS Z_Z2EZ2Fcedar_wasm_bgZ2Ejs_instance_t
#define IMPORT(name) Z_Z2EZ2Fcedar_wasm_bgZ2EjsZ___##name
#define GLUE_IMPORT(name) IMPORT(wbg___##name)
#define EXPORT(name) Z_cedarZ_##name
#define GLUE(name) EXPORT(__##name)
#define MODULE(name) Z_cedar_##name
typedef Z_cedar_instance_t Module;
#else
#define IMPORTS w2c_0x2E0x2Fcedar__wasm__bg0x2Ejs
#define IMPORT(name) w2c_0x2E0x2Fcedar__wasm__bg0x2Ejs_0x5F_##name
#define GLUE_IMPORT(name) IMPORT(wbg_0x5F_##name)
#define EXPORT(name) w2c_cedar_##name
#define GLUE(name) w2c_cedar_0x5F_##name
#define MODULE(name) wasm2c_cedar_##name
typedef w2c_cedar Module;
#endif

enum { kStackBytes = 32 << 20, kMemoryPagesMax = 4096 };
enum Function { kValidate, kPreparse, kAuthorize };

typedef struct IMPORTS {
  Module module;
  char* answer;
} Instance;

typedef struct {
  Instance** instance;
  int function;
  const char* request;
  const char* failure;
} Call;

static pthread_mutex_t runtime_mutex = PTHREAD_MUTEX_INITIALIZER;

static char* memory_at(Instance* instance, u32 offset, size_t size) {
  const wasm_rt_memory_t* memory = EXPORT(memory)(&instance->module);
  if (offset > memory->size || size > memory->size - offset) wasm_rt_trap(WASM_RT_TRAP_OOB);
  return (char*)memory->data + offset;
}

static u32 copy_in(Instance* instance, const char* text) {
  const size_t size = strlen(text);
  const u32 offset = GLUE(wbindgen_malloc)(&instance->module, (u32)size, 1);
  memcpy(memory_at(instance, offset, size), text, size);
  return offset;
}

// NOLINTBEGIN(misc-unused-parameters): the module fixes the signatures of its imports
u32 GLUE_IMPORT(wbindgen_is_undefined_c0cca72b82b86f4d)(Instance* instance, void* value) {
  return value == NULL;
}

void* IMPORT(wbg_stringify_a2c39d991e1bf91d)(Instance* instance, void* value) { return value; }

void GLUE_IMPORT(wbindgen_string_get_914df97fcfa788f2)(Instance* instance, u32 out, void* value) {
  const u32 slice[] = {copy_in(instance, value), (u32)strlen(value)};
  memcpy(memory_at(instance, out, sizeof slice), slice, sizeof slice);
}

void* IMPORT(wbg_parse_545d11396395fbbd)(Instance* instance, u32 offset, u32 size) {
  char* text = strndup(memory_at(instance, offset, size), size);
  if (text == NULL) wasm_rt_trap(WASM_RT_TRAP_EXHAUSTION);
  free(instance->answer);
  return instance->answer = text;
}

void GLUE_IMPORT(wbindgen_throw_81fc77679af83bc6)(Instance* instance, u32 offset, u32 size) {
  wasm_rt_trap(WASM_RT_TRAP_UNCAUGHT_EXCEPTION);
}

// The slots of undefined, null, true and false.
void IMPORT(wbindgen_init_externref_table)(Instance* instance) {
  wasm_rt_grow_externref_table(GLUE(wbindgen_externrefs)(&instance->module), 4, NULL);
}
// NOLINTEND(misc-unused-parameters)

static void instantiate(Instance** out) {
  static bool is_initialised = false;
  if (!is_initialised) {
    wasm_rt_init();
#ifndef WASM_RT_THREAD_LOCAL  // wabt 1.0.32
    MODULE(init_module)();
#endif
    is_initialised = true;
  }
  Instance* instance = *out = calloc(1, sizeof(Instance));
  if (instance == NULL) wasm_rt_trap(WASM_RT_TRAP_EXHAUSTION);
  MODULE(instantiate)(&instance->module, instance);
  EXPORT(memory)(&instance->module)->max_pages = kMemoryPagesMax;
  GLUE(wbindgen_start)(&instance->module);
}

static void dispatch(Call* call) {
  if (*call->instance == NULL) instantiate(call->instance);
  Instance* instance = *call->instance;
  Module* module = &instance->module;
  void* request = (void*)call->request;
  const void* answer = NULL;
  switch (call->function) {
    case kValidate: answer = EXPORT(validate)(module, request); break;
    case kPreparse:
      answer = EXPORT(preparsePolicySet)(module, copy_in(instance, "p"), 1, request);
      break;
    case kAuthorize: answer = EXPORT(statefulIsAuthorized)(module, request); break;
    default: break;
  }
  if (answer == NULL || answer != instance->answer) call->failure = "No answer";
}

static void* run(void* argument) {
  Call* call = argument;
  const wasm_rt_trap_t trap = wasm_rt_impl_try();
  if (trap == WASM_RT_TRAP_NONE) {
    dispatch(call);
  } else {
    call->failure = wasm_rt_strerror(trap);
  }
  return NULL;
}

EXPORTED void braid_cedar_free(void* handle) {
  Instance* instance = handle;
  if (instance == NULL) return;
  MODULE(free)(&instance->module);
  free(instance->answer);
  free(instance);
}

// Creates the instance if `*handle` is null. Returns JSON that is valid until the instance's next
// call. After a failure, `*handle` is null and the result is the reason.
EXPORTED const char* braid_cedar_call(void** handle, int function, const char* request) {
  Instance* instance = *handle;
  Call call = {&instance, function, request, NULL};
  pthread_attr_t attributes;
  pthread_attr_init(&attributes);
  pthread_attr_setstacksize(&attributes, kStackBytes);
  pthread_mutex_lock(&runtime_mutex);
  pthread_t thread;
  if (pthread_create(&thread, &attributes, run, &call) == 0) {
    pthread_join(thread, NULL);
  } else {
    call.failure = "Cannot start a thread";
  }
  pthread_mutex_unlock(&runtime_mutex);
  pthread_attr_destroy(&attributes);
  *handle = call.failure == NULL ? instance : NULL;
  if (call.failure == NULL) return instance->answer;
  braid_cedar_free(instance);  // a trap leaves the module's heap inconsistent
  return call.failure;
}
