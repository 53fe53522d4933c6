// The engine's interface is made of the model's values, so whoever imports the one has the other.
@_exported public import AMModel
