using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Cel.Costs;
using MiniKube.Machinery.Api.Schema;
using static MiniKube.Machinery.Api.Cel.CelOverload;

namespace MiniKube.Machinery.Api.Cel.Libraries;

/// <summary><c>matches</c>, <c>find</c> and <c>findAll</c>.</summary>
internal static class RegexLibrary
{
    public static IEnumerable<CelOverload> All =>
    [
        Method("matches", CelType.String, [CelType.String], CelType.Bool, Matches) with { Cost = CelCosts.Match },
        Global("matches", [CelType.String, CelType.String], CelType.Bool, Matches) with { Cost = CelCosts.Match, IsEstimated = false },
        Method("find", CelType.String, [CelType.String], CelType.String, Find) with { Cost = CelCosts.Match },
        Method("findAll", CelType.String, [CelType.String], CelType.List(CelType.String), c => FindAll(c, -1)) with
        {
            Cost = CelCosts.Match,
        },
        Method("findAll", CelType.String, [CelType.String, CelType.Int], CelType.List(CelType.String), c => FindAll(c, c[2].AsInt)) with
        {
            Cost = CelCosts.Match,
        },
    ];

    private delegate CelValue Search(CelCall call, Regex regex);

    private static CelValue Matches(CelCall call) => Run(call, static (c, regex) => regex.IsMatch(c[0].AsString));

    private static CelValue Find(CelCall call) => Run(call, static (c, regex) => regex.Match(c[0].AsString).Value);

    private static CelValue FindAll(CelCall call, long limit) => Run(call, (c, regex) => FindAll(c, regex, limit));

    private static CelValue Run(CelCall call, Search search)
    {
        if (PatternFor(call) is not { } regex) return Malformed(call[1]);
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        var result = search(call, regex);
        call.Budget.Work(ValuePattern.StepsSince(allocated) * CelLimits.WorkPerCost);
        return result;
    }

    private static Regex? PatternFor(CelCall call)
    {
        var pattern = call.Budget.Patterns?.Find(call[1].AsString) ?? PatternCache.Get(call[1].AsString);
        if (!pattern.IsPrepared) call.Budget.Work(pattern.Cost * CelLimits.WorkPerCost);
        if (pattern.Complaint() is not null) return null;
        call.Budget.Work(pattern.StepsFor(call[0].AsString) / 2);
        return pattern.Regex;
    }

    /// <param name="limit">Negative for all matches.</param>
    private static CelValue FindAll(CelCall call, Regex regex, long limit)
    {
        var found = new List<CelValue>();
        foreach (var match in regex.EnumerateMatches(call[0].AsString))
        {
            if (limit >= 0 && found.Count >= limit) break;
            call.Budget.Work(16 + match.Length);
            found.Add(call[0].AsString.Substring(match.Index, match.Length));
        }

        return CelValue.ListOf([.. found]);
    }

    private static CelValue Malformed(in CelValue pattern) => CelValue.Fail($"error parsing regexp: `{pattern}`");
}
