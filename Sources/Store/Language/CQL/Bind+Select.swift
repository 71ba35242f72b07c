// SELECT against its table: selectors, result columns, ordering, limits.

import Base
import Data

extension Binding {
  mutating func bind(_ statement: SelectStatement) throws(CQLFailure) -> BoundSelect {
    let table = try table(statement.table)
    let (columns, selectors) = try bindSelection(statement, table)
    let selected = fetched
    let selectsStaticsAlone =
      fetched.contains { $0.kind == .static } && fetched.allSatisfy { $0.kind == .static || $0.kind == .partitionKey }
    let isAggregate = selectors.contains(where: \.hasAggregate) || !statement.groupBy.isEmpty
    let nearest = try bindNearest(statement, table, isAggregate: isAggregate)
    let restrictions = try bindRestrictions(
      statement.restrictions, table, .select(allowsFiltering: statement.allowsFiltering), isNearest: nearest != nil)
    if selectsStaticsAlone, !statement.isDistinct, restrictsClustering(statement, table) {
      throw .invalid("Cannot restrict clustering columns when selecting only static columns")
    }
    let groupBy = try bindGroupBy(statement, table)
    let isReversed = nearest == nil ? try bindOrdering(statement, restrictions, table) : false
    var mergeOrder: [BoundSelect.MergeOrder] = []
    if !statement.ordering.isEmpty, !restrictions.namesOnePartition {
      for case .column(let name) in statement.ordering.map(\.key) {
        let column = try column(name, of: table)
        mergeOrder.append(.init(slot: slot(of: column), isDescending: column.isDescending != isReversed))
      }
    }
    // What rows of several partitions are ordered by is asked for as well.
    if statement.isDistinct { try checkDistinct(selected, restrictions, table) }
    var perPartitionLimit: BoundTerm?
    var limit: BoundTerm?
    if let term = statement.perPartitionLimit {
      if statement.isDistinct { throw .invalid("PER PARTITION LIMIT is not allowed with SELECT DISTINCT queries") }
      if groupBy.isEmpty, selectors.contains(where: \.hasAggregate) {
        throw .invalid("PER PARTITION LIMIT is not allowed with aggregate queries.")
      }
      perPartitionLimit = try bind(term, Receiver(name: "[per_partition_limit]", type: .int, table: table))
    }
    if let term = statement.limit { limit = try bind(term, Receiver(name: "[limit]", type: .int, table: table)) }
    var timeout: BoundTerm?
    if let term = statement.timeout {
      timeout = try bind(term, Receiver(name: "[timeout]", type: .duration, table: table))
    }
    return BoundSelect(
      table: table, columns: columns, selectors: selectors, fetched: fetched, isDistinct: statement.isDistinct,
      isJSON: statement.isJSON, groupBy: groupBy, isReversed: isReversed, mergeOrder: mergeOrder, nearest: nearest,
      restrictions: restrictions, limit: limit, perPartitionLimit: perPartitionLimit, timeout: timeout)
  }

  private func restrictsClustering(_ statement: SelectStatement, _ table: Table) -> Bool {
    statement.restrictions.contains { relation in
      switch relation {
      case .comparison(let name, _, _), .membership(let name, _), .element(let name, _, _, _), .isNotNull(let name):
        table.column(named: name)?.kind == .clustering
      case .tuple, .tupleMembership: true
      case .token: false
      }
    }
  }

  // MARK: - Selection

  private mutating func bindSelection(
    _ statement: SelectStatement, _ table: Table
  ) throws(CQLFailure) -> ([SelectedColumn], [BoundSelector]) {
    guard case .items(let items) = statement.selection else {
      let shown = table.columns
      return (
        shown.map { SelectedColumn(name: $0.name, type: $0.type) },
        shown.map { .column(slot: slot(of: $0), $0.type) }
      )
    }
    var columns: [SelectedColumn] = []
    var selectors: [BoundSelector] = []
    for item in items {
      if case .term(.constant(let constant)) = item.selector {
        let term = Term.constant(constant)
        throw .invalid("Cannot infer type for term \(term) in selection clause (try using a cast to force a type)")
      }
      let selector = try bind(item.selector, table, expected: nil)
      selectors.append(selector)
      columns.append(SelectedColumn(name: item.alias ?? item.selector.name(without: idleCasts), type: selector.type))
    }
    return (columns, selectors)
  }

  private mutating func bind(
    _ selector: Selector, _ table: Table, expected: CQLType?
  ) throws(CQLFailure) -> BoundSelector {
    switch selector {
    case .column(let name):
      let column = try column(name, of: table)
      return .column(slot: slot(of: column), column.type)
    case .countRows:
      return .aggregate(AggregateFunction(body: .countRows, argument: nil, result: .bigint), nil)
    case .writeTime(let inner): return try bindTimes(inner, .writeTime, table)
    case .maxWriteTime(let inner): return try bindTimes(inner, .maxWriteTime, table)
    case .timeToLive(let inner): return try bindTimes(inner, .timeToLive, table)
    case .term(let term): return try bindSelected(term, table, expected: expected)
    case .cast(let inner, let name):
      let argument = try bind(inner, table, expected: nil)
      let type = try type(name, table)
      guard ScalarFunction.canCast(from: argument.type.unfrozen, to: type) else {
        throw .invalid("\(inner.resultName) cannot be cast to \(type)")
      }
      if argument.type == type {
        idleCasts.insert(selector.resultName)
        return argument
      }
      let body = ScalarFunction.Body.cast(from: argument.type.unfrozen, to: type)
      return .call(ScalarFunction(name: "cast", body: body, result: type), [argument])
    case .typed(let name, let inner):
      let type = try type(name, table)
      let argument = try bind(inner, table, expected: type)
      guard argument.type.isAssignable(to: type) else {
        throw .invalid("Cannot assign value \(selector.resultName) to \(selector.resultName) of type \(type)")
      }
      return .call(ScalarFunction(name: "cast", body: .reinterpret, result: type), [argument])
    case .function(let name, let arguments): return try bindCall(name, arguments, table)
    case .element(let inner, let key): return try bindElement(inner, key, table)
    case .slice(let inner, let from, let to):
      let container = try bind(inner, table, expected: nil)
      let key = try elementKey(of: container, inner, "Slice")
      return .slice(
        container, from: try from.map { (term) throws(CQLFailure) in try bindKey(term, table, key) },
        to: try to.map { (term) throws(CQLFailure) in try bindKey(term, table, key) },
        container: container.type)
    case .field(let inner, let name):
      let whole = try bind(inner, table, expected: nil)
      let (position, type) = try field(name, of: whole.type, inner)
      return .call(ScalarFunction(name: name, body: .field(position, whole.type), result: type), [whole])
    case .parentheses(let inner): return try bind(inner, table, expected: expected)
    case .arithmetic(let sign, let left, let right): return try bindArithmetic(sign, left, right, table)
    case .negation(let inner):
      let argument = try bind(inner, table, expected: nil)
      guard ScalarFunction.isAnyNumber(argument.type) else {
        throw .invalid("the '-' operation is not supported for \(argument.type)")
      }
      return .call(ScalarFunction(name: "-", body: .negate(argument.type), result: argument.type), [argument])
    }
  }

  private func field(
    _ name: String, of type: CQLType, _ whole: Selector
  ) throws(CQLFailure) -> (position: Int, type: CQLType) {
    guard let definition = type.userType else {
      throw .invalid("Invalid field selection: \(whole.resultName) of type \(type) is not a user type")
    }
    guard let position = definition.position(of: name) else {
      throw .invalid("\(whole.resultName) of type \(type) has no field \(name)")
    }
    let own = definition.fields[position].type
    return (position, own.isMultiCell ? .frozen(own) : own)
  }

  /// WRITETIME, MAXWRITETIME or TTL of a column, or of elements of a multi-cell collection.
  private mutating func bindTimes(
    _ inner: Selector, _ kind: ElementTimeSelector.Kind, _ table: Table
  ) throws(CQLFailure) -> BoundSelector {
    let word = kind.rawValue
    let name: String
    switch inner {
    case .column(let column), .element(.column(let column), _), .slice(.column(let column), _, _),
      .field(.column(let column), _):
      name = column
    default:
      _ = try bind(inner, table, expected: nil)
      throw .invalid("Cannot use selection function \(word) on \(inner.resultName)")
    }
    let column = try column(name, of: table)
    if column.kind == .partitionKey || column.kind == .clustering {
      throw .invalid("Cannot use selection function \(word) on PRIMARY KEY part \(name)")
    }
    let slot = slot(of: column)
    guard column.type.isMultiCell else {
      let times: BoundSelector = kind == .timeToLive ? .timeToLive(slot: slot) : .writeTime(slot: slot)
      if case .column = inner { return times }
      // What is in a frozen collection was written with it.
      let part = try bind(inner, table, expected: nil)
      let isSlice = if case .slice = part { true } else { false }
      return .call(ScalarFunction(name: word, body: .timeOfPart(isSlice: isSlice), result: times.type), [part, times])
    }
    var selector = ElementTimeSelector(kind: kind, part: .whole, container: column.type)
    let container = BoundSelector.column(slot: slot, column.type)
    switch inner {
    case .element(_, let term):
      let key = try elementKey(of: container, .column(name), "Element")
      selector.part = .element(try bindKey(term, table, key))
    case .slice(_, let from, let to):
      let key = try elementKey(of: container, .column(name), "Slice")
      selector.part = .slice(
        from: try from.map { (term) throws(CQLFailure) in try bindKey(term, table, key) },
        to: try to.map { (term) throws(CQLFailure) in try bindKey(term, table, key) })
    case .field(let whole, let field):
      let position = try self.field(field, of: column.type, whole).position
      selector.part = .element(.constant(UserType.path(of: position), .blob))
    default: break
    }
    return .elementTimes(slot: slot, selector)
  }

  /// What selects elements of a set or a map, and its name.
  private typealias ElementKey = (type: CQLType, name: String)

  private mutating func bindKey(_ term: Term, _ table: Table, _ key: ElementKey) throws(CQLFailure) -> BoundSelector {
    try bindSelected(term, table, expected: key.type, name: key.name)
  }

  private func elementKey(
    of container: BoundSelector, _ inner: Selector, _ word: String
  ) throws(CQLFailure) -> ElementKey {
    switch container.type.unfrozen {
    case .list: throw .invalid("\(word) selection is only allowed on sets and maps, but \(inner.resultName) is a list")
    case .set(let type): return (type, "value(\(inner.resultName))")
    case .map(let type, _): return (type, "key(\(inner.resultName))")
    default:
      throw .invalid(
        "Invalid \(word.lowercased()) selection: \(inner.resultName) is of type \(container.type) is not a collection")
    }
  }

  private mutating func bindSelected(
    _ term: Term, _ table: Table, expected: CQLType?, name: String = Receiver.selectionName
  ) throws(CQLFailure) -> BoundSelector {
    guard let type = expected ?? inferredType(of: term, table) else {
      throw .invalid("Cannot infer type for term \(term) in selection clause (try using a cast to force a type)")
    }
    let bound = try bind(term, Receiver(name: name, type: type, table: table))
    if let bytes = bound.constantBytes { return .constant(bytes, type) }
    return .term(BoundTermBox(term: bound), type)
  }

  private mutating func bindElement(
    _ inner: Selector, _ key: Term, _ table: Table
  ) throws(CQLFailure) -> BoundSelector {
    let container = try bind(inner, table, expected: nil)
    let keyType = try elementKey(of: container, inner, "Element")
    let bound = try bindKey(key, table, keyType)
    return .element(container, key: bound, container: container.type)
  }

  private mutating func bindArithmetic(
    _ sign: ArithmeticOperator, _ left: Selector, _ right: Selector, _ table: Table
  ) throws(CQLFailure) -> BoundSelector {
    let a = try bind(left, table, expected: nil)
    let b = try bind(right, table, expected: nil)
    guard let function = ScalarFunction.operation(sign, a.type, b.type) else {
      throw .invalid(
        "the '\(sign.rawValue)' operation is not supported between \(left.resultName) and \(right.resultName)"
      )
    }
    return .call(function, [a, b])
  }

  private mutating func bindCall(
    _ name: QualifiedName, _ arguments: [Selector], _ table: Table
  ) throws(CQLFailure) -> BoundSelector {
    guard name.keyspace == nil || name.keyspace == "system" else { throw .invalid("Unknown function '\(name)'") }
    if AggregateFunction.names.contains(name.name) {
      guard arguments.count == 1 else {
        throw .invalid(
          "Invalid number of arguments in call to function system.\(name.name): 1 required but"
            + " \(arguments.count) provided"
        )
      }
      let argument = try bind(arguments[0], table, expected: nil)
      if argument.hasAggregate {
        throw .invalid("aggregate functions cannot be used as arguments of aggregate functions")
      }
      guard let function = AggregateFunction.resolve(name.name, argument.type) else {
        throw .invalid(
          "Invalid call to function \(name), none of its type signatures match (known type"
            + " signatures: system.\(name.name) : (number) -> number)"
        )
      }
      return .aggregate(function, argument)
    }
    if name.name == "tojson" || name.name == "to_json", arguments.count == 1 {
      let argument = try bind(arguments[0], table, expected: nil)
      return .call(ScalarFunction(name: name.name, body: .toJSON(argument.type), result: .text), [argument])
    }
    if ["fromjson", "from_json"].contains(name.name) {
      throw .invalid("\(name.name)() cannot be used in the selection clause of a SELECT statement")
    }
    if let mask = MaskFunction(rawValue: name.name) { return try bindCall(mask, arguments, table) }
    if let call = try bindCollectionCall(name.name, arguments, table) { return call }
    let key = table.partitionKey.map(\.type)
    guard let overloads = ScalarFunction.overloads(of: name.name, partitionKey: key) else {
      throw .invalid("Unknown function '\(name.name)'")
    }
    // Terms have no type of their own before one is expected; all else is bound once, since calls nest.
    var bound: [BoundSelector?] = []
    for argument in arguments {
      if case .term = argument { bound.append(nil) } else { bound.append(try bind(argument, table, expected: nil)) }
    }
    let overload = try ScalarFunction.choose(overloads, name, count: arguments.count, expected: nil) { index, type in
      if case .term(let term) = arguments[index] { return fit(of: term, type, table) }
      guard let own = bound[index]?.type else { return .none }
      return own == type ? .exact : own.isAssignable(to: type) ? .weak : .none
    }
    var found: [BoundSelector] = []
    for (index, type) in overload.arguments.enumerated() {
      let selector = if let known = bound[index] { known } else { try bind(arguments[index], table, expected: type) }
      guard selector.type.isAssignable(to: type) else {
        throw .invalid(
          "Type error: \(arguments[index].resultName) cannot be passed as argument \(index) of function"
            + " system.\(name.name) of type \(type)")
      }
      found.append(selector)
    }
    return .call(overload.function, found)
  }

  private mutating func bindCall(
    _ mask: MaskFunction, _ arguments: [Selector], _ table: Table
  ) throws(CQLFailure) -> BoundSelector {
    var bound: [BoundSelector] = []
    if let first = arguments.first { bound.append(try bind(first, table, expected: nil)) }
    let type = bound.first?.type ?? .blob
    try mask.check(type, count: arguments.count - 1, shown: arguments.first?.resultName ?? "")
    for (argument, expected) in zip(arguments.dropFirst(), mask.parameters(for: type).types) {
      let refusal = CQLFailure.invalid(
        "Type error: \(argument.resultName) cannot be passed as argument \(bound.count) of function"
          + " system.\(mask.rawValue) of type \(expected)")
      if case .term(let term) = argument, fit(of: term, expected, table) == .none { throw refusal }
      bound.append(try bind(argument, table, expected: expected))
      guard bound[bound.count - 1].type.isAssignable(to: expected) else { throw refusal }
    }
    return .call(ScalarFunction(name: mask.rawValue, body: .mask(mask, type), result: mask.result(for: type)), bound)
  }

  /// Functions whose result follows from their argument's type; nil for others.
  private mutating func bindCollectionCall(
    _ name: String, _ arguments: [Selector], _ table: Table
  ) throws(CQLFailure) -> BoundSelector? {
    if arguments.count == 1, ScalarFunction.CollectionOperation(rawValue: name) != nil {
      let argument = try bind(arguments[0], table, expected: nil)
      return try ScalarFunction.collectionFunction(name, of: argument.type, shown: arguments[0].resultName).map {
        .call($0, [argument])
      }
    }
    guard let kind = Similarity.allCases.first(where: { $0.functionName == name }) else { return nil }
    // What has no type of its own (a literal, a marker, a null) gets one from the other.
    var bound: [BoundSelector?] = []
    var given: [ScalarFunction.VectorArgument] = []
    for argument in arguments {
      var selector: BoundSelector?
      var type: CQLType?
      if case .term(let term) = argument, let size = term.vectorSize {
        type = size.map { .vector(.float, dimension: $0) }
      } else if case .term(let term) = argument, inferredType(of: term, table) == nil {
        throw .invalid(
          "Function system.\(name) requires a float vector argument, but found argument \(term). Write it as [1.0, 2.0]"
        )
      } else {
        selector = try bind(argument, table, expected: nil)
        type = selector?.type
      }
      bound.append(selector)
      given.append((type, argument.resultName))
    }
    let (function, type) = try ScalarFunction.similarity(kind, given)
    var found: [BoundSelector] = []
    for (argument, selector) in zip(arguments, bound) {
      if let selector { found.append(selector) } else { found.append(try bind(argument, table, expected: type)) }
    }
    return .call(function, found)
  }

  // MARK: - Clauses

  private func checkDistinct(
    _ selected: [Column], _ restrictions: BoundRestrictions, _ table: Table
  ) throws(CQLFailure) {
    let refusal = CQLFailure.invalid(
      "SELECT DISTINCT with WHERE clause only supports restriction by partition key and/or static columns.")
    if restrictions.filters.contains(where: { $0.column.kind == .regular }) { throw refusal }
    if table.clustering.contains(where: { restrictions.columns.contains($0.name) }), table.viewSource == nil {
      throw refusal
    }
    // A view's own filters are not the statement's.
    let filtered = table.viewSource == nil ? [] : restrictions.filters.map(\.column)
    for column in fetched where column.kind == .regular || column.kind == .clustering {
      if filtered.contains(column), !selected.contains(column) { continue }
      throw .invalid(
        "SELECT DISTINCT queries must only request partition key columns and/or static columns (not \(column.name))")
    }
    guard !restrictions.steps.isEmpty || !restrictions.slices.isEmpty else {
      if let missing = table.partitionKey.first(where: { !selected.contains($0) }), !restrictions.namesPartitions {
        throw .invalid(
          "SELECT DISTINCT queries must request all the partition key columns (missing \(missing.name))")
      }
      return
    }
    throw refusal
  }

  private mutating func bindGroupBy(_ statement: SelectStatement, _ table: Table) throws(CQLFailure) -> [BoundSelector]
  {
    var bound: [BoundSelector] = []
    var position = 0
    let key = table.partitionKey + table.clustering
    for selector in statement.groupBy {
      if let last = bound.last, case .call = last {
        throw .invalid("Functions are only supported on the last element of the GROUP BY clause")
      }
      let (name, grouped) = try bindGroup(selector, table)
      // Columns restricted by = may be left out.
      while position < key.count, key[position].name != name, isEqualRestricted(key[position].name, statement) {
        position += 1
      }
      guard position < key.count, key[position].name == name else {
        throw .invalid(
          "Group by currently only support groups of columns following their declared order in the PRIMARY KEY")
      }
      position += 1
      bound.append(grouped)
    }
    if !bound.isEmpty, position < table.partitionKey.count {
      throw .invalid("Group by is not supported on only a part of the partition key")
    }
    return bound
  }

  /// A key column, or a function of a clustering column that keeps its order, so that a group's rows are adjacent.
  private mutating func bindGroup(
    _ selector: Selector, _ table: Table
  ) throws(CQLFailure) -> (column: String, BoundSelector) {
    let bound = try bind(selector, table, expected: nil)
    if case .column(let name) = selector {
      guard try column(name, of: table).isKey else {
        throw .invalid("Group by is currently only supported on the columns of the PRIMARY KEY, got \(name)")
      }
      return (name, bound)
    }
    guard case .function(_, let arguments) = selector, case .column(let name)? = arguments.first,
      case .call(let function, let values) = bound
    else {
      throw .invalid(
        "Group by currently only support groups of columns following their declared order in the PRIMARY KEY")
    }
    let isMonotonic: Bool =
      switch function.body {
      case .floor, .convertTime, .minTimeUUID, .maxTimeUUID:
        arguments.dropFirst().allSatisfy { if case .term = $0 { true } else { false } }
      default: false
      }
    guard isMonotonic else {
      throw .invalid(
        "Only monotonic functions are supported in the GROUP BY clause. Got: system.\(function.name) :"
          + " (\(values.map(\.type.description).joined(separator: ", "))) -> \(function.result) ")
    }
    guard try column(name, of: table).kind == .clustering else {
      throw .invalid("Group by functions are only supported on clustering columns, got \(name)")
    }
    return (name, bound)
  }

  /// Whether a column has one value in all rows, by itself or within a tuple.
  private func isEqualRestricted(_ name: String, _ statement: SelectStatement) -> Bool {
    statement.restrictions.contains { relation in
      switch relation {
      case .comparison(name, .equal, _): true
      case .membership(name, .terms(let terms)): terms.count == 1
      case .tuple(let columns, .equal, _): columns.contains(name)
      case .tupleMembership(let columns, .terms(let terms)): terms.count == 1 && columns.contains(name)
      default: false
      }
    }
  }

  private func bindOrdering(
    _ statement: SelectStatement, _ restrictions: BoundRestrictions, _ table: Table
  ) throws(CQLFailure) -> Bool {
    guard !statement.ordering.isEmpty else { return false }
    guard !restrictions.usesIndex else {
      throw .invalid("ORDER BY with 2ndary indexes is not supported, except for ANN queries.")
    }
    guard restrictions.namesPartitions else {
      throw .invalid("ORDER BY is only supported when the partition key is restricted by an EQ or an IN.")
    }
    var isReversed: Bool?
    var position = 0
    for ordering in statement.ordering {
      guard case .column(let name) = ordering.key else { continue }
      let column = try column(name, of: table)
      guard column.kind == .clustering else {
        throw .invalid("Order by is currently only supported on the clustered columns of the PRIMARY KEY, got \(name)")
      }
      // Columns restricted by = may be left out.
      while position < column.position, isEqualRestricted(table.clustering[position].name, statement) { position += 1 }
      guard position == column.position else {
        throw .invalid(
          "Order by currently only supports the ordering of columns following their declared order in the PRIMARY KEY")
      }
      position += 1
      let turns = ordering.isDescending != column.isDescending
      guard isReversed == nil || isReversed == turns else { throw .invalid("Unsupported order by relation") }
      isReversed = turns
    }
    return isReversed ?? false
  }
}

extension Selector {
  var resultName: String { name(without: []) }

  /// The name of a result's column without an alias.
  /// - Parameter idleCasts: casts to the type that was there already, by their names; they do not show.
  func name(without idleCasts: Set<String>) -> String {
    func name(_ inner: Selector) -> String { inner.name(without: idleCasts) }
    switch self {
    case .column(let name): return name
    case .countRows: return "count"
    case .term(let term): return term.description
    case .function(let function, let arguments):
      return "system.\(function.name)(\(arguments.map(name).joined(separator: ", ")))"
    case .cast(let inner, let type):
      let cast = "cast(\(inner.resultName) as \(type))"
      return idleCasts.contains(cast) ? name(inner) : "cast(\(name(inner)) as \(type))"
    case .typed(let type, let inner): return "(\(type))\(name(inner))"
    case .writeTime(let inner): return "writetime(\(name(inner)))"
    case .maxWriteTime(let inner): return "maxwritetime(\(name(inner)))"
    case .timeToLive(let inner): return "ttl(\(name(inner)))"
    case .element(let inner, let key): return "\(name(inner))[\(key)]"
    case .slice(let inner, let from, let to):
      return "\(name(inner))[\(from.map(\.description) ?? "")..\(to.map(\.description) ?? "")]"
    case .field(let inner, let field): return "\(name(inner)).\(field)"
    case .arithmetic(let sign, let left, let right): return "\(name(left)) \(sign.rawValue) \(name(right))"
    case .negation(let inner): return "-\(name(inner))"
    case .parentheses(let inner): return "(\(name(inner)))"
    }
  }
}
