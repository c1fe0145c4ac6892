using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Cel.Syntax;
using MiniKube.Machinery.Api.Cel.Values;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary>Functions of lists and sets.</summary>
internal static class ListLibrary
{
    private static readonly CelType T = CelType.Parameter("T");
    private static readonly CelType List = CelType.List(T);
    private static readonly CelType[] Summable = [CelType.Int, CelType.Uint, CelType.Double, CelType.Duration];
    private static readonly CelType[] Comparable =
        [.. Summable, CelType.Bool, CelType.Timestamp, CelType.String, CelType.Bytes];

    public static IEnumerable<CelOverload> All =>
    [
        .. Comparable.SelectMany(type => new[]
        {
            Method("isSorted", CelType.List(type), [], CelType.Bool, IsSorted) with { Cost = CelCosts.EachElement },
            Method("min", CelType.List(type), [], type, c => Extreme(c, "min", 1)) with { Cost = CelCosts.EachElement },
            Method("max", CelType.List(type), [], type, c => Extreme(c, "max", -1)) with { Cost = CelCosts.EachElement },
            Method("sort", CelType.List(type), [], CelType.List(type), Sort) with { Cost = SquareCost },
        }),
        .. Summable.Select(type => Method("sum", CelType.List(type), [], type, c => Sum(c, type)) with { Cost = CelCosts.EachElement }),
        Method("indexOf", List, [T], CelType.Int, c => IndexOf(c, isLast: false)) with { Cost = CelCosts.EachElement },
        Method("lastIndexOf", List, [T], CelType.Int, c => IndexOf(c, isLast: true)) with { Cost = CelCosts.EachElement },
        Method("slice", List, [CelType.Int, CelType.Int], List, Slice) with { Cost = CopyCost },
        Method("reverse", List, [], List, c => CelValue.ListOf([.. Copy(c).Reverse()])) with { Cost = CopyCost },
        Method("distinct", List, [], List, Distinct) with { Cost = SquareCost },
        Method("flatten", CelType.List(List), [], List, c => Flatten(c, 1)) with { Cost = CopyCost },
        Method("flatten", CelType.List(CelType.Dyn), [CelType.Int], CelType.List(CelType.Dyn), c => Flatten(c, c[1].AsInt)) with
        {
            Cost = CopyCost,
        },
        Global("lists.range", [CelType.Int], CelType.List(CelType.Int), Range) with { Cost = RangeCost },
        Global("sets.contains", [List, List], CelType.Bool, c => ContainsAll(c, c[0].AsList, c[1].AsList)) with
        {
            Cost = CelCosts.EachPair,
        },
        Global("sets.equivalent", [List, List], CelType.Bool,
            c => ContainsAll(c, c[0].AsList, c[1].AsList) && ContainsAll(c, c[1].AsList, c[0].AsList)) with
        {
            Cost = sizes => new((sizes[0] * sizes[1]).Times(2) + CelRange.Exactly(1)),
        },
        Global("sets.intersects", [List, List], CelType.Bool, Intersects) with { Cost = CelCosts.EachPair },
    ];

    private static CelValue[] Copy(CelCall call)
    {
        call.Budget.Work(16L * call[0].AsList.Count);
        return call[0].AsList.ToArray();
    }

    private static CelValue IsSorted(CelCall call)
    {
        var list = call[0].AsList;
        for (var i = 0; i < list.Count; i++)
        {
            var next = list[i];
            if (next.IsError) return next;
            if (next.Kind == CelKind.Null) return CelValue.Fail("no such overload");
            if (i > 0 && Equality.Compare(list[i - 1], next) > 0) return false;
        }

        return true;
    }

    /// <param name="order">How an element compares with one that is to be preferred.</param>
    private static CelValue Extreme(CelCall call, string name, int order)
    {
        var list = call[0].AsList;
        if (list.Count == 0) return CelValue.Fail($"{name} called on empty list");
        var best = list[0];
        for (var i = 1; i < list.Count; i++)
        {
            var next = list[i];
            if (next.IsError) return next;
            if (Math.Sign(Equality.Compare(best, next) ?? 0) == order) best = next;
        }

        return best;
    }

    /// <param name="type">What the sum of no elements is. What elements are, a dynamic list only shows now.</param>
    private static CelValue Sum(CelCall call, CelType type)
    {
        var list = call[0].AsList;
        if (list.Count == 0) return Zero(type);
        var sum = list[0];
        if (!Summable.Any(t => t.Kind == sum.Kind)) return sum.IsError ? sum : CelValue.Fail("no such overload");
        for (var i = 1; i < list.Count && !sum.IsError; i++)
        {
            var next = list[i];
            sum = next.Kind == sum.Kind ? Arithmetic.Add(sum, next) : next.IsError ? next : CelValue.Fail("no such overload");
        }

        return sum;
    }

    private static CelValue Zero(CelType type) => type.Kind switch
    {
        CelKind.Uint => 0UL,
        CelKind.Double => 0.0,
        CelKind.Duration => CelValue.FromDuration(0),
        _ => 0L,
    };

    private static CelValue IndexOf(CelCall call, bool isLast)
    {
        var list = call[0].AsList;
        for (var i = 0; i < list.Count; i++)
        {
            var at = isLast ? list.Count - 1 - i : i;
            if (call.AreEqual(list[at], call[1])) return at;
        }

        return -1;
    }

    private static CelValue Slice(CelCall call)
    {
        var (start, end, count) = (call[1].AsInt, call[2].AsInt, call[0].AsList.Count);
        if (start < 0 || end < 0) return CelValue.Fail($"cannot slice({start}, {end}), negative indexes not supported");
        if (start > end) return CelValue.Fail($"cannot slice({start}, {end}), start index must be less than or equal to end index");
        return end > count
            ? CelValue.Fail($"cannot slice({start}, {end}), list is length {count}")
            : CelValue.ListOf(Copy(call)[(int)start..(int)end]);
    }

    private static CelValue Sort(CelCall call)
    {
        var sorter = LoopResult.Begin(LoopKind.SortBy);
        foreach (var element in Copy(call))
        {
            if (sorter.Add(element, element, call.Budget) is { } error) return error;
        }

        return sorter.End();
    }

    private static CelValue Distinct(CelCall call)
    {
        var found = new List<CelValue>();
        foreach (var element in Copy(call))
        {
            var isNew = true;
            foreach (var other in found) isNew &= !call.AreEqual(element, other);
            if (isNew) found.Add(element);
        }

        return CelValue.ListOf([.. found]);
    }

    private static CelValue Flatten(CelCall call, long depth)
    {
        if (depth < 0) return CelValue.Fail("level must be non-negative");
        var result = new List<CelValue>();
        Flatten(call[0].AsList, depth, result, call.Budget);
        return CelValue.ListOf([.. result]);
    }

    private static void Flatten(CelList list, long depth, List<CelValue> result, CelBudget budget)
    {
        foreach (var element in list.ToArray())
        {
            budget.Work(16);
            if (depth > 0 && element.Kind == CelKind.List) Flatten(element.AsList, depth - 1, result, budget);
            else result.Add(element);
        }
    }

    private static CelValue Range(CelCall call)
    {
        var count = Math.Max(call[0].AsInt, 0);
        call.Budget.Work(count > CelLimits.CreatedCharacters ? count : 16 * count);
        var numbers = new CelValue[count];
        for (var i = 0; i < numbers.Length; i++) numbers[i] = i;
        return CelValue.ListOf(numbers);
    }

    private static bool Contains(CelCall call, CelList list, in CelValue sought)
    {
        call.Budget.Work(4);
        for (var i = 0; i < list.Count; i++)
        {
            if (call.AreEqual(list[i], sought)) return true;
        }

        return false;
    }

    private static bool ContainsAll(CelCall call, CelList list, CelList sought)
    {
        for (var i = 0; i < sought.Count; i++)
        {
            if (!Contains(call, list, sought[i])) return false;
        }

        return true;
    }

    private static CelValue Intersects(CelCall call)
    {
        for (var i = 0; i < call[0].AsList.Count; i++)
        {
            if (Contains(call, call[1].AsList, call[0].AsList[i])) return true;
        }

        return false;
    }

    private static CelCallCost CopyCost(CelSizes sizes) => new(sizes[0] + CelRange.Exactly(CelCosts.List + 1), sizes[0]);

    private static CelCallCost SquareCost(CelSizes sizes) =>
        new((sizes[0] * sizes[0]).Times(2) + CelRange.Exactly(CelCosts.List + 1), sizes[0]);

    private static CelCallCost RangeCost(CelSizes sizes)
    {
        var size = sizes.Literal(0) is { } count ? CelRange.Exactly(Math.Max(count, 0)) : CelRange.Unknown;
        return new(size + CelRange.Exactly(CelCosts.List + 1), size);
    }
}
