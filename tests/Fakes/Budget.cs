namespace MiniKube.Fakes;

/// <summary>How many seeds or inputs a test tries. <c>./mk test</c> sets <c>MK_TEST_BUDGET=full</c>.</summary>
public static class Budget
{
    public static T Of<T>(T quick, T full) => Environment.GetEnvironmentVariable("MK_TEST_BUDGET") switch
    {
        null or "" or "quick" => quick,
        "full" => full,
        var other => throw new InvalidOperationException($"MK_TEST_BUDGET must be quick or full, not \"{other}\""),
    };
}
