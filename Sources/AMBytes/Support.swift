// Nearly every module uses AMSupport's few helpers, and imports AMBytes anyway.
@_exported public import AMSupport
