#include "CZones.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const uint8_t text[] = {
#embed "../../../../Cluster/Simulation/tzdata.zi"
};

const uint8_t *czones_text(void) { return text; }

size_t czones_text_bytes(void) { return sizeof text; }
