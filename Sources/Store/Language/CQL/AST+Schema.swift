// Statements that change or describe the schema.

/// `WITH a = 1 AND b = {'k': 'v'}`, in the order written, names lower case.
public struct Properties: Sendable, Equatable {
  public enum Value: Sendable, Equatable {
    /// A constant's or keyword's text, a string without its quotes.
    case text(String)
    case map([String: String])
  }
  public struct Entry: Sendable, Equatable {
    public var name: String
    public var value: Value
  }
  public var entries: [Entry] = []

  public init() {}

  public subscript(name: String) -> Value? { entries.first { $0.name == name }?.value }
}

public struct CreateKeyspaceStatement: Sendable {
  public var name: String
  public var ifNotExists: Bool
  public var properties: Properties
}

public struct AlterKeyspaceStatement: Sendable {
  public var name: String
  public var ifExists: Bool
  public var properties: Properties
}

public struct DropKeyspaceStatement: Sendable {
  public var name: String
  public var ifExists: Bool
}

public struct ColumnDefinition: Sendable {
  public var name: String
  public var type: TypeName
  public var isStatic: Bool
  public var mask: MaskDefinition?
}

/// `MASKED WITH function(arguments)`; the column is the function's first argument, and is not written.
public struct MaskDefinition: Sendable {
  public var function: QualifiedName
  public var arguments: [Term]
}

/// CREATE, ALTER or DROP TYPE.
public struct TypeStatement: Sendable {
  public struct Field: Sendable {
    public var name: String
    public var type: TypeName
  }
  public enum Change: Sendable {
    case create([Field])
    case add(Field, ifNotExists: Bool)
    case rename([AlterTableStatement.Rename], ifExists: Bool)
    case alterField
    case drop
  }
  public var name: QualifiedName
  /// `IF [NOT] EXISTS`, of the type.
  public var isConditional: Bool
  public var change: Change
}

public struct CreateIndexStatement: Sendable {
  public struct Target: Sendable {
    public var column: String
    /// `keys`, `values`, `entries` or `full`.
    public var function: String?
  }
  public var name: String?
  public var table: QualifiedName
  public var ifNotExists: Bool
  public var isCustom: Bool
  public var targets: [Target] = []
  /// `USING 'class'`
  public var className: String?
  public var properties = Properties()
}

public struct CreateViewStatement: Sendable {
  /// The view's name, key and options; it has no columns.
  public var definition: CreateTableStatement
  public var base: QualifiedName
  public var selection: Selection
  /// Each with the text that follows its first word.
  public var restrictions: [(relation: Relation, text: String)]
}

public struct CreateTableStatement: Sendable {
  public struct ClusteringOrder: Sendable {
    public var column: String
    public var isDescending: Bool
  }
  public var table: QualifiedName
  public var ifNotExists: Bool
  /// In the order written.
  public var columns: [ColumnDefinition] = []
  /// Names as the primary key gives them; checked against `columns` by the binder.
  public var partitionKey: [String] = []
  public var clusteringKey: [String] = []
  public var clusteringOrder: [ClusteringOrder] = []
  public var isCompactStorage = false
  /// `WITH ID = uuid`
  public var id: String?
  public var properties = Properties()
}

public struct AlterTableStatement: Sendable {
  public struct Rename: Sendable {
    public var from: String
    public var to: String
  }
  public enum Change: Sendable {
    case add([ColumnDefinition], ifNotExists: Bool)
    /// The timestamp is in microseconds.
    case drop([String], timestamp: Int64?, ifExists: Bool)
    case dropCompactStorage
    case rename([Rename], ifExists: Bool)
    case alterType(column: String, TypeName)
    case properties(Properties)
    /// Nil is `DROP MASKED`.
    case mask(column: String, MaskDefinition?, ifExists: Bool)
  }
  public var table: QualifiedName
  public var ifExists: Bool
  public var change: Change
}

public struct DropTableStatement: Sendable {
  public var table: QualifiedName
  public var ifExists: Bool
}

public struct DescribeStatement: Sendable {
  public enum Target: Sendable, Equatable {
    case cluster
    /// `[FULL] SCHEMA`
    case schema(isFull: Bool)
    case keyspaces
    /// `[ONLY] KEYSPACE [name]`; nil: the session's keyspace.
    case keyspace(String?, isOnly: Bool)
    case tables
    case types
    case functions
    case aggregates
    case table(QualifiedName)
    case index(QualifiedName)
    case materializedView(QualifiedName)
    case type(QualifiedName)
    case function(QualifiedName)
    case aggregate(QualifiedName)
    /// A bare name: a keyspace, a table, an index or a view, in this order.
    case generic(QualifiedName)
  }
  public var target: Target
  /// `WITH INTERNALS`
  public var withInternals: Bool
}

/// A statement of Cassandra's that Marquee recognises and refuses.
public struct UnsupportedStatement: Sendable, Equatable {
  /// As in "CREATE TRIGGER".
  public var name: String
}

/// DROP FUNCTION, AGGREGATE or TRIGGER. None of these can exist, but migration scripts drop them to be sure.
public struct DropRoutineStatement: Sendable {
  public enum Kind: Sendable {
    case function, aggregate
    case trigger(String)
  }

  public var kind: Kind
  /// For a trigger, its table.
  public var name: QualifiedName
  public var argumentTypes: [TypeName]?
  public var ifExists: Bool
}
