namespace MiniKube.Fakes;

/// <summary>Which seeds or inputs a test tries. <c>MK_TEST_BUDGET=full</c> chooses those that the quick budget leaves out, so the two
/// runs together try each once. A test that asks has <c>[Trait("Budget", "Seeds")]</c>.</summary>
public static class Budget
{
    public static T Of<T>(T quick, T rest) => Environment.GetEnvironmentVariable("MK_TEST_BUDGET") switch
    {
        null or "" or "quick" => quick,
        "full" => rest,
        var other => throw new InvalidOperationException($"MK_TEST_BUDGET must be quick or full, not \"{other}\""),
    };

    /// <summary>The first <paramref name="quick"/> of the seeds from 0, or the rest of them.</summary>
    public static (int First, int Count) Seeds(int quick, int total) => Of(quick: (0, quick), rest: (quick, total - quick));
}
