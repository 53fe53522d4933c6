// The engine's interface uses the types of AMModel, so importing AMCore imports AMModel too.
@_exported public import AMModel
