namespace MiniKube.Twins.Tests.Controllers;

/// <summary>Recognizes the differences that remain on purpose.</summary>
internal static class ListedDifferences
{
    private static readonly (string Name, Rule Matches)[] Rules =
    [
    ];

    /// <param name="ours">All our facts after the step.</param>
    /// <param name="original">All facts of a run of the original after the step.</param>
    private delegate bool Rule(Difference difference, IReadOnlySet<string> ours, IReadOnlySet<string> original);

    /// <returns>The name of the entry in the list of differences, or null.</returns>
    public static string? NameOf(Difference difference, IReadOnlySet<string> ours, IReadOnlySet<string> original) =>
        Array.Find(Rules, rule => rule.Matches(difference, ours, original)).Name;
}
