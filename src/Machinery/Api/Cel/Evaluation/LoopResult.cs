using MiniKube.Machinery.Api.Cel.Syntax;
using MiniKube.Machinery.Api.Cel.Values;

namespace MiniKube.Machinery.Api.Cel.Evaluation;

/// <summary>The result of a macro so far.</summary>
internal abstract class LoopResult
{
    public static LoopResult Begin(LoopKind kind) => kind switch
    {
        LoopKind.All => new Quantifier(decisive: false),
        LoopKind.Exists => new Quantifier(decisive: true),
        LoopKind.ExistsOne => new ExactlyOne(),
        LoopKind.Map => new MapBuilder(areEntries: false),
        LoopKind.MapEntry => new MapBuilder(areEntries: true),
        LoopKind.SortBy => new Sorter(),
        _ => new ListBuilder(),
    };

    /// <param name="element">The element, index or key.</param>
    /// <param name="value">What the body made of it, possibly an error.</param>
    /// <returns>The result of the macro, if no other element can change it.</returns>
    public abstract CelValue? Add(in CelValue element, in CelValue value, CelBudget budget);

    /// <summary>The result after all elements.</summary>
    public abstract CelValue End();

    /// <summary><c>all</c> and <c>exists</c>: one element can decide, whatever fails for others.</summary>
    private sealed class Quantifier(bool decisive) : LoopResult
    {
        private CelValue _result = !decisive;

        public override CelValue? Add(in CelValue element, in CelValue value, CelBudget budget)
        {
            if (value.Kind == CelKind.Bool) return value.AsBool == decisive ? value : default(CelValue?);
            budget.Read(value);
            if (!_result.IsError) _result = value.IsError ? value : CelValue.Fail("no such overload");
            return null;
        }

        public override CelValue End() => _result;
    }

    private sealed class ExactlyOne : LoopResult
    {
        private int _count;

        public override CelValue? Add(in CelValue element, in CelValue value, CelBudget budget)
        {
            if (value.Kind != CelKind.Bool) return value.IsError ? value : CelValue.Fail("no such overload");
            if (value.AsBool) _count++;
            return null;
        }

        public override CelValue End() => _count == 1;
    }

    private sealed class ListBuilder : LoopResult
    {
        private readonly List<CelValue> _values = [];

        public override CelValue? Add(in CelValue element, in CelValue value, CelBudget budget)
        {
            if (value.IsError) return value;
            budget.Work(16);
            _values.Add(value);
            return null;
        }

        public override CelValue End() => CelValue.ListOf([.. _values]);
    }

    private sealed class MapBuilder(bool areEntries) : LoopResult
    {
        private readonly Dictionary<CelValue, CelValue> _entries = [];

        public override CelValue? Add(in CelValue element, in CelValue value, CelBudget budget)
        {
            if (value.IsError) return value;
            if (!areEntries) return Insert(element, value, budget);
            if (value.Kind != CelKind.Map) return CelValue.Fail("no such overload");
            foreach (var key in value.AsMap.Keys(budget))
            {
                value.AsMap.TryGet(key, out var entry);
                if (Insert(key, entry, budget) is { } error) return error;
            }

            return null;
        }

        public override CelValue End() => new DictionaryMap(_entries);

        private CelValue? Insert(in CelValue key, in CelValue value, CelBudget budget)
        {
            budget.Work(32 + CelBudget.StepsToRead(key));
            if (DictionaryMap.Add(_entries, key, value) is null) return null;
            return CelValue.Fail($"insert failed: key {key} already exists");
        }
    }

    private sealed class Sorter : LoopResult
    {
        private readonly List<(CelValue Element, CelValue Key)> _pairs = [];

        public override CelValue? Add(in CelValue element, in CelValue value, CelBudget budget)
        {
            if (value.IsError) return value;
            if (_pairs.Count > 0 && Equality.Compare(_pairs[0].Key, value) is null)
                return CelValue.Fail("list elements must be comparable");
            budget.Work(32 + CelBudget.StepsToRead(value));
            _pairs.Add((element, value));
            return null;
        }

        public override CelValue End() =>
            CelValue.ListOf([.. _pairs.OrderBy(p => p.Key, ValueOrder.Instance).Select(p => p.Element)]);
    }
}

/// <summary>The order of values that can be compared.</summary>
internal sealed class ValueOrder : IComparer<CelValue>
{
    public static ValueOrder Instance { get; } = new();

    public int Compare(CelValue x, CelValue y) => Equality.Compare(x, y) ?? 0;
}
