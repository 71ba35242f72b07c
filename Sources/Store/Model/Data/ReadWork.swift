// How much this node's own replica has read, told at once.

/// Who asks for many reads within one turn of the loop sees by it when to leave the rest to the next. Loop-bound.
public final class ReadWork {
  /// Bytes of answers since whoever looks at it last set it to 0.
  public var bytes = 0

  public init() {}
}
