using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Cel.Evaluation;
using MiniKube.Machinery.Api.Patterns;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary><c>matches</c>, <c>find</c> and <c>findAll</c>.</summary>
internal static class RegexLibrary
{
    private const long WorkPerStep = 3;
    private const long WorkPerSize = 16 * CelLimits.WorkPerCost;

    public static IEnumerable<CelOverload> All =>
    [
        Method("matches", CelType.String, [CelType.String], CelType.Bool, Matches)
            with { Cost = CelCosts.Match, Charged = ChargeKind.Exact },
        Global("matches", [CelType.String, CelType.String], CelType.Bool, Matches) with { Cost = CelCosts.Match, IsEstimated = false },
        Method("find", CelType.String, [CelType.String], CelType.String, Find) with { Cost = CelCosts.Match, Charged = ChargeKind.Exact },
        Method("findAll", CelType.String, [CelType.String], CelType.List(CelType.String), c => FindAll(c, -1)) with
        {
            Cost = CelCosts.Match,
        },
        Method("findAll", CelType.String, [CelType.String, CelType.Int], CelType.List(CelType.String), c => FindAll(c, c[2].AsInt)) with
        {
            Cost = CelCosts.Match,
        },
    ];

    private static CelValue Matches(CelCall call)
    {
        if (PatternFor(call) is not { } pattern) return Malformed(call[1]);
        var steps = StepsLeft(call);
        var isMatch = pattern.Matches(call[0].AsString, ref steps);
        Pay(call, steps);
        return isMatch;
    }

    private static CelValue Find(CelCall call) =>
        PatternFor(call) is { } pattern ? call[0].AsString[Next(call, pattern, 0) ?? ..0] : Malformed(call[1]);

    /// <summary>As in Go, an empty match directly after another match does not count.</summary>
    /// <param name="limit">Negative for all matches.</param>
    private static CelValue FindAll(CelCall call, long limit)
    {
        if (PatternFor(call) is not { } pattern) return Malformed(call[1]);
        var (text, found, from, lastEnd) = (call[0].AsString, new List<CelValue>(), 0, -1);
        while (found.Count != limit && from <= text.Length && Next(call, pattern, from) is { } match)
        {
            var (start, end) = (match.Start.Value, match.End.Value);
            call.Budget.Work(16 + end - start);
            if (end != lastEnd) found.Add(text[match]);
            (from, lastEnd) = (end > start ? end : end + (end < text.Length && char.IsSurrogatePair(text, end) ? 2 : 1), end);
        }

        return CelValue.ListOf([.. found]);
    }

    private static Range? Next(CelCall call, ValuePattern pattern, int from)
    {
        var steps = StepsLeft(call);
        var match = pattern.Find(call[0].AsString, from, ref steps);
        Pay(call, steps);
        return match;
    }

    private static long StepsLeft(CelCall call) => call.Budget.WorkLeft / WorkPerStep;

    private static void Pay(CelCall call, long stepsLeft) => call.Budget.Work((StepsLeft(call) - stepsLeft) * WorkPerStep);

    private static ValuePattern? PatternFor(CelCall call)
    {
        if (call.Budget.Patterns?.Find(call[1].AsString) is { Complaint: null } literal) return literal;
        var pattern = PatternCache.Get(call[1].AsString);
        if (!pattern.IsPrepared) call.Budget.Work(pattern.Size * WorkPerSize);
        if (pattern.IsUnsupported) throw new CelLimitException(); // a failure policy could ignore an error value
        return pattern.Complaint is null ? pattern : null;
    }

    private static CelValue Malformed(in CelValue pattern) => CelValue.Fail($"error parsing regexp: `{pattern}`");
}
