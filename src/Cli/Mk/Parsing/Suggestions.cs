namespace MiniKube.Cli.Mk.Parsing;

/// <summary>Guesses which command a mistyped word means.</summary>
internal static class Suggestions
{
    private const int MaxDistance = 2;

    /// <returns>A paragraph that lists the closest names, between empty lines. Empty if no name is close.</returns>
    public static string For(string word, IEnumerable<string> names)
    {
        var closest = names.Distinct().GroupBy(name => name.StartsWith(word, StringComparison.Ordinal) ? 1 : Distance(word, name))
            .Where(g => word.Length > 0 && g.Key <= MaxDistance).MinBy(g => g.Key);
        return closest is null ? "" : $"\nDid you mean this?\n{string.Concat(closest.Select(name => $"\t{name}\n"))}\n";
    }

    /// <summary>The number of letters to insert, delete, replace, or swap with a neighbour.</summary>
    private static int Distance(string a, string b)
    {
        var costs = new int[a.Length + 1, b.Length + 1];
        for (var i = 0; i <= a.Length; i++)
        {
            for (var j = 0; j <= b.Length; j++)
            {
                costs[i, j] = i == 0 || j == 0
                    ? i + j
                    : Math.Min(Math.Min(costs[i - 1, j], costs[i, j - 1]) + 1, costs[i - 1, j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1));
                if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
                    costs[i, j] = Math.Min(costs[i, j], costs[i - 2, j - 2] + 1);
            }
        }

        return costs[a.Length, b.Length];
    }
}
